/** Flags: how they are declared, read and shown in --help. For the operator and for each command of `lockedcron`. */
import { Command, Option } from "commander";
import { closest } from "./closest.ts";

export interface Flag {
  readonly name: string;
  /** One letter. */
  readonly short?: string;
  /** What stands for the value in the help. A flag without it is a switch. */
  readonly value?: string;
  readonly help: string;
  readonly required?: true;
  /** As the help shows it. */
  readonly fallback?: string;
  readonly oneOf?: readonly string[];
  /** For whole numbers: the smallest and the largest. */
  readonly range?: readonly [number, number];
  /** The value is one more operand, and the flag may be repeated. */
  readonly operand?: true;
  /** It chooses what the command acts on. An empty value, as from a shell variable that is not set, is refused. */
  readonly selects?: true;
  /** It may be repeated. */
  readonly many?: true;
}

export interface Syntax {
  readonly flags: readonly Flag[];
  /** If not, the word behind an unknown flag counts as its value. That is no second mistake, and it may be a secret. */
  readonly hasOperands: boolean;
  /** Which words with a dash in front can be the value of the flag before them. Others need `--flag=VALUE`. */
  readonly dashedValue: RegExp;
}

/** One wrong flag or setting. */
export interface ConfigProblem {
  /** The flag or variable as the user wrote it. */
  field: string;
  /** Only if the value is what is wrong, and is no secret. */
  value?: string;
  /** What is wrong, and what to do. */
  message: string;
}

export interface ParsedFlags {
  readonly operands: readonly string[];
  /** By the name of the flag, without dashes. */
  readonly values: Readonly<Record<string, string | undefined>>;
  /** Of flags that may be repeated. */
  readonly lists: Readonly<Record<string, readonly string[]>>;
  readonly switches: ReadonlySet<string>;
}

/** Never throws. It returns all problems, where commander's own checks would stop at the first. */
export function parseFlags(
  syntax: Syntax,
  argv: readonly string[],
): { parsed: ParsedFlags; problems: ConfigProblem[] } {
  const operands: string[] = [];
  const values: Record<string, string> = {};
  const lists: Record<string, string[]> = {};
  const switches = new Set<string>();
  const problems: ConfigProblem[] = [];
  const given = new Set<Flag>();
  for (const token of tokensOf(syntax, argv)) {
    if (typeof token === "string") {
      operands.push(token);
      continue;
    }
    const { field, flag, value } = token;
    if (flag === undefined) {
      problems.push({ field, message: whyUnknown(field, syntax.flags) });
      continue;
    }
    const problem = problemOf(flag, value, given.has(flag));
    given.add(flag);
    if (problem !== undefined) problems.push({ field, ...problem });
    else if (value === undefined) switches.add(flag.name);
    else if (flag.operand) operands.push(value);
    else if (flag.many) (lists[flag.name] ??= []).push(value);
    else values[flag.name] = value;
  }
  for (const { name, value } of syntax.flags.filter((flag) => flag.required && !given.has(flag))) {
    problems.push({ field: `--${name}`, message: `is missing. Add --${name} ${value}.` });
  }
  return { parsed: { operands, values, lists, switches }, problems };
}

interface FlagToken {
  /** As it was written. */
  field: string;
  /** Undefined if there is no such flag. */
  flag: Flag | undefined;
  value: string | undefined;
}

/** A text is an operand. */
type Token = string | FlagToken;

/** In the order of the words, because `convert a -f b c` prints its files in that order. */
function tokensOf({ flags, hasOperands, dashedValue }: Syntax, argv: readonly string[]): Token[] {
  const tokens: Token[] = [];
  const withoutValue = (): FlagToken | undefined => {
    const last = tokens.at(-1);
    return typeof last === "object" && last.value === undefined ? last : undefined;
  };
  const lacksValue = (): boolean => withoutValue()?.flag?.value !== undefined;
  const parser = parserOf(flags, (token) => {
    // `trigger --args --help` is a wrong call. With the help, a script would see exit code 0, and no run would start.
    if (token.flag?.name !== "help" || !lacksValue()) tokens.push(token);
  });
  const end = argv.includes("--") ? argv.indexOf("--") : argv.length;
  for (let rest = argv.slice(0, end); rest.length > 0;) {
    if (rest[0]?.startsWith("-") === true) {
      const { operands, unknown } = parser.parseOptions(rest);
      rest = [...operands, ...unknown];
    }
    const word = rest.shift();
    if (word === undefined) break;
    const last = withoutValue();
    const [, field, value] = /^(--[^=]*|-.)=?(.*)$/su.exec(word) ?? [];
    if (last !== undefined && lacksValue() && dashedValue.test(word)) {
      last.value = word;
    } else if (field !== undefined) {
      // An unknown flag, or a switch with a value.
      const flag = flags.find(({ name }) => field === `--${name}`);
      tokens.push({ field, flag, value: word === field ? undefined : value });
    } else if (last !== undefined && last.flag === undefined && !hasOperands) {
      last.value = word;
    } else {
      tokens.push(word);
    }
  }
  return [...tokens, ...argv.slice(end + 1)];
}

/** Its `parseOptions` reports each known flag, and returns all words from the first other one on. */
function parserOf(flags: readonly Flag[], report: (token: FlagToken) => void): Command {
  const parser = new Command().passThroughOptions();
  for (const flag of flags) {
    // Two options, so that a message can name the one that the user wrote.
    for (const field of [`--${flag.name}`, ...(flag.short ? [`-${flag.short}`] : [])]) {
      // With <value>, commander would take the next flag for a value that was forgotten.
      const option = new Option(flag.value === undefined ? field : `${field} [value]`);
      parser.addOption(option).on(`option:${option.name()}`, (text?: string | null) => {
        // kubectl reads `-o=json` like `-o json`.
        const value = field.startsWith("--") ? text : text?.replace(/^=/, "");
        report({ field, flag, value: value ?? undefined });
      });
    }
  }
  return parser;
}

function whyUnknown(field: string, flags: readonly Flag[]): string {
  const names = flags.map(({ name }) => name);
  const near = closest(field.replace(/^-+/, ""), names);
  const hint = near === undefined ? "See --help for all flags." : `Did you mean --${near}?`;
  return `is not a flag of this command. ${hint}`;
}

function problemOf(
  flag: Flag,
  value: string | undefined,
  isRepeated: boolean,
): Omit<ConfigProblem, "field"> | undefined {
  if (isRepeated && !flag.operand && !flag.many) {
    return { message: "is given twice. Keep one of them." };
  }
  if (flag.value === undefined) {
    if (value === undefined) return undefined;
    return { message: `takes no value. Remove ${JSON.stringify(value)}.` };
  }
  if (value === undefined) return { message: `needs a value (${flag.value}).` };
  if (flag.selects && value.trim() === "") {
    return { message: `is empty. Give it a value (${flag.value}), or leave the flag out.` };
  }
  const wanted = wantedOf(flag, value);
  return wanted === undefined ? undefined : { value, message: `is not ${wanted}.` };
}

/** What the value should be; undefined when it is that. */
export function wantedOf(
  { oneOf, range }: Pick<Flag, "oneOf" | "range">,
  value: string,
): string | undefined {
  if (oneOf !== undefined && !oneOf.includes(value)) return `one of ${oneOf.join(", ")}`;
  if (range === undefined) return undefined;
  const [least, most] = range;
  const fits = /^\d{1,9}$/.test(value) && Number(value) >= least && Number(value) <= most;
  return fits ? undefined : `a whole number from ${least} to ${most}`;
}

export const VERSION_FLAG: Flag = {
  name: "version",
  help: "Show the version. On a terminal or with --verbose, also the commit.",
};

/** A command whose `helpInformation()` is the text of --help. Its width does not depend on the terminal. */
export function helpPage(
  name: string,
  usage: string,
  description: string,
  flags: readonly Flag[],
): Command {
  const page = new Command(name)
    .usage(usage)
    .description(description)
    .configureHelp({ helpWidth: 80 })
    .optionsGroup("Flags:");
  for (const flag of flags) page.addOption(new Option(headOf(flag), meaningOf(flag)));
  return page.helpOption("-h, --help", "Show this text.");
}

/** `-n, --namespace NAME` */
export function headOf({ name, short, value }: Flag): string {
  const letter = short === undefined ? "" : `-${short}, `;
  return `${letter}--${name}${value === undefined ? "" : ` ${value}`}`;
}

/** What a flag does, with its choices and its default. */
export function meaningOf({ help, fallback, oneOf, value }: Flag): string {
  const choices =
    oneOf === undefined || value === oneOf.join("|") ? "" : ` One of ${oneOf.join(", ")}.`;
  return `${help}${choices}${fallback === undefined ? "" : ` Default: ${fallback}.`}`;
}

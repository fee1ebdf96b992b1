/** Flags: how they are declared and read. For the operator and for each command of `lockedcron`. */
import { parseArgs, type ParseArgsOptionsConfig } from "node:util";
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

/** Never throws. It returns all problems, where the checks of `parseArgs` would stop at the first. */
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

const isSwitch = (flag: Flag | undefined): boolean =>
  flag !== undefined && flag.value === undefined;

/** In the order of the words, because `convert a -f b c` prints its files in that order. */
function tokensOf({ flags, hasOperands, dashedValue }: Syntax, argv: readonly string[]): Token[] {
  const tokens: Token[] = [];
  const end = argv.includes("--") ? argv.indexOf("--") : argv.length;
  /** The flags of the word before. */
  let before: FlagToken[] = [];
  // Given all words at once, `parseArgs` would take the next flag for a value that was forgotten.
  for (const word of argv.slice(0, end)) {
    const open = before.find(({ flag, value }) => value === undefined && !isSwitch(flag));
    const lacksValue = open?.flag !== undefined;
    const found = flagsIn(word, flags);
    const isValue =
      found.length === 0 ? lacksValue || !hasOperands : lacksValue && dashedValue.test(word);
    before = [];
    if (open !== undefined && isValue) {
      open.value = word;
    } else if (found.length === 0) {
      tokens.push(word);
    } else {
      // `trigger --args --help` is a wrong call. With the help, a script would see exit code 0, and no run would start.
      before = found.filter(({ flag }) => flag?.name !== "help" || !lacksValue);
      tokens.push(...before);
    }
  }
  return [...tokens, ...argv.slice(end + 1)];
}

/** Several, as in `-Aojson`, or none in an operand. */
function flagsIn(word: string, flags: readonly Flag[]): FlagToken[] {
  const options: ParseArgsOptionsConfig = {};
  for (const { name, short, value } of flags) {
    options[name] = { type: value === undefined ? "boolean" : "string", ...(short && { short }) };
  }
  const { tokens } = parseArgs({ args: [word], options, strict: false, tokens: true });
  if (tokens[0]?.kind !== "option") return [];
  const found: FlagToken[] = [];
  for (const token of tokens) {
    // `-A-` and `--=VALUE` have a flag without a name.
    if (token.kind !== "option" || token.rawName.startsWith("--="))
      return [...found, { field: "--", flag: undefined, value: "" }];
    const { rawName: field, name, value } = token;
    const isLong = field.startsWith("--");
    const flag = flags.find((one) => (isLong ? one.name === name : field === `-${one.short}`));
    // kubectl reads `-o=json` like `-o json`.
    found.push({ field, flag, value: isLong ? value : value?.replace(/^=/, "") });
    // The letters behind an unknown one may be a secret, as in `-pSECRET`.
    if (flag === undefined) break;
  }
  return found;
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

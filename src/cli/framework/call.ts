/** Reads the words of a call, and checks them by the command's flags and operand. */
import { parseFlags, wantedOf } from "../../config/command-line.ts";
import { quote, type Call, type CommandSpec, type Flag, type Operand } from "./command.ts";

const HELP: Flag = { name: "help", short: "h", help: "" };

export function readCall(
  { flags, operand }: Pick<CommandSpec, "flags" | "operand">,
  argv: readonly string[],
): { call: Call; help: boolean; problems: string[] } {
  if (flags === "settings") {
    // The settings are read later, so an operand has to come before them.
    const operands =
      operand === undefined ? [] : argv.slice(0, 1).filter((word) => !word.startsWith("-"));
    const rest = argv.slice(operands.length);
    const call = { argv: rest, operands, values: {}, lists: {}, switches: new Set<string>() };
    const help = argv.includes("--help") || argv.includes("-h");
    const problems = operandProblems(operand, operands).map(
      (text) => `${text} Write it before the flags.`,
    );
    return { call, help, problems };
  }
  const { parsed, problems } = parseFlags(
    { flags: [HELP, ...flags], hasOperands: operand !== undefined, dashedValue: /^-\d/ },
    argv,
  );
  const ofFlags = problems.map(({ field, value, message }) =>
    value === undefined ? `${field} ${message}` : `${field}: ${quote(value)} ${message}`,
  );
  return {
    call: { ...parsed, argv },
    help: parsed.switches.has("help"),
    problems: [...ofFlags, ...operandProblems(operand, parsed.operands)],
  };
}

function operandProblems(operand: Operand | undefined, given: readonly string[]): string[] {
  if (operand === undefined) {
    return given.map(
      (word) =>
        `${quote(word)} is not expected here. Write its flag in front of it, and put a value with spaces in quotes.`,
    );
  }
  const [first, ...others] = given;
  if (first === undefined) return operand.optional ? [] : [`${operand.value} is missing.`];
  const wanted = wantedOf(operand, first);
  return [
    ...(wanted === undefined ? [] : [`${quote(first)} is not ${wanted}.`]),
    ...(operand.many
      ? []
      : others.map((word) => `${quote(word)} is too much. Give one ${operand.value}.`)),
  ];
}

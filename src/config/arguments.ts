import { createRedactor } from "../telemetry/index.ts";
import { closest } from "./closest.ts";
import { parseFlags, type Flag, type ConfigProblem } from "./command-line.ts";
import { flagOf, variableOf, type Option } from "./option-kinds.ts";
import { FIELDS, OPTIONS, type Field } from "./options.ts";

/** The text of a setting, and the flag or variable that has it. */
export interface Given {
  source: string;
  text: string;
}

export interface Arguments {
  given: Partial<Record<Field, Given>>;
  help: boolean;
  version: boolean;
  problems: ConfigProblem[];
}

const FIELD_OF_VARIABLE = new Map(FIELDS.map((field) => [variableOf(field), field]));
const redact = createRedactor();

/** Reads the command line, and collects all problems with it. The values are checked later, like those of variables. */
export function readArguments(argv: readonly string[]): Arguments {
  const flags = FIELDS.flatMap((field): Flag[] => {
    const { placeholder, help, repeatable, variableOnly }: Option<unknown> = OPTIONS[field];
    if (variableOnly) return [];
    return [
      { name: flagOf(field).slice(2), value: placeholder, help, ...(repeatable && { many: true }) },
    ];
  });
  const switches = ["help", "version"].map((name) => ({ name, help: "" }));
  const { parsed, problems } = parseFlags(
    { flags: [...flags, ...switches], hasOperands: false, dashedValue: /^-[^-]/ },
    argv,
  );
  const given: Arguments["given"] = {};
  for (const field of FIELDS) {
    const source = flagOf(field);
    const text = parsed.values[source.slice(2)] ?? parsed.lists[source.slice(2)]?.join(",");
    if (text !== undefined) given[field] = { source, text };
  }
  const isWritten = (flag: string): boolean =>
    parsed.switches.has(flag.slice(2)) || problems.some(({ field }) => field === flag);
  const strays = parsed.operands.map((word) => ({
    field: JSON.stringify(redact.text(word)),
    message: "does not belong to a flag; write settings as --flag=VALUE",
  }));
  return {
    given,
    // -h is not among the flags, so that a value may begin with it.
    help: isWritten("--help") || isWritten("-h"),
    version: isWritten("--version"),
    problems: [...problems.map((problem) => secretAsFlag(problem.field) ?? problem), ...strays],
  };
}

/** Undefined unless this is the flag that a secret setting would have. */
function secretAsFlag(flag: string): ConfigProblem | undefined {
  const field = FIELDS.find((one) => flagOf(one) === flag);
  const option: Option<unknown> | undefined = field && OPTIONS[field];
  if (field === undefined || !option?.variableOnly) return undefined;
  const file = FIELDS.some((one) => flagOf(one) === `${flag}-file`) ? `${flag}-file or ` : "";
  return {
    field: flag,
    message:
      "does not exist, because every process on the machine can read arguments; " +
      `use ${file}the variable ${variableOf(field)}`,
  };
}

/**
 * Kubernetes sets such variables in every pod when there is a Service with the name lockedcron… They are not settings.
 */
const SERVICE_LINK =
  /_(SERVICE_(HOST|PORT(_\w+)?)|PORT(_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)$/;

/** Reads the LOCKEDCRON_* variables. An unknown one is a problem when it is similar to a setting, otherwise a warning. */
export function readVariables(env: Readonly<Record<string, string | undefined>>) {
  const given: Partial<Record<Field, Given>> = {};
  const problems: ConfigProblem[] = [];
  const warnings: string[] = [];
  for (const [name, text] of Object.entries(env)) {
    if (!name.startsWith("LOCKEDCRON_") || text === undefined) continue;
    const field = FIELD_OF_VARIABLE.get(name);
    if (field !== undefined) {
      if (text !== "") given[field] = { source: name, text };
      continue;
    }
    if (SERVICE_LINK.test(name)) continue;
    const near = closest(name, FIELD_OF_VARIABLE.keys());
    if (near === undefined)
      warnings.push(`the variable ${name} has no effect, because there is no such setting`);
    else problems.push({ field: name, message: `does not exist; did you mean ${near}?` });
  }
  return { given, problems, warnings };
}

/** Checks the files that settings name, before anything starts. */
import { messageOf } from "../base/text.ts";
import type { Given } from "./arguments.ts";
import type { ConfigProblem } from "./command-line.ts";
import { flagOf } from "./option-kinds.ts";
import type { Field, Values } from "./options.ts";

/** Throws when the file cannot be read. */
export type ReadFile = (path: string) => string;

/** The settings as text and as values, with all problems so far. */
export interface Checked {
  readonly values: Values;
  readonly given: Partial<Record<Field, Given>>;
  readonly readFile: ReadFile;
  readonly problems: ConfigProblem[];
}

export function passwordOf(content: string): string {
  return content.replace(/\r?\n$/, "");
}

/** Adds a problem under the name by which the user has set the field. */
export function report(checked: Checked, field: Field, message: string, value?: string): void {
  const name = checked.given[field]?.source ?? flagOf(field);
  checked.problems.push({ field: name, ...(value !== undefined && { value }), message });
}

/** What is wrong with a file, if anything. */
export function problemWith(path: string, readFile: ReadFile): string | undefined {
  try {
    return readFile(path).trim() === "" ? "is empty; correct the path or the file" : undefined;
  } catch (error) {
    const reason = messageOf(error);
    return `cannot be read (${reason}); correct the path or the permissions of the file`;
  }
}

const FILES = [
  ...(["redisPasswordFile", "kubeconfig", "fleetVotes"] as const),
  ...(["redisCaFile", "redisCertFile", "redisKeyFile"] as const),
];

/** The first one needs the second one. */
const PAIRS = [
  ["redisCertFile", "redisKeyFile"],
  ["redisKeyFile", "redisCertFile"],
  ["fleetCluster", "fleetVotes"],
  ["fleetVotes", "fleetCluster"],
] as const;

export function checkFiles(checked: Checked): void {
  const { values, readFile } = checked;
  for (const field of FILES) {
    const path = values[field];
    const problem = path === undefined ? undefined : problemWith(path, readFile);
    if (problem !== undefined) report(checked, field, problem, path);
  }
  for (const [field, other] of PAIRS) {
    if (values[field] !== undefined && values[other] === undefined) {
      report(checked, field, `works only together with ${flagOf(other)}; set both`);
    }
  }
  const { redisPassword, redisPasswordFile } = values;
  if (redisPassword !== undefined && redisPasswordFile !== undefined) {
    const message = "cannot be used with LOCKEDCRON_REDIS_PASSWORD; remove one of them";
    report(checked, "redisPasswordFile", message, redisPasswordFile);
  }
}

/** The file of --redis-config: the list of nodes when an address is not enough to describe them. */
import { dirname, resolve } from "node:path";
import * as v from "valibot";
import { parse, YAMLParseError } from "yaml";
import { isRecord } from "../base/is-record.ts";
import { present } from "../base/present.ts";
import { pathOf } from "../domain/formats/schema.ts";
import type { ConfigProblem } from "./command-line.ts";
import { problemWith, type ReadFile } from "./files.ts";
import { mayShow, type Parsed } from "./option-kinds.ts";
import { redisFileSchema, type RedisFile } from "./redis-schema.ts";

interface Source {
  readonly path: string;
  /** The flag or variable that names the file. */
  readonly source: string;
  readonly readFile: ReadFile;
}

/**
 * Reads and checks the file. Paths in it are relative to its folder.
 * @returns undefined when something is wrong; `problems` has all of it, without secrets
 */
export function readRedisFile(file: Source, problems: ConfigProblem[]): RedisFile | undefined {
  const content = parseFile(file);
  if ("problem" in content) {
    problems.push({ field: file.source, value: file.path, message: content.problem });
    return undefined;
  }
  const schema = redisFileSchema((path) => findFile(file, path));
  const { success, output, issues } = v.safeParse(schema, content.value);
  if (success) return output;
  for (const issue of issues) {
    const field = `${file.source} ${fieldOf(issue)}`;
    problems.push(present({ field, value: valueOf(issue), message: issue.message }));
  }
  return undefined;
}

function parseFile({ path, readFile }: Source): Parsed<unknown> {
  const problem = problemWith(path, readFile);
  if (problem !== undefined) return { problem };
  const text = readFile(path);
  try {
    const value: unknown = parse(text, { prettyErrors: false, logLevel: "error" });
    if (isRecord(value)) return { value };
  } catch (error) {
    // Else it is an alias without an anchor, or there are too many aliases.
    if (error instanceof YAMLParseError) {
      // The parser's message would show the line, and a password may be in it.
      const line = text.slice(0, error.pos[0]).split("\n").length;
      return { problem: `is not valid YAML or JSON; correct line ${line} (${error.code})` };
    }
  }
  return { problem: "must have a list of nodes; docs/reference/settings.md has an example" };
}

function findFile({ path, readFile }: Source, given: string): Parsed<string> {
  const full = resolve(dirname(path), given);
  const problem = problemWith(full, readFile);
  if (problem === undefined) return { value: full };
  return { problem: mayShow(given) ? problem : problem.replaceAll(full, HIDDEN) };
}

const HIDDEN = "***";

/** YAML reads `{password:abc}` and the end of `{password: a,bc}` as the name of a field without a value. */
function fieldOf(issue: v.GenericIssue): string {
  const path: readonly { key: unknown }[] = issue.path ?? [];
  const name = path.at(-1)?.key;
  const isUnknown = issue.type === "never" && typeof name === "string";
  const isDoubtful = isUnknown && (issue.input === null || !/^[\w-]+$/.test(name));
  return pathOf(isDoubtful ? [...path.slice(0, -1), { key: HIDDEN }] : path).slice(1);
}

/** A list or an object may have a password anywhere in it, and an unknown field may be a mistyped `password`. */
function valueOf({ type, input, path }: v.GenericIssue): string | undefined {
  if (type === "never" || /password$/i.test(String(path?.at(-1)?.key))) return undefined;
  if (typeof input === "string") return mayShow(input) ? input : undefined;
  const isPlain = input === null || typeof input === "number" || typeof input === "boolean";
  return isPlain ? String(input) : undefined;
}

/**
 * An entry is one line, `NAME` or `NAME = FACTS`, that programs can rely on. What may be added without harm, such as a choice, is
 * an entry by itself. What can refuse an old input, such as a bound or a required field, is a fact: adding it changes the entry.
 */
import { createHash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { ROOT } from "../ci/command.ts";

export function entry(name: string, ...facts: (string | false | undefined)[]): string {
  const told = facts.filter(Boolean).join(", ");
  return told === "" ? name : `${name} = ${told}`;
}

export const nameOf = (line: string): string => line.split(" = ", 1)[0] ?? "";

export const requires = (names: readonly string[] = []): string | false =>
  names.length > 0 && `requires ${names.toSorted().join(" ")}`;

/** As JSON. Of a long value, the beginning and a hash. */
export function brief(value: unknown): string {
  const text = JSON.stringify(value);
  if (text.length <= 80) return text;
  return `${text.slice(0, 60)}…#${createHash("sha256").update(text).digest("hex").slice(0, 8)}`;
}

export const textsOf = (glob: string): string[] =>
  globSync(glob, { cwd: ROOT }).map((file) => readFileSync(path.join(ROOT, file), "utf8"));

/** The first group of each match, for the few names that are in no table. */
export const foundIn = (glob: string, pattern: RegExp): string[] =>
  textsOf(glob).flatMap((text) => Array.from(text.matchAll(pattern), ([, found = ""]) => found));

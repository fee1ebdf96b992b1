/** How `make install` shows what other programs said, and commands for the person to run. */
import { shellWord } from "../../src/base/text.ts";
import { createRedactor } from "../../src/telemetry/redact.ts";
import { ClusterError } from "../cluster/errors.ts";
import { reasonOf } from "../cluster/run.ts";

export type Say = (line: string) => void;

export const UNCHANGED = "The cluster is unchanged.";

export const redact = createRedactor().text;

/** The end of another program's text, indented and without secrets. */
export function quoted(text: string, lines = 15): string {
  // ORDER: the redactor keeps the start of a long text, and the reason is at the end.
  const end = text.trim().split("\n").slice(-lines).join("\n");
  return redact(end).replaceAll(/^/gm, "  ");
}

/** For `catch`: what went wrong, what the program said, and the way out. */
export function failWith(what: string, advice: string): (error: unknown) => never {
  return (error) => {
    throw new ClusterError(`${what}\n${quoted(reasonOf(error))}\n${advice}`);
  };
}

/** A command that can be pasted into a shell. */
export const commandOf = (...words: string[]): string => words.map(shellWord).join(" ");

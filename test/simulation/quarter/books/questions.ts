/** The commands that have ended with a question. */
import type { Books, Command, Run } from "./books.ts";

export const isQuestion = ({ code, output }: Command): boolean =>
  code === 1 && output.includes("--yes");

/** The manual runs whose Job the output names. */
export function runsNamedIn({ runs }: Books, { output }: Command): Run[] {
  const words = new Set(output.match(/[\w-]+/g));
  return runs.filter(({ manual, job }) => manual !== undefined && words.has(job));
}

/** A person has read what the command would repeat, and has said yes. */
export const isApproved = ({ argv, question }: Command): boolean =>
  argv.includes("--yes") && question !== undefined;

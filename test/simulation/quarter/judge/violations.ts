/** How a violation names its Job or its command. */
import type { Violation } from "../../judge/seen.ts";
import { stamp } from "../../world/time.ts";
import type { Command, Run } from "../books/books.ts";

export const ofRun = (kind: string, { job, time, createdAt }: Run): Violation => ({
  kind,
  at: createdAt,
  text: `Job ${job} for ${stamp(time)}`,
});

export const ofCommand = (
  kind: string,
  { argv, endedAt }: Command,
  detail?: string,
): Violation => ({
  kind,
  at: endedAt,
  text: argv.join(" ") + (detail === undefined ? "" : `: ${detail}`),
});

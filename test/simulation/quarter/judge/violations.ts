/** How a violation names its Job, its proof or its command. */
import type { Violation } from "../../judge/seen.ts";
import { stamp } from "../../world/time.ts";
import { flagsOfRange, type Command, type Proof, type Run } from "../books/books.ts";

export const ofRun = (kind: string, { job, time, createdAt }: Run): Violation => ({
  kind,
  at: createdAt,
  text: `Job ${job} for ${stamp(time)}`,
});

export const ofProof = (kind: string, proof: Proof, detail: string): Violation => ({
  kind,
  at: proof.at,
  text: `${[proof.name, ...flagsOfRange(proof)].join(" ")}: ${detail}`,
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

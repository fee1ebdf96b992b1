/** People see neither a claim nor the moment in which the operator learns of a write. These are the bounds of both. */
import type { Books, Run } from "./books.ts";

/** For a watch event, and some calls of the API server in each job of a pipeline. */
const REACTION_MS = 500;
/** A new process has read everything by then, and has continued the claims of the one before it. */
const START_MS = 8_000;

/** By when the operator has acted on what happened at this moment. */
export function knownBy({ outages }: Books, at: number): number {
  let known = at + REACTION_MS;
  for (const { from, to } of outages)
    if (from <= known) known = Math.max(known, to + 2 * REACTION_MS);
  return known;
}

/** The earliest moment of its claim. The first Job after an outage may have been claimed before it. */
export function claimedFrom({ outages, runs }: Books, run: Run): number {
  const before = runs.findLast((one) => one.name === run.name && one.createdAt < run.createdAt);
  let at = run.createdAt;
  for (const { from, to } of outages.toReversed()) {
    if (from < at && at <= to + START_MS && (before?.createdAt ?? 0) < to) at = from;
  }
  return at - REACTION_MS;
}

export const isClaimedAfter = (books: Books, run: Run, at: number): boolean =>
  claimedFrom(books, run) > knownBy(books, at);

/** The operator has recorded the end of a Job, or a person's word, so long after it has learned of it. */
export const RECORD_MS = 3_000;

export const recordedBy = (books: Books, at: number): number =>
  knownBy(books, knownBy(books, at) + RECORD_MS);

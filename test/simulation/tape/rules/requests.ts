/** Which periods a backfill or a retry has still to run. A result strikes its period, so no claim looks for a newer one. Pure. */
import { without, type TimeSpan } from "../../../../src/domain/formats/span.ts";
import type { Fact } from "./cell.ts";
import { periodsIn, type Period } from "./periods.ts";
import type { Tape } from "./tape.ts";

/** A backfill repeats the periods that those days had. */
export const runsOfRange = (tape: Tape, first: number, last: number): TimeSpan[] =>
  periodsIn(tape, { from: first - 1, to: last })
    .filter(({ from, to }) => from > -Infinity && to <= last)
    .map(({ from, to }) => ({ from, to }))
    .toArray();

const NEWS: readonly Fact[] = ["Succeeded", "MayHaveRun", "Told", "Clock", "Confirmed", "Skipped"];

/** What still waits after a word, or after the end of a run that has begun since the request. */
export const struck = (waiting: readonly TimeSpan[], span: TimeSpan, fact: Fact): TimeSpan[] =>
  waiting.flatMap((one) => (NEWS.includes(fact) ? without(one, [span]) : one));

/**
 * What waits of a request at its acceptance; undefined if the tape cannot tell any more, and the person has to ask again. A colleague's
 * retry may have succeeded since the command has read the job, and nobody was warned of that repetition.
 */
export function accepted(
  tape: Tape,
  asked: readonly TimeSpan[],
  seenToken: number,
): TimeSpan[] | undefined {
  if (seenToken < (tape.forgotten ?? 0)) return undefined;
  const isNews = ({ cell, stamp }: Period): boolean =>
    cell.lacks === undefined && (stamp?.token ?? 0) > seenToken;
  return asked.flatMap((span) => without(span, periodsIn(tape, span).filter(isNews).toArray()));
}

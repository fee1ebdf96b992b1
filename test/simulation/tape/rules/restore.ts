/** How a tape goes on when its ledger has lost versions. A checkpoint carries the whole tape. Pure. */
import { ALL_TIME, type TimeSpan } from "../../../../src/domain/formats/span.ts";
import { withFact } from "./cell.ts";
import { record, withChange, type Tape } from "./tape.ts";
import { withTimes, type Source } from "./times.ts";

/** Runs were at work on these periods, or were asked for, and nothing tells what has become of them. */
export const withLostRuns = (tape: Tape, spans: readonly TimeSpan[]): Tape =>
  spans.reduce((next, span) => record(next, span, "MayHaveRun"), tape);

/**
 * No record shows what has started until this instant, so each period that needed a run may have had one.
 * @param holdsSkips the tape is from a backup, since which a backfill may have done a skipped period
 */
export const withUnknownUntil = (tape: Tape, unknownUntil: number, holdsSkips: boolean): Tape =>
  withChange({ ...tape, unknownUntil }, ALL_TIME, (one) => {
    const { lacks = "Early" } = one.cell;
    const isKnown = lacks === "Early" || (lacks === "Due" && one.isPassedOn && !holdsSkips);
    return isKnown ? one : { ...one, cell: withFact(one.cell, "MayHaveRun") };
  });

/** Until a tape has held its times back, a dependent job cannot learn from it which times were due. */
export const hasAllTimes = (upstream: Tape): boolean => upstream.unknownUntil === undefined;

/**
 * Holds back the times that were due by then. Their source may be restored later: a calendar, or an upstream job.
 * @param unmovedAt as in a schedule, because spec.businessDays can make a later time due
 */
export function withHeldTimes(
  tape: Tape,
  source: Source,
  unmovedAt: (instant: number) => number,
): Tape {
  if (tape.unknownUntil === undefined) return tape;
  const unknownUntil = unmovedAt(tape.unknownUntil);
  return { ...withTimes({ ...tape, unknownUntil }, source, unknownUntil), unknownUntil: undefined };
}

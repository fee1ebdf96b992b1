/**
 * This file says what a backfill or a retry would repeat, by the coverage of its periods. The commands warn or refuse on that
 * basis. Pure.
 */
import { passesPeriodOn } from "../ledger/lines.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { isRepeatable, overlapping } from "../ledger/open-times.ts";
import { isOpenState, stateOfLine } from "../history/outcome.ts";
import { mayBeSkipped } from "./open-times/skips.ts";
import { coverage, mayBeDone, type Piece } from "./coverage.ts";
import { openManualRuns } from "./manual-runs.ts";
import type { PeriodRecords } from "../history/records.ts";
import { ALL_TIME, merged, overlaps, spanOf, within } from "../formats/span.ts";
import { givenUpBeforeRestore } from "./given-up.ts";

/** Returns a function that gives the pieces of a period. The records are read once for all its calls. */
export function piecesByPeriod(records: PeriodRecords): (period: RunPeriod) => Piece[] {
  const pieces = coverage(records, ALL_TIME);
  return (period) => within(pieces, spanOf(period));
}

export const wasDone = ({ timesDone }: Piece): boolean => timesDone > 0;

/** The piece has succeeded, and a further run may have done it too. Only a confirmation closes it. */
export const mayBeDouble = (piece: Piece): boolean =>
  wasDone(piece) && (piece.is === "inDoubt" || piece.is === "unknown");

/** How many of the periods of a request are in each state. */
export interface RepeatCounts {
  /** Periods that have succeeded before, in whole or in part, also under an earlier schedule. */
  succeeded: number;
  /** Those of `succeeded` of which only a part has succeeded. */
  partly: number;
  /** Periods without a success that may be done, or of which the records cannot tell. */
  unknown: number;
  /** Periods with a run that may still succeed. */
  active: number;
  /** Open times of which the new runs do only a part, so that no retry can repair them any more. */
  cutsOpen: number;
  /** Periods that begin before the period before them ends, as when a follower repeats the times of two schedules of its origin. */
  overlapEachOther: number;
  /** The Jobs of the manual runs that may still do work of these periods. */
  manualJobs: string[];
}

/** @param periods oldest first */
export const countRepeats = (
  records: PeriodRecords,
  periods: readonly RunPeriod[],
): RepeatCounts => ({
  ...countDone(coverageForRequest(withoutHarmlessTries(records, periods)), periods),
  cutsOpen: countCutOpenTimes(records, periods),
  overlapEachOther: periods.filter(
    ({ previous = Infinity }, index) => previous < (periods[index - 1]?.tick ?? -Infinity),
  ).length,
  manualJobs: openManualRuns(records, periods.map(spanOf)).map(({ job }) => job),
});

function coverageForRequest(records: PeriodRecords): Piece[] {
  const lost = records.ledger ? givenUpBeforeRestore(records.ledger) : [];
  return coverage(records, ALL_TIME).map((piece) =>
    piece.is === "givenUp" && within(lost, piece).length > 0 ? { ...piece, is: "unknown" } : piece,
  );
}

/**
 * The counts that need only the coverage.
 * @param covered the coverage of all time
 */
export function countDone(
  covered: readonly Piece[],
  periods: readonly RunPeriod[],
): Pick<RepeatCounts, "succeeded" | "partly" | "unknown" | "active"> {
  const all = periods.map((period) => within(covered, spanOf(period)));
  const succeeded = all.filter((pieces) => pieces.some(wasDone));
  const isUnknown = (piece: Piece): boolean => piece.is === "unknown" || mayBeDone(piece);
  return {
    succeeded: succeeded.length,
    partly: succeeded.filter((pieces) => !pieces.every(wasDone)).length,
    unknown: all.filter((pieces) => !pieces.some(wasDone) && pieces.some(isUnknown)).length,
    active: all.filter((pieces) => pieces.some(({ isAtWork }) => isAtWork)).length,
  };
}

/**
 * The open times within whose periods the request begins or ends. Saturday 02:00 is open, and a backfill of Saturday 04:00 does
 * 22 of its hours. A retry would then do those twice, so only a person can do the other two.
 */
function countCutOpenTimes({ ledger }: PeriodRecords, periods: readonly RunPeriod[]): number {
  const open = ledger?.openTimes?.ranges?.filter(isRepeatable) ?? [];
  const ends = merged(periods.map(spanOf)).flatMap(({ from, to }) => [from, to]);
  const cut = ends.flatMap((end) => overlapping(open, { from: end, to: end }));
  return new Set(cut.map(({ first }) => first)).size;
}

/**
 * The records without the waiting tries that cannot double the request's work, so that they cause no warning:
 *
 * - A request for Saturday takes the place of Saturday's try.
 * - A request for a skipped Friday waits for the try of Saturday, which has Friday's period.
 */
function withoutHarmlessTries(
  records: PeriodRecords,
  periods: readonly RunPeriod[],
): PeriodRecords {
  const { ledger, past } = records;
  if (ledger?.retries === undefined) return records;
  const skipped = new Set(past.filter(passesPeriodOn).map(({ tick }) => tick));
  const unskipped = periods.filter(({ tick }) => !skipped.has(tick) || !mayBeSkipped(ledger, tick));
  const retries = ledger.retries.filter((retry) =>
    unskipped.some(
      (period) => period.tick !== retry.tick && overlaps(spanOf(retry), spanOf(period)),
    ),
  );
  return { ...records, ledger: { ...ledger, retries } };
}

/**
 * For a retry, a follower takes the period with which it has failed or missed that time itself. After a skip of Friday in the follower
 * alone, its Saturday has two days, and that of the first job has one.
 * @param periods as the job before the follower has them, oldest first
 */
export function withOwnPeriods(records: PeriodRecords, periods: readonly RunPeriod[]): RunPeriod[] {
  const piecesOf = piecesByPeriod(records);
  return periods.map((period, index) => {
    const { tick } = period;
    const own = piecesOf({ tick })[0]?.line;
    if (own?.tick !== tick || own.previous === undefined || !isOpenState(stateOfLine(own)))
      return period;
    // If the retry has Friday too, Saturday begins there, or the follower would do Friday twice.
    const open = { tick, previous: Math.max(own.previous, periods[index - 1]?.tick ?? -Infinity) };
    return piecesOf(open).some(mayBeDone) ? period : open;
  });
}

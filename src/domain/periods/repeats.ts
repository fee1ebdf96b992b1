/** What the coverage means for new runs of past periods. Pure. */
import { passesPeriodOn } from "../ledger/lines.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { isRepeatable, overlapping } from "../ledger/open-times.ts";
import { isOpenState, stateOfLine } from "../history/outcome.ts";
import { mayBeSkipped } from "./open-times/skips.ts";
import { coverage, mayBeDone, type Piece } from "./coverage.ts";
import { openManualRuns } from "./manual-runs.ts";
import type { PeriodRecords } from "../history/records.ts";
import { ALL_TIME, merged, overlaps, spanOf, within } from "../formats/span.ts";

/** The pieces of each period that is asked for. The records are read once. */
export function piecesByPeriod(records: PeriodRecords): (period: RunPeriod) => Piece[] {
  const pieces = coverage(records, ALL_TIME);
  return (period) => within(pieces, spanOf(period));
}

export const wasDone = ({ timesDone }: Piece): boolean => timesDone > 0;

/** Numbers of periods. */
export interface RepeatCounts {
  /** They have succeeded before, in whole or in part, also under an older schedule. */
  succeeded: number;
  /** Those of `succeeded` of which only a part has. */
  partly: number;
  /** Of the others, the records cannot tell. */
  unknown: number;
  /** They have a run that may still succeed. */
  active: number;
  /** Open times of which the new runs do only a part, so that no retry can repair them any more. */
  cutsOpen: number;
  /** They begin before the period before them ends, as when a follower repeats the times of two schedules of its origin. */
  overlapEachOther: number;
  /** The Jobs of the manual runs that may still do work of these periods. */
  manualJobs: string[];
}

/** @param periods oldest first */
export const countRepeats = (
  records: PeriodRecords,
  periods: readonly RunPeriod[],
): RepeatCounts => ({
  ...countDone(coverage(withoutHarmlessTries(records, periods), ALL_TIME), periods),
  cutsOpen: countCut(records, periods),
  overlapEachOther: periods.filter(
    ({ previous = Infinity }, index) => previous < (periods[index - 1]?.tick ?? -Infinity),
  ).length,
  manualJobs: openManualRuns(records, periods.map(spanOf)).map(({ job }) => job),
});

/** @param covered the coverage of all time */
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

function countCut({ ledger }: PeriodRecords, periods: readonly RunPeriod[]): number {
  const open = ledger?.openTimes?.ranges?.filter(isRepeatable) ?? [];
  const ends = merged(periods.map(spanOf)).flatMap(({ from, to }) => [from, to]);
  const cut = ends.flatMap((end) => overlapping(open, { from: end, to: end }));
  return new Set(cut.map(({ first }) => first)).size;
}

/** A request takes the place of a try of the same time. That of a skipped time waits for the try that has its period. */
function withoutHarmlessTries(
  records: PeriodRecords,
  periods: readonly RunPeriod[],
): PeriodRecords {
  const { ledger, past } = records;
  if (ledger?.retries === undefined) return records;
  const skipped = new Set(past.filter(passesPeriodOn).map(({ tick }) => tick));
  const others = periods.filter(({ tick }) => !skipped.has(tick) || !mayBeSkipped(ledger, tick));
  const retries = ledger.retries.filter((retry) =>
    others.some((period) => period.tick !== retry.tick && overlaps(spanOf(retry), spanOf(period))),
  );
  return { ...records, ledger: { ...ledger, retries } };
}

/**
 * For a retry, a follower takes the period with which it has failed or missed that time itself. After a skip of Friday in the follower
 * alone, its Saturday has two days, and that of the first job has one.
 * @param periods as the job before it has them, oldest first
 */
export function withOwnPeriods(records: PeriodRecords, periods: readonly RunPeriod[]): RunPeriod[] {
  const piecesOf = piecesByPeriod(records);
  return periods.map((period, index) => {
    const { tick } = period;
    const own = piecesOf({ tick })[0]?.line;
    if (own?.tick !== tick || own.previous === undefined || !isOpenState(stateOfLine(own)))
      return period;
    const open = { tick, previous: Math.max(own.previous, periods[index - 1]?.tick ?? -Infinity) };
    return piecesOf(open).some(mayBeDone) ? period : open;
  });
}

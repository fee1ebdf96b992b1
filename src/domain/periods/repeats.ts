/** What new runs of some periods would do twice. Pure. */
import type { RunPeriod } from "../ledger/period-ranges.ts";
import { coverage, type Piece } from "./coverage.ts";
import type { PeriodRecords } from "./lines.ts";
import { ALL_TIME, spanOf, within } from "./span.ts";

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
}

export function countRepeats(records: PeriodRecords, periods: readonly RunPeriod[]): RepeatCounts {
  const all = periods.map(piecesByPeriod(records));
  const succeeded = all.filter((pieces) => pieces.some(wasDone));
  const isUnknown = ({ is }: Piece): boolean => is === "unknown" || is === "inDoubt";
  return {
    succeeded: succeeded.length,
    partly: succeeded.filter((pieces) => !pieces.every(wasDone)).length,
    unknown: all.filter((pieces) => !pieces.some(wasDone) && pieces.some(isUnknown)).length,
    active: all.filter((pieces) => pieces.some(({ isAtWork }) => isAtWork)).length,
  };
}

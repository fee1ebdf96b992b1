/** These functions read and change a cursor of periods. periods/cursor-record.ts chooses which change a write makes. Pure. */
import { orNone, present } from "../../base/present.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import type { PeriodCursor } from "../formats/cursor.ts";

/** The cursor whose next period begins at `at`. It never moves back. */
export const movedTo = (cursor: PeriodCursor, at = 0): PeriodCursor =>
  at > (cursor.at ?? 0) ? { ...cursor, at } : cursor;

/** The cursor that knows of the decided times up to `lastTick`. The begin of the next period stays. */
export const knownUpTo = (cursor: PeriodCursor, lastTick: number): PeriodCursor =>
  lastTick > cursor.lastTick ? { ...cursor, lastTick } : cursor;

/** The cursor after a person's skip. If Saturday 02:00 is skipped, it moves no further than Friday 02:00, so Sunday's run covers both days. */
export const withSkip = (cursor: PeriodCursor, { tick, previous }: RunPeriod): PeriodCursor => ({
  ...knownUpTo(movedTo(cursor, previous), tick),
  skipped: Math.max(tick, cursor.skipped ?? 0),
});

/** The skipped times whose periods the next run will get, as one period. */
export const skippedPeriod = ({
  at,
  skipped = 0,
}: PeriodCursor): { tick: number; previous: number } | undefined =>
  at !== undefined && skipped > at ? { tick: skipped, previous: at } : undefined;

/** The period of a time that still waits for its Job, although the cursor has passed it. */
export const waitingPeriod = ({ waiting }: PeriodCursor, tick: number): RunPeriod | undefined =>
  waiting?.find((period) => period.tick === tick);

/** The newest time that has got its period, or was skipped; 0 if there is none. */
export const newestTime = ({ at = 0, skipped = 0 }: PeriodCursor): number => Math.max(at, skipped);

/** The periods with one entry for each time, of which the last one in the list counts; undefined when there are none. */
export const onePerTime = (periods: readonly RunPeriod[]): RunPeriod[] | undefined =>
  orNone([...new Map(periods.map(({ tick, previous }) => [tick, { tick, previous }])).values()]);

/** What two versions of a cursor know together. */
export function mergedCursor(own: PeriodCursor, other: PeriodCursor | undefined): PeriodCursor {
  if (other === undefined) return own;
  return present({
    ...movedTo(knownUpTo(own, other.lastTick), other.at),
    skipped: Math.max(own.skipped ?? 0, other.skipped ?? 0) || undefined,
    waiting: onePerTime([...(own.waiting ?? []), ...(other.waiting ?? [])]),
  });
}

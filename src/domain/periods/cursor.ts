/** Where the next period of a job begins, as a ledger, a checkpoint and a fleet store it (docs/design/scheduling.md#periods). Pure. */
import * as v from "valibot";
import { present } from "../../base/present.ts";
import type { RunPeriod } from "../ledger/period-ranges.ts";
import { number, openObject } from "../stored.ts";

export interface PeriodCursor {
  /** The end of the newest period that has started or was missed, ms. Absent before the first one. */
  at?: number;
  /** The newest time that a person has skipped, ms. While it is after `at`, no run has got its period. */
  skipped?: number;
  /** The periods of times up to `at` that still wait for their Job. */
  waiting?: RunPeriod[];
  /** The `lastTick` that the cursor belongs to. A ledger with a later one has times that were decided without it. */
  lastTick: number;
}

export const CURSOR = openObject<PeriodCursor>()({
  at: v.optional(number),
  skipped: v.optional(number),
  waiting: v.optional(
    v.array(openObject<RunPeriod>()({ tick: number, previous: v.optional(number) })),
  ),
  lastTick: number,
});

export const movedTo = (cursor: PeriodCursor, at = 0): PeriodCursor =>
  at > (cursor.at ?? 0) ? { ...cursor, at } : cursor;

/** What two versions of a cursor know together. */
export function laterCursor(
  own: PeriodCursor | undefined,
  other: PeriodCursor | undefined,
): PeriodCursor | undefined {
  if (own === undefined || other === undefined) return own ?? other;
  return present({
    ...((other.at ?? 0) > (own.at ?? 0) ? other : own),
    skipped: Math.max(own.skipped ?? 0, other.skipped ?? 0) || undefined,
    lastTick: Math.max(own.lastTick, other.lastTick),
  });
}

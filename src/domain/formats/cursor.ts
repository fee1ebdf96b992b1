/**
 * The cursor says where the next period of a job begins (docs/design/scheduling.md#periods). A ledger, a checkpoint and a fleet store it
 * in this form, and ledger/cursor.ts changes it.
 */
import type { RunPeriod } from "./period-ranges.ts";

export interface PeriodCursor {
  /** The end of the newest period that has started or was missed, ms. Absent before the first one. */
  at?: number;
  /** The newest time that a person has skipped, ms. While it is after `at`, no run has got its period. */
  skipped?: number;
  /** The periods of times up to `at` that still wait for their Job. */
  waiting?: RunPeriod[];
  /** The newest decided time that the cursor knows of. If the ledger has a later one, that was decided elsewhere, or its record is lost. */
  lastTick: number;
}

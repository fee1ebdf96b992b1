/** Manual runs that may have done the work of a scheduled time (docs/design/scheduling.md#manual-runs). Pure. */
import type { PastRun } from "../formats/past-run.ts";

/**
 * By the scheduled time, until that has succeeded or is confirmed. A give-up or a further failure decides nothing, as when the night hangs, is
 * repaired beside it, and is stopped later.
 * @param past oldest first
 */
export function manualRepairs(past: readonly PastRun[]): Map<number, PastRun> {
  const repairs = new Map<number, PastRun>();
  // After an edit, a backfill may do only the last hours of the period that has failed.
  const lacksHours = ({ tick, previous = 0 }: PastRun): boolean =>
    past.some((one) => one.tick === tick && (one.previous ?? Infinity) < previous);
  for (const line of past) {
    const { tick, mayHaveDone, outcome } = line;
    if (mayHaveDone === undefined) {
      if (outcome === "Succeeded" && repairs.has(tick) && !lacksHours(line)) repairs.delete(tick);
    } else if (outcome === "Succeeded" || !repairs.has(mayHaveDone)) {
      // A later run that was stopped must not hide a success.
      repairs.set(mayHaveDone, line);
    }
  }
  return repairs;
}

/** The states that a manual repair turns into `InDoubt`. For an outdated time, see `withManualRepairs`. */
export const looksUndone = (state: string): boolean =>
  state === "Failed" || state === "Stopped" || state === "Missed";

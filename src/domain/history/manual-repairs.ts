/** Manual runs that may have done the work of a scheduled time (docs/design/scheduling.md#repairs-by-a-manual-run). Pure. */
import type { PastRun } from "./past-run.ts";

/**
 * By the scheduled time, until that has succeeded or is confirmed. A give-up or a further failure decides nothing, as when the night hangs, is
 * repaired beside it, and is stopped later.
 * @param past oldest first
 */
export function manualRepairs(past: readonly PastRun[]): Map<number, PastRun> {
  const repairs = new Map<number, PastRun>();
  for (const line of past) {
    if (line.mayHaveDone !== undefined) repairs.set(line.mayHaveDone, line);
    else if (line.outcome === "Succeeded") repairs.delete(line.tick);
  }
  return repairs;
}

/** The states that a manual repair turns into `InDoubt`. An outdated time is meant to be done again. */
export const looksUndone = (state: string): boolean =>
  state === "Failed" || state === "Stopped" || state === "Missed";

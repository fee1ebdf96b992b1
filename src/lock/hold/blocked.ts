/** Tells a blocked event loop from a process that was stopped while it waited. Timers are late in both. */
import { performance } from "node:perf_hooks";

/** For how long the event loop has not been waiting for events, in total. */
export function busyMs(): number {
  return performance.now() - performance.nodeTiming.idleTime;
}

/**
 * For how long, at least, code has kept a timer from firing. After `execSync("sleep 12")`, a timer of one second is 11 seconds late,
 * and the loop was busy for 12. After SIGSTOP in an idle process it is as late, but the loop has only waited.
 * @param dueAt on `performance.now()`
 * @param busyBeforeMs `busyMs()` when the timer was set
 */
export function blockedMs(dueAt: number, busyBeforeMs: number): number {
  return Math.min(performance.now() - dueAt, busyMs() - busyBeforeMs);
}

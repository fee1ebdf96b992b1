/**
 * Limits the number of parallel calls, and decides which go first. There is no limit per second, because the API server has
 * its own (priority and fairness). Such a limit in the client makes native CronJob late.
 *
 * A call that creates a Job must never wait behind reports. So calls of low priority leave three quarters of the places free,
 * and calls of normal priority leave a quarter.
 *
 * A write can hang in a webhook that concerns only its namespace. So a slow write gives its place to the next call.
 */
import type { Timers } from "../../base/clock.ts";

export type CallPriority = "high" | "normal" | "low";

const ORDER: readonly CallPriority[] = ["high", "normal", "low"];

/** A write without an answer after this time is slow, ms. */
export const SLOW_WRITE_MS = 500;
/** So many slow writes may go on without a place. */
const MAX_SLOW_WRITES = 512;

export function createGate(maxInFlight: number) {
  const limit = {
    high: maxInFlight,
    normal: Math.max(1, Math.floor(maxInFlight * 0.75)),
    low: Math.max(1, Math.floor(maxInFlight * 0.25)),
  };
  const running = { high: 0, normal: 0, low: 0 };
  const waiting = {
    high: new Set<() => void>(),
    normal: new Set<() => void>(),
    low: new Set<() => void>(),
  };

  let slowWrites = 0;

  function hasRoom(priority: CallPriority): boolean {
    const { high, normal, low } = running;
    if (high + normal + low >= limit.high) return false;
    if (priority === "high") return true;
    if (normal + low >= limit.normal) return false;
    return priority === "normal" || low < limit.low;
  }

  function admit(): void {
    for (const priority of ORDER) {
      const line = waiting[priority];
      for (const start of line) {
        if (!hasRoom(priority)) break;
        line.delete(start);
        running[priority]++;
        start();
      }
    }
  }

  return {
    /** With the slow writes, more calls run than there are places. */
    isOverfull: (): boolean =>
      running.high + running.normal + running.low + slowWrites > maxInFlight,
    /**
     * `ready` resolves when the call may start. It is undefined when that is now. `leave` must follow, once: it frees the
     * place, or ends the wait.
     */
    enter(priority: CallPriority) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const line = waiting[priority];
      line.add(resolve);
      admit();
      let isSlow = false;
      let cancel: (() => void) | undefined;
      return {
        ready: line.has(resolve) ? promise : undefined,
        /** The call has its place, and sends a write. */
        writes(timers: Timers): void {
          cancel = timers.after(SLOW_WRITE_MS, () => {
            isSlow = slowWrites < MAX_SLOW_WRITES;
            if (!isSlow) return;
            slowWrites++;
            running[priority]--;
            admit();
          });
        },
        leave(): void {
          cancel?.();
          const gaveUp = line.delete(resolve);
          if (isSlow) slowWrites--;
          else if (!gaveUp) running[priority]--;
          admit();
        },
      };
    },
  };
}

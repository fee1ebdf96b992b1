/**
 * Limits the number of parallel calls, and decides which go first. There is no limit per second, because the API server has
 * its own (priority and fairness). Such a limit in the client makes native CronJob late.
 *
 * A call that creates a Job must never wait behind reports. So calls of low priority leave three quarters of the places free,
 * and calls of normal priority leave a quarter.
 */
import type { CallPriority } from "../verbs.ts";

const ORDER: readonly CallPriority[] = ["high", "normal", "low"];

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
    /**
     * `ready` resolves when the call may start. It is undefined when that is now. `leave` must follow, once: it frees the
     * place, or ends the wait.
     */
    enter(priority: CallPriority) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const line = waiting[priority];
      line.add(resolve);
      admit();
      return {
        ready: line.has(resolve) ? promise : undefined,
        leave(): void {
          const gaveUp = line.delete(resolve);
          if (!gaveUp) running[priority]--;
          admit();
        },
      };
    },
  };
}

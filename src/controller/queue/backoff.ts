/** The keys of a work queue whose last reconcile has failed. */
import type { Key } from "../../api/names.ts";
import { backoffMs } from "../../base/backoff.ts";
import type { Clock } from "../../base/clock.ts";
import type { KeyTraits } from "./priority-queue.ts";

export interface Backoff {
  /** @returns how long the key waits: exponential, with a random half, ms */
  failed(key: Key, priority: number): number;
  /** After a failure, that may mean the end of an outage. So the failed keys of a higher pod priority are tried at once. */
  succeeded(key: Key): void;
}

const BACKOFF = { baseMs: 100, maxMs: 60_000 };
/** Back-offs are cut short at most once in this time, ms. */
const EARLY_MS = 1_000;

export function createBackoff(
  time: { correctedClock: Pick<Clock, "monotonic">; random: () => number },
  { podPriorityOf }: KeyTraits,
  add: (key: Key, priority: number) => void,
): Backoff {
  const failures = new Map<Key, { count: number; priority: number }>();
  let earlyAt = -Infinity;
  return {
    failed(key, priority) {
      const count = (failures.get(key)?.count ?? 0) + 1;
      failures.set(key, { count, priority });
      const full = backoffMs(count, BACKOFF.baseMs, BACKOFF.maxMs);
      return full / 2 + (full / 2) * time.random();
    },
    succeeded(key) {
      if (!failures.delete(key) || podPriorityOf === undefined) return;
      if (time.correctedClock.monotonic() - earlyAt < EARLY_MS) return;
      earlyAt = time.correctedClock.monotonic();
      const own = podPriorityOf(key);
      for (const [other, { priority }] of failures)
        if (podPriorityOf(other) > own) add(other, priority);
    },
  };
}

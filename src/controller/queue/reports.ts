import type { Key } from "../../api/names.ts";
import { createWorkQueue, type Outcome, type QueueTime, type WorkQueue } from "./workqueue.ts";

const WORKERS = 4;
/** How often to check whether runs are still due. */
const BUSY_CHECK_MS = 1_000;

/** A queue for reports, which wait while runs of their namespace are due. */
export function createReports(
  o: QueueTime,
  on: {
    /** Runs are due and have to start first. Without a namespace: all of them have to wait. */
    busy(namespace?: string): boolean;
    largeSizeOf?(key: Key): number;
    reconcile(key: Key): Promise<Outcome>;
    failed(key: Key, error: unknown): void;
  },
): Pick<WorkQueue, "addAfter" | "drain"> {
  let cancelCheck: (() => void) | undefined;

  /** One check for all keys. Ten thousand that each came back to check would need all the time of this process. */
  function isPaused(namespace?: string): boolean {
    if (!on.busy(namespace)) return false;
    cancelCheck ??= o.timers.after(BUSY_CHECK_MS, () => {
      cancelCheck = undefined;
      queue.resume();
    });
    return true;
  }

  const queue = createWorkQueue(o, {
    reconcile: on.reconcile,
    concurrency: WORKERS,
    isPaused,
    largeSizeOf: on.largeSizeOf,
    hooks: {
      onOutcome(key, outcome) {
        if (outcome.kind === "retry") on.failed(key, outcome.error);
      },
    },
  });
  return {
    addAfter: queue.addAfter,
    drain(graceMs) {
      cancelCheck?.();
      return queue.drain(graceMs);
    },
  };
}

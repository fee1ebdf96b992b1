import {
  createWorkQueue,
  done,
  type Outcome,
  type QueueTime,
  type WorkQueueOptions,
} from "../../../src/controller/queue/workqueue.ts";
import { manualTime, type ManualTime } from "../manual-time.ts";

export type Reconcile = WorkQueueOptions["reconcile"];

/** A queue whose time is moved by hand, with the keys in the order in which they were started. */
export function setUp(
  reconcile: Reconcile,
  options: Partial<QueueTime & Omit<WorkQueueOptions, "reconcile">> = {},
  time: ManualTime = manualTime(),
) {
  const started: string[] = [];
  const queue = createWorkQueue(
    { ...time, random: () => 1, ...options },
    {
      concurrency: 1,
      ...options,
      reconcile(key) {
        started.push(key);
        return reconcile(key);
      },
    },
  );
  return { queue, started, time };
}

/** A reconcile that runs until told how to end. */
export function held() {
  const runs: { key: string; end: (outcome: Outcome) => void }[] = [];
  const reconcile: Reconcile = (key) => {
    const { promise, resolve } = Promise.withResolvers<Outcome>();
    runs.push({ key, end: resolve });
    return promise;
  };
  return { runs, reconcile };
}

export const immediately: Reconcile = () => Promise.resolve(done());

export const keysOf = (prefix: string, length: number) =>
  Array.from({ length }, (_, i) => `${prefix}-${i}`);

/** A work queue of CronJobs. It keeps what is added, and reconciles nothing, until it is started. */
import type { Key } from "../../api/names.ts";
import { createWorkQueue, type Outcome, type QueueTime } from "../queue/workqueue.ts";
import type { References } from "./references.ts";
import { largeSizeOf } from "../caches/size.ts";

export interface CronJobQueue {
  add(cronJob: Key): void;
  start(): void;
  drain(graceMs: number): Promise<unknown>;
}

const WORKERS = 8;

export function createCronJobQueue(
  time: QueueTime,
  references: Pick<References, "objectsOf">,
  reconcile: (cronJob: Key) => Promise<Outcome>,
): CronJobQueue {
  let isStarted = false;
  const isPaused = (): boolean => !isStarted;
  const queue = createWorkQueue(time, {
    reconcile,
    isPaused,
    concurrency: WORKERS,
    largeSizeOf: (key) => largeSizeOf(references.objectsOf(key)?.cronJob),
  });
  return {
    add: (key) => queue.add(key),
    start() {
      isStarted = true;
      queue.resume();
    },
    drain: queue.drain,
  };
}

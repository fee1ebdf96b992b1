/** A work queue of CronJobs. It keeps what is added, and reconciles nothing, until it is started. */
import type { Key } from "../../api/names.ts";
import type { SharedOptions } from "../options.ts";
import { createWorkQueue, type Outcome } from "../queue/workqueue.ts";

export interface CronJobQueue {
  add(cronJob: Key): void;
  start(): void;
  drain(graceMs: number): Promise<unknown>;
}

const WORKERS = 8;

export function createCronJobQueue(
  { correctedClock, timers, random }: Pick<SharedOptions, "correctedClock" | "timers" | "random">,
  reconcile: (cronJob: Key) => Promise<Outcome>,
): CronJobQueue {
  let isStarted = false;
  const queue = createWorkQueue({
    correctedClock,
    timers,
    random,
    reconcile,
    isPaused: () => !isStarted,
    concurrency: WORKERS,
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

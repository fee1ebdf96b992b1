import type { Closing } from "../hold/closing.ts";
import { LockConfigError } from "../errors.ts";
import type { LockHandle } from "../hold/handle.ts";
import { checkMs } from "../options/checks.ts";
import type { Candidate } from "./election.ts";

/** The interface of node-cron (https://www.nodecron.com/distributed-coordination.html). */
export interface RunCoordinator {
  /**
   * @param key `NAME:TIME`, with the scheduled time as `Date.toISOString` writes it
   * @param ttlMs the task's `distributedLease`
   * @throws UndecidedError, which node-cron reports as `coordinator-error`
   */
  shouldRun(key: string, ttlMs: number): Promise<boolean>;
  /** Releases the lock. */
  onComplete(key: string): Promise<void>;
}

type Start = (name: string, time: Date, limit?: Candidate["limit"]) => Promise<LockHandle | null>;

const KEY = /^(.+):(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z)$/s;

/**
 * node-cron never calls `onComplete` for a task that is stopped during its `maxRandomDelay`, so the lock is not kept for ever. The
 * default `distributedLease` of 30 seconds would let ordinary tasks overlap.
 */
const LEAST_HOLD_MS = 3_600_000;

/** The child process of a background task gives up after five seconds. A later yes would take the time and run nothing. */
const BACKGROUND_LIMIT = {
  ms: 4_000,
  why: "a background task of node-cron waits only five seconds; schedule a function in place of a path",
};

/** node-cron 4.6 passes the same arguments for both kinds of tasks, so only the name of its calling method tells them apart. */
function isCalledForBackgroundTask(): boolean {
  return new Error("caller").stack?.includes("handleShouldRun") === true;
}

/** node-cron asks for all tasks of one time within this span, ms. */
const SAME_TICK_MS = 10_000;

/** Two tasks with one name count as one, and node-cron says nothing when it skips the second as `not-elected`. */
function warnOfSharedName(asked: Set<string>, key: string): void {
  if (asked.has(key)) {
    process.emitWarning(
      `two tasks of this process ask for "${key}", and only one of them runs. Give each task a name of its own`,
    );
    return;
  }
  asked.add(key);
  setTimeout(() => asked.delete(key), SAME_TICK_MS).unref();
}

export function createRunCoordinator(start: Start, closing: Closing): RunCoordinator {
  /** By key: what ends the run. */
  const runs = new Map<string, () => Promise<void>>();
  const asked = new Set<string>();
  return {
    async shouldRun(key, ttlMs) {
      const [, name, time] = KEY.exec(key) ?? [];
      if (name === undefined || time === undefined) {
        const text = `"${key}" is not NAME:TIME as node-cron makes it; for another scheduler, use once()`;
        throw new LockConfigError("key", text);
      }
      warnOfSharedName(asked, key);
      const isBackground = isCalledForBackgroundTask();
      // A child process that dies is never reported either, and the other instances should not fail for an hour then.
      const leastMs = isBackground ? 0 : LEAST_HOLD_MS;
      const holdMs = Math.max(checkMs("distributedLease", ttlMs, 0), leastMs);
      const limit = isBackground ? BACKGROUND_LIMIT : undefined;
      const held = await start(name, new Date(time), limit).catch((error: unknown) => {
        // node-cron logs this error only for other tasks.
        if (isBackground) process.emitWarning(error as Error);
        throw error;
      });
      if (held !== null) runs.set(key, superviseRun(key, held, holdMs, closing));
      return held !== null;
    },
    async onComplete(key) {
      const end = runs.get(key);
      runs.delete(key);
      await end?.();
    },
  };
}

/**
 * Keeps the lock for at most `holdMs`, and warns if the task has not ended when its lock or the wait of `close` does. The task has no
 * signal, and node-cron says nothing of one that it has dropped after the yes.
 * @returns what ends the run
 */
function superviseRun(
  key: string,
  held: LockHandle,
  holdMs: number,
  closing: Closing,
): () => Promise<void> {
  const { signal } = held;
  const ended = Promise.withResolvers<void>();
  void closing.waitFor(ended.promise);

  function warn(why: string): void {
    process.emitWarning(
      `node-cron has reported no end of "${key}": ${why}. The task may still run, have died, or have been stopped during its ` +
        "maxRandomDelay. Check whether its work was done",
    );
  }
  function end(): Promise<unknown> {
    clearTimeout(timer);
    signal.removeEventListener("abort", onAbort);
    ended.resolve();
    return held.release();
  }
  const onAbort = (): void => warn((signal.reason as Error).message);
  signal.addEventListener("abort", onAbort);
  const timer = setTimeout(() => {
    warn(`its lock is released after ${holdMs} ms; a longer task needs a longer distributedLease`);
    void end();
  }, holdMs).unref();

  return async () => {
    // A task that has blocked the event loop may have lost its lock, and nothing has looked yet.
    void signal.aborted;
    await end();
  };
}

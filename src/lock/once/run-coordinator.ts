import { LockConfigError } from "../errors.ts";
import type { LockHandle } from "../hold/handle.ts";
import { checkMs } from "../options/checks.ts";

/** The interface of node-cron (https://www.nodecron.com/distributed-coordination.html). */
export interface RunCoordinator {
  /**
   * @param key `NAME:TIME`, with the scheduled time as `Date.toISOString` writes it
   * @param ttlMs the task's `distributedLease`
   * @throws UndecidedError, which node-cron reports as `coordinator-error`
   */
  shouldRun(key: string, ttlMs: number): Promise<boolean>;
  /** Releases the lock. @throws Error when the task has not had it until its end */
  onComplete(key: string): Promise<void>;
}

type Start = (
  name: string,
  scheduledTime: Date,
  limit?: { readonly ms: number; readonly why: string },
) => Promise<LockHandle | null>;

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

interface Run {
  readonly held: LockHandle;
  readonly holdMs: number;
  /** Releases the lock after `holdMs`. */
  readonly timer: NodeJS.Timeout;
}

export function createRunCoordinator(start: Start): RunCoordinator {
  const runs = new Map<string, Run>();
  return {
    async shouldRun(key, ttlMs) {
      const [, name, time] = KEY.exec(key) ?? [];
      if (name === undefined || time === undefined) {
        const text = `"${key}" is not NAME:TIME as node-cron makes it; for another scheduler, use once()`;
        throw new LockConfigError("key", text);
      }
      const isBackground = isCalledForBackgroundTask();
      // A child process that dies is never reported either, and the other instances should not fail for an hour then.
      const leastMs = isBackground ? 0 : LEAST_HOLD_MS;
      const holdMs = Math.max(checkMs("distributedLease", ttlMs, 0), leastMs);
      const held = await start(name, new Date(time), isBackground ? BACKGROUND_LIMIT : undefined);
      if (held === null) return false;
      const timer = setTimeout(() => void held.release(), holdMs).unref();
      runs.set(key, { held, holdMs, timer });
      return true;
    },
    async onComplete(key) {
      const run = runs.get(key);
      if (run === undefined) return;
      const { held, holdMs, timer } = run;
      runs.delete(key);
      clearTimeout(timer);
      const [wasHeld, lost] = [held.isHeld(), held.signal.reason as unknown];
      await held.release();
      if (wasHeld) return;
      if (lost !== undefined) throw lost as Error;
      const text = `"${key}" ran for over ${holdMs} ms, after which a later time could start beside it; give the task a longer one`;
      throw new LockConfigError("distributedLease", text);
    },
  };
}

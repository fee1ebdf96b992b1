import type { Closing } from "./closing.ts";
import { NotAcquiredError } from "../errors.ts";
import { acquireAll, type AcquireOptions, type AcquireParts, type Keys } from "./acquisition.ts";
import type { LockHandle } from "./handle.ts";

export type Work<T> = (signal: AbortSignal, lock: LockHandle) => Promise<T>;

export interface Locker {
  /** @throws NotAcquiredError, LockConfigError */
  acquire(keys: Keys, options?: AcquireOptions): Promise<LockHandle>;
  /** Tries once. @returns null when another client has the lock. @throws NotAcquiredError for any other reason */
  tryLock(keys: Keys, options?: Omit<AcquireOptions, "waitMs">): Promise<LockHandle | null>;
  /**
   * Runs `work` under the lock, renews it meanwhile, and releases it. `signal` aborts when the lock is lost.
   * @throws NotAcquiredError; the error of `work`; LockLostError when the lock was lost before `work` ended
   */
  using<T>(keys: Keys, work: Work<T>): Promise<T>;
  using<T>(keys: Keys, options: AcquireOptions, work: Work<T>): Promise<T>;
}

export function createLocker(parts: AcquireParts, { waitFor }: Pick<Closing, "waitFor">): Locker {
  return {
    acquire: (keys, options = {}) => acquireAll(parts, keys, options),
    tryLock: (keys, options = {}) =>
      acquireAll(parts, keys, options, { waitMs: 0 }).catch(nullIfHeld),
    async using<T>(keys: Keys, ...rest: [Work<T>] | [AcquireOptions, Work<T>]): Promise<T> {
      const [options, work] = rest.length === 1 ? [{}, rest[0]] : rest;
      const held = await acquireAll(parts, keys, options, { autoRenew: true });
      return waitFor(runAndRelease(held, work));
    },
  };
}

function nullIfHeld(error: unknown): null {
  if (error instanceof NotAcquiredError && error.reason === "held") return null;
  throw error;
}

export async function runAndRelease<T>(held: LockHandle, work: Work<T>): Promise<T> {
  try {
    const result = await work(held.signal, held);
    held.signal.throwIfAborted();
    return result;
  } finally {
    await held.release();
  }
}

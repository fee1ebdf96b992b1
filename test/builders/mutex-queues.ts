import type { MutexQueues } from "../../src/domain/ledger/mutex-queue.ts";

export const OTHER_HOLDER = "team/other/other-29.owner-2#x";

/** A live run of another LockedCronJob has the mutex. */
export function heldByOther(mutex = "team/db"): { mutexQueues: MutexQueues } {
  const states = new Map([[mutex, { token: 1, holder: OTHER_HOLDER, run: {} }]]);
  return { mutexQueues: { waiters: [], states } };
}

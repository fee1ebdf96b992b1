/** Deprecated names of the API, and how to read an object that has them. */
import type { DecisionRecord, LockedCronJobStatus } from "./types.ts";

/** @deprecated The operator does not give these reasons. A stored status or event may have one. */
export const DeprecatedReason = {
  LockHeld: "LockHeld",
  MutexClash: "MutexClash",
  MutexesTaken: "MutexesTaken",
} as const;

export type Decided = Omit<DecisionRecord, "tick"> & { scheduledTime: string };

/** The decisions of a status, whichever name their scheduled time is stored under. */
export function decisionsOf(status: LockedCronJobStatus | undefined): Decided[] {
  return (status?.decisions ?? []).map(({ tick = "", ...rest }) => ({
    scheduledTime: tick,
    ...rest,
  }));
}

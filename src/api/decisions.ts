/** Reads status.decisions. */
import type { DecisionRecord, LockedCronJobStatus } from "./types.ts";

export type Decided = DecisionRecord & { scheduledTime: string };

/** The decisions of a status, oldest first. The schema does not require a scheduled time, and one without it belongs to no run. */
export const decisionsOf = (status: LockedCronJobStatus | undefined): Decided[] =>
  (status?.decisions ?? []).filter((one): one is Decided => one.scheduledTime !== undefined);

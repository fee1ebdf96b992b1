/** Deprecated names of the API, and how to read an object that has them. */
import type { DecisionRecord, LockedCronJobStatus } from "./types.ts";

/** @deprecated Of these, the operator gives only LockHeld, which is in `Reason`. A stored status or event may have one. */
export const DeprecatedReason = {
  LockHeld: "LockHeld",
  MutexClash: "MutexClash",
  MutexesTaken: "MutexesTaken",
} as const;

export type Decided = Omit<DecisionRecord, "tick"> & { scheduledTime: string };

/** The decisions of a status, whichever name their scheduled time is stored under. */
export function decisionsOf(status: LockedCronJobStatus | undefined): Decided[] {
  return (status?.decisions ?? []).map(({ tick = "", ...rest }) =>
    withJobAndOutcome({ scheduledTime: tick, ...rest }),
  );
}

type Told = Pick<DecisionRecord, "decision" | "reason" | "message" | "job" | "outcome">;

const FAILURES = new Set(["JobFinished", "AtMostExceeded", "NeverStarted", "MayHaveFinished"]);

/**
 * A decision of a status or a ledger. Releases up to d0ec88d have the Job and the outcome only in the message, and their replicas
 * remove these fields from a status. No other code may read a message for them.
 */
export function withJobAndOutcome<T extends Told>(told: T): T {
  const { decision, reason, message } = told;
  // The message of a run that waits or was missed may name the Job of another run.
  if (told.job !== undefined || decision === "Waiting" || decision === "Missed") return told;
  const job = /Job ([^\s:]+)/.exec(message)?.[1];
  const named = job === undefined ? told : { ...told, job };
  if (decision === "Launched") return named;
  if (message === `Job ${job}: Complete`) return { ...named, outcome: "Succeeded" };
  return { ...named, outcome: FAILURES.has(reason) ? "Failed" : "Stopped" };
}

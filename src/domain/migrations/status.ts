/**
 * Brings the status of any release into today's form. A restore can bring back a LockedCronJob without its Ledger, and then the
 * status is a source of the rebuild. Pure.
 */
import type { DecisionRecord, LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";

/** Release 75173a8 has the scheduled time in `tick`. The CRD preserves unknown fields of a decision, so that it arrives here. */
type StoredDecision = DecisionRecord & { tick?: string };

export function withMigratedStatus(owner: LockedCronJob): LockedCronJob {
  const stored: readonly StoredDecision[] | undefined = owner.status?.decisions;
  if (stored === undefined) return owner;
  const decisions = stored.map(({ tick, ...rest }) =>
    withJobAndOutcome({ ...present({ scheduledTime: tick }), ...rest }),
  );
  return { ...owner, status: { ...owner.status, decisions } };
}

type Told = Pick<DecisionRecord, "decision" | "reason" | "message" | "job" | "outcome">;

const FAILURES = new Set(["JobFinished", "AtMostExceeded", "NeverStarted", "MayHaveFinished"]);

/** A decision of a status or a ledger. Releases up to d0ec88d have the Job and the outcome only in the message. */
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

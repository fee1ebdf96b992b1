/**
 * catchUp and queueLimit for scheduled runs that are claimed, and wait for a mutex or a slot. They count together with the times that
 * are due, and the oldest give way. Pure.
 */
import type { Reason } from "../../api/reasons.ts";
import { rfc3339 } from "../../base/text.ts";
import { newestReady } from "../after/upstream.ts";
import { dueIn } from "../ledger/backlog.ts";
import { waitingTimes } from "../runs/claim.ts";
import type { Run } from "../formats/run.ts";
import { DEFAULT_WAIT_SECONDS } from "../ledger/lock-terms.ts";
import { lockText } from "../ledger/slots.ts";
import { backlogRuleOf, catchUpOf, currentOf, staleAt } from "./lateness.ts";
import type { GateInput } from "./types.ts";

export interface OutdatedClaim {
  run: Run;
  reason: Reason;
  message: string;
  /** A due time can take its place in the queue. */
  hasSuccessor: boolean;
  /** How long the job has waited, if lock.waitSeconds are over, ms. */
  gaveUpAfterMs?: number;
}

/** Oldest first. With Allow, the runs of a job do not affect each other once they are claimed. */
export function outdatedClaims(input: GateInput): OutdatedClaim[] {
  const { owner, ledger, now } = input;
  const claims = waitingTimes(ledger);
  if (claims.length === 0 || owner.spec.concurrencyPolicy === "Allow") return [];
  const { limit } = backlogRuleOf(owner.spec);
  const due = countDue(input, limit);
  // Each claim gets one look at its mutexes. Else a schedule that is faster than the API server would start nothing.
  const hasWaited = (run: Run): boolean =>
    run.waiting?.on !== undefined || now > staleAt(input, run);
  return claims
    .slice(0, Math.max(0, claims.length + due - limit))
    .filter(hasWaited)
    .map((run) => {
      const why = whyOutdated(run, input);
      const message = `run ${rfc3339(run.tick)} was missed: ${why.message}`;
      return { ...why, run, message, hasSuccessor: due > 0 };
    });
}

/** The due times that the policy keeps, up to `limit`. */
function countDue(input: GateInput, limit: number): number {
  const { owner, ledger, upstream, now } = input;
  const current = currentOf(input);
  // In a fleet, another schedule may count.
  if (current === undefined || ledger.turn?.behind === true) return 0;
  const due = dueIn(ledger, current, now);
  if (due === undefined) return 0;
  if (catchUpOf(owner.spec) === "All") return due.schedule.countFires(due.from, due.latest, limit);
  // With spec.after, a time that is not ready may never get a run.
  return newestReady(upstream, due) === undefined ? 0 : 1;
}

/** No single run of a frequent job waits for lock.waitSeconds. So the reason names the lock once the job has waited so long. */
function whyOutdated(
  { waiting }: Run,
  { owner, now }: GateInput,
): Pick<OutdatedClaim, "reason" | "message" | "gaveUpAfterMs"> {
  const { reason, message } = backlogRuleOf(owner.spec);
  if (waiting?.on === undefined) return { reason, message };
  const { since, on } = waiting;
  const seconds = Math.floor((now - since) / 1000);
  if (seconds < (owner.spec.lock?.waitSeconds ?? DEFAULT_WAIT_SECONDS)) {
    return { reason, message: `it waited for ${lockText(on.mutex)}, and ${message}` };
  }
  return {
    gaveUpAfterMs: now - since,
    reason: on.reason as Reason,
    message: `${on.message}; the job has waited for ${seconds} s, and lock.waitSeconds are over`,
  };
}

/**
 * Release d0ec88d claims a run ahead of its time (docs/design/launch.md#no-claim-before-the-scheduled-time). From that time on, its
 * process may send the POST without another write. This version makes no such claim, and honours those that it finds. Pure.
 */
import type { JobView } from "../job/job.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";

/**
 * The ledger with the early claim of release d0ec88d as a run, if the Job of that claim exists. That release creates the Job of
 * 02:00 without another write, so until then the ledger shows 02:00 as undecided.
 */
export function withEarlyClaimIfStarted(
  ledger: Ledger,
  jobs: readonly Pick<JobView, "runId" | "ownerUid">[],
): Ledger {
  const { ahead } = ledger;
  if (ahead === undefined) return ledger;
  const exists = jobs.some((j) => j.runId === ahead.runId && j.ownerUid === ledger.owner);
  return exists ? adopt(ledger, ahead) : ledger;
}

/** The ledger in which the early claim of release d0ec88d is a run like any other. */
export function adopt(claimed: Ledger, run: Run): Ledger {
  const { ahead: _, ...ledger } = claimed;
  const { lastTick, token, runs } = ledger;
  return {
    ...ledger,
    lastTick: Math.max(lastTick, run.tick),
    token: Math.max(token, run.token),
    runs: [...runs, run],
  };
}

/**
 * The newest token of a ledger. An early claim of release d0ec88d has a token that `token` does not show, and that no other claim
 * gets.
 */
export const newestToken = ({ token, ahead }: Ledger): number => ahead?.token ?? token;

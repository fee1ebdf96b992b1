/**
 * Release d0ec88d claims a run ahead of its time (docs/design/launch.md#no-claim-before-the-scheduled-time). From that time on, its
 * process may send the POST without another write. This version makes no such claim, and honours those that it finds. Pure.
 */
import type { JobView } from "../job/job.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";

/** The ledger once the Job of the claim exists. */
export function withBegun(
  ledger: Ledger,
  jobs: readonly Pick<JobView, "runId" | "ownerUid">[],
): Ledger {
  const { ahead } = ledger;
  if (ahead === undefined) return ledger;
  const exists = jobs.some((j) => j.runId === ahead.runId && j.ownerUid === ledger.owner);
  return exists ? adopt(ledger, ahead) : ledger;
}

/** From now on the claim is a run like any other. */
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

/** The newest token of a ledger. A claim ahead has one that no other claim gets. */
export const newestToken = ({ token, ahead }: Ledger): number => ahead?.token ?? token;

/**
 * A gap: the cluster has no record of a stretch of time, because etcd was restored or the control plane was off. This file has the
 * signs of one, and says which jobs it puts in doubt (docs/design/extensions.md#gaps). Pure.
 */
import type { Lease, LockedCronJob } from "../../api/types.ts";
import type { Ledger } from "../formats/ledger.ts";
import { dueIn } from "../ledger/backlog.ts";
import { needsEachTime } from "../ledger/open-times.ts";
import { isOpenRequest, requestsIn } from "../ledger/request-queue.ts";
import { healthIn, processOf } from "../replicas/replica.ts";
import type { Schedule } from "../schedule/index.ts";

export type GapSign = "RevisionJumped" | "NothingStored";

/** What etcd advises for `--bump-revision`. A cluster with 1,000 writes a second needs more than 11 days for it. */
const JUMP = 1e9;
/** No count of writes gets so high. A store with such revisions may take them from a clock, where a pause looks like a jump. */
const MAX_COUNTED = 1e12;
/** An API server renews its own Lease each 10 seconds, also in a cluster without nodes, ms. */
const MAX_MS_PER_WRITE = 15_000;
/** A reboot of a cluster's only machine is shorter, ms. */
const MIN_SILENCE_MS = 3_600_000;

/**
 * What the revisions since the last write of any replica show. Its Lease was renewed on Thursday at revision 5,000, and on Sunday the
 * cluster is at 5,800. An API server that had run for these three days would have passed 30,000 by itself.
 * @param last the newest Lease of a replica, a declaration or a recorded gap. The last two show that the gap is known already.
 * @param version the present resourceVersion of Leases. Another resource may be kept in another etcd.
 */
export function gapSign(last: Lease, version: string, now: number): GapSign | undefined {
  if (processOf(last) === undefined || Number(version) >= MAX_COUNTED) return undefined;
  const writes = Number(version) - Number(last.metadata.resourceVersion);
  if (writes >= JUMP) return "RevisionJumped";
  const silenceMs = now - writtenAt(last);
  const isTooQuiet = silenceMs >= MIN_SILENCE_MS && writes < silenceMs / MAX_MS_PER_WRITE;
  return isTooQuiet ? "NothingStored" : undefined;
}

/** By the clock of the API server. A tool may have copied the Lease today, with a renewal of last week in it. */
function writtenAt(lease: Lease): number {
  const skewMs = (healthIn(lease)?.clockSkewSeconds ?? 0) * 1000;
  const renewedAt = Date.parse(lease.spec?.renewTime ?? "") - skewMs;
  return Math.max(renewedAt, Date.parse(lease.metadata.creationTimestamp));
}

/** Any other job catches up as after an outage. In a fleet, the register knows what has run. */
export const heedsGaps = (owner: LockedCronJob): boolean =>
  owner.spec.fleet === undefined && needsEachTime(owner);

/** Whether the job has unfinished work that was due by the end of the gap. A monthly job with nothing due in three lost days asks nobody. */
export function isInDoubtAfterGap(
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: Schedule,
  gapAt: number,
): boolean {
  // Tokens begin at the clock. So a ledger that was made or moved forward since the gap has a higher token.
  if (ledger.token >= gapAt || !heedsGaps(owner)) return false;
  return (
    dueIn(ledger, schedule, gapAt) !== undefined ||
    ledger.runs.some((run) => !run.manual && !run.ended && schedule.dueAt(run.tick) <= gapAt) ||
    (ledger.retries ?? []).some(({ at }) => at <= gapAt) ||
    requestsIn(ledger).some((request) => isOpenRequest(request) && request.at <= gapAt)
  );
}

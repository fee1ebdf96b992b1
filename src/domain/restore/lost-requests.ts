/**
 * Records as missed the manual runs that a lost ledger had claimed, and that have no Job. A trigger of 10:00 waits for a mutex, and
 * the Ledger is deleted at 10:05. The rebuilt ledger drops the claim, but the trigger still counts as taken. Without this record, the
 * run would never start, and nothing would say so. Pure.
 */
import { decisionsOf } from "../../api/decisions.ts";
import { Reason } from "../../api/reasons.ts";
import { kindOfRun } from "../ledger/run-kind.ts";
import type { RestoreFacts } from "./facts.ts";
import { parseTime } from "../../base/text.ts";
import { addMissedJob } from "../ledger/ledger.ts";
import type { Entry, Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";

type Claim = Pick<Run, "jobName" | "tick" | "manual">;

/**
 * The rebuilt ledger, with an entry `Missed` for each such claim that has no Job, run or record yet.
 * @param last the last version of the lost ledger that this process saw
 */
export function recordLostRequests(
  rebuilt: Ledger,
  last: Ledger | undefined,
  scene: RestoreFacts,
): Ledger {
  const { owner, jobs, now, replica } = scene;
  const accountedJobs = new Set([
    ...jobs.filter(({ placeholder }) => placeholder === undefined).map(({ name }) => name),
    ...rebuilt.runs.map(({ jobName }) => jobName),
    ...[...rebuilt.decisions, ...decisionsOf(owner.status)]
      .filter(({ decision }) => decision !== "Waiting")
      .map(({ job }) => job),
  ]);
  let ledger = rebuilt;
  for (const { jobName: job, tick, manual } of joblessClaims(last, scene)) {
    if (accountedJobs.has(job)) continue;
    const message = `Job ${job} did not start: the Ledger was deleted while the run waited`;
    const reason = Reason.LedgerMissing;
    const entry: Entry = { at: now, tick, decision: "Missed", reason, message, replica };
    ledger = addMissedJob(ledger, entry, job, manual);
  }
  return ledger;
}

const isManualClaimWithoutJob = ({ manual, jobUID, formerOwner }: Run): boolean =>
  manual !== undefined && jobUID === undefined && formerOwner === undefined;

/** The manual claims without a Job, by the last version of the ledger, or by the status if that is newer. */
function joblessClaims(last: Ledger | undefined, { owner, now }: RestoreFacts): Claim[] {
  const { token = 0, active = [], backfill } = owner.status ?? {};
  const known = (last?.runs ?? []).filter(isManualClaimWithoutJob);
  if (last !== undefined && last.token >= token) return known;
  return active.flatMap(({ name, uid }): Claim[] => {
    const kind = kindOfRun({ job: name }, owner.metadata.name);
    if (uid !== undefined || kind === undefined) return [];
    // The status has no time of a claim. status.backfill has the time of its newest claim.
    const tick = kind === "backfill" ? parseTime(backfill?.cursor) || now : now;
    return [known.find(({ jobName }) => jobName === name) ?? { jobName: name, tick }];
  });
}

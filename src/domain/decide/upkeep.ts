/** What is done when there is nothing else to do, mostly by the first replica in rank. */
import { Reason } from "../../api/reasons.ts";
import { mustStay, type Ledger } from "../ledger/ledger.ts";
import { lookAtPods } from "./rescue.ts";
import { isGone, ledgerOf, lookSoon, type DecisionInput, type Snapshot } from "./types.ts";
import type { Decision } from "./steps.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { JobView } from "../job/job.ts";

export function upkeepOf(s: DecisionInput): Decision | undefined {
  for (const run of ledgerOf(s)?.runs ?? []) {
    const look = s.passOver?.has(run.runId) === true ? undefined : lookAtPods(s, run);
    if (look !== undefined) return look;
  }
  const step = pruneHistory(s) ?? releaseLedger(s);
  // No watch reports that the replica before this one has died.
  return step === undefined || s.rank === 0 ? step : lookSoon(s);
}

function pruneHistory(s: Snapshot): Decision | undefined {
  if (s.owner === undefined || s.ledger.state !== "present") return undefined;
  const jobs = beyondHistory(s.owner, s.ledger.ledger, s.jobs);
  if (jobs.length === 0) return undefined;
  const message = `${jobs.length} finished Jobs are beyond the history limits`;
  return { do: "prune", jobs, reason: Reason.JobFinished, message };
}

/** A deleted ledger goes when it has no runs. Without its LockedCronJob it goes as soon as no POST can arrive. */
function releaseLedger(s: Snapshot): Decision | undefined {
  if (s.ledger.state !== "present" || s.ledger.heldInDeletion !== true) return undefined;
  const { ledger } = s.ledger;
  if (mustStay(ledger) || (ledger.runs.length > 0 && !isGone(s))) return undefined;
  const message = "the ledger was deleted, and nothing needs it any more";
  return { do: "releaseLedger", reason: Reason.FinalizerPending, message };
}

/**
 * The finished Jobs beyond the history limits; the first to start comes first. A Job that still has a run in the ledger, or the
 * launch finalizer, is not history yet.
 */
export function beyondHistory(
  owner: LockedCronJob,
  ledger: Ledger,
  jobs: readonly JobView[],
): JobView[] {
  const open = new Set(ledger.runs.map((run) => run.jobName));
  const oldest = (outcome: JobView["outcome"], limit: number): JobView[] => {
    const finished = jobs.filter(
      (j) =>
        j.outcome === outcome &&
        j.ownerUid === owner.metadata.uid &&
        !j.deleting &&
        !j.hasLaunchFinalizer &&
        !open.has(j.name),
    );
    if (finished.length <= limit) return [];
    return finished
      .toSorted((a, b) => a.startedAt - b.startedAt || a.name.localeCompare(b.name))
      .slice(0, finished.length - limit);
  };
  return [
    ...oldest("Complete", owner.spec.successfulJobsHistoryLimit ?? 3),
    ...oldest("Failed", owner.spec.failedJobsHistoryLimit ?? 1),
  ];
}

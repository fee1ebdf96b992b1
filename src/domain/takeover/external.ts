/** The steps for Jobs that people and tools create from a taken-over CronJob (docs/design/extensions.md#jobs-that-others-create). Pure. */
import { FROM_CRON_JOB } from "../../api/cron-job.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { isClockWrong } from "../replicas/clock.ts";
import type { Decision } from "../decide/steps.ts";
import { unlessPaused } from "../decide/timing.ts";
import { isAlive, type DecisionInput } from "../decide/types.ts";
import { jobOf, type JobView } from "../job/job.ts";
import { activeExternalJobs, isToAdd } from "../ledger/external-jobs.ts";
import type { ExternalJob } from "../formats/run.ts";
import { lastResult } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { aliasOf } from "../ledger/run-kind.ts";
import { jobsToStop } from "../requests/annotations.ts";
import { isMadeFrom } from "./foreign-job.ts";
import { referenceOf } from "./reference.ts";

/** A failure that ended so long before the newest result is no news, ms. */
const STALE_MS = 60_000;

/**
 * ORDER: before each launch, and without a head start for the first rank. A retry of Saturday that has waited behind such a Job
 * must not start before the ledger has that Job's success.
 */
export function decideExternal(
  input: DecisionInput,
  ledger: Ledger | undefined,
): Decision | undefined {
  const { owner } = input;
  if (!isAlive(owner) || ledger?.owner !== owner.metadata.uid || isClockWrong(input))
    return undefined;
  const { external = [], deletedExternal = [], holder, cronJob } = referenceOf(owner) ?? {};
  for (const job of activeExternalJobs(ledger)) {
    const step = decideActive(input, owner, ledger, job);
    if (step !== undefined) return step;
  }
  if (holder !== owner.metadata.name) return undefined;
  const own = [...external, ...deletedExternal].filter((one) => isMadeFrom(cronJob, one));
  const [job] = unrecordedJobs(owner, ledger, own);
  if (job === undefined) return undefined;
  const message = `Job ${job.name} was created from the CronJob, and counts as a manual run`;
  return { do: "addExternal", job, reason: Reason.Triggered, message };
}

/** Those of these external Jobs that the operator has still to add to the ledger, oldest first. */
export const unrecordedJobs = (
  owner: LockedCronJob,
  ledger: Ledger,
  jobs: readonly JobView[],
): JobView[] =>
  jobs
    .filter((one) => isToAdd(ledger, one) && isNews(owner, ledger, one))
    .toSorted((a, b) => a.createdAt - b.createdAt);

/** After an upgrade or the loss of a ledger, the cluster still has old Jobs. An old success may explain a time that is open. */
function isNews({ metadata }: LockedCronJob, ledger: Ledger, job: JobView): boolean {
  const endedAt = job.finishedAt ?? job.deletedAt ?? Infinity;
  if (endedAt < parseTime(metadata.creationTimestamp)) return false;
  // A rebuilt ledger has the decisions of the status, but not the entries of their Jobs.
  const isInLostLedger = ledger.decisions.some(
    ({ replica, tick, outcome }) =>
      replica === FROM_CRON_JOB &&
      outcome !== undefined &&
      tick >= job.createdAt &&
      (ledger.externalJobs ?? []).every((one) => one.tick !== tick),
  );
  if (isInLostLedger && job.outcome !== undefined) return false;
  return job.outcome === "Complete" || endedAt + STALE_MS > lastResult(ledger);
}

function decideActive(
  input: DecisionInput,
  owner: LockedCronJob,
  ledger: Ledger,
  job: ExternalJob,
): Decision | undefined {
  const { external = [], deletedExternal = [] } = referenceOf(owner) ?? {};
  const live = external.find(({ uid }) => uid === job.uid);
  const seen = live ?? deletedExternal.find(({ uid }) => uid === job.uid);
  const isToStop = job.isStopped
    ? live?.deleting === false
    : jobsToStop(owner).includes(aliasOf(owner.metadata.name, job.uid));
  if (isToStop && seen?.outcome === undefined) {
    const message = `a person stopped Job ${job.name}`;
    return unlessPaused(input, { do: "stopExternal", job, reason: Reason.StopRequested, message });
  }
  if (live !== undefined && live.outcome === undefined) return undefined;
  // No replica ran while the night failed and was repaired. The failure must be recorded first, or it would count as the last result.
  const hasEarlierEnd = ledger.runs.some(
    ({ runId, ended }) =>
      !ended && (jobOf(input.jobs, runId)?.finishedAt ?? Infinity) < (seen?.finishedAt ?? 0),
  );
  if (hasEarlierEnd) return undefined;
  const message = `Job ${job.name} has ended, or seems to be deleted`;
  return unlessPaused(input, { do: "endExternal", job, seen, reason: Reason.JobFinished, message });
}

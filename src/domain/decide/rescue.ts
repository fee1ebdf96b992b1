/**
 * Ends a run before its Job ends: a person stops it, its pods do not start in time or have an outdated template, its Job stays
 * suspended, or its pod was deleted by force.
 */
import { Reason } from "../../api/reasons.ts";
import type { JobView } from "../job/job.ts";
import { dueIn } from "../ledger/backlog.ts";
import type { Run } from "../formats/run.ts";
import { jobsToStop } from "../requests/annotations.ts";
import { isClockWrong } from "../replicas/clock.ts";
import { restartOf } from "../gates/retries.ts";
import { isAlive, ledgerOf, type DecisionInput } from "./types.ts";
import { hasWaited, isTime, lookSoon, unlessPaused } from "./timing.ts";
import type { Decision } from "./steps.ts";

/** Why the run has to end now; undefined when it goes on. */
export function stopOf(input: DecisionInput, run: Run): Run["stop"] {
  const { owner } = input;
  const { stop, jobName, jobUID, formerOwner } = run;
  if (stop !== undefined || (formerOwner !== undefined && jobUID === undefined)) return stop;
  const why = whyInDoubt(input, run);
  if (why !== undefined)
    return { reason: Reason.MayHaveFinished, message: `Job ${jobName} was ended, because ${why}` };
  return owner !== undefined && jobsToStop(owner).includes(jobName)
    ? { reason: Reason.StopRequested, message: `a person stopped Job ${jobName}` }
    : undefined;
}

/** Why a Job must not go on after a pod that may have done the work; undefined if it may. */
function whyInDoubt(input: DecisionInput, { jobName, jobUID }: Run): string | undefined {
  const job = input.jobsByName.get(jobName);
  if (job?.awaitsPods !== true || job.uid !== jobUID) return undefined;
  // By force, a person says that the machine is off. The Job would still wait for that pod until the Node is deleted.
  const forced = input.lostPods?.find(
    ({ jobUid, isForced, from }) => jobUid === jobUID && isForced && isTime(input, from),
  );
  return forced && `pod ${forced.name} was deleted by force on a lost node`;
}

/** The pods of a Job are first looked at so long after its start. Most are ready sooner, and cost no request, ms. */
const FIRST_LOOK_MS = 30_000;
/** What each rank leaves to the one before it when the time of a run is over, ms. */
const HEAD_START_MS = 2_000;

/**
 * The step `lookAtPods`, when it is due. No watch tells why a pod waits, so the first replica in rank reads the pods of a Job that
 * has no ready pod. The other ranks do so only when pendingTimeoutSeconds are over.
 */
export function lookAtPods(input: DecisionInput, run: Run): Decision | undefined {
  const job = input.jobsByName.get(run.jobName);
  if (job === undefined || job.uid !== run.jobUID || job.deleting) return undefined;
  if (run.ended === true || run.stop !== undefined) return undefined;
  const stop = job.suspended === true ? stopSuspended(input, run, job) : undefined;
  if (stop !== undefined) return stop;
  const message = `Job ${job.name} had no pod that is ready`;
  const step = { do: "lookAtPods", run, job, reason: Reason.PodsPending, message } as const;
  if (job.unready !== true) {
    if (run.pending === undefined) return undefined;
    // A pod has become ready, and the step removes the cause that the ledger has stored.
    return input.rank === 0 ? { ...step, isLate: false } : lookSoon(input);
  }
  if (isClockWrong(input)) return lookSoon(input);
  const seconds = input.owner?.spec.pendingTimeoutSeconds ?? Infinity;
  // The start of a Job has a time in whole seconds, and no run gets less than its time.
  const isLate = isTime(input, job.startedAt + (seconds + 1) * 1000 + input.rank * HEAD_START_MS);
  if (!isLate && !isTime(input, job.startedAt + FIRST_LOOK_MS)) return undefined;
  if (!isLate && input.rank > 0) return lookSoon(input);
  const isOld = hasOldTemplate(input, job);
  const restarts = isOld && wouldRestart(input, run);
  const isOutdated = restarts || (isOld && isNextTimeDue(input, run, job));
  return unlessPaused(input, { ...step, isLate, ...(isOutdated && { isOutdated, restarts }) });
}

function wouldRestart(input: DecisionInput, run: Run): boolean {
  const { owner, schedule, now, clusterPause } = input;
  const ledger = ledgerOf(input);
  if (!isAlive(owner) || ledger === undefined || clusterPause !== undefined) return false;
  return restartOf({ owner, ledger, schedule }, run, now, true) !== undefined;
}

/** The deploy that changes a template may also bring the missing Secret. Then the old pod starts within this time, ms. */
const DEPLOY_MS = 30_000;

function hasOldTemplate(input: DecisionInput, { templateHash }: JobView): boolean {
  const current = input.templateHash?.();
  if (templateHash === undefined || current === undefined) return false;
  return current !== templateHash && hasWaited(input, `template ${current}`, DEPLOY_MS);
}

/** Whether a scheduled time waits, or has come since the Job was created and was skipped, missed or started beside it. */
function isNextTimeDue(input: DecisionInput, run: Run, job: JobView): boolean {
  const ledger = ledgerOf(input);
  if (ledger === undefined || input.schedule?.ok !== true) return false;
  if (ledger.suspended === true || input.clusterPause !== undefined) return false;
  const { schedule } = input.schedule;
  const hasCome = ledger.lastTick > run.tick && schedule.dueAt(ledger.lastTick) > job.createdAt;
  return hasCome || dueIn(ledger, schedule, input.now) !== undefined;
}

/**
 * The step `lookAtPods` only if it may end the run, because a time limit is over or the template is outdated. Such a look comes
 * before the next run. Any other look is upkeep, and comes after it.
 */
export function afterTimeLimit(input: DecisionInput, run: Run): Decision | undefined {
  const step = lookAtPods(input, run);
  return step?.do === "lookAtPods" && (step.isLate || step.isOutdated === true) ? step : undefined;
}

/**
 * Kubernetes does not apply activeDeadlineSeconds to a suspended Job, and counts from zero when the Job is resumed. So the operator
 * applies the time limits, from the creation of the Job. Otherwise Monday's Job, which a queue never admits, would stay active and hold
 * up Tuesday in spite of lock.atMostSeconds.
 */
function stopSuspended(input: DecisionInput, run: Run, job: JobView): Decision | undefined {
  const { atMostSeconds = Infinity } = run.lock ?? {};
  const { pendingTimeoutSeconds = Infinity } = input.owner?.spec ?? {};
  const isPendingLimit = job.neverResumed === true && pendingTimeoutSeconds <= atMostSeconds;
  const seconds = isPendingLimit ? pendingTimeoutSeconds : atMostSeconds;
  if (seconds === Infinity) return undefined;
  if (isClockWrong(input)) return lookSoon(input);
  if (!isTime(input, job.createdAt + (seconds + 1) * 1000 + input.rank * HEAD_START_MS))
    return undefined;
  const reason = isPendingLimit ? Reason.NeverStarted : Reason.AtMostExceeded;
  const message = isPendingLimit
    ? `Job ${job.name} did not start within pendingTimeoutSeconds (${seconds}): it was created suspended, and was never resumed`
    : `Job ${job.name} was stopped: it was suspended, and older than lock.atMostSeconds (${seconds})`;
  return unlessPaused(input, { do: "lookAtPods", run, job, isLate: true, reason, message });
}

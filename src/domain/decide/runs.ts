/**
 * Decides what a run in the ledger needs next. This file follows a run with a Job up to its end, and leaves a claim without a Job to
 * jobless.ts and mutex-wait.ts.
 */
import { Reason } from "../../api/reasons.ts";
import { occasionOf } from "../job/build.ts";
import { reasonOfPlaceholder, type JobView } from "../job/job.ts";
import { hasUnsettled } from "../ledger/ledger.ts";
import type { Run } from "../formats/run.ts";
import type { RunRequest } from "../formats/request.ts";
import { pendingBackfills } from "../requests/open.ts";
import { isClockWrong } from "../replicas/clock.ts";
import { decideJobless } from "./jobless.ts";
import { decideWaiting } from "./mutex-wait.ts";
import { stopOf } from "./rescue.ts";
import { dropFinalizer } from "./strays.ts";
import { ledgerOf, decideSettle, type DecisionInput } from "./types.ts";
import { isTime, lookSoon, unlessPaused } from "./timing.ts";
import { abandon, type Decision } from "./steps.ts";

/** The Job controller may still create a pod so long after the deletion of its Job, which has a time in whole seconds, ms. */
const DELETION_SEEN_MS = 2_000;
/** Longer than any other replica waits before it records the end of a Job that is gone, ms. */
const UNSEEN_MS = 2_500;
/** The end of a Job has a time in whole seconds and is seen later. Each rank leaves so much to each rank before it, ms. */
const FINISH_HEAD_START_MS = 2_000;

/**
 * The next step of an open run; undefined when there is none now.
 *
 *   claimed            started                       ended
 *   no Job known ----- jobUID known, POSTs may ----- Job terminal, pods gone -> leaves the ledger when no POST
 *     |  send/take over    still arrive -> settle,                              can arrive any more
 *     |  abandon           then drop the finalizer
 */
export function decideRun(input: DecisionInput, run: Run): Decision | undefined {
  if (run.waiting !== undefined) return decideWaiting(input, run, run.waiting);
  const known = input.jobsByName.get(run.jobName);
  const job = known?.runId === run.runId ? known : undefined;
  if (run.jobUID !== undefined) {
    return decideStarted(input, run, job?.uid === run.jobUID ? job : undefined);
  }
  if (job === undefined) return decideJobless(input, run);
  return job.placeholder === undefined
    ? decideObserved(input, run, job)
    : nameIsTaken(input, run, job.placeholder);
}

/** A placeholder has the name of the run's Job, so the run never starts, and is given up with the placeholder's reason. */
function nameIsTaken(input: DecisionInput, run: Run, why: string): Decision {
  const reason = reasonOfPlaceholder(why);
  // The placeholder has no message. If the reason still applies, the decision for a claim without a POST in flight has one.
  const step = decideJobless({ ...input, fateOf: () => "past", oursAt: () => 0 }, run);
  const message = step?.reason === reason ? step.message : "no Job was created in time";
  return abandon(run, reason, message);
}

/** The Job of a claim exists, and the ledger does not have its uid yet. */
function decideObserved(input: DecisionInput, run: Run, job: JobView): Decision | undefined {
  if (!isTime(input, input.oursAt(run))) return undefined;
  const backfills = servedBackfills(input, run, job);
  return {
    do: "recordStarted",
    ...(backfills.length > 0 && { backfills }),
    run,
    jobUID: job.uid,
    n: job.attempt ?? 0,
    names: input.schedule?.ok === true ? occasionOf(run, input.schedule.schedule).names : [],
    reason: Reason.JobObserved,
    message: `Job ${job.name} exists: the run has started`,
  };
}

/**
 * The schedule has started Monday, which is also the next time of these backfills. They pass it too, or Monday would run twice.
 *
 * The Job names only one of them. A replica claims Monday at 02:00 and dies, two people ask for Monday at 02:05, and the Job is created at
 * 02:10. Its token is older than both requests, so only the time of its acceptance shows that the second one has waited for the Job too.
 */
function servedBackfills(input: DecisionInput, run: Run, job: JobView): string[] {
  const { owner, schedule } = input;
  const ledger = ledgerOf(input);
  const isScheduled = owner && ledger && schedule?.ok === true && run.manual === undefined;
  if (!isScheduled || job.pendingBackfill === undefined) return [];
  // A creationTimestamp has whole seconds. Within that second, the request counts as the earlier one.
  const hasWaited = ({ kind, source, at }: RunRequest): boolean =>
    kind === "Backfill" && source !== "Upstream" && at < job.createdAt + 1000;
  return pendingBackfills(owner, ledger, schedule.schedule)
    .filter(({ next }) => next === run.tick)
    .filter(({ id, request }) => id === job.pendingBackfill || (request && hasWaited(request)))
    .map(({ id }) => id);
}

/** The ledger has the uid of the run's Job. `job` is undefined when the cache does not have that Job. */
function decideStarted(
  input: DecisionInput,
  run: Run,
  job: JobView | undefined,
): Decision | undefined {
  const hasOpenAttempt = hasUnsettled(run);
  if (hasOpenAttempt) lookSoon(input);
  return (
    decideSettle(input, run) ??
    // ORDER: only after every attempt is settled in the ledger. Until then a late POST must meet the Job. If the Job of 02:00
    // were deleted at 02:01, a POST that arrives at 02:02 would create it again.
    (hasOpenAttempt ? undefined : releaseJob(input, run, job)) ??
    stopJob(input, run, job) ??
    decideEnd(input, run, job, hasOpenAttempt)
  );
}

/** Drops the launch finalizer from the Job of a run whose attempts are all settled. */
function releaseJob(
  input: DecisionInput,
  run: Run,
  job: JobView | undefined,
): Decision | undefined {
  if (job?.hasLaunchFinalizer !== true) return undefined;
  // A Job with a short time to live keeps the finalizer until its end is recorded. If it ends at 02:10 during an outage of the
  // operator, Kubernetes would otherwise delete it, and its result would be lost.
  const mayHaveResult = job.outcome !== undefined || !job.deleting;
  if (input.extensions.keepsResult(input.owner, job) && run.ended !== true && mayHaveResult)
    return undefined;
  if (!isOurs(input, run, job)) return undefined;
  return dropFinalizer(input, job, false, "its launch is complete, nothing can create it again");
}

/** The step `stop`, if a person asks for it. Or the ledger has the stop, and the replica that was to delete the Job died or was refused. */
function stopJob(input: DecisionInput, run: Run, job: JobView | undefined): Decision | undefined {
  const stop = stopOf(input, run);
  if (stop === undefined || job === undefined || run.ended === true) return undefined;
  if (job.deleting || job.outcome !== undefined || !isOurs(input, run, job)) return undefined;
  return unlessPaused(input, { do: "stop", run, job, ...stop });
}

/**
 * The next step towards the end of a run; undefined while its Job runs. The steps come in this order: `finish` or `lookForJob`
 * records the result, `releaseLock` follows after lock.atLeastSeconds, and `close` removes the run.
 *
 * @param hasOpenAttempt a POST may still arrive
 */
function decideEnd(
  input: DecisionInput,
  run: Run,
  job: JobView | undefined,
  hasOpenAttempt: boolean,
): Decision | undefined {
  // Our clock measures lock.atLeastSeconds, so a wrong clock must not decide what happens to the locks.
  if (run.keptUntil !== undefined) {
    if (isClockWrong(input)) return lookSoon(input);
    if (!isTime(input, run.keptUntil + input.rank * FINISH_HEAD_START_MS)) return undefined;
    const message = `lock.atLeastSeconds of Job ${run.jobName} are over`;
    return { do: "releaseLock", run, reason: Reason.AtLeastKept, message };
  }
  if (run.ended === true) {
    if (hasOpenAttempt || !isOurs(input, run, job)) return undefined;
    const message = `the run of Job ${run.jobName} has ended, and no POST of it can arrive any more`;
    return { do: "close", run, reason: Reason.AttemptSettled, message };
  }
  // Our finalizer keeps the pods of a deleted Job running. This call starts the head start of the other replicas, so that it passes
  // during DELETION_SEEN_MS, and not afterwards.
  if (job?.deleting === true && job.hasLaunchFinalizer) input.oursAt(run);
  if (!startsNoPods(input, job)) return undefined;
  if (run.lockedAt !== undefined && isClockWrong(input)) return lookSoon(input);
  if (!isOurs(input, run, job)) return undefined;
  if (job === undefined && input.isUnseen?.(run.jobUID ?? "") === true) {
    // This process has not seen the Job go. A replica that has run for longer may know its result.
    if (!isTime(input, input.oursAt(run, UNSEEN_MS))) return undefined;
  }
  if (job?.outcome === undefined) {
    const message = `Job ${run.jobName} seems to be deleted: ask the API server`;
    const stop = run.stop === undefined ? stopOf(input, run) : undefined;
    return { do: "lookForJob", run, ...(stop && { stop }), reason: Reason.JobGone, message };
  }
  const message = `Job ${job.name} finished: ${job.outcome}`;
  return { do: "finish", run, job, reason: Reason.JobFinished, message };
}

/** Whether the Job starts no more pods, whatever finalizer keeps it. */
function startsNoPods(input: DecisionInput, job: JobView | undefined): boolean {
  if (job === undefined || job.outcome !== undefined) return true;
  return isTime(input, (job.deletedAt ?? Infinity) + DELETION_SEEN_MS);
}

/** Whether this replica does the next step of a started run. The first in rank does it at once. */
function isOurs(input: DecisionInput, run: Run, job: JobView | undefined): boolean {
  if (input.rank === 0) return true;
  const headStart = input.rank * FINISH_HEAD_START_MS + input.standByMs;
  return isTime(
    input,
    job?.finishedAt === undefined ? input.oursAt(run) : job.finishedAt + headStart,
  );
}

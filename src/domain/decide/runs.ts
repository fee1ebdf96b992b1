/** What an open run needs next. */
import { Reason } from "../../api/reasons.ts";
import { occasionOf } from "../job/build.ts";
import { reasonOfPlaceholder, type JobView } from "../job/job.ts";
import { hasUnsettled, type Run } from "../ledger/ledger.ts";
import { nextBackfill } from "../ledger/requests-done.ts";
import { isClockWrong } from "./clock.ts";
import { decideJobless } from "./jobless.ts";
import { decideWaiting } from "./mutex-wait.ts";
import { stopOf } from "./rescue.ts";
import { dropFinalizer } from "./strays.ts";
import {
  isTime,
  ledgerOf,
  lookSoon,
  settleOver,
  unlessPaused,
  type DecisionInput,
} from "./types.ts";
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
export function decideRun(s: DecisionInput, run: Run): Decision | undefined {
  if (run.waiting !== undefined) return decideWaiting(s, run, run.waiting);
  const known = s.jobsByName.get(run.jobName);
  const job = known?.runId === run.runId ? known : undefined;
  if (run.jobUID !== undefined) {
    return decideStarted(s, run, job?.uid === run.jobUID ? job : undefined);
  }
  if (job === undefined) return decideJobless(s, run);
  return job.placeholder === undefined
    ? decideObserved(s, run, job)
    : nameIsTaken(s, run, job.placeholder);
}

/** A placeholder has the name of its Job, so it never starts. */
function nameIsTaken(s: DecisionInput, run: Run, why: string): Decision {
  const reason = reasonOfPlaceholder(why);
  const step = decideJobless({ ...s, fateOf: () => "past", oursAt: () => 0 }, run);
  const message = step?.reason === reason ? step.message : "no Job was created in time";
  return abandon(run, reason, message);
}

/** Claimed, and its Job exists: record it. */
function decideObserved(s: DecisionInput, run: Run, job: JobView): Decision | undefined {
  if (!isTime(s, s.oursAt(run))) return undefined;
  const [{ owner, schedule }, ledger] = [s, ledgerOf(s)];
  const isScheduled = owner && ledger && schedule?.ok === true && run.manual === undefined;
  const backfill = isScheduled ? nextBackfill(owner, ledger, schedule.schedule) : undefined;
  const isForBoth = backfill?.next === run.tick && backfill.id === job.pendingBackfill;
  return {
    do: "recordStarted",
    ...(isForBoth && { backfill: backfill.id }),
    run,
    jobUID: job.uid,
    n: job.attempt ?? 0,
    names: s.schedule?.ok === true ? occasionOf(run, s.schedule.schedule).names : [],
    reason: Reason.JobObserved,
    message: `Job ${job.name} exists: the run has started`,
  };
}

/** Its Job was created. */
function decideStarted(s: DecisionInput, run: Run, job: JobView | undefined): Decision | undefined {
  const pending = hasUnsettled(run);
  if (pending) lookSoon(s);
  return (
    settleOver(s, run) ??
    // ORDER: only after every attempt is settled in the ledger. Until then a late POST must meet the Job.
    (pending ? undefined : releaseJob(s, run, job)) ??
    stopJob(s, run, job) ??
    decideEnd(s, run, job, pending)
  );
}

function releaseJob(s: DecisionInput, run: Run, job: JobView | undefined): Decision | undefined {
  if (job?.hasLaunchFinalizer !== true) return undefined;
  // It would be gone before a replica that is away could record its result.
  const mayHaveResult = job.outcome !== undefined || !job.deleting;
  if (s.extensions.keepsResult(s.owner, job) && run.ended !== true && mayHaveResult)
    return undefined;
  if (!isOurs(s, run, job)) return undefined;
  return dropFinalizer(s, job, false, "its launch is complete, nothing can create it again");
}

/** A person asks for it. Or the run has the mark, and the replica that was about to delete its Job died, or was refused. */
function stopJob(s: DecisionInput, run: Run, job: JobView | undefined): Decision | undefined {
  const stop = stopOf(s, run);
  if (stop === undefined || job === undefined || run.ended === true) return undefined;
  if (job.deleting || job.outcome !== undefined || !isOurs(s, run, job)) return undefined;
  return unlessPaused(s, { do: "stop", run, job, ...stop });
}

/**
 * What is left to do, in this order; undefined while its Job runs.
 *
 * @param pending a POST may still arrive
 */
function decideEnd(
  s: DecisionInput,
  run: Run,
  job: JobView | undefined,
  pending: boolean,
): Decision | undefined {
  // Our clock measures lock.atLeastSeconds, so a wrong clock must not decide what happens to the locks.
  if (run.keptUntil !== undefined) {
    if (isClockWrong(s)) return lookSoon(s);
    if (!isTime(s, run.keptUntil + s.rank * FINISH_HEAD_START_MS)) return undefined;
    const message = `lock.atLeastSeconds of Job ${run.jobName} are over`;
    return { do: "releaseLock", run, reason: Reason.AtLeastKept, message };
  }
  if (run.ended === true) {
    if (pending || !isOurs(s, run, job)) return undefined;
    const message = `the run of Job ${run.jobName} has ended, and no POST of it can arrive any more`;
    return { do: "close", run, reason: Reason.AttemptSettled, message };
  }
  // Our finalizer keeps its pods running. The head start of the other replicas passes while the deletion settles.
  if (job?.deleting === true && job.hasLaunchFinalizer) s.oursAt(run);
  if (!isOver(s, job)) return undefined;
  if (run.lockedAt !== undefined && isClockWrong(s)) return lookSoon(s);
  if (!isOurs(s, run, job)) return undefined;
  if (job === undefined && s.isUnseen?.(run.jobUID ?? "") === true) {
    // A replica that has run for longer may know its result.
    if (!isTime(s, s.oursAt(run, UNSEEN_MS))) return undefined;
  }
  if (job?.outcome === undefined) {
    const message = `Job ${run.jobName} seems to be deleted: ask the API server`;
    const stop = run.stop === undefined ? stopOf(s, run) : undefined;
    return { do: "lookForJob", run, ...(stop && { stop }), reason: Reason.JobGone, message };
  }
  const message = `Job ${job.name} finished: ${job.outcome}`;
  return { do: "finish", run, job, reason: Reason.JobFinished, message };
}

/** The Job starts no more pods, whatever finalizer keeps it. */
function isOver(s: DecisionInput, job: JobView | undefined): boolean {
  if (job === undefined || job.outcome !== undefined) return true;
  return isTime(s, (job.deletedAt ?? Infinity) + DELETION_SEEN_MS);
}

/** Whether this replica does the next step of a started run. The first in rank does it at once. */
function isOurs(s: DecisionInput, run: Run, job: JobView | undefined): boolean {
  if (s.rank === 0) return true;
  const headStart = s.rank * FINISH_HEAD_START_MS + s.standByMs;
  return isTime(s, job?.finishedAt === undefined ? s.oursAt(run) : job.finishedAt + headStart);
}

/** What an open run needs next. */
import { Reason } from "../../api/reasons.ts";
import { occasionOf } from "../job/build.ts";
import { reasonOfPlaceholder, type JobView } from "../job/job.ts";
import { hasUnsettled } from "../ledger/ledger.ts";
import type { Run } from "../formats/run.ts";
import { pendingBackfills } from "../requests/open.ts";
import { isClockWrong } from "../replicas/clock.ts";
import { decideJobless } from "./jobless.ts";
import { decideWaiting } from "./mutex-wait.ts";
import { stopOf } from "./rescue.ts";
import { dropFinalizer } from "./strays.ts";
import { ledgerOf, settleOver, type DecisionInput } from "./types.ts";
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

/** A placeholder has the name of its Job, so it never starts. */
function nameIsTaken(input: DecisionInput, run: Run, why: string): Decision {
  const reason = reasonOfPlaceholder(why);
  const step = decideJobless({ ...input, fateOf: () => "past", oursAt: () => 0 }, run);
  const message = step?.reason === reason ? step.message : "no Job was created in time";
  return abandon(run, reason, message);
}

/** Claimed, and its Job exists: record it. */
function decideObserved(input: DecisionInput, run: Run, job: JobView): Decision | undefined {
  if (!isTime(input, input.oursAt(run))) return undefined;
  const [{ owner, schedule }, ledger] = [input, ledgerOf(input)];
  const isScheduled = owner && ledger && schedule?.ok === true && run.manual === undefined;
  const backfill = isScheduled
    ? pendingBackfills(owner, ledger, schedule.schedule).find(
        ({ id }) => id === job.pendingBackfill,
      )
    : undefined;
  const isForBoth = backfill?.next === run.tick;
  return {
    do: "recordStarted",
    ...(isForBoth && { backfill: backfill.id }),
    run,
    jobUID: job.uid,
    n: job.attempt ?? 0,
    names: input.schedule?.ok === true ? occasionOf(run, input.schedule.schedule).names : [],
    reason: Reason.JobObserved,
    message: `Job ${job.name} exists: the run has started`,
  };
}

/** Its Job was created. */
function decideStarted(
  input: DecisionInput,
  run: Run,
  job: JobView | undefined,
): Decision | undefined {
  const pending = hasUnsettled(run);
  if (pending) lookSoon(input);
  return (
    settleOver(input, run) ??
    // ORDER: only after every attempt is settled in the ledger. Until then a late POST must meet the Job.
    (pending ? undefined : releaseJob(input, run, job)) ??
    stopJob(input, run, job) ??
    decideEnd(input, run, job, pending)
  );
}

function releaseJob(
  input: DecisionInput,
  run: Run,
  job: JobView | undefined,
): Decision | undefined {
  if (job?.hasLaunchFinalizer !== true) return undefined;
  // It would be gone before a replica that is away could record its result.
  const mayHaveResult = job.outcome !== undefined || !job.deleting;
  if (input.extensions.keepsResult(input.owner, job) && run.ended !== true && mayHaveResult)
    return undefined;
  if (!isOurs(input, run, job)) return undefined;
  return dropFinalizer(input, job, false, "its launch is complete, nothing can create it again");
}

/** A person asks for it. Or the ledger says that it stops, and the replica that was about to delete its Job died, or was refused. */
function stopJob(input: DecisionInput, run: Run, job: JobView | undefined): Decision | undefined {
  const stop = stopOf(input, run);
  if (stop === undefined || job === undefined || run.ended === true) return undefined;
  if (job.deleting || job.outcome !== undefined || !isOurs(input, run, job)) return undefined;
  return unlessPaused(input, { do: "stop", run, job, ...stop });
}

/**
 * What is left to do, in this order; undefined while its Job runs.
 *
 * @param pending a POST may still arrive
 */
function decideEnd(
  input: DecisionInput,
  run: Run,
  job: JobView | undefined,
  pending: boolean,
): Decision | undefined {
  // Our clock measures lock.atLeastSeconds, so a wrong clock must not decide what happens to the locks.
  if (run.keptUntil !== undefined) {
    if (isClockWrong(input)) return lookSoon(input);
    if (!isTime(input, run.keptUntil + input.rank * FINISH_HEAD_START_MS)) return undefined;
    const message = `lock.atLeastSeconds of Job ${run.jobName} are over`;
    return { do: "releaseLock", run, reason: Reason.AtLeastKept, message };
  }
  if (run.ended === true) {
    if (pending || !isOurs(input, run, job)) return undefined;
    const message = `the run of Job ${run.jobName} has ended, and no POST of it can arrive any more`;
    return { do: "close", run, reason: Reason.AttemptSettled, message };
  }
  // Our finalizer keeps its pods running. The head start of the other replicas passes while the deletion settles.
  if (job?.deleting === true && job.hasLaunchFinalizer) input.oursAt(run);
  if (!startsNoPods(input, job)) return undefined;
  if (run.lockedAt !== undefined && isClockWrong(input)) return lookSoon(input);
  if (!isOurs(input, run, job)) return undefined;
  if (job === undefined && input.isUnseen?.(run.jobUID ?? "") === true) {
    // A replica that has run for longer may know its result.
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

/** The Job starts no more pods, whatever finalizer keeps it. */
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

/** How a run ends: its Job finished or was deleted. abandon.ts has the runs that never got one. */
import { pauseWhenLateMs } from "../../base/backoff.ts";
import { splitKey } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import { isAlive } from "../../domain/decide/types.ts";
import { afterFailure } from "../../domain/gates/retries.ts";
import {
  finishedText,
  provesSuccess,
  reasonOfPlaceholder,
  type JobView,
} from "../../domain/job/job.ts";
import { closeRun, endRun, releaseKept, type Ending } from "../../domain/runs/end.ts";
import { activeRuns, stopRun } from "../../domain/ledger/ledger.ts";
import type { Run } from "../../domain/formats/run.ts";
import { leaseMsOf } from "../../domain/ledger/lock-terms.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { isInDoubt } from "../../domain/job/pod-end.ts";
import { podFailuresOf } from "../../domain/job/pod-failures.ts";
import { API_EVICTION, POD_FAILURES, TIME_LIMITS } from "../../domain/job/pods.ts";
import { isRefusedPod } from "../../domain/job/pending.ts";
import { present } from "../../base/present.ts";
import { timeOfManualWork } from "../../domain/periods/manual-work.ts";
import { isOfTrigger } from "../../domain/ledger/retries.ts";
import { mayHaveSucceeded } from "../../domain/requests/served.ts";
import type { Basics, Ends, Needs, Step, Writes } from "../context.ts";
import { recordEvent, reportMissed, warn } from "../events.ts";
import { againIn, decideAgain, type StepInput, type StepResult } from "../step.ts";
import { reportHold, type HoldEnd } from "../locks/held.ts";
import { commit, entryOf, writeLedger } from "../ledger/cas.ts";
import { discard } from "./delete.ts";
import { replicaOf } from "../membership/lease.ts";
import type { Evidence, JobRef } from "../interfaces.ts";
import { putLabel } from "./record.ts";

/** Between two looks for pods that outlive their Job, ms. */
export const PODS_POLL_MS = { least: 100, most: 2_000 };
const POD_ENDS_POLL_MS = 500;

interface Ended
  extends Evidence, Pick<Ending, "success" | "failure" | "missed" | "again" | "later"> {
  reason: Reason;
  message: string;
  past?: PastRun;
  isDeleted?: boolean;
}

/**
 * THE END OF EVERY RUN. History, locks, metrics and events learn of it here.
 *
 * ORDER: first the ledger says that the run is over, then its locks are released. The other way round, the next run could
 * find no trace of this one. A run with unsettled attempts stays in the ledger, marked as ended, and its Job keeps the
 * finalizer.
 *
 * @returns how the step ends when the ledger could not be written
 */
export async function runEnded(
  context: Needs<Ends>,
  input: StepInput,
  run: Run,
  ended: Ended,
): Promise<StepResult | undefined> {
  const { reason, message, exit, isDeleted: _, work, error: _error, ...rest } = ended;
  const started = run.jobUID !== undefined;
  const keptUntil = started ? keptUntilOf(context, run) : undefined;
  const what = started ? "Finished" : (ended.again ?? ended.later) === true ? "Waiting" : "Missed";
  const { retry, note } = whatFollows(input, run, ended);
  const told = isInDoubt(work)
    ? { reason: Reason.MayHaveFinished, message: `Job ${run.jobName} failed${note}` }
    : { reason, message: message + note };
  const entry = entryOf(context, run.tick, what, told);
  const next = endRun(input.ledger, run.runId, {
    ...rest,
    entry,
    retry,
    ...present({ keptUntil, past: ended.past && withManualWork(input, run, ended.past) }),
  });
  const { lost } = await writeLedger(context, input, next);
  if (lost !== undefined) return lost;
  const { past } = ended;
  // The pod of a deleted Job may have done the whole work.
  if (started && past !== undefined && past.outcome !== "Succeeded" && past.exitCode !== 0) {
    const isCutOff = past.outcome === "Stopped" || TIME_LIMITS.includes(past.reason);
    const { jobName: job, jobUID: jobUid = "" } = run;
    context.history.addFailed(input.key, next, { job, jobUid, exit, isCutOff });
  }
  const end = reason === Reason.AtMostExceeded ? "maxHold" : "released";
  if (keptUntil === undefined) await releaseLocks(context, input, run, end);
  if (ended.missed === true && reason !== Reason.Backfill) {
    reportMissed(context, input, { reason, message, count: 1 });
  }
  if (past?.outcome === "Failed") {
    warn(context, input, EventReason.RunFailed, failureText(past) + note);
  }
  return undefined;
}

/** A trigger that has finished, or may have, notes whose work that may have been. */
function withManualWork({ owner, ledger, calendar }: StepInput, run: Run, past: PastRun): PastRun {
  if (owner === undefined || !isOfTrigger(run.manual)) return past;
  // A stopped program may finish within its grace period. Only a job with open times looks at such a pod.
  const isEndUnseen = past.outcome === "Stopped" && ledger.openTimes?.since === undefined;
  if (!isEndUnseen && !mayHaveSucceeded(past)) return past;
  const schedule = calendar?.ok === true ? calendar.schedule : undefined;
  const mayHaveDone = timeOfManualWork(
    { owner, ledger, schedule },
    { ...run.manual, tick: run.tick },
  );
  return { ...past, ...present({ mayHaveDone }) };
}

function whatFollows(
  { owner, ledger, calendar: schedule }: StepInput,
  run: Run,
  { failure, work, error, isDeleted }: Ended,
): ReturnType<typeof afterFailure> {
  return failure === undefined || !isAlive(owner)
    ? { note: "" }
    : afterFailure({ owner, ledger, schedule }, run, { work, error, isDeleted, at: failure });
}

export function failureText({ job: jobName, reason, exitCode, exitReason }: PastRun): string {
  const exit = exitCode === undefined ? "" : `exit code ${exitCode}`;
  const causes = [...new Set([reason, exit, exitReason])].filter(Boolean).join(", ");
  return causes === "" ? `Job ${jobName} failed` : `Job ${jobName} failed: ${causes}`;
}

/** What the history has of a run that started. */
function pastOf(
  { tick, token, jobName, attempts }: Run,
  { outcome, why: reason }: Pick<How, "outcome" | "why">,
  { exit, work, isForgotten }: Evidence,
  { startedAt, endedAt }: { startedAt: number | undefined; endedAt: number },
): PastRun {
  const { n, by = "" } = attempts.at(-1) ?? {};
  const seconds =
    startedAt === undefined ? undefined : Math.max(0, Math.round((endedAt - startedAt) / 1000));
  return {
    tick,
    outcome,
    reason,
    replica: replicaOf(by),
    ...present({ startedAt, seconds, attempt: n, token, job: jobName }),
    ...present({
      exitCode: exit?.exitCode,
      exitReason: isInDoubt(work) || isForgotten ? Reason.MayHaveFinished : exit?.exitReason,
    }),
  };
}

/** Until when lock.atLeastSeconds keeps the locks of a run that ends now. */
function keptUntilOf(context: Basics, { lock, lockedAt }: Run): number | undefined {
  if (lock?.atLeastSeconds === undefined || lockedAt === undefined) return undefined;
  const keptUntil = lockedAt + lock.atLeastSeconds * 1000;
  return keptUntil > context.correctedClock.now() ? keptUntil : undefined;
}

/** When its Job was created, as far as that is still known. */
function createdAt(
  context: Needs<"jobs">,
  { key, ledger }: StepInput,
  run: Run,
): number | undefined {
  const launched = ledger.decisions.findLast(
    ({ tick, decision }) => tick === run.tick && decision === "Launched",
  );
  return context.jobs.cached(key).find(({ uid }) => uid === run.jobUID)?.createdAt ?? launched?.at;
}

async function releaseLocks(
  context: Needs<"jobs" | "locks" | "mutexes">,
  input: StepInput,
  run: Run,
  end: HoldEnd,
): Promise<void> {
  const { key } = input;
  const since = run.lockedAt ?? createdAt(context, input, run);
  // A run without a Job may have spent all its time waiting for a mutex.
  if (run.jobUID !== undefined) reportHold(context, run, since, end);
  await context.onStep("ended", key);
  // A run that was rebuilt from a Job without these annotations has no lock that we know of.
  if (run.lockKey === "" || run.lockValue === "") return;
  void context.locks.release(run.lockKey, run.lockValue, leaseMsOf(run.lock));
  // CRASH WINDOW ended -> freed: the sweep, or the next run that wants the mutex, frees it.
  await context.mutexes.freeAllOf(key, run);
}

/** `why` is for the history, and empty after a success. */
type How = Ended & Pick<PastRun, "outcome"> & { why: string };

/** A run that was stopped or deleted has not failed, unless a time limit stopped it. */
function howItStopped({ stop, jobName }: Run, at: number): How {
  const message = `Job ${jobName} was deleted before it finished`;
  const told = stop ?? { reason: Reason.JobGone, message };
  return told.reason === Reason.NeverStarted || told.reason === Reason.AtMostExceeded
    ? { ...told, failure: at, outcome: "Failed", why: told.reason }
    : { ...told, outcome: "Stopped", why: told.reason };
}

function howItEnded(run: Run, job: JobView, at: number): How {
  const { stop, lock } = run;
  const { failure = "", startedAt, deletedAt = Infinity } = job;
  const finished = { reason: Reason.JobFinished, message: finishedText(job.name, job.outcome) };
  if (job.outcome === "Complete") {
    return { ...finished, success: at, outcome: "Succeeded", why: failure };
  }
  // The Job controller counts the pods of a deleted Job as failed.
  if (stop !== undefined || at > deletedAt) return howItStopped(run, at);
  const { atMostSeconds = Infinity } = lock ?? {};
  // The Job may have a shorter limit in its template.
  if (failure === "DeadlineExceeded" && at - startedAt >= atMostSeconds * 1000) {
    const reason = Reason.AtMostExceeded;
    const message = `Job ${job.name} was stopped after ${atMostSeconds} s, as lock.atMostSeconds says`;
    return { reason, message, failure: at, outcome: "Failed", why: reason };
  }
  return { ...finished, failure: at, outcome: "Failed", why: failure };
}

/** A restore gives a Job a new uid, and its restored pods keep the old one. */
const hasLivePods = (
  { jobs }: Needs<"jobs">,
  namespace: string,
  run: Run,
  uid: string,
): Promise<boolean> =>
  run.formerOwner === undefined
    ? jobs.hasLivePods(namespace, uid)
    : jobs.hasLivePodsNamed(namespace, run.jobName);

/** The usual end of a Job whose pods are checked or count restarts, with one request. A list by the Job's uid would miss restored pods. */
const podsShowSuccess = async ({ jobs }: Needs<"jobs">, run: Run, job: JobView): Promise<boolean> =>
  job.outcome === "Complete" &&
  (job.checksPods === true || job.restartsInPlace === true) &&
  run.formerOwner === undefined &&
  jobs.podEnds.showSuccess(job);

/** The Job has failed before it had a pod. It has to go, because this cluster may get the same time again. */
export const neverBegan: Step<"finish", Ends> = async (
  context,
  input,
  { run, job, reason, message },
) => {
  // A Job controller that has just started may have missed a pod.
  if ((await context.jobs.podsOf(job)).length > 0) return finish(context, input, { run, job });
  // A restore can bring back a Job from before its pod, whose deadline has passed since.
  const isRefused =
    job.expired === true ||
    (await context.jobs.warningsAbout(job.namespace, job.name)).some(isRefusedPod);
  if (!isRefused) return finish(context, input, { run, job });
  const { jobUID: _, ...jobless } = run;
  const lost = await runEnded(context, input, jobless, { reason, message, again: true });
  if (lost !== undefined) return lost;
  warn(context, input, EventReason.PodsPending, message);
  await discard(context, input, { job });
  return decideAgain("it never began");
};

/** Most pods end at once on SIGTERM, so the looks begin often. The runs of a key share one wait, or each would restart it. */
function podsPollMs({ askedForMs, ledger }: StepInput): number {
  const waitedMs = askedForMs(`pods ${activeRuns(ledger)[0]?.runId}`);
  return Math.round(pauseWhenLateMs(waitedMs, PODS_POLL_MS.least, PODS_POLL_MS.most, 1 / 2));
}

const needsPodEnds = ({ mayRetry }: Run, outcome: How["outcome"]): boolean =>
  mayRetry === true && outcome === "Failed";

const awaitPodEnds = (context: Basics): StepResult =>
  againIn(context, POD_ENDS_POLL_MS, "the end of a deleted pod is not known yet");

/** How the run of a finished Job has ended, and what its pods say; undefined while the end of a pod is being looked for. */
async function judge(
  { jobs }: Needs<"jobs">,
  input: StepInput,
  run: Run,
  job: JobView,
  at: number,
): Promise<[How, Evidence] | undefined> {
  const how = howItEnded(run, job, at);
  if (provesSuccess(job)) return [how, {}];
  // After a reboot of its node, a program that had finished ends with 255. `retry --all` must not repeat it, as no try does.
  // That also holds if the author trusts the exit code 0, so that the Job lacks `checksPods`.
  const isChecked =
    (job.checksPods === true || opensTime(input, how)) &&
    how.outcome === "Failed" &&
    !isOfTrigger(run.manual);
  if (job.outcome === "Failed" && !isChecked && !needsPodEnds(run, how.outcome))
    return [how, { exit: await jobs.exitOf(job.namespace, job.uid) }];
  const evidence = await jobs.podEnds.of(job);
  // An autoscaler may remove the node of a finished pod while no replica runs. Only spec.retry asks a person about such a Job.
  const isPodMerelyGone = job.outcome === "Complete" && evidence?.work === "Unseen";
  if (isPodMerelyGone && run.mayRetry !== true) return [how, {}];
  if (job.outcome === "Failed" || !isInDoubt(evidence?.work)) return evidence && [how, evidence];
  // The same end as if the Job controller had counted the pod as failed.
  const failed = howItEnded(
    run,
    { ...job, outcome: "Failed", failure: Reason.MayHaveFinished },
    at,
  );
  return [failed, failed.outcome === "Failed" ? evidence : {}];
}

const opensTime = (
  { ledger }: StepInput,
  { outcome, why }: Pick<How, "outcome" | "why">,
): boolean =>
  ledger.openTimes?.since !== undefined && outcome !== "Succeeded" && why !== Reason.Replaced;

/** An evicted pod is gone before its run ends. Returns undefined while it is being looked for. */
function evictionIn(jobs: Needs<"jobs">["jobs"], job: JobRef): Evidence | undefined {
  const found = jobs.podEnds.removedExitOf(job);
  return found && (found.exit?.exitReason === API_EVICTION ? found : {});
}

/** A deleted pod may finish its work within its grace period, and a retry must not repeat that. */
function withRemovedPods(
  { jobs }: Needs<"jobs">,
  input: StepInput,
  { run, job }: { run: Run; job: JobRef & Partial<Pick<JobView, "podless" | "outcome">> },
  how: Pick<How, "outcome" | "why">,
  evidence: Evidence,
): Evidence | undefined {
  if ((evidence.exit ?? evidence.work) !== undefined) return evidence;
  const isDeletionUnseen = (): boolean =>
    job.outcome === undefined &&
    !jobs.sawDeleted(job.uid) &&
    jobs.cached(input.key).every(({ uid }) => uid !== job.uid);
  if (!opensTime(input, how)) {
    // `stop` recommends a retry, also for a job without a list of open times.
    if (how.why === Reason.StopRequested && !isOfTrigger(run.manual)) {
      const stopped = jobs.podEnds.removedExitOf(job);
      if (stopped?.isForgotten && isDeletionUnseen()) return stopped;
      return stopped && { exit: stopped.exit };
    }
    const mayBeEvicted = how.outcome === "Failed" && POD_FAILURES.includes(how.why);
    return mayBeEvicted ? evictionIn(jobs, job) : evidence;
  }
  const found = jobs.podEnds.removedExitOf(job);
  if (found?.isForgotten !== true) return found;
  // The pods of a Job whose deletion this replica has watched would still be in the watch cache, so it had none.
  const mayHaveHadPods = job.outcome === undefined ? isDeletionUnseen() : !job.podless;
  return mayHaveHadPods && how.why !== Reason.NeverStarted && !isOfTrigger(run.manual) ? found : {};
}

/** The Job of a predecessor may come from a backup, and then counts its pods anew. */
const podFailuresIn = ({ jobs }: Needs<"jobs">, run: Run, job: JobView): number | undefined =>
  run.formerOwner === undefined ? podFailuresOf(job, jobs.podEnds.reportsOf(job)) : undefined;

export async function finish(
  context: Needs<Ends>,
  input: StepInput,
  { run, job }: { run: Run; job: JobView },
): Promise<StepResult> {
  const hasSucceeded = await podsShowSuccess(context, run, job);
  if (!hasSucceeded && (await hasLivePods(context, job.namespace, run, job.uid))) {
    return againIn(context, podsPollMs(input), "pods of the finished Job are still running");
  }
  const at = job.finishedAt ?? context.correctedClock.now();
  const ended: [How, Evidence] | undefined = hasSucceeded
    ? [howItEnded(run, job, at), {}]
    : await judge(context, input, run, job, at);
  if (ended === undefined) return awaitPodEnds(context);
  const [{ outcome, why, ...told }] = ended;
  const evidence = withRemovedPods(context, input, { run, job }, ...ended);
  if (evidence === undefined) return awaitPodEnds(context);
  const past: PastRun = {
    ...pastOf(run, { outcome, why }, evidence, { startedAt: job.startedAt, endedAt: at }),
    ...present({ podFailures: podFailuresIn(context, run, job) }),
  };
  const isDeleted = job.deleting && run.stop === undefined;
  const lost = await runEnded(context, input, run, { ...told, ...evidence, past, isDeleted });
  if (lost !== undefined) return lost;
  const message = `Saw completed job: ${job.name}, condition: ${job.outcome}`;
  recordEvent(context, input, "Normal", EventReason.SawCompletedJob, message);
  return decideAgain(`finished: ${job.outcome}`);
}

/** By the cache, the run's Job is gone or in deletion. Only a live answer ends a run. */
export const lookForJob: Step<"lookForJob", Ends> = async (context, input, { run, stop }) => {
  const { namespace } = splitKey(input.key);
  const { jobUID = "" } = run;
  const found = await context.jobs.read(namespace, run.jobName);
  const job = found?.uid === jobUID ? found : undefined;
  if (job?.deleting === false) {
    if (!job.labelled) return putLabel(context, input, job);
    return againIn(context, 1_000, "the Job exists, and the cache is behind");
  }
  const last = job ?? context.jobs.ended(jobUID);
  if (last?.outcome !== undefined) return finish(context, input, { run, job: last });
  if (await hasLivePods(context, namespace, run, jobUID)) {
    // After a deletion in the background, Kubernetes ends the pods only when the last finalizer is gone.
    const isKept = job?.hasLaunchFinalizer === true && job.cascades !== true;
    if (isKept) await context.jobs.delete(job, "Foreground");
    // There is no Job to delete. The person still has to see that the request has arrived.
    if (stop !== undefined) {
      return commit(context, input, stopRun(input.ledger, run.runId, stop), "marked");
    }
    const pauseMs = podsPollMs(input);
    return againIn(context, pauseMs, "the Job is deleted, but its pods are still running");
  }
  // The watch may have told of its result meanwhile.
  const result = context.jobs.ended(jobUID);
  if (result !== undefined) return finish(context, input, { run, job: result });
  if (job?.placeholder !== undefined) return neverHadJob(context, input, run, job.placeholder);
  const endedAt = context.correctedClock.now();
  const { outcome, why, ...told } = howItStopped(run, endedAt);
  const ref = { namespace, name: run.jobName, uid: jobUID };
  const seen = needsPodEnds(run, outcome)
    ? await context.jobs.podEnds.of(ref)
    : {
        exit: why === Reason.Replaced ? undefined : await context.jobs.successOf(namespace, jobUID),
      };
  const evidence =
    seen && withRemovedPods(context, input, { run, job: ref }, { outcome, why }, seen);
  if (evidence === undefined) return awaitPodEnds(context);
  const startedAt = createdAt(context, input, run);
  const past = pastOf(run, { outcome, why }, evidence, { startedAt, endedAt });
  const lost = await runEnded(context, input, run, { ...told, ...evidence, past });
  if (lost !== undefined) return lost;
  if (run.stop === undefined) {
    const message = `Active job went missing: ${run.jobName}`;
    recordEvent(context, input, "Normal", EventReason.MissingJob, message);
  }
  return decideAgain("gone");
};

/** A replica of a release up to d0ec88d has recorded the run's placeholder as its Job. */
async function neverHadJob(
  context: Needs<Ends>,
  input: StepInput,
  run: Run,
  why: string,
): Promise<StepResult> {
  const { jobUID: _, ...jobless } = run;
  const missed = run.manual === undefined;
  const ended = { reason: reasonOfPlaceholder(why), message: "no Job was created in time", missed };
  return (await runEnded(context, input, jobless, ended)) ?? decideAgain("abandoned");
}

/** lock.atLeastSeconds are over: now the locks are released, as at the end of any other run. */
export const releaseLock: Step<"releaseLock", Ends> = async (context, input, { run }) => {
  const { lost } = await writeLedger(context, input, releaseKept(input.ledger, run.runId));
  if (lost !== undefined) return lost;
  await releaseLocks(context, input, run, "released");
  return decideAgain("its lock is released");
};

/** Removes an ended run from the ledger: its last attempt is settled. */
export const close: Step<"close", Writes> = async (context, input, { run }) => {
  return commit(context, input, closeRun(input.ledger, run.runId), "closed");
};

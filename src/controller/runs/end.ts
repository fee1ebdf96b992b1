/** How a run ends: its Job finished or was deleted. abandon.ts has the runs that never got one. */
import { pauseWhenLateMs } from "../../base/backoff.ts";
import { splitKey } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import { isAlive } from "../../domain/decide/types.ts";
import { afterFailure } from "../../domain/gates/retries.ts";
import { provesSuccess, reasonOfPlaceholder, type JobView } from "../../domain/job/job.ts";
import type { Evidence } from "../../domain/job/evidence.ts";
import {
  judgeJob,
  mainContainerDecides,
  resultOfStop,
  withEvidence,
  type Result,
} from "../../domain/runs/result.ts";
import { copyText, replacesJobOf, withCopy } from "../../domain/runs/copy.ts";
import { closeRun, endRun, releaseKept, uncounted, type Ending } from "../../domain/runs/end.ts";
import { activeRuns, stopRun } from "../../domain/ledger/ledger.ts";
import type { Run } from "../../domain/formats/run.ts";
import { leaseMsOf } from "../../domain/ledger/lock-terms.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { isInDoubt } from "../../domain/job/pod-end.ts";
import { podFailuresOf } from "../../domain/job/pod-failures.ts";
import { TIME_LIMITS } from "../../domain/job/pods.ts";
import { isRefusedPod } from "../../domain/job/pending.ts";
import { present } from "../../base/present.ts";
import { withManualWork } from "../../domain/periods/manual-work.ts";
import { countsForHealth } from "../../domain/ledger/health.ts";
import type { ManualFacts } from "../../domain/periods/facts.ts";
import { isOfTrigger } from "../../domain/ledger/retries.ts";
import { causeOf } from "../../domain/history/cause.ts";
import { mayHaveSucceeded } from "../../domain/history/outcome.ts";
import type { Basics, Ends, Needs, Step, Writes } from "../context/context.ts";
import { recordEvent, reportMissed, warn } from "../context/events.ts";
import { againIn, decideAgain, type StepInput, type StepResult } from "../context/step.ts";
import { reportHold, type HoldEnd } from "../locks/held.ts";
import { commit, entryOf, writeLedger } from "../ledger/cas.ts";
import { discard } from "../jobs/delete.ts";
import { replicaOf } from "../membership/lease.ts";
import type { JobRef } from "../ports/interfaces.ts";
import { putLabel } from "../jobs/record.ts";
import { secondEndOf } from "../restore/index.ts";

/** Between two looks for pods that outlive their Job, ms. */
export const PODS_POLL_MS = { least: 100, most: 2_000 };
const POD_ENDS_POLL_MS = 500;

interface Ended
  extends
    Evidence,
    Partial<Pick<Result, "restart" | "why">>,
    Pick<Ending, "success" | "failure" | "missed" | "again" | "later"> {
  reason: Reason;
  message: string;
  past?: PastRun;
  isDeleted?: boolean;
  /** The run goes on as this Job, and keeps its locks. */
  copy?: JobView | undefined;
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
  seen: Ended,
): Promise<StepResult | undefined> {
  const ended: Ended = (seen.copy ? undefined : secondEndOf(input.ledger, run, seen.past)) ?? seen;
  const { reason, message, exit, work, copy, isDeleted: _, restart: __, ...rest } = ended;
  const facts = factsOf(input);
  const started = run.jobUID !== undefined;
  const keptUntil = started ? keptUntilOf(context, run) : undefined;
  const what = started ? "Finished" : (ended.again ?? ended.later) === true ? "Waiting" : "Missed";
  const { retry, note } = whatFollows(input, run, ended);
  const told = isInDoubt(work)
    ? {
        reason: Reason.MayHaveFinished,
        message: `Job ${run.jobName} has ended${note}`,
      }
    : { reason, message: message + note };
  const entry = entryOf(context, run.tick, what, told);
  const ending = {
    ...rest,
    entry,
    retry,
    goesOn: copy !== undefined,
    ...present({ keptUntil, past: ended.past && lineOfRun(facts, run, ended.past) }),
  };
  const counts = facts === undefined || countsForHealth(facts, run.manual);
  const recorded = endRun(input.ledger, run.runId, counts ? ending : uncounted(ending));
  const next = copy ? withCopy(recorded, copy, entry) : recorded;
  const { written, lost } = await writeLedger(context, input, next);
  if (written === undefined) return lost;
  const { past } = ended;
  const isRestarted = retry?.isRestart === true;
  // The pod of a deleted Job may have done the whole work.
  if (
    started &&
    !isRestarted &&
    past !== undefined &&
    past.outcome !== "Succeeded" &&
    past.exitCode !== 0
  ) {
    const isCutOff = past.outcome === "Stopped" || TIME_LIMITS.includes(past.reason);
    const { jobName: job, jobUID: jobUid = "" } = run;
    context.history.addFailed(input.key, written.ledger, { job, jobUid, exit, isCutOff });
  }
  const end = reason === Reason.AtMostExceeded ? "maxHold" : "released";
  if (copy !== undefined) warn(context, input, EventReason.UnexpectedJob, copyText(copy));
  else if (keptUntil === undefined) await releaseLocks(context, input, run, end);
  if (ended.missed === true && reason !== Reason.Backfill) {
    reportMissed(context, input, { reason, message, count: 1 });
  }
  if (isRestarted) {
    recordEvent(context, input, "Normal", EventReason.NeverStarted, message + note);
  } else if (past?.outcome === "Failed") {
    const isExplained = isInDoubt(work) ? note !== "" : past.reason === Reason.NeverStarted;
    warn(
      context,
      input,
      EventReason.RunFailed,
      isExplained ? told.message : failureText(past) + note,
    );
  }
  return undefined;
}

const factsOf = ({ owner, ledger, calendar }: StepInput): ManualFacts | undefined =>
  owner && { owner, ledger, schedule: calendar?.ok === true ? calendar.schedule : undefined };

/** A trigger that has finished, or may have, notes whose work that may have been. */
const lineOfRun = (facts: ManualFacts | undefined, { manual, tick }: Run, line: PastRun): PastRun =>
  facts !== undefined && isOfTrigger(manual) && mayHaveSucceeded(line)
    ? withManualWork(facts, { ...manual, tick, isExternal: false }, line)
    : line;

function whatFollows(
  { owner, ledger, calendar: schedule }: StepInput,
  run: Run,
  ended: Ended,
): ReturnType<typeof afterFailure> {
  const { failure } = ended;
  return failure === undefined || !isAlive(owner)
    ? { note: "" }
    : afterFailure({ owner, ledger, schedule }, run, { ...ended, at: failure });
}

export const failureText = (run: PastRun): string => `Job ${run.job} failed: ${causeOf(run)}`;

/** What the history has of a run that started. */
function pastOf(
  { tick, token, jobName, attempts }: Run,
  { outcome, why: reason, exit, work, mayBeDone }: Result,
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
      exitReason: isInDoubt(work) || mayBeDone ? Reason.MayHaveFinished : exit?.exitReason,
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

/** The usual end of a Job whose pods are checked, with one request. A list by the Job's uid would miss restored pods. */
const podsShowSuccess = async ({ jobs }: Needs<"jobs">, run: Run, job: JobView): Promise<boolean> =>
  job.outcome === "Complete" &&
  job.checksPods === true &&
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

const awaitPodEnds = (context: Basics): StepResult =>
  againIn(context, POD_ENDS_POLL_MS, "the end of a deleted pod is not known yet");

/** What the pods say of a run that has none alive; undefined while the end of a pod is being looked for. */
async function evidenceOf(
  { jobs }: Needs<"jobs">,
  { owner }: StepInput,
  run: Run,
  job: JobRef,
): Promise<Evidence | undefined> {
  // The next run waits for this end, and the pods could not change it.
  if (run.stop?.reason === Reason.Replaced && job.outcome !== "Complete") return {};
  return jobs.podEnds.of(job, mainContainerDecides(run, owner));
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
  const evidence =
    hasSucceeded || provesSuccess(job) ? {} : await evidenceOf(context, input, run, job);
  if (evidence === undefined) return awaitPodEnds(context);
  const result = judgeJob(run, job, at, evidence);
  const past: PastRun = {
    ...pastOf(run, result, { startedAt: job.startedAt, endedAt: at }),
    ...present({ podFailures: podFailuresIn(context, run, job) }),
  };
  // A CronJob that keeps no failed Jobs deletes ours as soon as it fails. Nobody has meant to stop the run by that.
  const isPruned = input.owner?.spec.failedJobsHistoryLimit === 0;
  const isDeleted = job.deleting && run.stop === undefined && !isPruned;
  const lost = await runEnded(context, input, run, { ...result, past, isDeleted });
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
  const evidence = await evidenceOf(context, input, run, {
    namespace,
    name: run.jobName,
    uid: jobUID,
  });
  if (evidence === undefined) return awaitPodEnds(context);
  const endedAt = context.correctedClock.now();
  const stopped = withEvidence(resultOfStop(run, endedAt), evidence);
  const past = pastOf(run, stopped, { startedAt: createdAt(context, input, run), endedAt });
  const copy = found && replacesJobOf(found, run) ? found : undefined;
  const lost = await runEnded(context, input, run, { ...stopped, past, copy });
  if (lost !== undefined) return lost;
  if (run.stop === undefined && copy === undefined) {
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

/** How a run has ended: first by its Job, and then by the ends of its pods (docs/design/launch.md#the-pod-watch). Pure. */
import { Reason } from "../../api/reasons.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Run } from "../formats/run.ts";
import type { Evidence } from "../job/evidence.ts";
import { finishedText, type JobView } from "../job/job.ts";
import { isInDoubt } from "../job/pod-end.ts";
import type { MainDecides } from "../job/pod-report.ts";
import { RETRY_LIMITS } from "../job/pods.ts";
import type { Ending } from "./end.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { hasOwnWork } from "../periods/facts.ts";

export interface Result extends Evidence, Pick<Ending, "success" | "failure"> {
  /** Of its entry in status.decisions. */
  reason: Reason;
  message: string;
  outcome: PastRun["outcome"];
  /** The reason in the history, which is empty after a success. */
  why: string;
  /** It was stopped, and its pods do not show that its work is undone. */
  mayBeDone?: true;
  /** Its program never started, and no time limit has ended it. So it may start again, `atOnce` if the cause is gone. */
  restart?: "atOnce" | "later";
}

const FAILURES: readonly Reason[] = [
  Reason.NeverStarted,
  Reason.AtMostExceeded,
  Reason.MayHaveFinished,
];

/** A run that was stopped or deleted has not failed, unless a time limit or the end of a pod has stopped it. */
export function resultOfStop({ stop, jobName, pending }: Run, at: number): Result {
  const message = `Job ${jobName} was deleted before it finished`;
  const { isOutdated = false, ...told } = stop ?? { reason: Reason.JobGone, message };
  // A stop does not mend a wrong image, so the status has to know that the alert of that run goes on.
  const wasStuck = told.reason === Reason.StopRequested && pending !== undefined;
  const reason = wasStuck ? Reason.PodsPending : told.reason;
  if (!FAILURES.includes(reason)) return { ...told, reason, outcome: "Stopped", why: told.reason };
  const failed = { ...told, failure: at, outcome: "Failed", why: told.reason } as const;
  return isOutdated ? { ...failed, restart: "atOnce" } : failed;
}

export function resultOfJob(run: Run, job: JobView, at: number): Result {
  const { stop, lock } = run;
  const { failure = "", startedAt, deletedAt = Infinity } = job;
  const finished = { reason: Reason.JobFinished, message: finishedText(job.name, job.outcome) };
  if (job.outcome === "Complete") {
    return { ...finished, success: at, outcome: "Succeeded", why: failure };
  }
  // The Job controller counts the pods of a deleted Job as failed.
  if (stop !== undefined || at > deletedAt) return resultOfStop(run, at);
  const { atMostSeconds = Infinity } = lock ?? {};
  // The Job may have a shorter limit in its template.
  if (failure === "DeadlineExceeded" && at - startedAt >= atMostSeconds * 1000) {
    const reason = Reason.AtMostExceeded;
    const message = `Job ${job.name} was stopped after ${atMostSeconds} s, as lock.atMostSeconds says`;
    return { reason, message, failure: at, outcome: "Failed", why: reason };
  }
  return { ...finished, failure: at, outcome: "Failed", why: failure };
}

/**
 * Each container counts where `retry --all` repeats a failed run without a look at it, and in a run that never started, whose main
 * container we have killed. A try must not repeat a second worker either, such as `k8s-backup` beside a failed `etcd-backup`.
 */
export function mainContainerDecides(run: Run, owner: LockedCronJob | undefined): MainDecides {
  if (hasOwnWork({ owner }) || run.stop?.reason === Reason.NeverStarted) return "never";
  return run.mayRetry === true ? "besideHelpers" : "always";
}

/** The result of a finished Job, with what its pods say. */
export function judgeJob(run: Run, job: JobView, at: number, pods: Evidence): Result {
  const told = resultOfJob(run, job, at);
  if (told.outcome !== "Succeeded") return withEvidence(told, pods);
  // An autoscaler may remove the node of a finished pod while no replica runs. Only spec.retry asks a person about such a Job.
  const isPodMerelyGone = pods.work === "Unseen" && run.mayRetry !== true;
  if (isPodMerelyGone || !isInDoubt(pods.work)) return told;
  // The same end as if the Job controller had counted the pod as failed.
  const failed = { ...job, outcome: "Failed", failure: Reason.MayHaveFinished } as const;
  return withEvidence(resultOfJob(run, failed, at), pods);
}

/** The result of a run that has not succeeded, with what its pods say. */
export function withEvidence(told: Result, pods: Evidence): Result {
  // The run that has replaced it does the work again, as the policy says.
  if (told.why === Reason.Replaced) return told;
  if (told.outcome === "Stopped") return { ...told, ...evidenceOfStop(pods) };
  // The pod for which it was stopped has gone with its Job, and this replica may not have seen that pod.
  if (told.why === Reason.MayHaveFinished && !isInDoubt(pods.work))
    return { ...told, work: "Unknown" };
  if (pods.work === "Unstarted" && RETRY_LIMITS.includes(told.why)) return unstarted(told, pods);
  // A kubelet writes no status while it pulls the second image, so the first container may have worked in a pod that looked unstarted.
  const hasRun = pods.work === "Finished" || pods.work === "Interrupted";
  const why = told.why === Reason.NeverStarted && hasRun ? Reason.MayHaveFinished : told.why;
  return { ...told, ...pods, why };
}

function unstarted(told: Result, pods: Evidence): Result {
  const { name, eviction = "has ended" } = pods.pod ?? {};
  const message = `${name === undefined ? "its pod" : `pod ${name}`} ${eviction}, and the program had not started`;
  const reason = Reason.NeverStarted;
  return { ...told, ...pods, reason, message, why: reason, restart: "later" };
}

/** A person has ended the run, so it raises no alert. But its pod may have finished within the grace period, and a retry must not repeat that. */
function evidenceOfStop({ work, pod }: Evidence): Pick<Result, "exit" | "mayBeDone"> {
  if (!isInDoubt(work)) return {};
  return pod?.hasSucceeded === true
    ? { exit: { pod: pod.name, container: "", exitCode: 0, exitReason: "Completed" } }
    : { mayBeDone: true };
}

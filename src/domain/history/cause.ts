/** Why a run has failed, in a few plain words for an event, a table or the label of a metric. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { PastRun } from "../formats/past-run.ts";
import { NOT_FOUND } from "../job/container-end.ts";
import { API_EVICTION, POD_FAILURES, PREEMPTION, RETRY_LIMITS } from "../job/pods.ts";
import { mayHaveFinished } from "./doubt.ts";

type End = Pick<PastRun, "reason" | "exitCode" | "exitReason">;

const BY_REASON: Readonly<Record<string, string>> = {
  [Reason.MayHaveFinished]: "its work may be done, so it is in doubt",
  [Reason.AtMostExceeded]: "it ran longer than lock.atMostSeconds",
  [Reason.NeverStarted]: "its pod did not start",
  [Reason.JobGone]: "its Job was deleted",
  DeadlineExceeded: "it ran longer than activeDeadlineSeconds",
};

/** The exit code of such a pod says only that it was killed, or the kubelet has made it up. */
const BY_EXIT_REASON: Readonly<Record<string, string>> = {
  [API_EVICTION]: "its pod was evicted, as in a node drain",
  [PREEMPTION]: "its pod was preempted by a pod with a higher priority",
  Evicted: "the kubelet evicted its pod, for lack of memory or disk",
  Terminated: "its node was shut down",
  [NOT_FOUND]: "the kubelet did not find its container",
};

/** That Kubernetes, and not the program, has ended the pod that failed the run. */
export const disruptionText = ({ reason, exitReason = "" }: End): string | undefined =>
  POD_FAILURES.includes(reason) ? BY_EXIT_REASON[exitReason] : undefined;

/** Most Jobs get their limit of 0 from us, so `BackoffLimitExceeded` says no more than that a pod has failed. */
export function causeOf(run: End): string {
  const { exitCode, exitReason = "" } = run;
  const reason = mayHaveFinished(run) ? Reason.MayHaveFinished : run.reason;
  const known = BY_REASON[reason] ?? disruptionText(run);
  if (known !== undefined) return known;
  const facts = [
    RETRY_LIMITS.includes(reason) || reason === Reason.JobFinished ? "" : reason,
    exitCode === undefined ? "" : `exit code ${exitCode}`,
    exitReason === "Error" ? "" : exitReason,
  ];
  return facts.filter(Boolean).join(", ") || "its pod failed";
}

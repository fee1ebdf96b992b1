/** Why a container ended, in words. */
import { Reason } from "../../api/reasons.ts";
import type { JobTemplate } from "../../api/types.ts";
import { fieldAt, valueAt } from "../../base/is-record.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { disruptionText } from "../../domain/history/cause.ts";
import { NOT_FOUND } from "../../domain/job/container-end.ts";
import { API_EVICTION, PREEMPTION } from "../../domain/job/pods.ts";

const NOT_STARTED = "The container could not start. Check its command.";

/** As a shell and Kubernetes use them. Above 128 it is a signal. */
const CODES: Readonly<Record<number, string>> = {
  126: "The command is no program that can run here. Check its permissions and its platform.",
  127: "The command was not found in the image. Check its name.",
  128: NOT_STARTED,
  134: "The program found an error in itself and aborted.",
  137: "It was killed. It did not end in time when it was asked to, or the node was short of memory.",
  139: "The program crashed, because it used memory that it does not have.",
  143: "It was asked to end, for example because its run was stopped or its node was drained.",
};

const REASONS: Readonly<Record<string, string>> = {
  OOMKilled:
    "It needed more memory than its limit. Raise resources.limits.memory of the container.",
  StartError: NOT_STARTED,
  ContainerCannotRun: NOT_STARTED,
  Evicted: "The node was short of memory or disk, and stopped the pod.",
};

const UNRELIABLE: readonly string[] = [NOT_FOUND, "Unknown", Reason.MayHaveFinished];

/** @returns undefined after a success */
export function exitText(exitCode: number | undefined, reason = ""): string | undefined {
  if (exitCode === undefined || exitCode === 0) return undefined;
  // A runtime or the kubelet may have made the code up.
  if (UNRELIABLE.includes(reason)) return `Kubernetes reports exit code ${exitCode}.`;
  const why = REASONS[reason] ?? CODES[exitCode];
  const known = reason === "" || reason === "Error" ? "" : `, ${reason}`;
  return `Exit code ${exitCode}${known}${why === undefined ? "." : `: ${why}`}`;
}

/** The annotations with which cluster-autoscaler and Karpenter leave a running pod alone. */
const PROTECTION: Readonly<Record<string, string>> = {
  "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
  "karpenter.sh/do-not-disrupt": "true",
};

const BUDGET = "A PodDisruptionBudget for its pods makes a drain wait for the run";

/**
 * What protects the next run from the removal that has ended this one. A pod does not say who has evicted it.
 * @param template undefined if it is not known, and so may have the annotations
 */
export function removalAdvice(run: PastRun, template: JobTemplate | undefined): string | undefined {
  if (disruptionText(run) === undefined) return undefined;
  if (run.exitReason === PREEMPTION)
    return "A higher priorityClassName in the pod template prevents that";
  if (run.exitReason !== API_EVICTION) return undefined;
  const annotations = valueAt(template, "spec.template.metadata.annotations");
  const missing = Object.entries(PROTECTION)
    .filter(([name, value]) => fieldAt(annotations, [name]) !== value)
    .map(([name, value]) => `${name}: "${value}"`);
  return template === undefined || missing.length === 0
    ? BUDGET
    : `${BUDGET}. If an autoscaler was scaling down, you can also annotate the pod template with ${missing.join(" and ")}`;
}

/** Why a container ended, in words. */
import type { LockedCronJob } from "../../api/types.ts";
import { fieldAt, valueAt } from "../../base/is-record.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { API_EVICTION, POD_FAILURES } from "../../domain/job/pods.ts";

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

/** @returns undefined after a success */
export function exitText(exitCode: number | undefined, reason = ""): string | undefined {
  if (exitCode === undefined || exitCode === 0) return undefined;
  const why = REASONS[reason] ?? CODES[exitCode];
  const known = reason === "" || reason === "Error" ? "" : `, ${reason}`;
  return `Exit code ${exitCode}${known}${why === undefined ? "." : `: ${why}`}`;
}

/** The annotations with which cluster-autoscaler and Karpenter leave a running pod alone. */
const PROTECTION: Readonly<Record<string, string>> = {
  "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
  "karpenter.sh/do-not-disrupt": "true",
};

export const wasEvicted = ({ exitReason, reason }: PastRun): boolean =>
  exitReason === API_EVICTION && POD_FAILURES.includes(reason);

/** A pod does not say who has evicted it. The advice is for the next run, so it leaves out what the template has by now. */
export function evictionAdvice({ spec }: LockedCronJob): string {
  const annotations = valueAt(spec, "jobTemplate.spec.template.metadata.annotations");
  const missing = Object.entries(PROTECTION)
    .filter(([name, value]) => fieldAt(annotations, [name]) !== value)
    .map(([name, value]) => `${name}: "${value}"`);
  return missing.length === 0
    ? "The annotations of the pod template stop autoscalers, but not kubectl drain or a spot interruption"
    : `If an autoscaler was scaling down, annotate the pod template with ${missing.join(" and ")}`;
}

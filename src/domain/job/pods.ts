/** Why the pods of a run wait, or how they ended, in the words of Kubernetes. */
import { Reason } from "../../api/reasons.ts";
import { keyOf } from "../../api/names.ts";
import type { DetailedPod } from "../../api/pod.ts";
import type { ContainerStatus, Event, Job, Pod } from "../../api/types.ts";
import { conditionOf } from "../objects/conditions.ts";
import { disruptionOf, NOT_FOUND } from "./container-end.ts";
import { valueAt } from "../../base/is-record.ts";
import { ago } from "../../base/text.ts";

export const JOB_LABEL = "batch.kubernetes.io/job-name";

/** Containers wait for these reasons before they start. */
const STARTING = ["ContainerCreating", "PodInitializing"];

/** The reasons of a Job whose limit allows no further pod. */
export const RETRY_LIMITS: readonly string[] = ["BackoffLimitExceeded", "FailedIndexes"];

/** The reasons of a Job that a failed pod has ended. */
export const POD_FAILURES: readonly string[] = [...RETRY_LIMITS, "PodFailurePolicy"];

/** The reasons of a run that has lasted too long. */
export const TIME_LIMITS: readonly string[] = ["DeadlineExceeded", Reason.AtMostExceeded];

/** What the cluster knows of the runs. */
export interface Found {
  jobs: readonly Job[];
  pods: readonly Pod[];
  /** Events about Jobs and pods. */
  warnings: readonly Event[];
}

/** Why runs do not start, in one word, by the key of their Job. */
export function blocksOf({ pods, warnings }: Pick<Found, "pods" | "warnings">) {
  const keyIn = ({ namespace = "" }: Event["metadata"], name = "") => keyOf(namespace, name);
  // After an eviction, a Job has such a warning and no pod, but it has started.
  const obstacles = warnings.filter(({ reason = "" }) => !POD_FAILURES.includes(reason));
  const warned = new Map(
    obstacles.map(({ metadata, involvedObject, reason }) => [
      keyIn(metadata, involvedObject.name),
      reason,
    ]),
  );
  const blocked = new Map<string, string | undefined>();
  for (const pod of pods) {
    const { metadata, status } = pod;
    const job = keyIn(metadata, metadata.labels?.[JOB_LABEL]);
    const why =
      status?.phase === "Pending"
        ? (blockOf(pod) ?? warned.get(keyIn(metadata, metadata.name)))
        : undefined;
    blocked.set(job, blocked.get(job) ?? why);
  }
  // A warning about a Job is old as soon as the Job has a pod.
  return new Map([...warned, ...blocked]);
}

/** Why a pod cannot start, in one word; undefined when it can. */
function blockOf({ status = {} }: Pod): string | undefined {
  const place = conditionOf({ status }, "PodScheduled");
  if (place?.status === "False") return place.reason;
  return containersOf(status)
    .map(({ state }) => state?.waiting?.reason)
    .find((reason) => reason !== undefined && !STARTING.includes(reason));
}

export const podsOfJob = ({ pods }: Pick<Found, "pods">, job: string): Pod[] =>
  pods.filter(({ metadata }) => metadata.labels?.[JOB_LABEL] === job);

/** Its pods are being deleted, and still have time to end. */
export function isEnding(found: Pick<Found, "pods">, job: string, now: number): boolean {
  const its = podsOfJob(found, job);
  return (
    its.length > 0 &&
    its.every(({ metadata }) => Date.parse(metadata.deletionTimestamp ?? "") > now)
  );
}

/** Why the pods of this Job do not start, or how they failed. */
export function podTrouble(
  found: Pick<Found, "pods" | "warnings">,
  job: string,
  now: number,
): string | undefined {
  const its = podsOfJob(found, job);
  const trouble = its.map((pod) => troubleOf(pod, now)).findLast((text) => text !== undefined);
  if (trouble !== undefined || its.some(({ status }) => status?.phase !== "Pending"))
    return trouble;
  const names = [job, ...its.map(({ metadata }) => metadata.name)];
  const warning = found.warnings.findLast(({ involvedObject: { name = "" } }) =>
    names.includes(name),
  );
  return warning && said(warning);
}

/** What keeps a pod from its end, or how it failed; undefined when it is all right. */
function troubleOf(pod: DetailedPod, now: number): string | undefined {
  const { metadata, spec, status = {} } = pod;
  const eviction = evictionOf(pod);
  if (metadata.deletionTimestamp !== undefined) {
    const where = spec?.nodeName === undefined ? "" : ` on node ${spec.nodeName}`;
    // Kubernetes writes here when it will be stopped by force.
    const since =
      Date.parse(metadata.deletionTimestamp) > now
        ? ""
        : `, and should have ended ${ago(metadata.deletionTimestamp, now)} ago`;
    if (eviction !== undefined) return `${eviction}. It is terminating${where}${since}`;
    return `pod ${metadata.name}${where} is terminating${since}`;
  }
  if (eviction !== undefined) return eviction;
  const place = conditionOf({ status }, "PodScheduled");
  if (place?.status === "False") return said(place);
  if (isWrittenOff(pod)) {
    return `node ${spec?.nodeName} does not answer, and the pod may still be running there`;
  }
  // Kubernetes stops sidecars last, and they often fail then. They are init containers.
  const trouble = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])]
    .map(troubleOfContainer)
    .find((one) => one !== undefined);
  // A kubelet that refuses a pod says why only here.
  const refusal = status.phase === "Failed" && status.reason !== undefined ? said(status) : "";
  return [refusal || trouble, sidecarOf(pod)].filter(Boolean).join("; ") || undefined;
}

/** The containers were ready when the node was last heard of. Since then, Kubernetes does not count on the pod. */
function isWrittenOff({ status = {} }: DetailedPod): boolean {
  const ready = conditionOf({ status }, "Ready");
  return (
    ready?.status === "False" &&
    ready.reason !== "ReadinessGatesNotReady" &&
    conditionOf({ status }, "ContainersReady")?.status === "True"
  );
}

/** A kubelet that works reports the end of a pod within this time after its grace period, ms. */
const END_REPORT_MS = 60_000;

/** From when the node of this pod counts as lost, ms; undefined if nothing shows that. The pod stays until that node returns or is deleted. */
export function nodeLostAt(pod: DetailedPod): number | undefined {
  const { metadata, spec, status = {} } = pod;
  if (status.phase === "Succeeded" || status.phase === "Failed") return undefined;
  if (isWrittenOff(pod)) return 0;
  // A pod that was not ready shows the loss only five minutes later, when it is evicted for the taint of its node and does not end.
  const isEvicted = disruptionOf(pod) === "DeletionByTaintManager";
  // A person may delete it by force before that.
  const isForced = metadata.deletionGracePeriodSeconds === 0 && spec?.nodeName !== undefined;
  return (isEvicted || isForced) && metadata.deletionTimestamp !== undefined
    ? Date.parse(metadata.deletionTimestamp) + END_REPORT_MS
    : undefined;
}

/** The API server writes this reason for kubectl drain, cluster-autoscaler and Karpenter alike. Histories store it as an exitReason. */
export const API_EVICTION = "EvictionByEvictionAPI";
export const PREEMPTION = "PreemptionByScheduler";

/** The eviction or the preemption that has stopped a container which ended at this time. A drain also marks pods that had failed before it. */
export function removalOf(
  { metadata, status = {} }: DetailedPod,
  endedAt: string,
): string | undefined {
  const target = conditionOf({ status }, "DisruptionTarget");
  const isRemoved =
    metadata.deletionTimestamp !== undefined &&
    (target?.reason === API_EVICTION || target?.reason === PREEMPTION) &&
    Date.parse(String(valueAt(target, "lastTransitionTime"))) <= Date.parse(endedAt);
  return isRemoved ? target.reason : undefined;
}

/** By the reason of the condition DisruptionTarget. The others have a message that people understand. */
const EVICTIONS: Readonly<Record<string, string>> = {
  [API_EVICTION]: "was evicted, for example by kubectl drain or an autoscaler",
  [PREEMPTION]: "was preempted by a pod with a higher priority",
};

/** That Kubernetes has ended this pod, and why. */
export function evictionOf(pod: DetailedPod): string | undefined {
  const what = evictionClause(pod);
  return what && `pod ${pod.metadata.name} ${what}`;
}

/** The same without a subject, such as "was preempted by a pod with a higher priority". */
export function evictionClause({ metadata, status = {} }: DetailedPod): string | undefined {
  // The condition comes first, and the deletion may never follow.
  if (metadata.deletionTimestamp === undefined && status.phase !== "Failed") return undefined;
  const target = conditionOf({ status }, "DisruptionTarget");
  const cause = target?.status === "True" ? target : status.reason === "Evicted" && status;
  if (cause === false) return undefined;
  const why = (cause.message ?? cause.reason ?? "").trim().replace(/\.$/, "");
  return EVICTIONS[cause.reason ?? ""] ?? `was evicted: ${why}`;
}

export const isHelperName = (container: string): boolean => /proxy|sidecar/.test(container);

/** The one that kubectl chooses. But a service mesh may put its proxy first. */
export function mainOf({ metadata, spec }: DetailedPod): string | undefined {
  const names = spec?.containers?.map(({ name }) => name) ?? [];
  const chosen = metadata.annotations?.["kubectl.kubernetes.io/default-container"];
  return (
    names.find((name) => name === chosen) ?? names.find((name) => !isHelperName(name)) ?? names[0]
  );
}

const SIDECAR_ADVICE = "Move a sidecar to initContainers, with restartPolicy: Always";

/** The main container has ended for good, and others still run. */
function sidecarOf(pod: DetailedPod): string | undefined {
  const [main, all] = [mainOf(pod), pod.status?.containerStatuses ?? []];
  const end = all.find(({ name }) => name === main)?.state?.terminated;
  const left = all.filter(({ state }) => state?.running !== undefined).map(({ name }) => name);
  if (end === undefined || left.length === 0) return undefined;
  if (end.exitCode !== 0 && pod.spec?.restartPolicy === "OnFailure") return undefined;
  const who =
    left.length === 1 ? `container ${left[0]} keeps` : `containers ${left.join(", ")} keep`;
  return `${who} the run active after ${main} has ended. ${SIDECAR_ADVICE}`;
}

/** Of a failed Job without pods. Kubernetes keeps a pod that has failed by itself, unless it restarts in place. */
export function whyPodsAreGone({ spec, status = {} }: Job): string {
  const { reason } = conditionOf({ status }, "Failed") ?? {};
  if (reason !== "BackoffLimitExceeded") return "its pods are gone";
  return valueAt(spec, "template.spec.restartPolicy") === "OnFailure"
    ? "its pods were deleted, because restartPolicy is OnFailure"
    : "its pods were deleted, for example by an eviction or a preemption";
}

/** After these ends, the message of a container is what its program has left. */
const PROGRAM_ENDS: readonly string[] = ["Completed", "Error", "OOMKilled"];

/** So many characters stay of each end. A stack trace has its cause first, and a log, as with `FallbackToLogsOnError`, has it last. */
const TERMINATION_END = 200;

/** The termination message of a pod, in one line, and that of a failed container first. It may hold a secret, so never store it. */
export function terminationMessageOf({ status = {} }: Pod): string | undefined {
  const ends = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])]
    .flatMap(({ state, lastState }) => state?.terminated ?? lastState?.terminated ?? [])
    .filter(
      ({ reason = "", message = "" }) => PROGRAM_ENDS.includes(reason) && message.trim() !== "",
    );
  const end = ends.find(({ exitCode }) => exitCode !== 0) ?? ends[0];
  const line = end?.message?.replaceAll(/\s+/g, " ").trim();
  return line === undefined || line.length <= 2 * TERMINATION_END
    ? line
    : `${line.slice(0, TERMINATION_END)} … ${line.slice(-TERMINATION_END)}`.toWellFormed();
}

/** That of the newest pod of this Job that has one. */
export const terminationMessageIn = (found: Pick<Found, "pods">, job: string): string | undefined =>
  podsOfJob(found, job)
    .toSorted((a, b) => a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp))
    .map(terminationMessageOf)
    .findLast((message) => message !== undefined);

function troubleOfContainer({ name, state, lastState }: ContainerStatus): string | undefined {
  const { waiting, terminated } = state ?? {};
  const ended = terminated ?? lastState?.terminated;
  if (ended !== undefined && ended.exitCode !== 0) {
    if (ended.reason === NOT_FOUND) return `the kubelet did not find container ${name}`;
    // The operator stores this text, so it must not have the program's own message.
    const why = PROGRAM_ENDS.includes(ended.reason ?? "")
      ? ended.reason?.replace("Error", "")
      : said(ended);
    return `container ${name} ended with exit code ${ended.exitCode}${why && ` (${why})`}`;
  }
  return waiting === undefined || STARTING.includes(waiting.reason ?? "")
    ? undefined
    : `container ${name}: ${said(waiting)}`;
}

function said({ reason, message }: { reason?: string; message?: string }): string {
  return [reason, message].filter(Boolean).join(": ");
}

/** Init containers come first, as they run. */
export const containersOf = (status: NonNullable<Pod["status"]>): ContainerStatus[] => [
  ...(status.initContainerStatuses ?? []),
  ...(status.containerStatuses ?? []),
];

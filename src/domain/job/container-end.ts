/**
 * What the status of a container proves about its work. Runtimes and the kubelet make up a status for a container that they have
 * lost, so only the forms in this file count as unfinished (docs/design/launch.md#evidence-of-a-pods-end). Pure.
 */
import type { DetailedPod } from "../../api/pod.ts";
import type { ContainerStatus } from "../../api/types.ts";
import { managersOf, owns, type ManagedFields } from "../objects/managed-fields.ts";
import { conditionOf } from "../objects/conditions.ts";

type Termination = NonNullable<NonNullable<ContainerStatus["state"]>["terminated"]>;

/** The reasons of containerd and CRI-O for an end that they have observed. */
const OBSERVED: readonly string[] = ["Error", "OOMKilled", "StartError", "seccomp killed"];
/** Both runtimes report this code when they do not know the real one. */
const UNKNOWN_CODE = 255;
/** The kubelet's reason for a container that it cannot find. */
export const NOT_FOUND = "ContainerStatusUnknown";

/**
 * PHP, ssh and the AWS command line exit with 255 themselves. After a reboot, containerd adds the reason `Unknown` to that code, but
 * CRI-O adds `Error`, as for the program's own.
 */
export function isObservedFailure(
  { exitCode, reason = "" }: Termination,
  { containerID = "" }: Pick<ContainerStatus, "containerID">,
): boolean {
  const highest = containerID.startsWith("containerd://") ? UNKNOWN_CODE : UNKNOWN_CODE - 1;
  return exitCode > 0 && exitCode <= highest && OBSERVED.includes(reason);
}

/** With restartPolicy OnFailure, a kubelet that returns from a reboot starts the container again, although nobody has seen its end. */
export function isRestartedInDoubt(status: ContainerStatus): boolean {
  const { lastState: { terminated: last } = {}, restartCount = 0 } = status;
  if (restartCount === 0 || last === undefined) return false;
  return last.exitCode !== 0 && !isObservedFailure(last, status);
}

/** @param status undefined if the pod has none, as after the kubelet has refused it */
export function workOfContainer(
  pod: DetailedPod,
  status: ContainerStatus | undefined,
): "Finished" | "Unknown" | "Unfinished" {
  if (status === undefined) return "Unknown";
  const { state = {}, lastState = {}, containerID } = status;
  const ends = [state.terminated, lastState.terminated].filter((end) => end !== undefined);
  if (ends.some(({ exitCode }) => exitCode === 0)) return "Finished";
  if (wasNeverCreated(pod, status)) return "Unfinished";
  // A container that waits for its restart keeps its id, unless the kubelet has lost it.
  const isStopped = (state.terminated ?? (state.waiting && containerID)) !== undefined;
  if (!isStopped || ends.length === 0 || !ends.every((end) => isObservedFailure(end, status)))
    return "Unknown";
  const isLast = state.terminated !== undefined && pod.spec?.restartPolicy === "Never";
  return isLast || isFailedByKubelet(pod) ? "Unfinished" : "Unknown";
}

export function wasNeverCreated(pod: DetailedPod, status: ContainerStatus): boolean {
  const { state = {}, lastState = {}, containerID, restartCount = 0 } = status;
  if ((containerID ?? lastState.terminated) !== undefined || restartCount > 0) return false;
  // A node that was out of reach may have run it without a report.
  if (disruptionOf(pod) === "DeletionByTaintManager") return false;
  // Any other reason is that of a refusal, which has erased the earlier statuses.
  if (pod.status?.reason !== undefined && !isStoppedByKubelet(pod)) return false;
  // When the kubelet ends a pod, it also cannot find the containers that it has never created.
  if (state.terminated?.reason === NOT_FOUND) return pod.status?.phase === "Failed";
  return state.waiting !== undefined && isFailedByKubelet(pod);
}

/** The first status of a pod reaches the API server within this time, also by a clock that differs a little, ms. */
const FIRST_STATUS_MS = 5_000;

/**
 * Whether the refusal is the first status that a kubelet has written. A refusal erases all but `startTime`, the time of that first
 * status. So a pod that starts at 02:00, and is refused at 02:10 by its rebooted node, still has 02:00.
 */
export function isRefusedAtOnce({ metadata, status = {} }: DetailedPod): boolean {
  const { phase, reason, startTime = "" } = status;
  if (phase !== "Failed" || reason === undefined || hasContainerStatuses(status)) return false;
  const { time = "" } = writerOfPhase(metadata) ?? {};
  return Math.abs(Date.parse(time) - Date.parse(startTime)) <= FIRST_STATUS_MS;
}

export const hasContainerStatuses = ({
  containerStatuses = [],
}: NonNullable<DetailedPod["status"]>): boolean => containerStatuses.length > 0;

const writerOfPhase = (metadata: DetailedPod["metadata"]): ManagedFields | undefined =>
  managersOf({ metadata }).find((entry) => owns(entry, ["status", "phase"]));

export const disruptionOf = ({ status = {} }: DetailedPod): string | undefined =>
  conditionOf({ status }, "DisruptionTarget")?.reason;

/** For a lack of resources on the node, a shutdown of the node, or the pod's own deadline. Such a pod is not deleted. */
export const isStoppedByKubelet = (pod: DetailedPod): boolean =>
  disruptionOf(pod) === "TerminationByKubelet" || pod.status?.reason === "DeadlineExceeded";

/**
 * The control plane fails the pods of a lost node, too, and leaves the states of their containers as they were. A kubelet that is
 * built into another program has another field manager, and mostly writes the reason PodFailed.
 */
function isFailedByKubelet({ metadata, status = {} }: DetailedPod): boolean {
  const writer = writerOfPhase(metadata);
  const hasReason = status.conditions?.some(({ reason }) => reason === "PodFailed") === true;
  return status.phase === "Failed" && (writer?.manager === "kubelet" || hasReason);
}

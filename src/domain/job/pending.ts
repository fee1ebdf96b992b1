/** Whether the pods of a run fail to start, and why. Pure. */
import type { ContainerStatus, Event, Pod } from "../../api/types.ts";
import { conditionOf } from "../objects/conditions.ts";
import type { JobView } from "./job.ts";
import { containersOf, podTrouble } from "./pods.ts";

export interface Pending {
  /** The pod that waits; undefined: the Job has none. */
  pod: string | undefined;
  /** In the words of Kubernetes; undefined: it names none. */
  cause: string | undefined;
  /** A container of the run has started at some time. */
  hasBegun: boolean;
  /** An event says that Kubernetes has refused a pod of the Job. */
  isRefused: boolean;
  /** Kubernetes has tried to start each pod and has failed, and no container of any kind can have started. */
  failsToStart: boolean;
  /** The same, but a pod may also lack a node or a volume, which can come without an edit. */
  isBlocked: boolean;
}

export const isRefusedPod = ({ reason }: Event): boolean => reason === "FailedCreate";

/** undefined while the run gets on: a pod or an init container runs, or the Job is between two pods. */
export function pendingOf(
  job: JobView,
  pods: readonly Pod[],
  warnings: readonly Event[],
  now: number,
): Pending | undefined {
  const waiting = pods.filter((pod) => phaseOf(pod) === "Pending");
  if (pods.some((pod) => phaseOf(pod) === "Running") || waiting.some(initialises)) return undefined;
  const hasBegun = job.hasEndedPods === true || pods.some(hasStarted);
  if (waiting.length === 0 && hasBegun) return undefined;
  const cause = podTrouble({ pods: waiting, warnings }, job.name, now);
  const isRefused = warnings.some(isRefusedPod);
  const hasFailed = pods.length === 0 ? isRefused : pods.every(failsAtFirstContainer);
  const lacksVolume = warnings.at(-1)?.reason === "FailedMount";
  const isWaiting = (pod: Pod): boolean =>
    failsAtFirstContainer(pod) || isUnschedulable(pod) || (lacksVolume && hasNoContainer(pod));
  const areFirstPods = pods.length === job.firstPods;
  return {
    pod: waiting[0]?.metadata.name,
    cause,
    hasBegun,
    isRefused,
    failsToStart: hasFailed && areFirstPods,
    isBlocked: (hasFailed || (pods.length > 0 && pods.every(isWaiting))) && areFirstPods,
  };
}

const phaseOf = ({ status }: Pod): string => status?.phase ?? "Pending";

const hasStarted = (pod: Pod): boolean =>
  phaseOf(pod) !== "Pending" || (pod.status?.containerStatuses ?? []).some(hasRun);

const hasRun = ({ state, lastState }: ContainerStatus): boolean =>
  (state?.running ?? state?.terminated ?? lastState?.terminated) !== undefined;

/** The kubelet's reasons for a wrong image, and for a wrong setting such as a missing Secret or seccomp profile. */
const START_ERRORS: readonly string[] = [
  "ErrImagePull",
  "ImagePullBackOff",
  "ErrImageNeverPull",
  "InvalidImageName",
  "ImageInspectError",
  "RegistryUnavailable",
  "SignatureValidationFailed",
  "CreateContainerConfigError",
  "CreateContainerError",
];

/** An init container may do the work, such as a dump that the main container only uploads. */
const hasNoContainer = (pod: Pod): boolean =>
  phaseOf(pod) === "Pending" && !containersOf(pod.status ?? {}).some(hasRun);

const failsAtFirstContainer = (pod: Pod): boolean =>
  hasNoContainer(pod) &&
  containersOf(pod.status ?? {}).some(({ state }) =>
    START_ERRORS.includes(state?.waiting?.reason ?? ""),
  );

const isUnschedulable = ({ status = {} }: Pod): boolean =>
  conditionOf({ status }, "PodScheduled")?.reason === "Unschedulable";

/** A sidecar is an init container, too, and runs for as long as the pod waits. */
function initialises({ spec, status }: Pod): boolean {
  const sidecars = spec?.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always");
  return (status?.initContainerStatuses ?? []).some(
    ({ name, state }) =>
      state?.running !== undefined && sidecars?.some((one) => one.name === name) !== true,
  );
}

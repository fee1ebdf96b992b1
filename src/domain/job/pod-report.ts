/** What one pod says of its program's work (docs/design/launch.md#evidence-of-a-pods-end). Pure. */
import { RUN_ID_ENV } from "../../api/names.ts";
import type { DetailedPod } from "../../api/pod.ts";
import type { ContainerStatus } from "../../api/types.ts";
import { valueAt } from "../../base/is-record.ts";
import { parseTime } from "../../base/text.ts";
import { conditionOf } from "../objects/conditions.ts";
import {
  hasContainerStatuses,
  isObservedFailure,
  isRefusedAtOnce,
  isRestartedInDoubt,
  isStoppedByKubelet,
  wasNeverCreated,
  workOfContainer,
} from "./container-end.ts";
import { containersOf, isHelperName, mainOf } from "./pods.ts";
import { isStoppable, lastStartsOf, sandboxOf, type LastStart, type Sandbox } from "./stops.ts";

/**
 * An `Interrupted` pod was told to stop, and has succeeded, or its main container has. An `Unstarted` one has ended before any
 * container of the template began.
 */
export type WorkOfPod = "Finished" | "Interrupted" | "Unknown" | "Unfinished" | "Unstarted";

/** What one version of a pod says. */
export interface PodReport {
  uid: string;
  /** The pod has ended, or is removed without waiting for its node. */
  isFinal: boolean;
  hasSucceeded: boolean;
  hasFailed: boolean;
  /** It is `Interrupted` only by a deletion that the clocks put after its end. That proves nothing either way. */
  looksCleanedUp: boolean;
  /** If the kubelet evicts it for that limit and it exits with 0, only an event tells of the eviction. */
  hasDiskLimit: boolean;
  /** Of the containers that do the work, if a probe or a hook can stop one. Only an event tells of that, too. */
  lastStarts: readonly LastStart[];
  sandbox: Sandbox | undefined;
  work: WorkOfPod;
  /** Its kubelet has accepted it. */
  wasAdmitted: boolean;
  /** Its kubelet has refused it, and the times in the pod show no earlier status. */
  isRefused: boolean;
  /** The kubelet has restarted the main container after an end that nobody has seen. */
  isRestartedInDoubt: boolean;
  /** The main container has plainly failed, whatever the others have done. */
  hasMainFailed: boolean;
  /** By their names, the other containers only help the main one. */
  hasOnlyHelpers: boolean;
  /** Of the containers that do the work. */
  restarts: number;
  /** The exit codes above 0, by container. */
  codes: readonly (readonly [container: string, code: number])[];
  /** As `type=status`. */
  conditions: readonly string[];
}

/** A pod has as many containers and conditions as its author likes. */
const MOST_DETAILS = 16;
/** More than the clock of a node may be wrong, ms. */
const CLEAN_UP_MS = 60_000;

export function reportOf(pod: DetailedPod): PodReport {
  const { metadata, spec, status = {} } = pod;
  const isTerminal = status.phase === "Succeeded" || status.phase === "Failed";
  // The API server binds no deleted pod to a node.
  const isUnbound = metadata.deletionTimestamp !== undefined && spec?.nodeName === undefined;
  const codes = containersOf(status).flatMap(({ name, state }) => {
    const { exitCode = 0 } = state?.terminated ?? {};
    return exitCode === 0 ? [] : [[name, exitCode] as const];
  });
  const conditions = (status.conditions ?? []).map((one) => `${one.type}=${one.status}`);
  const isRefused = isRefusedAtOnce(pod);
  const work = workOf(pod);
  const isUnstarted = (isUnbound && work === "Unknown") || isRefused || hasNeverStarted(pod);
  const main = mainStatusOf(pod);
  const mayBeStopped = status.phase === "Succeeded" && programContainers(pod).some(isStoppable);
  return {
    uid: metadata.uid,
    isFinal: isTerminal || isUnbound || metadata.deletionGracePeriodSeconds === 0,
    hasSucceeded: status.phase === "Succeeded",
    hasFailed: status.phase === "Failed",
    looksCleanedUp: work === "Interrupted" && looksCleanedUp(pod),
    hasDiskLimit: hasDiskLimit(pod),
    lastStarts: mayBeStopped ? lastStartsOf(programStatuses(pod), main).slice(0, MOST_DETAILS) : [],
    sandbox: sandboxOf(pod, main),
    work: isUnstarted ? "Unstarted" : work,
    wasAdmitted: hasContainerStatuses(status),
    isRefused,
    // The kubelet also makes up a last state when it has removed the containers of a deleted pod.
    isRestartedInDoubt:
      main !== undefined && metadata.deletionTimestamp === undefined && isRestartedInDoubt(main),
    hasMainFailed: hasMainFailed(pod),
    hasOnlyHelpers: programContainers(pod).every(
      ({ name }) => name === main?.name || isHelperName(name),
    ),
    restarts: programStatuses(pod).reduce((sum, one) => sum + (one?.restartCount ?? 0), 0),
    codes: codes.slice(0, MOST_DETAILS),
    conditions: conditions.slice(0, MOST_DETAILS),
  };
}

/** The report with what another version of its pod has shown, and Kubernetes has overwritten. */
export function withOtherVersion(report: PodReport, other: PodReport): PodReport {
  const wasAdmitted = report.wasAdmitted || other.wasAdmitted;
  const sandbox = report.sandbox ?? other.sandbox;
  const merged = {
    ...report,
    wasAdmitted,
    sandbox,
    isRestartedInDoubt: report.isRestartedInDoubt || other.isRestartedInDoubt,
  };
  // A kubelet that restarts within seconds may refuse a pod that it has just started.
  if (report.isRefused && wasAdmitted) return { ...merged, work: "Unknown" };
  return report.hasSucceeded && sandbox === "dead" ? { ...merged, work: "Interrupted" } : merged;
}

/** An init container counts, because it may do the work, such as a dump that the main container only uploads. A sidecar does not. */
function hasNeverStarted(pod: DetailedPod): boolean {
  if (pod.status?.phase !== "Failed") return false;
  const { initContainers = [] } = pod.spec ?? {};
  const helpers = initContainers.filter((one) => one.restartPolicy === "Always" || !isOwn(one));
  const inits = (pod.status?.initContainerStatuses ?? []).filter(({ name }) =>
    helpers.every((one) => one.name !== name),
  );
  const programs = programStatuses(pod);
  return (
    programs.length > 0 &&
    [...inits, ...programs].every((one) => one !== undefined && wasNeverCreated(pod, one))
  );
}

function hasDiskLimit({ spec = {} }: DetailedPod): boolean {
  const { containers = [], initContainers = [], volumes = [] } = spec;
  return (
    volumes.some(({ emptyDir }) => emptyDir?.sizeLimit !== undefined) ||
    [...containers, ...initContainers].some(
      (one) => valueAt(one, "resources.limits.ephemeral-storage") !== undefined,
    )
  );
}

/** A container that a webhook has injected lacks the run's variables. */
const isOwn = ({ env }: { name: string; env?: { name: string }[] }): boolean =>
  env?.some(({ name }) => name === RUN_ID_ENV) === true;

/** The containers of the template do the work. */
function programContainers({ spec = {} }: DetailedPod): { name: string }[] {
  const { containers = [] } = spec;
  const own = containers.filter(isOwn);
  return own.length > 0 ? own : containers;
}

const statusOf = ({ status }: DetailedPod, name: string | undefined): ContainerStatus | undefined =>
  status?.containerStatuses?.find((one) => one.name === name);

const programStatuses = (pod: DetailedPod): (ContainerStatus | undefined)[] =>
  programContainers(pod).map(({ name }) => statusOf(pod, name));

const mainStatusOf = (pod: DetailedPod): ContainerStatus | undefined =>
  statusOf(pod, mainOf({ ...pod, spec: { containers: programContainers(pod) } }));

function hasMainFailed(pod: DetailedPod): boolean {
  if (pod.status?.phase !== "Failed") return false;
  const main = mainStatusOf(pod);
  const end = main?.state?.terminated;
  if (main === undefined || end === undefined) return false;
  return isObservedFailure(end, main) && workOfContainer(pod, main) === "Unfinished";
}

/** When a plain failure of the main container shows that the work is undone, although another container has exited with 0. */
export type MainDecides = "always" | "besideHelpers" | "never";

/** A log shipper that exits with 0 after the program has failed has billed nothing. */
export function byMainContainer(report: PodReport, when: MainDecides): PodReport {
  const decides = when === "always" || (when === "besideHelpers" && report.hasOnlyHelpers);
  return decides && report.hasMainFailed ? { ...report, work: "Unfinished" } : report;
}

function workOf(pod: DetailedPod): PodReport["work"] {
  if (pod.status?.phase === "Succeeded") return isInterrupted(pod) ? "Interrupted" : "Finished";
  const works = programStatuses(pod).map((status) => workOfContainer(pod, status));
  if (works.includes("Finished")) {
    // In a drain, the program finishes and its proxy dies of SIGTERM. That fails the pod, and Kubernetes would replace it.
    const hasMainFinished = mainStatusOf(pod)?.state?.terminated?.exitCode === 0;
    const isStopped = pod.status?.phase === "Failed" && isInterrupted(pod);
    return hasMainFinished && isStopped ? "Interrupted" : "Finished";
  }
  return works.includes("Unknown") || works.length === 0 ? "Unknown" : "Unfinished";
}

/** Kubernetes has told the pod to stop, and many programs then exit with 0 before their work is done. */
function isInterrupted(pod: DetailedPod): boolean {
  if (isStoppedByNode(pod) || sandboxOf(pod, mainStatusOf(pod)) === "dead") return true;
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = pod.metadata;
  if (deletionTimestamp === undefined) return false;
  const deletedAt = Date.parse(deletionTimestamp) - deletionGracePeriodSeconds * 1000;
  // A pod that was deleted long after its end has only been cleaned up.
  const endedAt = lastExitAt(pod);
  return endedAt === 0 || deletedAt <= endedAt + CLEAN_UP_MS;
}

/**
 * A pod that ends at 02:00:00 and is cleaned up at 02:00:20 gets no grace period. The last version of a pod that was deleted while it
 * ran can look the same, because its kubelet deletes it once more after its end. Only an eviction leaves the time of the first request.
 */
function looksCleanedUp(pod: DetailedPod): boolean {
  const { metadata, status = {} } = pod;
  if (isStoppedByNode(pod) || metadata.deletionGracePeriodSeconds !== 0) return false;
  const eviction = conditionOf({ status }, "DisruptionTarget");
  const askedAt = parseTime(eviction ? eviction.lastTransitionTime : metadata.deletionTimestamp);
  const endedAt = lastExitAt(pod);
  return endedAt > 0 && askedAt > endedAt;
}

const isStoppedByNode = (pod: DetailedPod): boolean =>
  isStoppedByKubelet(pod) || pod.status?.reason !== undefined;

/** When the last container of a pod ended, by the clock of its node, ms; 0 if no container tells. */
const lastExitAt = ({ status = {} }: DetailedPod): number =>
  Math.max(
    0,
    ...containersOf(status).map(({ state }) =>
      parseTime(state?.terminated?.finishedAt ?? undefined),
    ),
  );

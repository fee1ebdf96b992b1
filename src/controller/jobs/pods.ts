/** What the pods of a Job tell: whether one still runs, and how the last one failed. */
import { LIVE_PODS, NAME_LABEL, splitKey, type Key } from "../../api/names.ts";
import type { DetailedPod } from "../../api/pod.ts";
import type { Event, Pod } from "../../api/types.ts";
import { containersOf, removalOf } from "../../domain/job/pods.ts";
import { isObservedFailure, isStoppedByKubelet } from "../../domain/job/container-end.ts";
import type { Exit } from "../../domain/job/evidence.ts";
import { viewOf } from "../../domain/job/job.ts";
import type { Trace } from "../../domain/formats/mark.ts";
import type { KubeClient } from "../../kube/index.ts";
import { resources } from "../../kube/kinds.ts";
import { keptMetadata, keptOfEvent, keptOfListedPod } from "../caches/kept.ts";

export const JOB_UID_LABEL = "batch.kubernetes.io/controller-uid";

/** The API server sorts pods by name. Of a Job with more failed pods, the newest may not be among these. */
const FAILED_PODS = 100;
/** Kubernetes combines similar events about one object. More than these come from a user. */
const MOST_WARNINGS = 100;
/** The end of a run does not wait longer for this, ms. */
const EXIT_TIMEOUT_MS = 2_000;

type Client = Pick<KubeClient, "list">;

export async function hasLivePods(
  client: Client,
  namespace: string,
  label: "controller-uid" | "job-name",
  value: string,
): Promise<boolean> {
  const { items } = await client.list(resources.pods, {
    namespace,
    labelSelector: `batch.kubernetes.io/${label}=${value}`,
    fieldSelector: LIVE_PODS,
    metadataOnly: true,
    atMost: 1,
  });
  return items.length > 0;
}

/** Each as the Job that made it. */
export async function livePods(client: Client, key: Key): Promise<Trace[]> {
  const { namespace, name } = splitKey(key);
  const { items } = await client.list(resources.pods, {
    namespace,
    labelSelector: `${NAME_LABEL}=${name}`,
    fieldSelector: LIVE_PODS,
    metadataOnly: true,
    map: ({ metadata, ...pod }) => {
      const [job = "", uid = ""] = ["job-name", "controller-uid"].map(
        (label) => metadata.labels?.[`batch.kubernetes.io/${label}`],
      );
      return { ...pod, metadata: { ...keptMetadata(metadata), name: job, uid } };
    },
  });
  return items
    .filter(({ metadata }) => metadata.name !== "" && metadata.uid !== "")
    .map(({ metadata }) => viewOf({ apiVersion: "batch/v1", kind: "Job", metadata }));
}

export async function podsOf(client: Client, namespace: string, jobUid: string): Promise<Pod[]> {
  const labelSelector = `${JOB_UID_LABEL}=${jobUid}`;
  const selection = { namespace, labelSelector, atMost: FAILED_PODS, priority: "low" } as const;
  return (await client.list(resources.pods, { ...selection, map: keptOfListedPod })).items;
}

/** They only explain, so every error counts as "none". */
export async function warningsAbout(
  client: Client,
  namespace: string,
  name: string,
): Promise<Event[]> {
  const fieldSelector = `type=Warning,involvedObject.name=${name}`;
  const how = { namespace, fieldSelector, timeoutMs: EXIT_TIMEOUT_MS, priority: "low" } as const;
  try {
    return (
      await client.list(resources.events, { ...how, atMost: MOST_WARNINGS, map: keptOfEvent })
    ).items;
  } catch {
    return [];
  }
}

/** How the newest failed pod of a Job ended. */
export async function exitOf(
  client: Client,
  namespace: string,
  jobUid: string,
): Promise<Exit | undefined> {
  const pods = await failedPods(client, namespace, jobUid);
  return newestExit(pods.map(firstExitOf))?.exit;
}

/** The first failure ends a pod. Kubernetes stops its sidecars last, and they often fail then. */
export const firstExitOf = (pod: DetailedPod): TimedExit | undefined => byTime(exitsIn(pod))[0];

export const newestExit = (exits: readonly (TimedExit | undefined)[]): TimedExit | undefined =>
  byTime(exits.filter((one) => one !== undefined)).at(-1);

/**
 * The newest failure after which the kubelet restarts a container in place. A program runs out of memory, is restarted, and is then
 * killed because its Job has failed. The last state of its pod shows only that kill.
 */
export function lastCrashOf(pod: DetailedPod): TimedExit | undefined {
  const { metadata, spec, status = {} } = pod;
  if (spec?.restartPolicy !== "OnFailure") return undefined;
  const isStopped = metadata.deletionTimestamp !== undefined || isStoppedByKubelet(pod);
  const sidecars = spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always");
  const crashes = containersOf(status).map((container) => {
    const { name, state, lastState } = container;
    const own = state?.terminated;
    if (own?.exitCode === 0 || sidecars?.some((one) => one.name === name)) return undefined;
    const end = own && (!isStopped || own.reason === "OOMKilled") ? own : lastState?.terminated;
    if (end === undefined || !isObservedFailure(end, container)) return undefined;
    const { exitCode, reason: exitReason, finishedAt } = end;
    return {
      exit: { pod: metadata.name, container: name, exitCode, exitReason },
      at: finishedAt ?? "",
    };
  });
  return newestExit(crashes);
}

/** They only explain, so every error counts as "none". */
async function failedPods(client: Client, namespace: string, jobUid: string): Promise<Pod[]> {
  try {
    const { items } = await client.list(resources.pods, {
      namespace,
      labelSelector: `${JOB_UID_LABEL}=${jobUid}`,
      fieldSelector: "status.phase=Failed",
      atMost: FAILED_PODS,
      map: keptOfListedPod,
      timeoutMs: EXIT_TIMEOUT_MS,
    });
    return items;
  } catch {
    return [];
  }
}

export interface TimedExit {
  exit: Exit;
  /** RFC 3339. */
  at: string;
}

const byTime = (found: readonly TimedExit[]): TimedExit[] =>
  found.toSorted((a, b) => a.at.localeCompare(b.at));

/** Sidecars are init containers. They come last, because they often end in the same second as the others. */
function exitsIn(pod: DetailedPod): TimedExit[] {
  const { metadata, status = {} } = pod;
  return containersOf(status)
    .toReversed()
    .flatMap(({ name, state }) => {
      const { exitCode = 0, reason, finishedAt } = state?.terminated ?? {};
      // Of an evicted pod, the container only says that it was killed.
      const removal = reason === "Error" ? removalOf(pod, finishedAt ?? "") : undefined;
      const isByKubelet = status.reason === "Evicted" || status.reason === "Terminated";
      const exitReason = isByKubelet ? status.reason : (removal ?? reason);
      const exit = { pod: metadata.name, container: name, exitCode, exitReason };
      // It is null if the kubelet has lost the container.
      return exitCode === 0 ? [] : [{ exit, at: finishedAt ?? "" }];
    });
}

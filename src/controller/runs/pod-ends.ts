/**
 * How the pods of runs have ended. Kubernetes removes a deleted pod as soon as it ends, so each replica watches the pods of runs with
 * spec.retry and of jobs that need each time, and copies the end of a deleted one to its Job (docs/design/launch.md#the-pod-watch).
 * Other pods are looked for at a run's end.
 */
import { keyOf, NAME_LABEL, POD_END_PREFIX, TRY_LABEL } from "../../api/names.ts";
import type { DetailedPod } from "../../api/pod.ts";
import type { Job, KubeObject } from "../../api/types.ts";
import { createRecent } from "../../base/recent.ts";
import { messageOf } from "../../base/text.ts";
import { provesSuccess, type JobView } from "../../domain/job/job.ts";
import {
  doubtOfSuccess,
  endOfPod,
  MOST_STORED,
  reportOf,
  storedEnds,
  workOfRun,
  type PodReport,
} from "../../domain/job/pod-end.ts";
import { API_EVICTION } from "../../domain/job/pods.ts";
import {
  createReflector,
  replay,
  undefinedIfGone,
  type KubeClient,
  type Reflector,
} from "../../kube/index.ts";
import { undefinedIfForbidden } from "../../kube/errors.ts";
import { resources } from "../../kube/kinds.ts";
import { keptOfEvent, keptOfListedPod, keptOfPod } from "../caches/kept.ts";
import { isNewer } from "../caches/latest.ts";
import { UNTRACKED } from "../caches/untracked.ts";
import type { Evidence, JobRef, Jobs, PodEnds } from "../interfaces.ts";
import type { SharedOptions } from "../options.ts";
import { firstExitOf, JOB_UID_LABEL, newestExit, successExit, type TimedExit } from "./pods.ts";

export interface PodEndStore extends PodEnds, AsyncDisposable {
  /** A job of this namespace has spec.retry, or needs each time. Until then, no pod is watched. */
  watch(namespace: string): void;
}

type Options = Pick<
  SharedOptions,
  "client" | "localClock" | "timers" | "random" | "watchNamespaces"
>;

interface SeenPod extends KubeObject {
  jobUid: string | undefined;
  /** By its phase, as for LIVE_PODS. */
  hasEnded: boolean;
  report: PodReport;
  exit: TimedExit | undefined;
}

/** Of all namespaces together. A forgotten pod still exists, or its Job has its end. */
export const MOST_PODS = 5_000;
/** The end of a run waits for so many replays, and so also for a late watch and for the other replicas. */
const REPLAYS = 3;
const REPLAY_PAUSE_MS = 1_000;

const seenOf = (pod: DetailedPod): SeenPod => ({
  ...keptOfPod(pod),
  jobUid: pod.metadata.labels?.[JOB_UID_LABEL],
  hasEnded: pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed",
  report: reportOf(pod),
  exit: pod.status?.phase === "Failed" ? firstExitOf(keptOfListedPod(pod)) : undefined,
});

const podsOfJob = ({ namespace, uid }: JobRef) => ({
  namespace,
  labelSelector: `${JOB_UID_LABEL}=${uid}`,
});

export function createPodEnds(
  options: Options,
  jobs: Pick<Jobs, "cached" | "sawDeleted">,
): PodEndStore {
  const { client, localClock: clock, timers, random, watchNamespaces } = options;
  const watches = new Map<string | undefined, Reflector<KubeObject>>();
  const closed = new AbortController();
  const pods = createSeenPods();
  const store = createEndWriter(client, pods.of);
  const searches = createSearches(options, pods.add, closed.signal);

  function deleted(pod: SeenPod): void {
    pods.add(pod);
    const { namespace, labels } = pod.metadata;
    const job = jobs
      .cached(keyOf(namespace, labels?.[NAME_LABEL] ?? ""))
      .find(({ uid }) => uid === pod.jobUid);
    if (job?.deleting === false && job.outcome !== "Complete") store(job);
  }

  async function read(job: JobRef): Promise<SeenPod[]> {
    for (const pod of await listPods(client, job)) pods.add(pod);
    return pods.of(job);
  }

  return {
    watch(own) {
      const namespace = watchNamespaces.length === 0 ? undefined : own;
      if (watches.has(namespace) || closed.signal.aborted) return;
      const reflector = createReflector<KubeObject>({
        client,
        clock,
        timers,
        random,
        namespace,
        type: resources.pods,
        labelSelector: TRY_LABEL,
        transform: seenOf,
        changed: pods.add,
        deleted,
      });
      watches.set(namespace, reflector);
      reflector.start();
    },
    reportsOf: (job) => pods.of(job).map(({ report }) => report),
    expect: async (job) => void (await read(job)),
    async showSuccess(job) {
      const listed = await listPods(client, job);
      for (const pod of listed) pods.add(pod);
      const haveEnded = listed.length < MOST_PODS && listed.every(({ hasEnded }) => hasEnded);
      return haveEnded && (provesSuccess(job) || haveFinished(client, job, pods.of(job)));
    },
    removedExitOf(ref) {
      const known = knownExitOf(pods.of(ref));
      if (known !== undefined) return known;
      return searches(ref).isOver ? { isForgotten: true } : undefined;
    },
    async of(ref) {
      const [seen, job] = await Promise.all([read(ref), readJob(client, ref)]);
      const reports = seen.map(({ report }) => report);
      const isComplete = ref.outcome === "Complete";
      const work = isComplete
        ? doubtOfSuccess(job, reports, await readEvicted(client, ref, reports))
        : workOfRun(job, reports, jobs.sawDeleted(ref.uid) ? 0 : 1);
      const exit = isComplete ? undefined : newestExit(seen.map((pod) => pod.exit));
      // A list cannot tell whether a pod was deleted before or after its success, and a replay can.
      if (work !== "Unseen" && !(isComplete && work === "Interrupted")) return { work, exit };
      const { isOver, error } = searches(ref);
      return isOver ? { work, exit, error } : undefined;
    },
    async [Symbol.asyncDispose]() {
      closed.abort();
      await Promise.all(Array.from(watches.values(), (one) => one[Symbol.asyncDispose]()));
    },
  };
}

/** The exit of a pod that has succeeded or was evicted; undefined if these pods do not show how their Job has ended. */
function knownExitOf(seen: readonly SeenPod[]): Evidence | undefined {
  const succeeded = seen.find(({ report }) => report.hasSucceeded);
  if (succeeded !== undefined) return { exit: successExit(succeeded) };
  if (seen.length === 0 || seen.some(({ report }) => !report.isFinal)) return undefined;
  const exit = newestExit(seen.map((one) => one.exit));
  return exit?.exitReason === API_EVICTION ? { exit } : {};
}

async function listPods(client: KubeClient, job: JobRef): Promise<SeenPod[]> {
  const selection = { ...podsOfJob(job), atMost: MOST_PODS, map: seenOf };
  return (await client.list(resources.pods, selection)).items as SeenPod[];
}

/** Each success that the Job counts has a pod that has finished by itself. No end that the Job stores could change that. */
async function haveFinished(
  client: KubeClient,
  job: JobView,
  seen: readonly SeenPod[],
): Promise<boolean> {
  const finished = seen
    .map(({ report }) => report)
    .filter(({ hasSucceeded, work }) => hasSucceeded && work === "Finished");
  if (finished.length < (job.succeededPods ?? Infinity)) return false;
  const evicted = await readEvicted(client, job, finished);
  return finished.every(({ uid }) => !evicted.includes(uid));
}

async function readJob(
  client: KubeClient,
  { namespace, name, uid }: JobRef,
): Promise<Job | undefined> {
  const job = await undefinedIfGone(client.get(resources.jobs, { namespace, name }));
  return job?.metadata.uid === uid ? job : undefined;
}

/** The API server reads all events of the namespace for this list, so only pods with a disk limit get it. */
async function readEvicted(
  client: KubeClient,
  { namespace }: JobRef,
  reports: readonly PodReport[],
): Promise<string[]> {
  if (!reports.some(({ hasDiskLimit }) => hasDiskLimit)) return [];
  const selection = {
    namespace,
    fieldSelector: "reason=Evicted",
    atMost: MOST_PODS,
    map: keptOfEvent,
  };
  const { items = [] } =
    (await undefinedIfForbidden(client.list(resources.events, selection))) ?? {};
  return items.flatMap(({ involvedObject }) => involvedObject.uid ?? []);
}

/**
 * The newest version of each pod, from watches, lists and replays. Of a pod that has succeeded, it is the first such version, which
 * shows whether a deletion came before its end.
 */
function createSeenPods(): { add(pod: SeenPod): void; of(job: JobRef): SeenPod[] } {
  const pods = createRecent<SeenPod>(MOST_PODS, unlist);
  const byJob = new Map<string, Set<SeenPod>>();
  const jobKeyOf = ({ metadata, jobUid = "" }: SeenPod): string =>
    keyOf(metadata.namespace, jobUid);

  function unlist(pod: SeenPod): void {
    const ofJob = byJob.get(jobKeyOf(pod));
    ofJob?.delete(pod);
    if (ofJob?.size === 0) byJob.delete(jobKeyOf(pod));
  }

  return {
    add(pod) {
      const { uid, resourceVersion } = pod.metadata;
      const known = pods.get(uid);
      const isOld =
        known !== undefined && !isNewer(resourceVersion, known.metadata.resourceVersion);
      const [older, newer] = isOld ? [pod, known] : [known, pod];
      const kept = older?.report.hasSucceeded === true ? older : newer;
      if (known !== undefined) unlist(known);
      pods.set(uid, kept);
      byJob.set(jobKeyOf(kept), (byJob.get(jobKeyOf(kept)) ?? new Set<SeenPod>()).add(kept));
    },
    of: ({ namespace, uid }) => [...(byJob.get(keyOf(namespace, uid)) ?? [])],
  };
}

/** Copies the ends of a Job's pods to its annotations, one Job at a time. */
function createEndWriter(
  client: KubeClient,
  podsOf: (job: JobRef) => SeenPod[],
): (job: JobRef) => void {
  const queue = new Map<string, JobRef>();
  let isWriting = false;

  async function write(ref: JobRef): Promise<void> {
    const job = await readJob(client, ref);
    const stored = storedEnds(job);
    const added = podsOf(ref)
      .filter(({ report }) => report.isFinal && !report.looksCleanedUp && !stored.has(report.uid))
      .slice(0, Math.max(0, MOST_STORED - stored.size))
      .map(({ report }) => [POD_END_PREFIX + report.uid, endOfPod(report, job)] as const);
    if (job === undefined || added.length === 0) return;
    const metadata = { uid: ref.uid, annotations: Object.fromEntries(added), ...UNTRACKED };
    await client.patch(resources.jobs, job.metadata, { type: "merge", body: { metadata } });
  }

  async function writeAll(): Promise<void> {
    isWriting = true;
    for (const [uid, job] of queue) {
      queue.delete(uid);
      // The end stays in memory, and the other replicas write it too. Without it, the run ends with an alert.
      await write(job).catch(() => undefined);
    }
    isWriting = false;
  }

  return (job) => {
    queue.set(job.uid, job);
    if (!isWriting) void writeAll();
  };
}

interface Search {
  isOver: boolean;
  /** Why the last replay has failed. */
  error?: string | undefined;
}

/** Looks for pods that this replica has missed. Each call may start one replay, so an outage of the API server uses up only one. */
function createSearches(
  { client, localClock }: Options,
  found: (pod: SeenPod) => void,
  signal: AbortSignal,
): (job: JobRef) => Search {
  const searches = createRecent<Pick<Search, "error"> & { count: number; nextAt: number }>(
    MOST_PODS,
  );
  return (job) => {
    const { count, nextAt, error } = searches.get(job.uid) ?? { count: 0, nextAt: -Infinity };
    if (localClock.monotonic() < nextAt) return { isOver: false };
    if (count === REPLAYS) return { isOver: true, error };
    const pausedUntil = localClock.monotonic() + REPLAY_PAUSE_MS;
    searches.set(job.uid, { count, nextAt: Infinity });
    void replay(client, resources.pods, {
      ...podsOfJob(job),
      signal,
      onEvent: ({ type, object }) => (type === "BOOKMARK" ? undefined : found(seenOf(object))),
    })
      .then(() => undefined, messageOf)
      .then((why) => searches.set(job.uid, { count: count + 1, nextAt: pausedUntil, error: why }));
    return { isOver: false };
  };
}

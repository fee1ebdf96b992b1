/**
 * How the pods of runs have ended. Kubernetes removes a deleted pod as soon as it ends, so each replica watches the pods of all runs,
 * and copies the end of a deleted one to its Job (docs/design/launch.md#the-pod-watch).
 */
import { POD_END_PREFIX, TRY_LABEL, type Key } from "../../api/names.ts";
import type { Job, KubeObject } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { createRecent } from "../../base/recent.ts";
import { messageOf } from "../../base/text.ts";
import type { JobView } from "../../domain/job/job.ts";
import {
  doubtOfSuccess,
  endOfPod,
  forbidsRepeat,
  isInDoubt,
  lacksEnds,
  MOST_STORED,
  storedEnds,
  workOfRun,
} from "../../domain/job/pod-end.ts";
import { byMainContainer } from "../../domain/job/pod-report.ts";
import type { Evidence } from "../../domain/job/evidence.ts";
import {
  createReflector,
  replay,
  undefinedIfGone,
  type KubeClient,
  type Reflector,
} from "../../kube/index.ts";
import { resources } from "../../kube/kinds.ts";
import { keptOfPod } from "../caches/kept.ts";
import { UNTRACKED } from "../caches/untracked.ts";
import type { JobRef, Jobs, PodEnds } from "../ports/interfaces.ts";
import type { SharedOptions } from "../context/options.ts";
import { JOB_UID_LABEL, newestExit } from "./pods.ts";
import {
  createLostPods,
  createSeenPods,
  MOST_PODS,
  ownerOf,
  seenOf,
  type SeenPod,
} from "./seen-pods.ts";
import { readStopped } from "./stop-events.ts";

export interface PodEndStore extends PodEnds, AsyncDisposable {
  /** This namespace has a LockedCronJob. Its pods are watched once `after` has resolved. */
  watch(namespace: string, after: Promise<void>): void;
}

type Options = Pick<
  SharedOptions,
  "client" | "localClock" | "timers" | "random" | "watchNamespaces"
> & { hooks: Pick<SharedOptions["hooks"], "podWatchFailed"> };

/** The end of a run waits for so many replays, and so also for a late watch and for the other replicas. */
const REPLAYS = 3;
const REPLAY_PAUSE_MS = 1_000;

const podsOfJob = ({ namespace, uid }: JobRef) => ({
  namespace,
  labelSelector: `${JOB_UID_LABEL}=${uid}`,
});

/** @param onChange the node of a pod of this LockedCronJob is lost or is back, or such a pod must not be repeated */
export function createPodEnds(
  options: Options,
  jobs: Pick<Jobs, "cached" | "sawDeleted">,
  onChange: (key: Key) => void,
): PodEndStore {
  const { client, watchNamespaces } = options;
  const watches = new Map<string | undefined, Reflector<KubeObject>>();
  const closed = new AbortController();
  const pods = createSeenPods();
  const lost = createLostPods(onChange);
  const store = createEndWriter(client, pods.of);
  const searches = createSearches(options, pods.add, closed.signal);

  function watched(pod: SeenPod): void {
    pods.add(pod);
    if (forbidsRepeat(pod.report)) onChange(ownerOf(pod));
  }

  function changed(pod: SeenPod): void {
    watched(pod);
    lost.note(pod, pod.lost);
  }

  function deleted(pod: SeenPod | KubeObject): void {
    lost.note(pod, undefined);
    // It was removed during a gap in the watch, which has no last version of it. The end of its run looks for that.
    if (!("report" in pod)) return;
    watched(pod);
    const job = jobs.cached(ownerOf(pod)).find(({ uid }) => uid === pod.jobUid);
    if (job?.deleting === false && job.outcome !== "Complete") store(job);
  }

  async function read(job: JobRef): Promise<SeenPod[]> {
    for (const pod of await listPods(client, job)) pods.add(pod);
    return pods.of(job);
  }

  return {
    watch(own, after) {
      const namespace = watchNamespaces.length === 0 ? undefined : own;
      if (watches.has(namespace) || closed.signal.aborted) return;
      const reflector = podReflector(options, namespace, { changed, deleted });
      watches.set(namespace, reflector);
      void after.then(reflector.start);
    },
    lostOf: lost.of,
    reportsOf: (job) => pods.of(job).map(({ report }) => report),
    expect: async (job) => void (await read(job)),
    async showSuccess(job) {
      const listed = await listPods(client, job);
      for (const pod of listed) pods.add(pod);
      const haveEnded = listed.length < MOST_PODS && listed.every(({ hasEnded }) => hasEnded);
      return haveEnded && haveFinished(client, job, pods.of(job));
    },
    async of(ref, mainDecides = "never") {
      const [seen, job] = await Promise.all([read(ref), readJob(client, ref)]);
      const reports = seen.map(({ report }) => byMainContainer(report, mainDecides));
      const isComplete = ref.outcome === "Complete";
      const work = isComplete
        ? doubtOfSuccess(job, reports, await readStopped(client, ref.namespace, reports))
        : workOfRun(job, reports, ref.outcome === undefined ? 1 : ref.failedPods);
      const found = evidenceIn(seen, work, isComplete);
      // A list cannot tell whether a pod was deleted before or after its success, and a replay can.
      const isUnsure = isComplete && (work === "Interrupted" || lacksEnds(job, reports));
      if (work !== "Unseen" && !isUnsure) return found;
      const { isOver, error } = searches(ref);
      if (!isOver) return undefined;
      // The pods of a Job whose deletion this replica has watched would still be in the watch cache, so it had none.
      const hadNoPod = ref.outcome === undefined && seen.length === 0 && jobs.sawDeleted(ref.uid);
      return hadNoPod ? { work: "Unstarted" } : { ...found, error };
    },
    async [Symbol.asyncDispose]() {
      closed.abort();
      await Promise.all(Array.from(watches.values(), (one) => one[Symbol.asyncDispose]()));
    },
  };
}

function podReflector(
  { client, localClock: clock, timers, random, hooks }: Options,
  namespace: string | undefined,
  on: Record<"changed" | "deleted", (pod: SeenPod) => void>,
): Reflector<KubeObject> {
  return createReflector<KubeObject>({
    client,
    clock,
    timers,
    random,
    namespace,
    type: resources.pods,
    labelSelector: TRY_LABEL,
    transform: seenOf,
    // Most pods have ended long ago, and stay with their Jobs.
    kept: keptOfPod,
    ...on,
    onHealth({ lastError }) {
      if (lastError?.shouldLog === true) hooks.podWatchFailed?.(lastError.message);
    },
  });
}

function evidenceIn(
  seen: readonly SeenPod[],
  work: Evidence["work"],
  isComplete: boolean,
): Evidence {
  // Only an event tells that a pod which looks finished was stopped.
  const only = seen.length === 1 ? seen[0] : undefined;
  const cause =
    work === "Repeated"
      ? seen.find(({ report }) => forbidsRepeat(report))
      : (seen.find(({ report }) => report.work === work) ?? only);
  const pod = cause && {
    name: cause.metadata.name,
    hasSucceeded: cause.report.hasSucceeded,
    eviction: cause.eviction,
  };
  // The kubelet makes up an exit code for a container that it has never created.
  if (work === "Unstarted") return present({ work, pod });
  const exit = isComplete ? undefined : newestExit(seen.map((one) => one.crash ?? one.exit))?.exit;
  return present({ work, exit, pod: work === "Unseen" || !isInDoubt(work) ? undefined : pod });
}

async function listPods(client: KubeClient, job: JobRef): Promise<SeenPod[]> {
  const selection = { ...podsOfJob(job), atMost: MOST_PODS, map: seenOf };
  return (await client.list(resources.pods, selection)).items as SeenPod[];
}

/** Each pod that the Job counts has finished by itself. No end that the Job stores could change that. */
async function haveFinished(
  client: KubeClient,
  job: JobView,
  seen: readonly SeenPod[],
): Promise<boolean> {
  const finished = seen
    .map(({ report }) => report)
    .filter(({ hasSucceeded, work }) => hasSucceeded && work === "Finished");
  if (finished.length < (job.succeededPods ?? Infinity) || job.failedPods) return false;
  // The Job may store the end of a pod that it does not count.
  if (job.mayOmitPods === true || seen.some(({ report }) => forbidsRepeat(report))) return false;
  const stopped = await readStopped(client, job.namespace, finished);
  return finished.every(({ uid }) => !stopped.includes(uid));
}

async function readJob(
  client: KubeClient,
  { namespace, name, uid }: JobRef,
): Promise<Job | undefined> {
  const job = await undefinedIfGone(client.get(resources.jobs, { namespace, name }));
  return job?.metadata.uid === uid ? job : undefined;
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

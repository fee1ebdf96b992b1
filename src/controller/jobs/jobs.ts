/** The Jobs of our LockedCronJobs: what the watch reports, and what this process has created or read since. */
import {
  KIND,
  LAUNCH_FINALIZER,
  MAX_NAME_LENGTH,
  NAME_LABEL,
  keyOf,
  splitKey,
  type Key,
} from "../../api/names.ts";
import type { Job } from "../../api/types.ts";
import { createRecent } from "../../base/recent.ts";
import { previousTimeIn } from "../../domain/job/build.ts";
import { EXPIRED_SECONDS, viewOf, type JobView } from "../../domain/job/job.ts";
import { hasReason, resources, undefinedIfGone, type KubeClient } from "../../kube/index.ts";
import { createDeletions, isDeletedWith, isNewer } from "../caches/latest.ts";
import type { Jobs } from "../ports/interfaces.ts";
import { keptOfJob } from "../caches/kept.ts";
import { UNTRACKED } from "../caches/untracked.ts";
import { exitOf, hasLivePods, livePods, podsOf, warningsAbout } from "./pods.ts";

export interface JobStore extends Omit<Jobs, "podEnds"> {
  observe(job: Job): void;
  observeDeleted(job: Job): void;
  observeAll(all: ReadonlyMap<Key, Job>, version: string, namespace: string | undefined): void;
}

/** Saves the API server work on each launch: no second decoding to find unknown fields, no spec in the answer. */
const LEAN_POST = { priority: "high", fieldValidation: "Ignore", metadataOnly: true } as const;
const LEAN_PATCH = { fieldValidation: "Ignore" } as const;

const wouldCreate = (client: KubeClient, job: Job): Promise<boolean> =>
  client.create(resources.jobs, job, { ...LEAN_POST, dryRun: true }).then(
    () => true,
    () => false,
  );

/** A strategic merge patch removes one value from the list, whatever else is in it. */
const WITHOUT_FINALIZER = {
  metadata: { "$deleteFromPrimitiveList/finalizers": [LAUNCH_FINALIZER], ...UNTRACKED },
};

const expiryOf = ({ resourceVersion }: JobView) => ({
  metadata: { resourceVersion },
  spec: { activeDeadlineSeconds: EXPIRED_SECONDS },
});

export function createJobStore(o: { client: KubeClient; onChange(key: Key): void }): JobStore {
  const { jobs } = resources;
  const cache = createJobCache();

  async function read(namespace: string, name: string): Promise<JobView | undefined> {
    const job = await undefinedIfGone(o.client.get(jobs, { namespace, name }));
    if (job !== undefined) return cache.learn(job);
    cache.forget(namespace, name);
    return undefined;
  }

  /** Changes this very Job. If it is gone, or another one has its name now, the cache learns what is there. */
  async function patch(
    { namespace, name, uid }: JobView,
    type: "strategic" | "merge",
    change: { metadata?: object; spec?: object },
  ): Promise<void> {
    const body = { ...change, metadata: { uid, ...change.metadata } };
    try {
      const patched = await o.client.patch(jobs, { namespace, name }, { type, body }, LEAN_PATCH);
      cache.learn(patched);
      // ORDER: forget it at once. The watch may have reported its end before this answer came, and reports nothing more. The
      // Job would count as running for ever.
      if (isDeletedWith(patched)) cache.forget(namespace, name);
    } catch (error) {
      if (!hasReason(error, "NotFound", "Conflict")) throw error;
      await read(namespace, name);
    }
  }

  return {
    cached: cache.of,
    ended: cache.ended,
    sawDeleted: cache.sawDeleted,
    read,
    observe: (job) => told(cache.observe(job)),
    observeDeleted: (job) => told(cache.observeDeleted(job)),
    observeAll: (all, version, namespace) =>
      cache.observeAll(all, version, namespace).forEach(o.onChange),
    previousTimeOf: async ({ namespace, name }) =>
      previousTimeIn(await o.client.get(jobs, { namespace, name })),
    async list(key) {
      const { namespace, name } = splitKey(key);
      const selection = { namespace, labelSelector: `${NAME_LABEL}=${name}`, map: keptOfJob };
      return (await o.client.list(jobs, selection)).items.map((job) => cache.learn(job));
    },
    // Its spec is the template's, which the admission of the LockedCronJob has checked. The answer has none.
    create: async (job) =>
      cache.learn({ ...job, ...(await o.client.create(jobs, job as Job, LEAN_POST)) }),
    wouldCreate: (job) => wouldCreate(o.client, job as Job),
    dropFinalizer: (job) => patch(job, "strategic", WITHOUT_FINALIZER),
    putLabel: (job, name) =>
      patch(job, "strategic", { metadata: { labels: { [NAME_LABEL]: name } } }),
    suspend: (job) => patch(job, "merge", { spec: { suspend: true } }),
    endPodRetries: (job) => patch(job, "merge", { spec: { backoffLimit: 0 } }),
    expire: (job) => patch(job, "merge", expiryOf(job)),
    async delete(job, propagationPolicy = "Background") {
      const { namespace, name, uid } = job;
      try {
        const how = { preconditions: { uid }, propagationPolicy };
        await o.client.delete(jobs, { namespace, name }, how);
        cache.markDeleting(job);
      } catch (error) {
        if (!hasReason(error, "NotFound", "Conflict")) throw error;
        await read(namespace, name);
      }
    },
    hasLivePods: (namespace, jobUid) => hasLivePods(o.client, namespace, "controller-uid", jobUid),
    hasLivePodsNamed: (namespace, jobName) => hasLivePods(o.client, namespace, "job-name", jobName),
    livePods: (key) => livePods(o.client, key),
    podsOf: ({ namespace, uid }) => podsOf(o.client, namespace, uid),
    warningsAbout: (namespace, name) => warningsAbout(o.client, namespace, name),
    exitOf: (...job) => exitOf(o.client, ...job),
  };

  function told(key: Key | undefined): void {
    if (key !== undefined) o.onChange(key);
  }
}

/** Of so many deleted Jobs the result is kept. More do not end between a deletion and the record of the end. */
const MOST_ENDED = 2_000;

/** The latest version of each Job, by the LockedCronJob that owns it. */
function createJobCache() {
  const known = new Map<Key, Map<string, JobView>>();
  const deleted = createDeletions();
  /** Of deleted Jobs, by uid. */
  const results = createRecent<JobView>(MOST_ENDED);
  /** Under which LockedCronJob each Job is known, by uid. Users may change its owner and its label. */
  const owners = new Map<string, Key>();

  function learn(job: Job): JobView {
    const view = viewOf(job);
    const key = ownerOf(job);
    const before = owners.get(view.uid);
    if (before !== undefined && before !== key) forget(before, view.name);
    // Without its label it would stay for ever as it is now: no watch reports more about it.
    if (key === undefined || !view.labelled || deleted.has(view.uid)) return view;
    const jobs = known.get(key) ?? new Map<string, JobView>();
    known.set(key, jobs);
    const old = jobs.get(view.name);
    if (old === undefined || isNewer(view.resourceVersion, old.resourceVersion)) {
      owners.delete(old?.uid ?? "");
      jobs.set(view.name, view);
      owners.set(view.uid, key);
    }
    return view;
  }

  function forget(key: Key, name: string): void {
    const jobs = known.get(key);
    const view = jobs?.get(name);
    if (view?.outcome !== undefined) results.set(view.uid, view);
    owners.delete(view?.uid ?? "");
    jobs?.delete(name);
    if (jobs?.size === 0) known.delete(key);
  }

  return {
    learn,
    ended: results.get,
    sawDeleted: deleted.has,
    /** A Job that is not there any more. */
    forget: (namespace: string, name: string): void => forget(ownerByName(namespace, name), name),
    of: (key: Key): readonly JobView[] => [...(known.get(key)?.values() ?? [])],
    observe(job: Job): Key | undefined {
      // It may only have lost, and got back, the label that the watch selects by.
      deleted.delete(job.metadata.uid);
      learn(job);
      return ownerOf(job);
    },
    observeDeleted(job: Job): Key | undefined {
      const view = viewOf(job);
      const key = owners.get(view.uid) ?? ownerOf(job);
      if (key === undefined) return undefined;
      deleted.set(view.uid, true);
      if (view.outcome !== undefined) results.set(view.uid, view);
      if (known.get(key)?.get(view.name)?.uid === view.uid) forget(key, view.name);
      return key;
    },
    /** The Jobs that ended and were deleted while no watch was open: the watch has never reported them. Returns their keys. */
    observeAll(all: ReadonlyMap<Key, Job>, version: string, namespace: string | undefined): Key[] {
      const isDeleted = (job: JobView): boolean =>
        (namespace ?? job.namespace) === job.namespace &&
        !all.has(keyOf(job.namespace, job.name)) &&
        !isNewer(job.resourceVersion, version);
      const lost = [...known].flatMap(([key, jobs]) =>
        [...jobs.values()].filter(isDeleted).map(({ name, uid }) => ({ key, name, uid })),
      );
      for (const { key, name, uid } of lost) {
        deleted.set(uid, true);
        forget(key, name);
      }
      return lost.map(({ key }) => key);
    },
    /** The garbage collector may need a while. Until the watch reports the end, the Job counts as being deleted. */
    markDeleting({ namespace, name, uid }: JobView): void {
      const jobs = known.get(ownerByName(namespace, name));
      const view = jobs?.get(name);
      if (view?.uid === uid) jobs?.set(name, { ...view, deleting: true });
    },
  };
}

/** The name of a Job is `<name of the LockedCronJob>-<number>`, as jobName() makes it. */
const ownerByName = (namespace: string, name: string): Key =>
  keyOf(namespace, name.slice(0, name.lastIndexOf("-")));

/** By its owner reference. A label is easily changed, and the Job would be cached under one name and read under another. */
function ownerOf({ metadata }: Job): Key | undefined {
  const owner = metadata.ownerReferences?.find((r) => r.controller === true && r.kind === KIND);
  const name = owner?.name ?? metadata.labels?.[NAME_LABEL];
  // The API server checks the name of a LockedCronJob, but not what an owner reference says.
  return name === undefined || name.length > MAX_NAME_LENGTH
    ? undefined
    : keyOf(metadata.namespace, name);
}

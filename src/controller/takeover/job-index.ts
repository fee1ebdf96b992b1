/** The Jobs of CronJobs that the operator has not created, by their CronJob. */
import { keyOf, type Key } from "../../api/names.ts";
import type { Job } from "../../api/types.ts";
import { createRecent } from "../../base/recent.ts";
import { LEAD_MS } from "../../domain/takeover/hold.ts";
import type { JobView } from "../../domain/job/job.ts";
import { isCreatedByOthers } from "../../domain/job/provider.ts";
import { asJobOfCronJob, cronJobOwning, viewOfForeign } from "../../domain/takeover/foreign-job.ts";
import type { Reference } from "../../domain/takeover/reference.ts";
import { parseTime } from "../../base/text.ts";
import { keptOfJob, keptOfPod } from "../caches/kept.ts";

export type JobsOfCronJob = Pick<
  Reference,
  "jobs" | "lastStarted" | "external" | "deletedExternal"
>;

export interface JobIndex {
  put(job: Job): void;
  remove(job: Job): void;
  /** The CronJob is deleted. */
  forget(cronJob: Key): void;
  of(cronJob: Key): JobsOfCronJob;
}

/** A TTL or a history limit of 0 deletes a Job before its result is recorded. So many last versions are kept for each CronJob. */
const MOST_DELETED = 10;
/** And for so many CronJobs. */
const MOST_WITH_DELETED = 200;

/** No selector finds the Jobs of CronJobs. Of all others only the name is kept. */
export function keptOfForeignJob(job: Job): Job {
  const owner = cronJobOwning(job);
  return owner === undefined ? keptOfPod(job) : asJobOfCronJob(job, owner, keptOfJob(job));
}

/** Of a Job as `keptOfForeignJob` has left it. */
function cronJobOf({ metadata }: Job): Key | undefined {
  const [owner] = metadata.ownerReferences ?? [];
  return owner && keyOf(metadata.namespace, owner.name);
}

export function createJobIndex(changed: (cronJob: Key) => void): JobIndex {
  const deleted = createRecent<JobView[]>(MOST_WITH_DELETED);
  const views = new Map<Key, Map<string, JobView>>();
  /** By uid. Users may change the owner of a Job. */
  const owners = new Map<string, Key>();
  /** It outlasts the Job, which may be gone before a ledger can take note of it. */
  const started = new Map<Key, number>();

  function remove({ metadata: { uid } }: Job): void {
    const key = owners.get(uid);
    if (key === undefined) return;
    owners.delete(uid);
    views.get(key)?.delete(uid);
    if (views.get(key)?.size === 0) views.delete(key);
    changed(key);
  }

  function put(job: Job): void {
    const { uid } = job.metadata;
    const key = cronJobOf(job);
    if (owners.get(uid) !== key) remove(job);
    if (key === undefined) return;
    const view = viewOfForeign(job);
    const { tick = 0 } = view;
    // People create Jobs as well, and may put any time there.
    if (!owners.has(uid) && tick <= parseTime(job.metadata.creationTimestamp) + LEAD_MS) {
      started.set(key, Math.max(tick, started.get(key) ?? 0));
    }
    owners.set(uid, key);
    views.set(key, (views.get(key) ?? new Map<string, JobView>()).set(uid, view));
    changed(key);
  }

  return {
    put,
    remove(job) {
      const key = owners.get(job.metadata.uid);
      const view = viewOfForeign(job);
      // After a gap in the watch, this is the version from before it, and the Job may have succeeded since.
      const isOld =
        key !== undefined &&
        views.get(key)?.get(view.uid)?.resourceVersion === view.resourceVersion;
      if (key !== undefined && isCreatedByOthers(view) && (view.outcome !== undefined || !isOld))
        deleted.set(key, [...(deleted.get(key) ?? []), view].slice(-MOST_DELETED));
      remove(job);
    },
    forget: (key) => void started.delete(key),
    of(key) {
      const all = [...(views.get(key)?.values() ?? [])];
      return {
        jobs: all.filter(({ cronJobUid }) => cronJobUid !== undefined),
        lastStarted: started.get(key),
        external: all.filter(isCreatedByOthers),
        deletedExternal: deleted.get(key) ?? [],
      };
    },
  };
}

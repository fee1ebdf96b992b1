/** The watches of CronJobs, of their Takeovers and of their Jobs. Each begins when a LockedCronJob needs it. */
import type { Takeover } from "../../api/cron-job.ts";
import {
  keyOf,
  NAME_LABEL,
  SCHEDULED_TIMESTAMP_ANNOTATION,
  TICK_ANNOTATION,
  type Key,
} from "../../api/names.ts";
import type { Job, KubeObject } from "../../api/types.ts";
import { LEAD_MS, type HeldCronJob } from "../../domain/takeover/hold.ts";
import { viewOf, type JobView } from "../../domain/job/job.ts";
import { present } from "../../base/present.ts";
import type { Reference } from "../../domain/takeover/reference.ts";
import { clipped, parseTime } from "../../base/text.ts";
import { createReflector, resources, type ReflectorOptions } from "../../kube/index.ts";
import { keptOfJob, keptOfPod } from "../caches/kept.ts";
import { keptOfCronJob } from "./kept.ts";
import type { SharedOptions } from "../options.ts";

export interface Watch<T> {
  readonly store: ReadonlyMap<Key, T>;
  start(): void;
  isStarted(): boolean;
  /** It has all objects. */
  isKnown(): boolean;
  /** It has started, and has neither all objects nor an error. */
  isLoading(): boolean;
  error(): string | undefined;
  stop(): PromiseLike<void>;
}

export interface CronJobWatches {
  cronJobs: Watch<HeldCronJob>;
  takeovers: Watch<Takeover>;
  jobs: Watch<Job>;
  jobsOf(cronJob: Key): Pick<Reference, "jobs" | "lastStarted">;
}

export interface WatchHooks {
  changed(cronJob: Key): void;
  /** A watch has all objects, or an error, or is well again. */
  stateChanged(): void;
}

type Options = Pick<SharedOptions, "client" | "localClock" | "timers" | "random" | "hooks">;

/** @param namespace undefined: all */
export function createCronJobWatches(
  o: Options,
  namespace: string | undefined,
  on: WatchHooks,
): CronJobWatches {
  const changed = ({ metadata }: KubeObject): void =>
    on.changed(keyOf(metadata.namespace, metadata.name));
  const index = createJobIndex(on.changed);
  return {
    cronJobs: lazily(o, on, {
      type: resources.cronJobs,
      transform: keptOfCronJob,
      namespace,
      changed,
      deleted(cronJob) {
        index.forget(keyOf(cronJob.metadata.namespace, cronJob.metadata.name));
        changed(cronJob);
      },
    }),
    takeovers: lazily<Takeover>(o, on, {
      type: resources.takeovers,
      namespace,
      changed,
      deleted: changed,
    }),
    jobs: lazily(o, on, {
      type: resources.jobs,
      namespace,
      labelSelector: `!${NAME_LABEL}`,
      transform: keptOfForeignJob,
      changed: index.put,
      deleted: index.remove,
    }),
    jobsOf: index.of,
  };
}

/** Its errors stop only the LockedCronJobs that need it. So they do not count for the health of the replica. */
export function lazily<T extends KubeObject>(
  o: Options,
  on: Pick<WatchHooks, "stateChanged">,
  watched: Pick<
    ReflectorOptions<T>,
    "type" | "namespace" | "labelSelector" | "fieldSelector" | "transform" | "changed" | "deleted"
  >,
): Watch<T> {
  let [isStarted, isKnown] = [false, false];
  const reflector = createReflector<T>({
    client: o.client,
    clock: o.localClock,
    timers: o.timers,
    random: o.random,
    ...watched,
    onAll() {
      isKnown = true;
      on.stateChanged();
    },
    onHealth({ resource, lastError }) {
      if (lastError?.shouldLog === false) return;
      if (lastError !== undefined) o.hooks.takeoverFailed?.(resource, lastError.message);
      on.stateChanged();
    },
  });
  const error = (): string | undefined => {
    const { resource, lastError } = reflector.health();
    return lastError && `${resource}: ${lastError.message}`;
  };
  return {
    store: reflector.store,
    start() {
      isStarted = true;
      reflector.start();
    },
    isStarted: () => isStarted,
    isKnown: () => isKnown,
    isLoading: () => isStarted && !isKnown && error() === undefined,
    error,
    stop: () => reflector[Symbol.asyncDispose](),
  };
}

function cronJobOf({ metadata }: Job): Key | undefined {
  const owner = metadata.ownerReferences?.find((r) => r.controller && r.kind === "CronJob");
  return owner?.apiVersion === "batch/v1" ? keyOf(metadata.namespace, owner.name) : undefined;
}

/** No selector finds the Jobs of CronJobs. Of all others only the name is kept. */
function keptOfForeignJob(job: Job): Job {
  if (cronJobOf(job) === undefined) return keptOfPod(job);
  const kept = keptOfJob(job);
  const time = job.metadata.annotations?.[SCHEDULED_TIMESTAMP_ANNOTATION];
  const annotations = present({ [TICK_ANNOTATION]: time && clipped(time, 64) });
  return { ...kept, metadata: { ...kept.metadata, annotations } };
}

function createJobIndex(changed: (cronJob: Key) => void) {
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
    const view = viewOf(job);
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
    remove,
    forget: (key: Key): void => void started.delete(key),
    of: (key: Key) => ({
      jobs: [...(views.get(key)?.values() ?? [])],
      lastStarted: started.get(key),
    }),
  };
}

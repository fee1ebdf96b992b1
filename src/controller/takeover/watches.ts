/** The watches of CronJobs, of their Takeovers and of their Jobs. Each begins when it is needed. */
import type { Takeover } from "../../api/cron-job.ts";
import { keyOf, NAME_LABEL, type Key } from "../../api/names.ts";
import type { Job, KubeObject } from "../../api/types.ts";
import type { HeldCronJob } from "../../domain/takeover/hold.ts";
import { createReflector, resources, type ReflectorOptions } from "../../kube/index.ts";
import { createJobIndex, keptOfForeignJob, type JobsOfCronJob } from "./job-index.ts";
import { keptOfCronJob } from "./kept.ts";
import type { SharedOptions } from "../context/options.ts";

export interface Watch<T> {
  readonly store: ReadonlyMap<Key, T>;
  start(): void;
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
  jobsOf(cronJob: Key): JobsOfCronJob;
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
    mayBeForbidden: true,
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
    isKnown: () => isKnown,
    isLoading: () => isStarted && !isKnown && error() === undefined,
    error,
    stop: () => reflector[Symbol.asyncDispose](),
  };
}

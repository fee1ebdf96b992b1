/** The pods of one Job, their logs, and the events about them. All of it is watched only while a view shows it. */
import { computed, effect, signal, type ReadonlySignal } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";
import type { Event, Pod } from "../../api/types.ts";
import { sourcesIn, type LogSource } from "../../domain/history/container-log.ts";
import { JOB_LABEL } from "../../domain/job/pods.ts";
import { resources } from "../../kube/kinds.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { useCluster } from "../cluster/cluster.ts";
import { mirror, type Mirror, type ReadError } from "../cluster/mirror.ts";
import { readLog, type ContainerLog } from "./read-log.ts";
import { idOf } from "./sources.ts";

export interface WatchedJob {
  /** The oldest first. */
  readonly pods: ReadonlySignal<Pod[]>;
  readonly isComplete: ReadonlySignal<boolean>;
  /** Why the pods cannot be read. */
  readonly error: ReadonlySignal<ReadError | undefined>;
  /** The oldest first. */
  readonly events: ReadonlySignal<Event[]>;
  readonly warnings: ReadonlySignal<Event[]>;
  /** Why the events cannot be read. */
  readonly eventsError: ReadonlySignal<ReadError | undefined>;
  /** The containers that have started, also of pods that were deleted since. */
  readonly sources: ReadonlySignal<LogSource[]>;
  /** Begins to read it when it is first asked for. */
  logOf(source: LogSource): ContainerLog;
  close(): void;
}

export function useWatchedJob(namespace: string, job: string | undefined): WatchedJob | undefined {
  const { client } = useCluster();
  const watched = useMemo(
    () => (job === undefined ? undefined : watchJob(client, namespace, job)),
    [client, namespace, job],
  );
  useEffect(() => watched?.close, [watched]);
  return watched;
}

/** The events of older pods are seldom of use. */
const MAX_PODS = 5;

export function watchJob(client: KubeClient, namespace: string, job: string): WatchedJob {
  const mirrored = mirror(client, resources.pods, {
    namespace,
    labelSelector: `${JOB_LABEL}=${job}`,
  });
  const pods = computed(() =>
    [...mirrored.found.value.objects.values()].toSorted((a, b) =>
      a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp),
    ),
  );
  const events = watchEvents(client, namespace, () => [
    job,
    ...pods.value.slice(-MAX_PODS).map(({ metadata }) => metadata.name),
  ]);
  const logs = new Map<string, ContainerLog>();
  const seen = new Map<string, LogSource>();
  return {
    pods,
    isComplete: computed(() => mirrored.found.value.isComplete),
    error: computed(() => mirrored.health.value?.lastError),
    events: events.found,
    warnings: computed(() => events.found.value.filter(({ type }) => type === "Warning")),
    eventsError: events.error,
    sources: computed(() => {
      for (const source of pods.value.flatMap(sourcesIn)) seen.set(idOf(source), source);
      return [...seen.values()];
    }),
    logOf(source) {
      const id = idOf(source);
      const current = (): LogSource | undefined =>
        pods
          .peek()
          .flatMap(sourcesIn)
          .find((one) => idOf(one) === id);
      const log = logs.get(id) ?? readLog(client, namespace, current);
      logs.set(id, log);
      return log;
    },
    close() {
      mirrored.close();
      events.close();
      for (const log of logs.values()) log.close();
    },
  };
}

/** When it last happened, ms. */
export const timeOf = ({ lastTimestamp, eventTime, metadata }: Event): number =>
  Date.parse(lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? "") || 0;

/** The API server selects events by one name, so each object has its own watch. */
function watchEvents(client: KubeClient, namespace: string, namesNow: () => string[]) {
  const mirrors = signal<ReadonlyMap<string, Mirror<Event>>>(new Map());
  const stop = effect(() => {
    const before = mirrors.peek();
    const names = namesNow();
    if (names.length === before.size && names.every((name) => before.has(name))) return;
    mirrors.value = new Map(
      names.map((name) => {
        const fieldSelector = `involvedObject.name=${name}`;
        const known = before.get(name);
        return [name, known ?? mirror(client, resources.events, { namespace, fieldSelector })];
      }),
    );
    for (const [name, one] of before) if (!names.includes(name)) one.close();
  });
  return {
    found: computed(() =>
      [...mirrors.value.values()]
        .flatMap(({ found }) => [...found.value.objects.values()])
        .toSorted((a, b) => timeOf(a) - timeOf(b)),
    ),
    error: computed(() =>
      Array.from(mirrors.value.values(), ({ health }) => health.value?.lastError).find(Boolean),
    ),
    close() {
      stop();
      for (const one of mirrors.peek().values()) one.close();
    },
  };
}

/** The priority that the pods of each job will have. The PriorityClasses are read only once a job names one. */
import { isDeepStrictEqual } from "node:util";
import type { Key } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { resourceType, type KubeClient, type KubeObject } from "../../kube/index.ts";
import type { LocalClock } from "../ports/clocks.ts";
import type { JobState } from "./job-state.ts";
import { priorityClassOf } from "./templates.ts";

export interface Priorities {
  /** A job whose class is unknown counts as one that names none. */
  of(key: Key): number;
  ownerChanged(key: Key, owner: LockedCronJob | undefined): void;
  /** All jobs are known. Resolves after the first read, also if that fails or is not needed. */
  start(): Promise<void>;
  /** Once a second. */
  beat(): void;
}

interface PrioritiesOptions {
  client: KubeClient;
  localClock: LocalClock;
  hooks: { prioritiesFailed(error: unknown): void };
}

interface PriorityClass extends KubeObject {
  value: number;
  globalDefault?: boolean;
}

export const PRIORITY_CLASSES = resourceType<PriorityClass>(
  "scheduling.k8s.io/v1",
  "PriorityClass",
  "priorityclasses",
  false,
);

/** The value of a class is immutable, so classes rarely change, ms. */
const REFRESH_MS = 60_000;
/** A new replica starts no run before the answer, ms. */
const TIMEOUT_MS = 2_000;

/** @param onChange the priority of some jobs may be another one */
export function createPriorities(
  { client, localClock, hooks }: PrioritiesOptions,
  jobState: JobState,
  onChange: () => void,
): Priorities {
  const named = jobState.whileJobExists<{ spec: object; name: string }>();
  /** By name. Without one: the default. */
  let values = new Map<string | undefined, number>();
  /** Monotonic, ms. */
  let readAt = Infinity;
  /** Not before the start, and not during a read. */
  let mayRead = false;

  async function read(): Promise<void> {
    const { items } = await client.list(PRIORITY_CLASSES, { timeoutMs: TIMEOUT_MS });
    const before = values;
    values = new Map(items.map(({ metadata, value }) => [metadata.name, value]));
    // Of several defaults, the admission plugin Priority takes the lowest.
    const defaults = items.filter((one) => one.globalDefault).map((one) => one.value);
    if (defaults.length > 0) values.set(undefined, Math.min(...defaults));
    if (!isDeepStrictEqual(values, before)) onChange();
  }

  async function refresh(): Promise<void> {
    if (!mayRead || localClock.monotonic() < readAt) return;
    [mayRead, readAt] = [false, localClock.monotonic() + REFRESH_MS];
    await read().catch(hooks.prioritiesFailed);
    mayRead = true;
  }

  return {
    of: (key) => values.get(named.get(key)?.name) ?? values.get(undefined) ?? 0,
    ownerChanged(key, owner) {
      const known = named.get(key);
      if (owner === undefined || owner.spec === known?.spec) return;
      const name = priorityClassOf(owner.spec);
      if (name === undefined) return named.delete(key);
      named.set(key, { spec: owner.spec, name });
      if (name === known?.name || values.has(name)) return;
      const isFirst = readAt === Infinity;
      readAt = -Infinity;
      if (isFirst) void refresh();
    },
    start() {
      mayRead = true;
      return refresh();
    },
    beat: () => void refresh(),
  };
}

/** One mirror for several namespaces. The API server serves either one namespace or all. */
import { computed, signal, type ReadonlySignal } from "@preact/signals";
import type { KubeObject, ResourceType } from "../../kube/resources.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { mirror, type Health, type Mirror, type ReadError, type Wanted } from "./mirror.ts";
import { poll } from "./poll.ts";
import type { Scope } from "./scope.ts";

/** A namespace whose objects are missing or old. */
export interface Gap {
  readonly namespace: string;
  /** Its objects are there, but old. */
  readonly wasRead: boolean;
  /** undefined: it has not answered yet. */
  readonly error: ReadError | undefined;
  /** See Health. */
  readonly knownAt: number | undefined;
}

/** It can be complete in spite of gaps, and its health has an error only if each namespace has one. */
export interface Merged<T extends KubeObject> extends Mirror<T> {
  readonly gaps: ReadonlySignal<readonly Gap[]>;
  /** Reads a polled namespace now. */
  refresh(namespace: string): void;
}

/** How long the namespaces that have answered wait for the others, so that rows do not jump in the usual case. */
export const PATIENCE_MS = 2_000;

type Found<T extends KubeObject> = Mirror<T>["found"]["value"];

interface Part<T extends KubeObject> extends Mirror<T> {
  readonly isWatched: boolean;
}

/** @param scope undefined: all namespaces */
export function merged<T extends KubeObject>(
  client: KubeClient,
  type: ResourceType<T>,
  scope: Scope | undefined,
  wanted: Wanted<T> = {},
): Merged<T> {
  if (scope === undefined)
    return { ...mirror(client, type, wanted), gaps: signal([]), refresh: () => undefined };
  const parts = signal<ReadonlyMap<string, Part<T>>>(new Map());
  const isLate = signal(false);
  const timer = setTimeout(() => (isLate.value = true), PATIENCE_MS);

  function open(namespace: string, isWatched: boolean): Part<T> {
    const old = parts.peek().get(namespace);
    const fresh = (isWatched ? mirror : poll)(client, type, { ...wanted, namespace });
    old?.close();
    return { ...(old ? continuing(old.found.peek(), old.health.peek(), fresh) : fresh), isWatched };
  }
  const plan = computed(
    () => new Map(scope.namespaces.value.map((name) => [name, scope.watched.value.includes(name)])),
  );
  const stop = plan.subscribe((planned) => {
    for (const [name, part] of parts.peek()) if (!planned.has(name)) part.close();
    parts.value = new Map(
      Array.from(planned, ([name, isWatched]) => {
        const old = parts.peek().get(name);
        return [name, old?.isWatched === isWatched ? old : open(name, isWatched)];
      }),
    );
  });
  const gaps = computed(() => [...parts.value].flatMap(([name, part]) => gapOf(name, part) ?? []));
  const isComplete = computed(
    () =>
      [...parts.value.values()].some(({ found }) => found.value.isComplete) &&
      (isLate.value || gaps.value.every(({ error }) => error !== undefined)),
  );
  return {
    gaps,
    found: computed(() => ({
      objects: new Map([...parts.value.values()].flatMap(({ found }) => [...found.value.objects])),
      isComplete: isComplete.value,
    })),
    health: computed(() => {
      const errors = gaps.value.flatMap(({ error }) => error ?? []);
      const lastError = errors.find(({ reason }) => reason !== "Forbidden") ?? errors[0];
      if (lastError === undefined || errors.length < parts.value.size) return undefined;
      const times = gaps.value.flatMap(({ knownAt }) => knownAt ?? []);
      return { lastError, knownAt: times.length === 0 ? undefined : Math.min(...times) };
    }),
    refresh(name) {
      if (parts.peek().get(name)?.isWatched === false)
        parts.value = new Map(parts.peek()).set(name, open(name, false));
    },
    close() {
      stop();
      clearTimeout(timer);
      for (const part of parts.peek().values()) part.close();
      // The answer to a change can come later, and its refresh must open nothing.
      parts.value = new Map();
    },
  };
}

/** What was known of a namespace stays on the page until its new mirror knows better. */
function continuing<T extends KubeObject>(
  known: Found<T>,
  before: Health | undefined,
  { found, health, close }: Mirror<T>,
): Mirror<T> {
  const knownAt = known.isComplete ? (before?.knownAt ?? Date.now()) : undefined;
  return {
    found: computed(() => (found.value.isComplete ? found.value : known)),
    health: computed(() => {
      if (found.value.isComplete) return health.value;
      return health.value === undefined ? before : { ...health.value, knownAt };
    }),
    close,
  };
}

function gapOf(namespace: string, { found, health }: Mirror<KubeObject>): Gap | undefined {
  const [wasRead, error] = [found.value.isComplete, health.value?.lastError];
  if (wasRead && error === undefined) return undefined;
  return { namespace, wasRead, error, knownAt: health.value?.knownAt };
}

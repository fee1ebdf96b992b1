/** The objects of the cluster, kept up to date by watches. The page is drawn again when they change. */
import { signal, type ReadonlySignal } from "@preact/signals";
import { createReflector, type Reflector } from "../../kube/watch/reflector.ts";
import type { KubeObject, ResourceType } from "../../kube/resources.ts";
import type { KubeClient, Selection } from "../../kube/verbs.ts";
import { askAgain } from "./ask-again.ts";

export interface ReadError {
  readonly reason: string;
  readonly message: string;
}

export interface Health {
  /** Removed by the next success. */
  readonly lastError?: ReadError;
  /** Until then the objects were up to date, ms on this machine's clock. undefined if they were never read. */
  readonly knownAt?: number | undefined;
}

export type Wanted<T> = Selection & { transform?: (object: T) => T };

export interface Mirror<T extends KubeObject> {
  /** By `namespace/name`. The wrapper is new after each change, and the map may be the same. */
  readonly found: ReadonlySignal<{ readonly objects: ReadonlyMap<string, T>; isComplete: boolean }>;
  readonly health: ReadonlySignal<Health | undefined>;
  close(): void;
}

/** The person may not read these objects. */
export const isForbidden = ({ health }: Pick<Mirror<KubeObject>, "health">): boolean =>
  health.value?.lastError?.reason === "Forbidden";

export function mirror<T extends KubeObject>(
  client: KubeClient,
  type: ResourceType<T>,
  selection: Wanted<T>,
): Mirror<T> {
  const ended = new AbortController();
  const health = signal<Health>();
  let isComplete = false;
  let isPlanned = false;
  /** A role may allow the list and refuse the watch, again and again. */
  let refusals = 0;
  let knownAt: number | undefined;
  /** Once for all changes that arrive together. */
  const tell = (): void => {
    if (isPlanned) return;
    isPlanned = true;
    setTimeout(() => {
      isPlanned = false;
      found.value = { objects: reflector.store, isComplete };
      // The reflector that follows a refusal has had no failure, so it reports no recovery.
      if (isComplete && reflector.health().lastError === undefined) health.value = undefined;
    });
  };

  function open(): Reflector<T> {
    /** By the wall clock, which also runs while a laptop sleeps. */
    const noteContact = (): void => {
      if (opened.health().lastError === undefined) knownAt = Date.now();
    };
    const opened: Reflector<T> = createReflector<T>({
      client: { list: client.list, watch: noting(client, noteContact) },
      type,
      ...selection,
      changed: tell,
      deleted: tell,
      onAll: noteContact,
      onHealth({ lastError }) {
        if (lastError === undefined) return tell();
        health.value = { lastError, knownAt: isComplete ? knownAt : undefined };
        if (lastError.reason === "Forbidden" && !isComplete) void reopenWhenAllowed();
      },
    });
    opened.start();
    void opened.synced().then(() => {
      isComplete = true;
      tell();
    });
    return opened;
  }

  /** By a list, because Headlamp does not learn why a watch is refused. */
  async function reopenWhenAllowed(): Promise<void> {
    await reflector[Symbol.asyncDispose]();
    const list = () => client.list(type, { ...selection, signal: ended.signal });
    if ((await askAgain(list, ended.signal, ++refusals)) !== undefined) reflector = open();
  }

  let reflector = open();
  const found = signal({ objects: reflector.store, isComplete });
  return {
    found,
    health,
    close() {
      ended.abort();
      void reflector[Symbol.asyncDispose]();
    },
  };
}

/** Each sign of life of a watch calls `note`: its start, its events and bookmarks, and its normal end. */
function noting(client: KubeClient, note: () => void): KubeClient["watch"] {
  return async (type, request) => {
    await client.watch(type, {
      ...request,
      onOpen() {
        request.onOpen?.();
        note();
      },
      onEvent(event) {
        request.onEvent(event);
        note();
      },
    });
    note();
  };
}

/** The objects of the cluster, kept up to date by watches. The page is drawn again when they change. */
import { signal, type ReadonlySignal } from "@preact/signals";
import { createReflector } from "../../kube/watch/reflector.ts";
import type { KubeObject, ResourceType } from "../../kube/resources.ts";
import type { KubeClient, Selection } from "../../kube/verbs.ts";

export interface ReadError {
  readonly reason: string;
  readonly message: string;
}

export interface Health {
  /** Removed by the next success. */
  readonly lastError?: ReadError;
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
  const health = signal<Health>();
  let isComplete = false;
  let isPlanned = false;
  /** Once for all changes that arrive together. */
  const tell = (): void => {
    if (isPlanned) return;
    isPlanned = true;
    setTimeout(() => {
      isPlanned = false;
      found.value = { objects: reflector.store, isComplete };
    });
  };
  const close = (): void => void reflector[Symbol.asyncDispose]();
  const reflector = createReflector<T>({
    client,
    type,
    ...selection,
    changed: tell,
    deleted: tell,
    onHealth(now) {
      health.value = now;
      // A person without this right has to open the page again when he gets it.
      if (now.lastError?.reason === "Forbidden" && !isComplete) close();
    },
  });
  const found = signal({ objects: reflector.store, isComplete });
  reflector.start();
  void reflector.synced().then(() => {
    isComplete = true;
    tell();
  });
  return { found, health, close };
}

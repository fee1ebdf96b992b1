/** Which LockedCronJobs have a pod that has not ended, by a watch. It is for reports: only a live list ends a run. */
import { keyOf, NAME_LABEL, type Key } from "../../api/names.ts";
import type { KubeObject } from "../../api/types.ts";

export interface LivePods {
  has(key: Key): boolean;
  observe(pod: KubeObject): void;
  observeDeleted(pod: KubeObject): void;
}

/** @param gone a pod of this LockedCronJob has ended */
export function createLivePods(gone: (key: Key) => void): LivePods {
  /** By uid. Users may change the label of a pod. */
  const owners = new Map<string, Key>();
  const counts = new Map<Key, number>();

  function count(key: Key | undefined, change: number): void {
    if (key === undefined) return;
    const sum = (counts.get(key) ?? 0) + change;
    if (sum > 0) counts.set(key, sum);
    else counts.delete(key);
  }

  function ownerOf({ metadata }: KubeObject): Key | undefined {
    const name = metadata.labels?.[NAME_LABEL];
    return name === undefined ? undefined : keyOf(metadata.namespace, name);
  }

  return {
    has: (key) => counts.has(key),
    observe(pod) {
      const key = ownerOf(pod);
      if (key === undefined) return;
      count(owners.get(pod.metadata.uid), -1);
      count(key, 1);
      owners.set(pod.metadata.uid, key);
    },
    observeDeleted(pod) {
      count(owners.get(pod.metadata.uid), -1);
      owners.delete(pod.metadata.uid);
      const key = ownerOf(pod);
      if (key !== undefined) gone(key);
    },
  };
}

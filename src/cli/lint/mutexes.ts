/** A mutex of LockedCronJobs with and without spec.fleet. They exclude each other only inside one cluster. */
import { keyOf } from "../../api/names.ts";
import { valueAt } from "../../domain/is-record.ts";
import type { Manifest } from "../manifests.ts";
import type { Report } from "./schema.ts";

export type CheckMutexes = (manifest: Manifest, warn: Report) => void;

/** @param all the LockedCronJobs of all files, also those with mistakes */
export function mixedMutexes(all: readonly Manifest[]): CheckMutexes {
  const inFleet = all.map(useOf).filter(({ hasFleet }) => hasFleet);
  return (manifest, warn) => {
    const { key, hasFleet, mutexes } = useOf(manifest);
    if (hasFleet) return;
    for (const [i, mutex] of mutexes.entries()) {
      const other = inFleet.find((one) => one.key !== key && one.mutexes.includes(mutex));
      if (other === undefined) continue;
      warn(
        ["spec", "lock", "mutexes", i],
        `${other.key} also uses the mutex ${mutex}, and has spec.fleet. Its runs in other clusters do not wait for this job. Give spec.fleet to both, or to none`,
      );
    }
  };
}

function useOf({ value }: Manifest): { key: string; hasFleet: boolean; mutexes: string[] } {
  const textAt = (path: string, fallback: string): string => {
    const found = valueAt(value, path);
    return typeof found === "string" ? found : fallback;
  };
  const namespace = textAt("metadata.namespace", "default");
  const names = valueAt(value, "spec.lock.mutexes");
  return {
    key: keyOf(namespace, textAt("metadata.name", "")),
    hasFleet: (valueAt(value, "spec.fleet") ?? undefined) !== undefined,
    mutexes: (Array.isArray(names) ? names.map(String) : []).map((name) =>
      name.includes("/") ? name : keyOf(namespace, name),
    ),
  };
}

/** The state that a dialog was opened on, and the present one, which its preview follows. */
import { createContext } from "preact";
import type { LockedCronJob } from "../../api/types.ts";
import { objectKey } from "../../kube/resources.ts";
import { ledgerOf, useCluster, useSlowNow, type Cluster } from "../cluster/cluster.ts";
import type { Shown } from "./steps.ts";

export const Opened = createContext<Shown["seenOf"]>((object) => ({ object }));

/** The watches change their maps in place, so these are copied. */
export function snapshotOf({ jobs, ledgers }: Cluster): Shown["seenOf"] {
  const objects = new Map(jobs.found.peek().objects);
  const records = new Map(ledgers.found.peek().objects);
  return (given) => ({ object: versionIn(objects, given), ledger: ledgerOf(given, records) });
}

function versionIn(
  objects: ReadonlyMap<string, LockedCronJob>,
  given: LockedCronJob,
): LockedCronJob {
  const found = objects.get(objectKey(given));
  return found?.metadata.uid === given.metadata.uid ? found : given;
}

/** The present version of a job. The dialog is drawn again when that changes, and as time passes. */
export function useCurrent(given: LockedCronJob): LockedCronJob {
  useSlowNow();
  return versionIn(useCluster().jobs.found.value.objects, given);
}

/** As useCurrent. A preview of many jobs follows only the clock, because one of them changes all the time. */
export function useAllCurrent(given: readonly LockedCronJob[]): LockedCronJob[] {
  useSlowNow();
  const { found } = useCluster().jobs;
  const { objects } = given.length === 1 ? found.value : found.peek();
  return given.map((object) => versionIn(objects, object));
}

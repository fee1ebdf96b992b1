/** Keeps `status` from recommending `logs` for an evicted run that has no log. */
import type { LockedCronJob, Pod } from "../../api/types.ts";
import { readKept } from "../../client/records.ts";
import type { Action } from "../../client/view/actions.ts";
import { runsOfLines, wasEvicted } from "../../domain/history/past-run.ts";
import { podsOfJob } from "../../domain/job/pods.ts";
import { historyIn } from "../../kube/history.ts";
import type { Cluster } from "../cluster/cluster.ts";

/** An eviction deletes the pod with its log. An earlier pod of the Job, or keepFailedLogs, may still have lines. */
export async function whyLogIsLost(
  { client }: Cluster,
  object: LockedCronJob,
  pods: readonly Pod[],
  { job = "" }: Action,
): Promise<string | undefined> {
  if (podsOfJob({ pods }, job).length > 0) return undefined;
  // The status must also work for people who may not read the History.
  const kept = await readKept(client, object, historyIn).catch(() => undefined);
  if (kept?.logs.some((log) => log.job === job && log.container !== "")) return undefined;
  return wasEvicted(runsOfLines(kept?.runs), job)
    ? "it was deleted with the evicted pod."
    : undefined;
}

/** Keeps `status` from recommending `logs` for a run whose log is gone. */
import type { LockedCronJob } from "../../api/types.ts";
import { readRuns } from "../../client/cluster/records.ts";
import { readTemplate } from "../../client/facts/template.ts";
import type { Action } from "../../client/advice/actions.ts";
import { hasLog, whyDeletedAtEnd, whyNotKept } from "../../domain/history/container-log.ts";
import { runsOfLines } from "../../domain/formats/past-run.ts";
import { podsOfJob, type Found } from "../../domain/job/pods.ts";
import { historyIn } from "../../kube/history.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { hasNoPods } from "../cluster/pods.ts";

/** An earlier pod of the Job, or keepFailedLogs, may still have lines. */
export async function whyLogIsLost(
  { client }: Cluster,
  object: LockedCronJob,
  found: Found,
  { job = "" }: Action,
): Promise<string | undefined> {
  const pods = podsOfJob(found, job);
  if (pods.some(hasLog)) return undefined;
  // The status must also work for people who may not read the History.
  const { logs = [], runs } =
    (await readRuns(client, object, historyIn).catch(() => undefined)) ?? {};
  const line = runsOfLines(runs).findLast((one) => one.job === job);
  if (line === undefined || logs.some((log) => log.job === job && log.container !== ""))
    return undefined;
  if (pods.length > 0) return "No container of its pods has left one.";
  const own = found.jobs.find(({ metadata }) => metadata.name === job);
  const run = { ...line, job, logs, spec: (own ?? (await readTemplate(client, object)))?.spec };
  const isGone = whyDeletedAtEnd(run) !== undefined || (await hasNoPods(client, object, job));
  return isGone
    ? whyNotKept({ ...run, hasJob: own !== undefined }).join(" ") || "Its pods are gone."
    : undefined;
}

/** Keeps `status` from recommending `logs` for a run whose end has deleted its log. */
import type { LockedCronJob } from "../../api/types.ts";
import { readRuns } from "../../client/cluster/records.ts";
import { readTemplate } from "../../client/facts/template.ts";
import type { Action } from "../../client/advice/actions.ts";
import { whyDeletedAtEnd, whyNotKept } from "../../domain/history/container-log.ts";
import { runsOfLines } from "../../domain/formats/past-run.ts";
import { podsOfJob, type Found } from "../../domain/job/pods.ts";
import { historyIn } from "../../kube/history.ts";
import type { Cluster } from "../cluster/cluster.ts";

/** An earlier pod of the Job, or keepFailedLogs, may still have lines. A person who may not list pods sees none, so only a known cause counts. */
export async function whyLogIsLost(
  { client }: Cluster,
  object: LockedCronJob,
  found: Found,
  { job = "" }: Action,
): Promise<string | undefined> {
  if (podsOfJob(found, job).length > 0) return undefined;
  // The status must also work for people who may not read the History.
  const { logs = [], runs } =
    (await readRuns(client, object, historyIn).catch(() => undefined)) ?? {};
  const line = runsOfLines(runs).findLast((one) => one.job === job);
  if (line === undefined || logs.some((log) => log.job === job && log.container !== ""))
    return undefined;
  const own = found.jobs.find(({ metadata }) => metadata.name === job);
  const run = { ...line, job, logs, spec: (own ?? (await readTemplate(client, object)))?.spec };
  return whyDeletedAtEnd(run) && whyNotKept(run).join(" ");
}

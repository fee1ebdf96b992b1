/** After an uninstall, the CronJob controller continues each CronJob that was taken over. This writes what it has to know. */
import type { CronJob } from "../../api/cron-job.ts";
import { NAME_LABEL } from "../../api/names.ts";
import { retryConflicts } from "../../client/cluster/ask.ts";
import { viewOf } from "../../domain/job/job.ts";
import { holdIn, lastTimeOf, openAfter, timeUpTo } from "../../domain/takeover/hold.ts";
import { statusNews, statusPatch } from "../../domain/takeover/true-status.ts";
import type { KubeClient } from "../../kube/index.ts";
import { cronJobs, jobs } from "../cluster/cluster.ts";
import { find } from "../../client/facts/find.ts";

export const isTakenOver = (cronJob: CronJob): boolean => holdIn(cronJob) !== undefined;

/** The hold stays, so that an operator that is installed again can tell its own times from those of the controller. */
export async function continueCronJob(
  client: KubeClient,
  { metadata: { namespace, name } }: CronJob,
  now: () => number,
): Promise<void> {
  await retryConflicts(async () => {
    // A list of one needs no right beyond those that the command has.
    const cronJob = await find({ client, namespace, name }, cronJobs);
    const hold = cronJob && holdIn(cronJob);
    if (cronJob === undefined || hold === undefined) return;
    const own = await client.list(jobs, { namespace, labelSelector: `${NAME_LABEL}=${hold.by}` });
    const views = own.items.map(viewOf).filter((job) => job.cronJobUid === cronJob.metadata.uid);
    const news = statusNews(cronJob, views);
    const last = lastTimeOf(cronJob);
    const isIntact = hold.until === last;
    // The operator has written this time early, and will not start it.
    const isEarly = isIntact && last > now();
    const until = isEarly
      ? timeUpTo(cronJob, openAfter(cronJob, now(), last))
      : (news?.lastScheduleTime ?? last);
    // The new `settled` changes the CronJob in any case. That wakes a controller which backs off after refusals.
    const next = { ...hold, ...(isIntact && { until }), settled: now() };
    const body = statusPatch(cronJob, { ...news, lastScheduleTime: until }, next);
    const patch = { type: "merge", body } as const;
    await client.patch(cronJobs, { namespace, name }, patch, { subresource: "status" });
  });
}

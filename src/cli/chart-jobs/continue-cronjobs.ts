/** After an uninstall, the CronJob controller continues each CronJob that was taken over. This writes what it has to know. */
import type { CronJob } from "../../api/cron-job.ts";
import { NAME_LABEL } from "../../api/names.ts";
import { retryConflicts } from "../../client/cluster/ask.ts";
import { parseLedger } from "../../domain/formats/ledger-json.ts";
import { handOverAt } from "../../domain/ledger/backlog.ts";
import { viewOf } from "../../domain/job/job.ts";
import { holdIn, lastTimeOf, openAfter, timeUpTo, type Hold } from "../../domain/takeover/hold.ts";
import { statusNews, statusPatch } from "../../domain/takeover/true-status.ts";
import type { KubeClient } from "../../kube/index.ts";
import { cronJobs, jobs, ledgers } from "../cluster/cluster.ts";
import { find } from "../../client/facts/find.ts";

export const isTakenOver = (cronJob: CronJob): boolean => holdIn(cronJob) !== undefined;

/** From the end of the operator until this command, ms. */
const UNINSTALL_MS = 600_000;

/**
 * The operator has written 02:00 into the CronJob at 01:59:40, and was stopped at 01:59:55. At 02:00:10, only the ledger tells that
 * nobody has started that run.
 * @returns the time after which the CronJob has to continue; undefined if the held time is decided, paused, or another cluster's
 */
async function undecidedSince(
  client: KubeClient,
  namespace: string,
  hold: Hold,
): Promise<number | undefined> {
  const record = await find({ client, namespace, name: hold.by }, ledgers);
  const parsed = record && parseLedger(record.spec.contents);
  if (parsed?.ok !== true) return undefined;
  const { owner, suspended, turn } = parsed.ledger;
  const decided = Math.max(handOverAt(parsed.ledger), hold.after);
  const isOurs = owner === hold.uid && suspended !== true && turn === undefined;
  return isOurs && decided < hold.until ? decided : undefined;
}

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
    const isRecent = isIntact && last > hold.after && last > now() - UNINSTALL_MS;
    const open = isEarly
      ? openAfter(cronJob, now(), last)
      : isRecent && (await undecidedSince(client, namespace, hold));
    const until = open ? timeUpTo(cronJob, open) : (news?.lastScheduleTime ?? last);
    // The new `settled` changes the CronJob in any case. That wakes a controller which backs off after refusals.
    const next = { ...hold, ...(isIntact && { until }), settled: now() };
    const body = statusPatch(cronJob, { ...news, lastScheduleTime: until }, next);
    const patch = { type: "merge", body } as const;
    await client.patch(cronJobs, { namespace, name }, patch, { subresource: "status" });
  });
}

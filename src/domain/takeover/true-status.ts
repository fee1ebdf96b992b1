/** What the status of a CronJob lacks of the runs of the operator (docs/design/extensions.md#takeovers). Pure. */
import { IGNORE_HEALTH_ANNOTATION, type CronJob } from "../../api/cron-job.ts";
import { HOLD_ANNOTATION } from "../../api/names.ts";
import { orNone, present } from "../../base/present.ts";
import { parseTime } from "../../base/text.ts";
import { activeReference, jobOf, type JobView } from "../job/job.ts";
import type { Run } from "../formats/run.ts";
import { countsFrom, holdIn, holdText, LEAD_MS, timeOrNone, type Hold } from "./hold.ts";

/** All times are in ms. */
export interface StatusNews {
  lastScheduleTime?: number;
  lastSuccessfulTime?: number;
  /** To add to status.active. The CronJob controller removes a Job there when it has ended. */
  active?: JobView[];
}

/**
 * @param jobs those of the operator
 * @param known times that no Job may show any more
 * @returns undefined if the status lacks nothing
 */
export function statusNews(
  cronJob: CronJob,
  jobs: readonly JobView[],
  known: Omit<StatusNews, "active"> = {},
): StatusNews | undefined {
  const { active: listed = [], lastSuccessfulTime } = cronJob.status ?? {};
  const own = jobs.filter(({ cronJobUid }) => cronJobUid === cronJob.metadata.uid);
  const active = own.filter(
    ({ uid, outcome }) => outcome === undefined && !listed.some((one) => one.uid === uid),
  );
  // A placeholder counts: the controller would meet it, and not look at the CronJob again. People may put any time on a Job.
  const times = jobs.flatMap(({ tick = 0, manual, createdAt }) =>
    manual === undefined && tick <= createdAt + LEAD_MS ? [tick] : [],
  );
  // The status has whole seconds.
  const last = Math.floor(Math.max(known.lastScheduleTime ?? 0, ...times) / 1000) * 1000;
  const success = known.lastSuccessfulTime ?? 0;
  const news = present({
    lastScheduleTime: last > countsFrom(cronJob) ? last : undefined,
    lastSuccessfulTime: success > parseTime(lastSuccessfulTime) ? success : undefined,
    active: orNone(active),
  });
  return Object.keys(news).length > 0 ? news : undefined;
}

/** The controller waits for the Job of this run, or need not. */
export function isListed({ status }: CronJob, jobs: readonly JobView[], { runId }: Run): boolean {
  const job = jobOf(jobs, runId);
  return (
    job !== undefined &&
    (job.outcome !== undefined || status?.active?.some(({ uid }) => uid === job.uid) === true)
  );
}

/**
 * A merge patch of the status, by compare-and-set. The status takes annotations too. So both are one write, and the operator needs no
 * right on the spec.
 * @param hold null removes the annotation, and undefined leaves it
 */
export function statusPatch(cronJob: CronJob, news: StatusNews, hold?: Hold | null): object {
  const { namespace, resourceVersion } = cronJob.metadata;
  const { lastScheduleTime, lastSuccessfulTime = 0, active } = news;
  const all = active && [...(cronJob.status?.active ?? []), ...active];
  const ignored = hold?.hidesHealth ? "true" : holdIn(cronJob)?.hidesHealth && null;
  const annotations =
    hold === undefined
      ? {}
      : present({ [HOLD_ANNOTATION]: hold && holdText(hold), [IGNORE_HEALTH_ANNOTATION]: ignored });
  return {
    metadata: { resourceVersion, annotations },
    status: present({
      lastScheduleTime:
        lastScheduleTime === undefined ? undefined : (timeOrNone(lastScheduleTime) ?? null),
      lastSuccessfulTime: timeOrNone(lastSuccessfulTime),
      active: all?.map(({ name, uid }) => activeReference(namespace, name, uid)),
    }),
  };
}

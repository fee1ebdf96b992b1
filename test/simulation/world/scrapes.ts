/** Writes down, as often as Prometheus scrapes, which alerts each job has, and what `list --problems` shows of it. */
import type { LockedCronJob } from "../../../src/api/types.ts";
import { problemsOf } from "../../../src/client/view/problem.ts";
import { parseSpec } from "../../../src/domain/schedule/index.ts";
import { JOB_GAUGES, type JobFacts } from "../../../src/domain/status/job-gauges.ts";
import { LASTING_MS, SCRAPE_MS, type Shown } from "../judge/alerts.ts";
import type { Seen } from "../judge/seen.ts";
import type { Replicas } from "./replicas.ts";
import type { Stage } from "./stage.ts";

const ALERT_GAUGES = JOB_GAUGES.flatMap((gauge) => {
  const [, alert] = /^alert_(\w+)_timestamp_seconds$/.exec(gauge.name) ?? [];
  return alert === undefined ? [] : [{ alert, gauge }];
});
const NO_TIMES = parseSpec({ schedule: "@manual" }, "");

/** @param reports the facts of each replica that reports on the job */
const shownOf = (stored: LockedCronJob, reports: readonly JobFacts[], now: number): Shown => ({
  problems: problemsOf(stored, { now }).map(({ reason }) => reason),
  alerts: reports.flatMap((facts) =>
    ALERT_GAUGES.filter(({ gauge }) => gauge.of(facts) !== undefined).map(({ alert }) => alert),
  ),
});

/** Without this, each job would be overdue on a moved clock, and that alert would hide the lack of any other. */
function withNothingDue(job: LockedCronJob): LockedCronJob {
  const { nextScheduleTime: _, nextScheduleTimes: __, ...status } = job.status ?? {};
  return { ...job, status };
}

export function scrapeAlerts(cluster: { stage: Stage; replicas: Replicas; seen: Seen }): void {
  const { stage, replicas, seen } = cluster;
  const { api, time, say } = stage;
  const scrapes: Seen["scrapes"] = (seen.scrapes = []);
  time.after(SCRAPE_MS, function scrape() {
    time.after(SCRAPE_MS, scrape);
    const all = replicas.scraped().flatMap((facts) => [...facts]);
    const stored = [...api.table("lockedcronjobs").objects.values()] as LockedCronJob[];
    const jobs = stored.map((job) => {
      const { name, uid, resourceVersion } = job.metadata;
      const reports = all.filter(({ owner }) => owner.metadata.uid === uid);
      const shown = shownOf(job, reports, time.now);
      if (shown.problems.length + shown.alerts.length > 0)
        say?.(
          `SCRAPE of ${name}: problems [${shown.problems.join()}], alerts [${shown.alerts.join()}]`,
        );
      const now = time.now + LASTING_MS;
      const moved = reports.map((facts) => {
        return { ...facts, owner: withNothingDue(facts.owner), schedule: NO_TIMES, now };
      });
      const after = (job.spec.after ?? []).map((upstream) => upstream.name);
      const isKnown = reports.some(
        ({ owner }) => owner.metadata.resourceVersion === resourceVersion,
      );
      const { waiting = [], conditions = [] } = job.status ?? {};
      const staysSo = waiting.every(({ until }) => until === undefined || Date.parse(until) > now);
      const isAtRest = shown.problems.includes("MoveNotFinished")
        ? waiting.length === 0
        : conditions.some(({ type, status }) => type === "Suspended" && status === "True");
      const later = shown.problems.length > 0 &&
        isKnown &&
        staysSo && { later: shownOf(withNothingDue(job), moved, now) };
      return { name, uid, after, isAtRest, ...shown, ...later };
    });
    scrapes.push({ at: time.now, jobs });
  });
}

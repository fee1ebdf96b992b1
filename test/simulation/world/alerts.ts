/** Writes down what `list --problems`, the page and the metric of LockedCronJobMissed show for each version of a status. */
import type { LockedCronJob } from "../../../src/api/types.ts";
import { problemOf } from "../../../src/client/view/problem.ts";
import { JOB_GAUGES, type JobFacts } from "../../../src/domain/status/job-gauges.ts";
import { ALERT_MS } from "../judge/drops.ts";
import type { Seen } from "../judge/seen.ts";
import type { Stage } from "./stage.ts";

const MISSED = JOB_GAUGES.find(({ name }) => name === "missed_timestamp_seconds")!;

const showsMiss = (owner: LockedCronJob, now: number): boolean =>
  MISSED.of({ owner, now } as JobFacts) !== undefined && problemOf(owner, now) !== undefined;

export function watchAlerts({ api, time }: Stage, seen: Seen): void {
  api.on<LockedCronJob>("lockedcronjobs", ({ after: owner }) => {
    const subject = seen.subjects.find(({ uid }) => uid === owner?.metadata.uid);
    if (owner === undefined || subject === undefined) return;
    const isRaised = showsMiss(owner, time.now) && showsMiss(owner, time.now + ALERT_MS);
    const alerts = (subject.alerts ??= []);
    const open = alerts.find(({ to }) => to === Infinity);
    if (isRaised && open === undefined) alerts.push({ from: time.now, to: Infinity });
    if (!isRaised && open !== undefined) open.to = time.now;
  });
}

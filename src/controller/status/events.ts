/** The events that follow from a new status. */
import { EventReason, Reason } from "../../api/reasons.ts";
import type { LockedCronJob, LockedCronJobStatus } from "../../api/types.ts";
import type { EventSink } from "../ports/interfaces.ts";

/** Runs start, so no decision tells of these. */
const DOUBTS = [
  EventReason.CronJobActive,
  EventReason.CronJobChanged,
  EventReason.CalendarRunsOut,
  EventReason.CalendarDoubtful,
  EventReason.ScheduleDoubtful,
  EventReason.TemplateDoubtful,
  EventReason.SlotsDiffer,
  EventReason.FieldsConflict,
  EventReason.NoRecentSuccess,
  EventReason.SuccessDeadlineMissed,
];

/** Once, when a condition gets this message. */
export function warnOfDoubts(
  events: EventSink,
  owner: LockedCronJob,
  { conditions = [] }: LockedCronJobStatus,
): void {
  for (const { reason, message } of conditions) {
    const doubt = DOUBTS.find((one) => one === reason);
    if (doubt === undefined || owner.status?.conditions?.some((told) => told.message === message))
      continue;
    events.event(owner, "Warning", doubt, message);
  }
}

/** People want a scheduled run to wait for these, and a CronJob has no event for them either. */
const WANTED: readonly string[] = [
  Reason.Suspended,
  Reason.ClusterPaused,
  Reason.Replaced,
  Reason.UpstreamPending,
];

/** Once for each request and reason. Some waits of scheduled and claimed runs have an event of their own. */
export function tellOfWaits(
  events: EventSink,
  owner: LockedCronJob,
  { waiting = [], active = [] }: LockedCronJobStatus,
): void {
  for (const { source, request, reason, message, job } of waiting) {
    const isClaimed = active.some(({ name }) => name === job);
    if (reason === Reason.LaunchInProgress || reason === Reason.CreateRefused) continue;
    if ((source === "Schedule" || isClaimed) && reason in EventReason) continue;
    if (source === "Schedule" && WANTED.includes(reason)) continue;
    const isTold = owner.status?.waiting?.some(
      (told) => told.source === source && told.request === request && told.reason === reason,
    );
    const run = job === undefined ? "A scheduled run" : `Job ${job}`;
    // Unless a person repairs the other job, this run is lost.
    const type = reason === Reason.UpstreamFailed ? "Warning" : "Normal";
    if (isTold !== true)
      events.event(owner, type, EventReason.RunWaiting, `${run} waits: ${message}`);
  }
}

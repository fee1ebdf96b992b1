import { SCHEDULED_DATE_ENV, SCHEDULED_TIME_ENV } from "../../api/names.ts";
import type { JobTemplate, LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { dueUpTo } from "./moved.ts";
import { writtenTimes } from "./schedule.ts";

/**
 * If Saturday is retried on Sunday, a program that reads the clock bills Sunday twice. A program may read our variables although its
 * template names none, so this is no refusal.
 * @param template undefined if it is not known, which gives the warning too
 * @param tick the oldest time that a person asks for
 */
export function lateStartWarning(
  object: LockedCronJob,
  template: JobTemplate | undefined,
  tick: number | undefined,
  now: number,
): string | undefined {
  if (tick === undefined || JSON.stringify(template ?? {}).includes("LOCKEDCRON_"))
    return undefined;
  const job = withReference(object);
  const next = writtenTimes(job)?.next(tick) ?? Infinity;
  // After an edit, the later time may be one that the present schedule lacks.
  if (next > dueUpTo(job, now) && parseTime(job.status?.lastScheduleTime) <= tick) return undefined;
  return `The next scheduled time has come, so the program of ${job.metadata.name} must read ${SCHEDULED_DATE_ENV} or ${SCHEDULED_TIME_ENV}. If it reads the clock, it works on the wrong period.`;
}

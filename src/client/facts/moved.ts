/** The times that spec.businessDays moves, as far as a client can know them. Only the operator can read calendars. */
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { writtenTimes } from "./schedule.ts";

/** By its own field, or by that of the job which it has its times from. */
export const isMoved = ({ spec, status }: LockedCronJob): boolean =>
  (spec.businessDays ?? status?.movedTimes) !== undefined;

/** Only the status tells when its runs are due. */
export const hasHiddenMoves = (object: LockedCronJob): boolean =>
  object.spec.businessDays === undefined
    ? isMoved(object)
    : object.spec.excludes?.some(({ calendar }) => calendar !== undefined) === true;

/** When the status says that the run of a scheduled time is due. */
export const movedTimeOf = ({ status }: LockedCronJob, tick: number): string | undefined =>
  status?.movedTimes?.find(({ scheduledTime }) => parseTime(scheduledTime) === tick)?.time;

/** When the newest scheduled run was due. */
export const lastDueTime = (object: LockedCronJob): string | undefined =>
  movedTimeOf(object, parseTime(object.status?.lastScheduleTime)) ??
  object.status?.lastScheduleTime;

/** The scheduled time of the next run. */
export function nextScheduledTime({ status = {} }: LockedCronJob): string | undefined {
  const { movedTimes, nextScheduleTime, nextScheduleTimes = [] } = status;
  return (
    nextScheduleTime &&
    (movedTimes?.at(-nextScheduleTimes.length)?.scheduledTime ?? nextScheduleTime)
  );
}

/** The first undecided time that the status names, ms; 0 if it has none. */
export function toldTime(object: LockedCronJob): number {
  const waiting = object.status?.waiting?.find(({ job }) => job === undefined)?.scheduledTime;
  return parseTime(waiting ?? nextScheduledTime(object));
}

/** The scheduled times up to this one have been due, so a backfill may have them. */
export function dueUpTo(object: LockedCronJob, now: number): number {
  const schedule = isMoved(object) ? writtenTimes(object) : undefined;
  if (schedule === undefined) return now;
  const next = parseTime(nextScheduledTime(object));
  const due =
    next === 0 || !hasHiddenMoves(object)
      ? schedule.unmovedAt(now)
      : (schedule.lastFire(now, next - 1) ?? Math.min(now, next - 1));
  return Math.max(due, parseTime(object.status?.lastScheduleTime));
}

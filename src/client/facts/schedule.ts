/** The scheduled times of a job in a range, as far as a client can know them. */
import { memoized } from "../../base/memo.ts";
import type { LockedCronJob, ScheduleSpec } from "../../api/types.ts";
import {
  type Schedule,
  type ParseScheduleResult,
  parseSpec,
  specText,
  specOfText,
} from "../../domain/schedule/index.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import { hasTime } from "../../domain/ledger/backlog.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { keyOf } from "../../api/names.ts";
import type { Seen } from "./records.ts";
import { periodBySchedule } from "../../domain/periods/period.ts";

/** More are not counted. */
export const MANY_TIMES = 10_000;

export interface Times {
  first: number;
  last: number;
  count: number;
}

/** The scheduled times that a backfill starts again; undefined when there is none. */
export function timesIn(object: LockedCronJob, from: number, to: number): Times | undefined {
  const schedule = scheduleOf(object);
  const begin = beginFor(schedule, from) - 1;
  const [first, last] = [schedule.next(begin), schedule.lastFire(begin, to)];
  if (first === null || last === null) return undefined;
  return { first, last, count: schedule.countFires(begin, to, MANY_TIMES) };
}

/** `@every` counts from where a backfill begins. So it begins earlier, and its first run is at `first`. */
export function beginFor({ intervalSeconds }: Schedule, first: number): number {
  return intervalSeconds === null ? first : first - (intervalSeconds - 1) * 1_000;
}

/** `from` of the annotation. A job that has its times from another one knows their rhythm. */
export const fromFor = (object: LockedCronJob, first: number): number =>
  hasInheritedTimes(object.spec) ? first : beginFor(scheduleOf(object), first);

/** Also with the times that a calendar excludes: only administrators can read calendars. */
export function scheduleOf(object: LockedCronJob): Schedule {
  const parsed = parseWritten(object);
  if (!parsed.ok) throw new Refusal(parsed.message);
  return parsed.schedule;
}

/** The fields that give its times. Of a job that has them from spec.after, only the status tells, and only the expressions. */
export function scheduleSpecOf({ spec, status }: LockedCronJob): ScheduleSpec {
  if (!hasInheritedTimes(spec)) return spec;
  const all = status?.resolvedSchedules ?? [];
  return all.length > 1 ? { schedules: all } : (all[0] ?? { schedule: "@manual" });
}

/** Also with the times that a calendar excludes: only administrators can read calendars. */
export const parseWritten = memoized((object: LockedCronJob): ParseScheduleResult =>
  parseSpec(scheduleSpecOf(object), keyOf(object.metadata.namespace, object.metadata.name)),
);

export function writtenTimes(object: LockedCronJob): Schedule | undefined {
  const parsed = parseWritten(object);
  return parsed.ok ? parsed.schedule : undefined;
}

/** Whether the written schedule has this time, and gives it this period. */
export function isWrittenPeriod(object: LockedCronJob, { tick, previous }: RunPeriod): boolean {
  const schedule = writtenTimes(object);
  if (schedule === undefined || !hasTime(schedule, tick)) return false;
  return periodBySchedule(schedule, tick).previous === previous;
}

/** undefined unless the operator has still to see an edit of the schedule. */
export function timesBeforeEdit({ object, ledger }: Seen): Schedule | undefined {
  if (ledger === undefined || ledger.schedule === specText(object.spec)) return undefined;
  const spec = specOfText(ledger.schedule);
  return spec && writtenTimes({ ...object, spec });
}

/** A calendar may take times away. With businessDays, it only moves them. */
export const hasCalendar = ({ spec: { excludes = [], businessDays } }: LockedCronJob): boolean =>
  businessDays === undefined && excludes.some(({ calendar }) => calendar !== undefined);

/** Only the operator knows each of its times. */
export const hasHiddenTimes = (object: LockedCronJob): boolean =>
  hasCalendar(object) || hasInheritedTimes(object.spec);

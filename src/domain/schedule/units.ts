/** The date, the week or the month that a scheduled time stands for. Pure. */
import { rfc3339 } from "../../base/text.ts";
import type { Schedule } from "./schedule.ts";

const DAY_MS = 86_400_000;
/** So many times show how often a schedule runs. */
const SAMPLED_TIMES = 8;

const dateOf = (timestamp: string): string => timestamp.slice(0, "2027-01-04".length);

/** As in LOCKEDCRON_SCHEDULED_DATE. */
export const localDate = (schedule: Schedule, tick: number): string =>
  dateOf(schedule.timestamp(tick));

function mondayOf(date: string): string {
  const daysSinceMonday = (new Date(date).getUTCDay() + 6) % 7;
  return dateOf(rfc3339(Date.parse(date) - daysSinceMonday * DAY_MS));
}

/** Names the month, the week or the day of a time. The names of one unit sort as their dates do. */
export type Unit = (schedule: Schedule, tick: number) => string;

export const DATE: Unit = (schedule, tick) => `the date ${localDate(schedule, tick)}`;

/** Longest first. */
const UNITS: readonly Unit[] = [
  (schedule, tick) => `the month ${localDate(schedule, tick).slice(0, "2027-01".length)}`,
  (schedule, tick) => `the week of ${mondayOf(localDate(schedule, tick))}`,
  DATE,
];

function hasOneTimePer(unit: Unit, schedule: Schedule, from: number): boolean {
  if ((schedule.origin ?? schedule).intervalSeconds !== null) return false;
  const names: string[] = [];
  for (
    let tick = schedule.next(from);
    tick !== null && names.length < SAMPLED_TIMES;
    tick = schedule.next(tick)
  )
    names.push(unit(schedule, tick));
  return names.length > 1 && new Set(names).size === names.length;
}

/**
 * The longest unit in which none of the schedules has two times after `from`; undefined if one of them runs more than daily, or has no
 * fixed times. For a monthly and a daily schedule, that is the date.
 */
export const unitOf = (schedules: readonly Schedule[], from: number): Unit | undefined =>
  UNITS.find((unit) => schedules.every((schedule) => hasOneTimePer(unit, schedule, from)));

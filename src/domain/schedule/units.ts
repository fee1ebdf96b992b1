/** The date, the week or the month that a scheduled time stands for. Pure. */
import { rfc3339 } from "../../base/text.ts";
import type { Schedule } from "./schedule.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** So many times show how often a schedule runs. */
const SAMPLED_TIMES = 8;

const dateOf = (timestamp: string): string => timestamp.slice(0, "2027-01-04".length);

/** In the zone of the schedule. */
export const localDate = (schedule: Schedule, tick: number): string =>
  dateOf(schedule.timestamp(tick));

/**
 * An instant of the same date, up to this one, for a walk that needs each date and not each minute. It takes two steps to reach
 * midnight, because 09:00 is only eight hours after it on the day when clocks go forward.
 */
export function earlyOnDate(schedule: Schedule, tick: number): number {
  const clock = schedule.timestamp(tick).slice("2027-01-04".length, "2027-01-04T02:00:00".length);
  const sinceMidnight = Date.parse(`1970-01-01${clock}Z`);
  return tick - (sinceMidnight > 2 * HOUR_MS ? sinceMidnight - HOUR_MS : sinceMidnight);
}

function mondayOf(date: string): string {
  const daysSinceMonday = (new Date(date).getUTCDay() + 6) % 7;
  return dateOf(rfc3339(Date.parse(date) - daysSinceMonday * DAY_MS));
}

/** Names the month, the week or the day of a date. The names of one unit sort as their dates do. */
export type Unit = (date: string) => string;

export const DATE: Unit = (date) => `the date ${date}`;

/** Longest first. */
const UNITS: readonly Unit[] = [
  (date) => `the month ${date.slice(0, "2027-01".length)}`,
  (date) => `the week of ${mondayOf(date)}`,
  DATE,
];

/** Where `notAfter` ends the schedule, its last times stand in for coming ones. A job is still a daily one on its last day. */
function sampleOf(schedule: Schedule, from: number): number[] {
  const times: number[] = [];
  const lacks = (tick: number | null): tick is number =>
    tick !== null && times.length < SAMPLED_TIMES;
  for (let tick = schedule.next(from); lacks(tick); tick = schedule.next(tick)) times.push(tick);
  if (times.length === SAMPLED_TIMES) return times;
  const own = schedule.origin ?? schedule;
  const last =
    times[0] === undefined ? own.lastFire(from - 31 * DAY_MS, from) : own.previous(times[0]);
  for (let tick = last; lacks(tick); tick = own.previous(tick)) times.push(tick);
  return times;
}

function hasOneTimePer(unit: Unit, schedule: Schedule, from: number): boolean {
  if ((schedule.origin ?? schedule).intervalSeconds !== null) return false;
  const names = sampleOf(schedule, from).map((tick) => unit(localDate(schedule, tick)));
  return names.length > 1 && new Set(names).size === names.length;
}

/**
 * The longest unit in which none of the schedules has two times after `from`; undefined if one of them runs more than daily, or has no
 * fixed times. For a monthly and a daily schedule, that is the date.
 */
export const unitOf = (schedules: readonly Schedule[], from: number): Unit | undefined =>
  UNITS.find((unit) => schedules.every((schedule) => hasOneTimePer(unit, schedule, from)));

const partOfYear =
  (name: string, months: number): Unit =>
  (date) =>
    `${name} ${Math.ceil(Number(date.slice(5, 7)) / months)} of ${date.slice(0, 4)}`;

/** Longest first. */
const LONGER_UNITS: readonly Unit[] = [
  (date) => `the year ${date.slice(0, 4)}`,
  partOfYear("half", 6),
  partOfYear("quarter", 3),
];

/** As `unitOf`, for schedules that run at most once in a quarter. */
export const longerUnitOf = (schedules: readonly Schedule[], from: number): Unit | undefined =>
  LONGER_UNITS.find((unit) => schedules.every((schedule) => hasOneTimePer(unit, schedule, from)));

/** A weekly job is one, too. */
export const runsAtMostDaily = (schedule: Schedule, from: number): boolean =>
  1000 * ((schedule.origin ?? schedule).intervalSeconds ?? 0) >= DAY_MS ||
  hasOneTimePer(DATE, schedule, from);

/** Each offset from UTC is a multiple of this, and at most 14 hours, ms. */
const OFFSET_STEP_MS = HOUR_MS / 4;

/** The instants of a date in the zone of the schedule: after `from`, up to and including `to`. */
export function spanOfDate(schedule: Schedule, date: string): { from: number; to: number } {
  let instant = Date.parse(date) - 14 * HOUR_MS;
  while (localDate(schedule, instant) < date) instant += OFFSET_STEP_MS;
  const from = instant - 1;
  while (localDate(schedule, instant) === date) instant += OFFSET_STEP_MS;
  return { from, to: instant - 1 };
}

/** Which days are business days, and to which one a day moves, as in `numpy.busday_offset`. Days count from 1970-01-01. */
import type { BusinessDaysSpec } from "../../api/types.ts";
import { dayOf, SECONDS_PER_DAY } from "./civil.ts";
import { excludesAny, type ExcludedTimes, type Period } from "./excluded.ts";
import { DAY_OF_WEEK } from "./expression.ts";
import type { Zone } from "./zone.ts";
import { remembered } from "./remembered.ts";

export const DEFAULT_ROLL = "Following";
export const DEFAULT_WEEKDAYS = "MON-FRI";

/** Any so many days in a row need a business day. That ends each search for one. */
export const MAX_CLOSED_DAYS = 366;

export interface BusinessDays {
  /** A later day never moves to an earlier one. */
  moved(day: number): number;
  /** The last day that moves to this day or an earlier one. */
  lastUpTo(day: number): number;
}

interface Closures {
  excluded: readonly ExcludedTimes[];
  zone: Zone;
  /** The part of a day in which the schedule has times, in seconds after midnight. */
  hours: Period;
}

type BusinessDaysResult =
  | { ok: true; days: BusinessDays }
  | { ok: false; reason: "UnparseableSchedule" | "NoBusinessDay"; message: string };

type IsOpen = (day: number) => boolean;

const THURSDAY = 4;

export function readBusinessDays(
  { roll = DEFAULT_ROLL, offset = 0, weekdays = DEFAULT_WEEKDAYS }: BusinessDaysSpec,
  { excluded, zone, hours }: Closures,
): BusinessDaysResult {
  const week = readWeekdays(weekdays);
  if (week === undefined) {
    const message = `businessDays.weekdays ${JSON.stringify(weekdays)} is no list of weekdays such as MON-FRI or MON,WED-SAT`;
    return { ok: false, reason: "UnparseableSchedule", message };
  }
  const isOpen: IsOpen = (day) =>
    week[(((day + THURSDAY) % 7) + 7) % 7] === true &&
    !excludesAny(
      excluded,
      zone,
      day * SECONDS_PER_DAY + hours.from,
      day * SECONDS_PER_DAY + hours.to,
    );
  const closed = longClosure(excluded, isOpen);
  if (closed === undefined) return { ok: true, days: businessDays(isOpen, roll, offset) };
  const [date] = dateOf(closed).toISOString().split("T");
  const message = `businessDays: excludes leaves no business day in the ${MAX_CLOSED_DAYS} days from ${date}, so no run starts. Exclude fewer days, or end the schedule with notAfter instead`;
  return { ok: false, reason: "NoBusinessDay", message };
}

/** Sunday first. A range may go round the end of the week, as SAT-WED does. */
function readWeekdays(text: string): boolean[] | undefined {
  const week = DAY_OF_WEEK.names.map(() => false);
  for (const range of text.toLowerCase().split(",")) {
    const [first = -1, last = first, ...more] = range
      .split("-")
      .map((name) => (/^[0-6]$/.test(name) ? Number(name) : DAY_OF_WEEK.names.indexOf(name)));
    if (first < 0 || last < 0 || more.length > 0) return undefined;
    for (let step = 0; step <= (last - first + 7) % 7; step++) week[(first + step) % 7] = true;
  }
  return week;
}

/** A closure begins at most so long before an excluded period: by the other weekdays, and by the offset of the zone. */
const DAYS_BEFORE_PERIOD = 8;

/** The first of MAX_CLOSED_DAYS days without a business day. It usually looks at one or two days of each year. */
function longClosure(excluded: readonly ExcludedTimes[], isOpen: IsOpen): number | undefined {
  for (const periods of excluded.flatMap(({ readings, instants }) => [readings, instants])) {
    let first = -Infinity;
    for (const { from, to } of periods) {
      first = Math.max(first, dayOf(from) - DAYS_BEFORE_PERIOD);
      while (first <= dayOf(to) + 1) {
        let open = first + MAX_CLOSED_DAYS - 1;
        while (open >= first && !isOpen(open)) open--;
        if (open < first) return first;
        first = open + 1;
      }
    }
  }
  return undefined;
}

const dateOf = (day: number): Date => new Date(day * SECONDS_PER_DAY * 1000);

const firstOfMonth = (day: number): number => day - dateOf(day).getUTCDate() + 1;

const BLOCK_DAYS = 64;
/** About five years. */
const BLOCKS_KEPT = 32;

/** Counts from one business day to another. It lists them in blocks, so a long offset costs no more than a short one. */
function counterOf(isOpen: IsOpen): (from: number, count: number) => number {
  const blocks = new Map<number, number[]>();

  function openIn(block: number): number[] {
    let days = blocks.get(block);
    if (days !== undefined) return days;
    if (blocks.size >= BLOCKS_KEPT) blocks.clear();
    days = Array.from({ length: BLOCK_DAYS }, (_, i) => block * BLOCK_DAYS + i).filter(isOpen);
    blocks.set(block, days);
    return days;
  }

  return (from, count) => {
    if (count === 0) return from;
    let block = Math.floor(from / BLOCK_DAYS);
    let place = openIn(block).indexOf(from) + count;
    while (place < 0) place += openIn(--block).length;
    while (place >= openIn(block).length) place -= openIn(block++).length;
    return openIn(block)[place] as number;
  };
}

function businessDays(
  isOpen: IsOpen,
  roll: BusinessDaysSpec["roll"],
  offset: number,
): BusinessDays {
  function nearest(from: number, step: number): number {
    let day = from;
    while (!isOpen(day)) day += step;
    return day;
  }

  const counted = counterOf(isOpen);

  function rolled(day: number): number {
    const found = nearest(day, roll === "Preceding" ? -1 : 1);
    const leavesMonth = roll === "ModifiedFollowing" && found > day && firstOfMonth(found) > day;
    return leavesMonth ? nearest(day, -1) : found;
  }

  return {
    moved: remembered((day) => counted(rolled(day), offset)),
    lastUpTo: remembered((day) => {
      const open = counted(nearest(day, -1), -offset);
      if (roll === "Following") return open;
      const next = nearest(open + 1, 1);
      return roll === "Preceding" ? next - 1 : Math.max(open, firstOfMonth(next) - 1);
    }),
  };
}

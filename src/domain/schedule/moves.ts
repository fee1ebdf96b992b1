/**
 * When the ticks of a schedule with spec.businessDays are due (docs/design/scheduling.md#business-days). A tick itself never moves,
 * because it names its run. All instants are in seconds.
 */
import type { BusinessDays } from "./business-days.ts";
import { dayOf, dayOfDate, SECONDS_PER_DAY } from "./civil.ts";
import { changesOf, timeOfDay, type ClockChange } from "./clock-changes.ts";
import type { Period } from "./excluded.ts";
import type { CronFields } from "./expression.ts";
import type { TickSource } from "./tick-source.ts";
import { nextMatch } from "./wall.ts";
import { firstInstantOf, type Zone } from "./zone.ts";

export interface MoveRules {
  days: BusinessDays;
  zone: Zone;
  /** Of each expression. */
  fields: readonly CronFields[];
  /** What dstPolicy drops. */
  skipped?: readonly Skipped[];
}

export interface Moves {
  /** Never before that of an earlier tick. */
  movedAt(tick: number): number;
  /** The first tick that moves to a later instant than this. */
  firstAfter(instant: number): number | null;
}

/** From the first time of day of any expression to the last one, in seconds after midnight. */
export function hoursOf(fields: readonly CronFields[]): Period {
  const times = fields.flatMap(({ hours, minutes, seconds }) =>
    [0, -1].map(
      (i) => (hours.at(i) ?? 0) * 3600 + (minutes.at(i) ?? 0) * 60 + (seconds.at(i) ?? 0),
    ),
  );
  return { from: Math.min(...times), to: Math.max(...times) + 1 };
}

/** The latest reading that the clock has shown by an instant. It stands still in a repeated hour, so that the ticks stay in order. */
function shownAt(zone: Zone, instant: number): number {
  const { start, offset, cleanFrom } = zone.spanAt(instant);
  if (instant >= cleanFrom) return instant + offset;
  return Math.max(instant + offset, start - 1 + zone.spanAt(start - 1).offset);
}

/** The time that a tick is written as. A tick right at a clock change may stand for a time that the change has skipped. */
function readingOf({ zone, fields }: MoveRules, tick: number): number {
  const shown = shownAt(zone, tick);
  if (tick !== zone.spanAt(tick).start) return shown;
  if (fields.some((one) => nextMatch(one, shown, shown + 1) !== null)) return shown;
  const skipped = tick + zone.spanAt(tick - 1).offset;
  return Math.min(...fields.map((one) => nextMatch(one, skipped, shown) ?? shown));
}

export function movesOf(ticks: TickSource, rules: MoveRules): Moves {
  const { days, zone } = rules;
  const hours = hoursOf(rules.fields);
  const startOf = (day: number): number => firstInstantOf(day * SECONDS_PER_DAY, zone);

  /** The latest time of day of this tick and of the earlier ones that move to the same day. */
  function latestTimeOfDay(reading: number, target: number): number {
    let day = dayOf(reading);
    let latest = reading - day * SECONDS_PER_DAY;
    while (latest < hours.to - 1) {
      const [earlier] = ticks.lastOnes(startOf(days.lastUpTo(target - 1) + 1), startOf(day) - 1, 1);
      if (earlier === undefined) break;
      const its = readingOf(rules, earlier);
      day = dayOf(its);
      if (days.moved(day) === target) latest = Math.max(latest, its - day * SECONDS_PER_DAY);
    }
    return Math.min(latest, hours.to - 1);
  }

  function movedAt(tick: number): number {
    const reading = readingOf(rules, tick);
    const target = days.moved(dayOf(reading));
    const moved = firstInstantOf(target * SECONDS_PER_DAY + latestTimeOfDay(reading, target), zone);
    if (target === dayOf(reading)) return Math.max(tick, moved);
    if (tick < moved || moved < zone.spanAt(moved).cleanTo) return moved;
    // The new day may end with a repeated hour, whose own ticks go first.
    const [own = moved] =
      days.moved(target) === target
        ? ticks.lastOnes(moved, Math.min(tick, startOf(target + 1) - 1), 1)
        : [];
    return own;
  }

  /** Bisects the days that move to the day of the instant, because they may have a tick in each second. */
  function firstAfter(instant: number): number | null {
    const today = dayOf(shownAt(zone, instant));
    const isDue = (tick: number | null): tick is number =>
      tick !== null && movedAt(tick) <= instant;
    let first = ticks.firstFrom(startOf(days.lastUpTo(today - 1) + 1));
    let end: number | undefined;
    while (isDue(first)) {
      end ??= startOf(days.lastUpTo(today) + 1);
      const middle = Math.max(first, Math.floor((first + end) / 2));
      const probe = ticks.firstFrom(middle);
      if (isDue(probe)) first = probe;
      else end = middle;
      first = ticks.firstFrom(first + 1);
    }
    return first;
  }

  return { movedAt, firstAfter };
}

/** The ticks that move to a time which one clock change skips. */
export interface Skipped {
  change: ClockChange;
  periods: readonly Period[];
}

const SKIPS_FROM = dayOfDate(2000, 1, 1) * SECONDS_PER_DAY;
const SKIPS_UNTIL = dayOfDate(2200, 1, 1) * SECONDS_PER_DAY;

/** Usually none, because most clocks change on a Sunday. */
export function skippedTicks(ticks: TickSource, rules: MoveRules, timeZone: string): Skipped[] {
  const { days, zone } = rules;
  return [...changesOf(zone, SKIPS_FROM, SKIPS_UNTIL)].flatMap(([before, after]): Skipped[] => {
    const [gap, shiftSeconds] = [before.end + before.offset, after.offset - before.offset];
    if (shiftSeconds <= 0) return [];
    const target = dayOf(gap);
    const periods: Period[] = [];
    for (let day = days.lastUpTo(target - 1) + 1; day <= days.lastUpTo(target); day++) {
      const begin = gap + (day - target) * SECONDS_PER_DAY;
      const last = firstInstantOf(begin + shiftSeconds - 1, zone);
      const [from] = ticks.firstOnes(firstInstantOf(begin, zone), last, 1);
      if (from !== undefined && readingOf(rules, from) < begin + shiftSeconds)
        periods.push({ from, to: last + 1 });
    }
    if (periods[0] === undefined) return [];
    const missing = periods.reduce(
      (sum, { from, to }) => sum + ticks.countBetween(from, to - 1, Infinity),
      0,
    );
    const reading = timeOfDay(readingOf(rules, periods[0].from));
    const effect = { missing, twice: 0, moved: 0, reading };
    return [{ change: { at: before.end * 1000, timeZone, shiftSeconds, ...effect }, periods }];
  });
}

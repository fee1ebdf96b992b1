/** Times at which a schedule has no ticks. */
import { bisect } from "../../base/bisect.ts";
import { chainStart } from "./combine.ts";
import type { TickSource } from "./tick-source.ts";
import { endOfSearch } from "./walk.ts";
import { firstInstantOf, type Zone } from "./zone.ts";

/** In seconds. `to` is the first one after it. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

/** Both lists are in order, and no two of their periods touch. */
export interface ExcludedTimes {
  /** What the clock of the schedule shows, in seconds since 1970-01-01T00:00:00 on that clock. Dates are here. */
  readonly readings: readonly Period[];
  /** Seconds since the epoch. */
  readonly instants: readonly Period[];
}

export function excludedTimes(o: {
  readings: readonly Period[];
  instants: readonly Period[];
}): ExcludedTimes {
  return { readings: joined(o.readings), instants: joined(o.instants) };
}

/** What any of them excludes. */
export function allTimes(times: readonly ExcludedTimes[]): ExcludedTimes {
  return excludedTimes({
    readings: times.flatMap(({ readings }) => readings),
    instants: times.flatMap(({ instants }) => instants),
  });
}

function joined(periods: readonly Period[]): Period[] {
  const result: Period[] = [];
  for (const period of periods.toSorted((a, b) => a.from - b.from)) {
    const last = result.at(-1);
    if (last === undefined || period.from > last.to) result.push(period);
    else if (period.to > last.to) result[result.length - 1] = { from: last.from, to: period.to };
  }
  return result;
}

/** The first of the periods that is not over at `at`. */
const periodAt = (periods: readonly Period[], at: number): Period | undefined =>
  periods[bisect(periods, ({ to }) => to > at)];

/** An excluded period around `at`, up to the next clock change; undefined if `at` is not excluded. */
function periodAround(all: readonly ExcludedTimes[], zone: Zone, at: number): Period | undefined {
  const { start, end, offset } = zone.spanAt(at);
  for (const { instants, readings } of all) {
    const period = periodAt(instants, at);
    if (period !== undefined && period.from <= at) return period;
    const shown = periodAt(readings, at + offset);
    if (shown !== undefined && shown.from <= at + offset) {
      return { from: Math.max(start, shown.from - offset), to: Math.min(end, shown.to - offset) };
    }
  }
  return undefined;
}

/** When the next excluded period begins, or the clock changes before. `at` is not excluded. */
function beginAfter(all: readonly ExcludedTimes[], zone: Zone, at: number): number {
  const { end, offset } = zone.spanAt(at);
  let begin = end;
  for (const { instants, readings } of all) {
    const shown = periodAt(readings, at + offset)?.from ?? Infinity;
    begin = Math.min(begin, periodAt(instants, at)?.from ?? Infinity, shown - offset);
  }
  return begin;
}

/** Whether a part of the readings from `from` until before `to` is excluded. */
export function excludesAny(
  all: readonly ExcludedTimes[],
  zone: Zone,
  from: number,
  to: number,
): boolean {
  for (const { readings, instants } of all) {
    if ((periodAt(readings, from)?.from ?? Infinity) < to) return true;
    const period =
      instants.length === 0 ? undefined : periodAt(instants, firstInstantOf(from, zone));
    if (period !== undefined && period.from <= firstInstantOf(to - 1, zone)) return true;
  }
  return false;
}

type Part = readonly [from: number, to: number];

/**
 * The ticks of a source that are not excluded by any of `times`. One layer for all: a layer on another asks it for each period.
 *
 * @param chained for `@every`; see withinWindow
 */
export function without(
  source: TickSource,
  times: readonly ExcludedTimes[],
  zone: Zone,
  chained: boolean,
): TickSource {
  const start = (from: number, at: number): number => (chained ? chainStart(source, from, at) : at);

  /** The parts of a range that are not excluded. */
  function* partsOf(from: number, to: number): Generator<Part> {
    let begin = from;
    let at = from;
    while (at <= to) {
      const around = periodAround(times, zone, at);
      if (around !== undefined) {
        if (begin < at) yield [start(from, begin), at - 1];
        begin = around.to;
      }
      at = around?.to ?? beginAfter(times, zone, at);
    }
    if (begin <= to) yield [start(from, begin), to];
  }

  return {
    firstFrom(from) {
      const limit = endOfSearch(from);
      let tick = source.firstFrom(from);
      while (tick !== null && tick < limit) {
        const around = periodAround(times, zone, tick);
        if (around === undefined) return tick;
        tick = source.firstFrom(start(tick + 1, around.to));
      }
      return null;
    },
    firstOnes(from, to, count) {
      const found: number[] = [];
      for (const [begin, end] of partsOf(from, to)) {
        for (const tick of source.firstOnes(begin, end, count - found.length)) found.push(tick);
        if (found.length >= count) break;
      }
      return found;
    },
    // Each look at a LockedCronJob asks for the last one. So this must not begin with the periods of a year.
    lastOnes(from, to, count) {
      const found: number[] = [];
      let end = to;
      while (found.length < count) {
        const ticks = source.lastOnes(from, end, count - found.length);
        if (ticks.length === 0) break;
        for (const tick of ticks) {
          if (tick > end) continue;
          const around = periodAround(times, zone, tick);
          if (around === undefined) found.push(tick);
          end = (around?.from ?? tick) - 1;
        }
      }
      return found;
    },
    countBetween(from, to, limit) {
      let count = 0;
      for (const [begin, end] of partsOf(from, to)) {
        count += source.countBetween(begin, end, limit - count);
        if (count >= limit) return limit;
      }
      return count;
    },
  };
}

/** The offsets of a time zone as spans. In most cases, the span that was found last is the right one again. */
import { MIN_SECOND, SECONDS_PER_DAY, dayOfDate, yearOf } from "./civil.ts";
import {
  tzdbSpelling,
  zoneOfName,
  zoneTable,
  type YearlyChange,
  type YearlyRule,
  type ZoneTable,
} from "./tz-table.ts";

/** A period with one offset. All instants are in seconds. */
export interface Span {
  /** First second of the span. */
  readonly start: number;
  /** First second after it. */
  readonly end: number;
  /** Seconds east of UTC. */
  readonly offset: number;
  /** From here until `cleanTo`, the clock shows each time only once. */
  readonly cleanFrom: number;
  readonly cleanTo: number;
}

export interface Zone {
  /** The span an instant (seconds since the epoch) is in. */
  spanAt(second: number): Span;
}

type ZoneResult = { ok: true; zone: Zone } | { ok: false; message: string };

interface Change {
  readonly at: number;
  readonly offset: number;
}

/** How many years are cached per zone. Each has two or three small objects. */
const MAX_YEARS = 512;

/** By the zone that has the data. Several names can share it. */
const zones = new Map<string, Zone>();

/** Accepts the same names as Kubernetes: those of the tz database in their exact spelling, but no offsets and no `Local`. */
export function loadZone(name: string): ZoneResult {
  const data = zoneOfName(name);
  if (data === undefined) return { ok: false, message: problemOf(name) };
  let zone = zones.get(data);
  if (zone === undefined) {
    zone = zoneFrom(zoneTable(data));
    zones.set(data, zone);
  }
  return { ok: true, zone };
}

function problemOf(name: string): string {
  if (name === "") return "timeZone must not be empty: leave it out for UTC";
  const shown = JSON.stringify(name.length > 64 ? `${name.slice(0, 64)}…` : name);
  if (name.toLowerCase() === "local") {
    return `timeZone must be an explicit name of the tz database such as Europe/Berlin, not ${shown}`;
  }
  const spelling = tzdbSpelling(name);
  return spelling === undefined
    ? `unknown time zone ${shown}: not a name of the tz database such as Europe/Berlin`
    : `unknown time zone ${shown}: names are case-sensitive, did you mean ${spelling}?`;
}

export function zoneFrom({ initial, instants, offsets, rule }: ZoneTable): Zone {
  const listed = instants.map((at, i) => ({ at, offset: offsets[i] ?? initial }));
  const ruleFrom = instants.at(-1) ?? MIN_SECOND;
  const byYear = new Map<number, Span[]>();
  let last: Span = { start: 1, end: 0, offset: 0, cleanFrom: 0, cleanTo: 0 };

  function spansIn(year: number): Span[] {
    const ruled = Math.max(year, yearOf(ruleFrom));
    const later =
      rule === undefined ? [] : [ruled - 1, ruled, ruled + 1].flatMap((y) => changesIn(rule, y));
    const begin = dayOfDate(year, 1, 1) * SECONDS_PER_DAY;
    const end = dayOfDate(year + 1, 1, 1) * SECONDS_PER_DAY;
    return spansOf(initial, [...listed, ...later.filter(({ at }) => at > ruleFrom)]).filter(
      (span) => span.end > begin && span.start < end,
    );
  }

  return {
    spanAt(second) {
      if (second >= last.start && second < last.end) return last;
      const year = yearOf(second);
      const spans = byYear.get(year) ?? spansIn(year);
      if (byYear.size >= MAX_YEARS) byYear.clear();
      byYear.set(year, spans);
      last = spans.find((span) => second < span.end) as Span;
      return last;
    },
  };
}

/** The two changes of a rule in a year, in order. */
export function changesIn(rule: YearlyRule, year: number): Change[] {
  return rule
    .map((change) => ({ at: instantOfChange(change, year), offset: change.offset }))
    .toSorted((a, b) => a.at - b.at);
}

function instantOfChange(c: YearlyChange, year: number): number {
  const first = dayOfDate(year, c.month, 1);
  const weekday = new Date(first * SECONDS_PER_DAY * 1000).getUTCDay();
  let day = first + ((c.weekday - weekday + 7) % 7) + 7 * (c.week - 1);
  while (day >= dayOfDate(year, c.month + 1, 1)) day -= 7;
  return day * SECONDS_PER_DAY + c.time - c.clock;
}

/** The spans between the changes. The first has no start, and the last has no end. */
function spansOf(initial: number, changes: readonly Change[]): Span[] {
  const spans: Span[] = [];
  let start = -Infinity;
  let offset = initial;
  let shiftBefore = 0;
  for (const change of [...changes, { at: Infinity, offset: NaN }]) {
    if (change.offset === offset) continue;
    const shiftAfter = change.at === Infinity ? 0 : Math.abs(change.offset - offset);
    spans.push({
      start,
      end: change.at,
      offset,
      cleanFrom: start + shiftBefore,
      cleanTo: change.at - shiftAfter,
    });
    start = change.at;
    offset = change.offset;
    shiftBefore = shiftAfter;
  }
  return spans;
}

/**
 * When the clock of a zone shows a reading. A time that it skips counts with the offset from before, as RFC 5545 says.
 *
 * @param zone undefined: the reading stays one
 * @param later of a time that it shows twice, take the second
 */
export function instantOf(reading: number, zone: Zone | undefined, later = false): number {
  if (zone === undefined) return reading;
  const before = zone.spanAt(reading - SECONDS_PER_DAY).offset;
  const after = zone.spanAt(reading + SECONDS_PER_DAY).offset;
  if (before === after) return reading - before;
  const fits = (offset: number): boolean => zone.spanAt(reading - offset).offset === offset;
  return reading - (fits(after) && (later || !fits(before)) ? after : before);
}

/** When the clock first shows a reading, or jumps past it. */
export function firstInstantOf(reading: number, zone: Zone): number {
  const instant = instantOf(reading, zone);
  const { start, offset } = zone.spanAt(instant);
  return instant + offset === reading ? instant : start;
}

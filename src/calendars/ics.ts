/** The events of an iCalendar file (RFC 5545). Hostile rules can take minutes, so in-worker.ts reads them in another thread. */
import {
  excludedTimes,
  instantOf,
  type CalendarEvent,
  type Period,
  type Zone,
} from "../domain/schedule/index.ts";
import { describe, type Words } from "./doubts.ts";
import type { Decoded } from "./files.ts";
import {
  all,
  one,
  parameterOf,
  partsOf,
  textOf,
  wrong,
  type Line,
  type Part,
} from "./ics-lines.ts";
import { startsOf } from "./ics-rules.ts";
import { DAY, dayOf, readDuration, readTime, type Time } from "./ics-times.ts";
import { UTC, zonesOf, type Zones } from "./ics-zones.ts";

const YEAR = 366 * DAY;
/** Repetitions count for so long. The operator reads a calendar again after a week. */
const YEARS_BACK = 2;
const YEARS_AHEAD = 10;
const MAX_TIMES = 10_000;
/** A clock change can turn a short event round, so that it ends before it begins. In seconds. */
const MAX_TURN = 2 * 3600;

/** Without a zone it is a date, or a time on any clock. Then `at` is a reading. */
interface Moment extends Time {
  readonly zone: Zone | undefined;
  readonly at: number;
}

interface Span extends Period {
  readonly zone: Zone | undefined;
}

interface File {
  readonly zones: Zones;
  readonly range: Period;
}

/**
 * An all-day event excludes its days. Any other event excludes its time.
 *
 * @param now in ms
 * @throws Error for a text that cannot be read: see `wrong`
 */
export function readIcs({ text, isGuessed }: Decoded, now: number): CalendarEvent[] {
  const parts = partsOf(text);
  const range = { from: now / 1000 - YEARS_BACK * YEAR, to: now / 1000 + YEARS_AHEAD * YEAR };
  const file = { zones: zonesOf(parts, range.to + YEAR), range };
  const events: CalendarEvent[] = [];
  let count = 0;
  for (const { series, changes } of familiesOf(parts)) {
    const moved = changes.flatMap((change) => all(change, "RECURRENCE-ID"));
    for (const part of series === undefined ? changes : [series, ...changes]) {
      const isCancelled = all(part, "STATUS").at(-1)?.value.toUpperCase() === "CANCELLED";
      const found = isCancelled ? [] : spansOf(part, file, part === series ? moved : [], series);
      // By RFC 5545, an event without an end takes no time. Reminders are like that.
      const spans = found.filter(({ from, to }) => to > from);
      count += spans.filter(({ from, to }) => to >= dayOf(range.from) && from <= range.to).length;
      if (count > MAX_TIMES) {
        throw wrong(
          part.begin,
          `with this event, it has more than ${MAX_TIMES} times. Write fewer and longer events`,
        );
      }
      const periods = (isReading: boolean): Period[] =>
        spans.flatMap(({ from, to, zone }) =>
          (zone === undefined) === isReading ? { from, to } : [],
        );
      const times = excludedTimes({ readings: periods(true), instants: periods(false) });
      const until = 1000 * found.reduce((last, { from }) => Math.max(last, from), 0);
      const isInstant = spans.length === 0 && found.length > 0;
      const mistake = part.lines.find(({ hasMistake }) => hasMistake);
      events.push({
        ...describe(wordsOf(part, series), isGuessed),
        ...(mistake && { doubt: { kind: "mistake" as const, line: mistake.number } }),
        ...(isInstant && { doubt: { kind: "instant" as const, until } }),
        times,
      });
    }
  }
  if (events.length === 0) throw new Error("it has no events");
  return events;
}

/** Each event, with the entries that change single times of it. A file may have only those. */
function familiesOf(parts: readonly Part[]): { series: Part | undefined; changes: Part[] }[] {
  const families = new Map<string | Part, { series?: Part; changes: Map<string, Part> }>();
  const sequenceOf = (part: Part | undefined): number =>
    Number(part && all(part, "SEQUENCE")[0]?.value) || 0;
  for (const part of parts.filter(({ kind }) => kind === "VEVENT")) {
    const [uid] = all(part, "UID");
    const family = families.get(uid?.value ?? part) ?? { changes: new Map<string, Part>() };
    families.set(uid?.value ?? part, family);
    const id = one(part, "RECURRENCE-ID");
    if (id === undefined) {
      if (family.series !== undefined) {
        const other = family.series.begin.number;
        throw wrong(
          uid ?? part.begin,
          `the event of line ${other} has the same UID. Give each a different one`,
        );
      }
      family.series = part;
    } else if (parameterOf(id, "RANGE") !== undefined) {
      throw wrong(
        id,
        "RANGE is not supported. End the series, and write a new one for the later dates",
      );
    } else if (sequenceOf(part) >= sequenceOf(family.changes.get(id.value))) {
      family.changes.set(id.value, part);
    }
  }
  return [...families.values()].map(({ series, changes }) => ({
    series,
    changes: [...changes.values()],
  }));
}

/** A changed time has the words of its series, unless it has its own. */
function wordsOf(part: Part, series: Part | undefined): Words {
  const values = (name: string): string[] => {
    const own = all(part, name);
    return (own.length > 0 || series === undefined ? own : all(series, name)).map(
      ({ value }) => value,
    );
  };
  const categories = values("CATEGORIES").flatMap((list) => list.split(/(?<!\\),/));
  return {
    name: textOf(values("SUMMARY")[0] ?? ""),
    kinds: [...categories, ...values("X-APPLE-SPECIAL-DAY")].map(textOf),
    description: textOf(values("DESCRIPTION")[0] ?? ""),
  };
}

/** @param start of the event. Its zone is that of other times without one */
function momentOf(line: Line, text: string, { zones }: File, start?: Moment): Moment {
  const time = readTime(line, text);
  if (time.isDate || parameterOf(line, "VALUE")?.toUpperCase() === "DATE") {
    const reading = dayOf(time.reading);
    return { reading, at: reading, isDate: true, isUtc: false, zone: undefined };
  }
  const zone = time.isUtc ? UTC : (zones.named(line) ?? start?.zone ?? zones.implied(line));
  return { ...time, zone, at: instantOf(time.reading, zone) };
}

const valuesOf = ({ value }: Line): string[] =>
  value.split(/[,;]/).filter((text) => text.trim() !== "");

/** @param moved the times of this series that other entries replace */
function spansOf(part: Part, file: File, moved: readonly Line[], series: Part | undefined): Span[] {
  const begin = one(part, "DTSTART") ?? one(part, "RECURRENCE-ID");
  if (begin === undefined) {
    throw wrong(
      part.begin,
      "this event has no DTSTART. Add a line such as DTSTART;VALUE=DATE:20271224",
    );
  }
  const start = momentOf(begin, begin.value, file);
  const end = one(part, "DTEND") ?? one(part, "DURATION");
  const length = lengthOf(start, end, end?.value ?? "", file);
  const range = { from: file.range.from - Math.max(0, length), to: file.range.to };
  const startsBy = (rule: Line): number[] =>
    startsOf(rule, start, start.zone, range).filter(
      (at) => at + length >= dayOf(file.range.from) && at <= range.to,
    );
  // Some programs copy the rule of a series into the entry that changes one time of it.
  const isChange = series !== undefined && part !== series;
  const rules = isChange ? [] : all(part, "RRULE");
  const starts = rules.length === 0 ? [start.at] : new Set(rules.flatMap(startsBy));
  const spans = [...starts].map((from): Span => ({ from, to: from + length, zone: start.zone }));
  for (const line of isChange ? [] : all(part, "RDATE")) {
    for (const text of valuesOf(line)) spans.push(listedSpan(line, text, start, length, file));
  }

  const gone = { days: new Set<number>(), starts: new Set(all(part, "EXRULE").flatMap(startsBy)) };
  for (const line of isChange ? [] : [...all(part, "EXDATE"), ...moved]) {
    for (const text of valuesOf(line)) {
      const { reading, at, isDate } = momentOf(line, text, file, start);
      if (isDate || start.isDate) gone.days.add(dayOf(reading));
      else gone.starts.add(at);
    }
  }
  const isGone = ({ from, zone }: Span): boolean =>
    gone.starts.has(from) ||
    (gone.days.size > 0 && gone.days.has(dayOf(from + (zone?.spanAt(from).offset ?? 0))));
  return spans.filter((span) => !isGone(span));
}

/** One value of RDATE: a date, a time, or a time with its own end. */
function listedSpan(line: Line, text: string, start: Moment, length: number, file: File): Span {
  const [first = "", end] = text.split("/");
  const own = momentOf(line, first, file, start);
  if (end !== undefined) {
    return { from: own.at, to: own.at + lengthOf(own, line, end, file), zone: own.zone };
  }
  if (!own.isDate && !start.isDate) return { from: own.at, to: own.at + length, zone: own.zone };
  const timeOfDay = start.reading - dayOf(start.reading);
  const from = instantOf(dayOf(own.reading) + timeOfDay, start.zone);
  return { from, to: from + length, zone: start.zone };
}

/** @param text the end or the duration in `line` */
function lengthOf(start: Moment, line: Line | undefined, text: string, file: File): number {
  if (line === undefined) return start.isDate ? DAY : 0;
  const length = endOf(start, line, text, file) - start.at;
  if (length < -MAX_TURN)
    throw wrong(line, `the event ends before it begins. Correct its ${line.name}`);
  return start.isDate ? Math.max(DAY, dayOf(length)) : length;
}

function endOf(start: Moment, line: Line, text: string, file: File): number {
  if (line.name === "DURATION" || /^\s*[+-]?P/i.test(text)) {
    const { days, seconds } = readDuration(line, text);
    return instantOf(start.reading + days * DAY, start.zone) + seconds;
  }
  const { reading, zone = start.zone } = momentOf(line, text, file, start);
  if (start.isDate) return reading;
  const at = instantOf(reading, zone);
  return at > start.at ? at : instantOf(reading, zone, true);
}

/** RRULE, by rrule-temporal. It gets readings as if they were UTC: with a zone, each time would cost it many times more. */
import { RRuleTemporal } from "rrule-temporal";
import { instantOf, type Period, type Zone } from "../domain/schedule/index.ts";
import { wrong, type Line } from "./ics-lines.ts";
import { DAY, dayOf, readTime, type Time } from "./ics-times.ts";

/** Enough for each day of a hundred years. */
const MAX_STEPS = 40_000;

type Check = readonly [isRight: (item: string) => boolean, wanted: string];

const WEEKDAY = "(?:MO|TU|WE|TH|FR|SA|SU)";
const like = (pattern: string, wanted: string): Check => {
  const whole = new RegExp(`^(?:${pattern})$`);
  return [(item) => whole.test(item), wanted];
};
const within = (min: number, max: number): Check => [
  (item) =>
    /^[+-]?\d+$/.test(item) &&
    Number(item) >= min &&
    Number(item) <= max &&
    (min === 0 || Number(item) !== 0),
  `numbers from ${min} to ${max}${min < 0 ? ", without 0" : ""}`,
];
const POSITIVE = like(String.raw`0*[1-9]\d{0,8}`, "a number from 1 on");

/** The library passes over a part that it does not know, and over a number that is too large. The rule then has other days. */
const PARTS: ReadonlyMap<string, Check> = new Map([
  ["FREQ", like("(?:YEAR|MONTH|WEEK|DAI|HOUR|MINUTE|SECOND)LY", "a word such as YEARLY or DAILY")],
  ["INTERVAL", POSITIVE],
  ["COUNT", POSITIVE],
  ["BYSECOND", within(0, 60)],
  ["BYMINUTE", within(0, 59)],
  ["BYHOUR", within(0, 23)],
  ["BYDAY", like(`(?:[+-]?(?:0?[1-9]|[1-4]\\d|5[0-3]))?${WEEKDAY}`, "days such as MO or -1FR")],
  ["BYMONTHDAY", within(-31, 31)],
  ["BYYEARDAY", within(-366, 366)],
  ["BYWEEKNO", within(-53, 53)],
  ["BYMONTH", within(1, 12)],
  ["BYSETPOS", within(-366, 366)],
  ["WKST", like(WEEKDAY, "a day such as MO")],
  ["RSCALE", like("[A-Z-]+", "a name such as CHINESE")],
  ["SKIP", like("OMIT|BACKWARD|FORWARD", "OMIT, BACKWARD or FORWARD")],
]);
/** Other calendars have a thirteenth month, or leap months. */
const OTHER_MONTHS = like("(?:0?[1-9]|1[0-3])L?", "months such as 5 or 5L");

const MONTHS = "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".split(" ");

/** An item as RFC 5545 writes it: 2 for +2, 02, 2.0 and 2nd, and 3 for March. */
function plainItem(name: string, item: string): string {
  // In BYDAY, 2TH is the second Thursday.
  if (name === "BYDAY") return item;
  const month = name === "BYMONTH" ? MONTHS.indexOf(item.slice(0, 3)) + 1 : 0;
  if (month > 0) return String(month);
  const [, number] = /^([+-]?\d+)(?:\.0*|ST|ND|RD|TH|X)?$/.exec(item) ?? [];
  return number === undefined ? item : String(Number(number));
}

/** The items of one part. A number that names no day selects none, so it only needs a warning beside others. 0 stands for "not set". */
function itemsOf(line: Line, name: string, value: string, [isRight, wanted]: Check): string[] {
  const written = value.split(",").filter((item) => item !== "");
  const items = [...new Set(written.map((item) => plainItem(name, item)))];
  const [right, others] = [items.filter(isRight), items.filter((item) => !isRight(item))];
  const selectsNothing = (item: string): boolean =>
    /^BY(?!DAY)/.test(name) && /^-?\d+$/.test(item) && (right.length > 0 || item === "0");
  if (!others.every(selectsNothing)) throw wrong(line, `${name} of ${line.name} needs ${wanted}`);
  if (others.length > 0) line.hasMistake = true;
  return right;
}

/** @param isDate the rule repeats whole days. RFC 5545 then ignores its times of day */
function readRule(
  line: Line,
  isDate: boolean,
): { parts: Map<string, string>; until: Time | undefined } {
  const text = line.value
    .toUpperCase()
    .replaceAll(/\s|\\N/g, "")
    .replace(/^RRULE:/, "")
    .replace("BYWEEKDAY=", "BYDAY=");
  const parts = new Map<string, string>();
  let until: Time | undefined;
  for (const part of text.split(";")) {
    const [name = "", value = ""] = part.replace(/,+$/, "").split("=");
    if (/^(?:$|X-|DTSTART|VALUE$|TZID$)/.test(name) || part === `${name}=`) continue;
    if (isDate && /^BY(?:HOUR|MINUTE|SECOND)$/.test(name)) continue;
    if (name === "UNTIL") {
      until = readTime(line, value.replace(/\.\d{3}/, ""));
      continue;
    }
    const check = name === "BYMONTH" && text.includes("RSCALE=") ? OTHER_MONTHS : PARTS.get(name);
    if (check === undefined || !part.includes("=")) {
      throw wrong(
        line,
        `${line.name} has an unknown part. Use UNTIL, ${[...PARTS.keys()].join(", ")}`,
      );
    }
    const items = itemsOf(line, name, value, check).join();
    if (items === "") continue;
    if ((parts.get(name) ?? items) !== items) {
      throw wrong(line, `${line.name} has ${name} twice. Keep one of them`);
    }
    parts.set(name, items);
  }
  if (!parts.has("FREQ")) throw wrong(line, `${line.name} needs FREQ, such as FREQ=YEARLY`);
  return { parts, until };
}

/**
 * When the events of a rule begin, in `range` and up to a day around it.
 *
 * @param zone undefined: the results are readings
 */
export function startsOf(line: Line, start: Time, zone: Zone | undefined, range: Period): number[] {
  const { parts, until } = readRule(line, start.isDate);
  const last = until === undefined ? Infinity : lastOf(until, start, zone);
  const rule = [...parts].map((part) => part.join("=")).join(";");
  // "Every five hours" counts hours that pass, also when the clock changes.
  const isElapsed = /FREQ=(?:HOUR|MINUTE|SECOND)LY/.test(rule) && !rule.includes("BY");
  const first = isElapsed ? instantOf(start.reading, zone) : start.reading;
  const stamp = new Date(first * 1000).toISOString().replaceAll(/[-:]|\.000/g, "");
  const [from, to] = [range.from - DAY, Math.min(range.to, last) + DAY];
  if (to < from) return [];
  try {
    return new RRuleTemporal({
      rruleString: `DTSTART:${stamp}\nRRULE:${rule}`,
      maxIterations: MAX_STEPS,
    })
      .between(new Date(from * 1000), new Date(to * 1000), true)
      .map(({ epochMilliseconds }) =>
        instantOf(epochMilliseconds / 1000, isElapsed ? undefined : zone),
      )
      .map((at) => (start.isDate ? dayOf(at) : at))
      .filter((at) => at <= last);
  } catch (error) {
    const isLong = error instanceof Error && error.message.startsWith("Maximum");
    const why = isLong
      ? "repeats too often. Write longer events, or end it with UNTIL"
      : "has parts that do not go together. Write the dates with RDATE instead";
    throw wrong(line, `${line.name} ${why}`);
  }
}

function lastOf(until: Time, start: Time, zone: Zone | undefined): number {
  if (start.isDate) {
    // East of Greenwich, the first day begins on the day before in UTC.
    const isFirstDay = until.isUtc && until.reading > start.reading - DAY;
    return Math.max(dayOf(until.reading), isFirstDay ? start.reading : -Infinity);
  }
  if (until.isUtc) return until.reading;
  return instantOf(until.isDate ? until.reading + DAY - 1 : until.reading, zone);
}

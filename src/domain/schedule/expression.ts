/**
 * Cron expressions, exactly as robfig/cron v3.0.1 reads them with `ParseStandard` or with a seconds field. Its quirks:
 *   - `?` is the same as `*`, and `N/step` continues to the maximum of the field.
 *   - Text after `*-` is ignored, and a field of only commas matches nothing.
 *   - Numbers may have a plus sign and leading zeros. Unicode spaces separate fields.
 *   - Macros and `@every` must be in lower case.
 *
 * `L` (the last day of the month) and `FRI#3` (the third Friday) are not in robfig/cron, nor are `@at` and `@manual`.
 */
import { delaySeconds, parseGoDuration } from "./duration.ts";
import { parseInstant } from "./rfc3339.ts";
import { firstInstantOf, type Zone } from "./zone.ts";

/** The numbers that match, in order. */
export interface CronFields {
  readonly seconds: readonly number[];
  readonly minutes: readonly number[];
  readonly hours: readonly number[];
  readonly daysOfMonth: readonly number[];
  readonly months: readonly number[];
  /** 0 = Sunday. */
  readonly weekdays: readonly number[];
  /** `L`: the last day of each month matches. */
  readonly lastDay: boolean;
  /** `n#k`: the k-th weekday n of each month matches. */
  readonly nthWeekdays: readonly { weekday: number; nth: number }[];
  /**
   * True when both day fields are restricted. Then a day matches when ONE of them does. A star with a step above 1 is a
   * restriction, as in robfig/cron.
   */
  readonly eitherDay: boolean;
}

/** Fields, the interval of `@every`, or the times of `@at` and `@manual` in seconds. `subMinute`: two runs can be in the same minute. */
export type Expression =
  | { fields: CronFields; intervalSeconds: null; subMinute: boolean }
  | { fields: null; intervalSeconds: number; subMinute: boolean }
  | { fields: null; intervalSeconds: null; subMinute: boolean; times: readonly number[] };

/** true: six fields, seconds first. false: five fields. "auto": both are allowed. */
export type SecondsField = boolean | "auto";

export interface Bounds {
  readonly label: string;
  readonly min: number;
  readonly max: number;
  readonly names: readonly string[];
}

const SECOND: Bounds = { label: "second", min: 0, max: 59, names: [] };
const MINUTE: Bounds = { label: "minute", min: 0, max: 59, names: [] };
const HOUR: Bounds = { label: "hour", min: 0, max: 23, names: [] };
const DAY_OF_MONTH: Bounds = { label: "day of month", min: 1, max: 31, names: [] };
const MONTH: Bounds = {
  label: "month",
  min: 1,
  max: 12,
  names: ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"],
};
export const DAY_OF_WEEK: Bounds = {
  label: "day of week",
  min: 0,
  max: 6,
  names: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"],
};

const STANDARD = [MINUTE, HOUR, DAY_OF_MONTH, MONTH, DAY_OF_WEEK];
const WITH_SECONDS = [SECOND, ...STANDARD];

const MACROS: ReadonlyMap<string, string> = new Map([
  ["@yearly", "0 0 1 1 *"],
  ["@annually", "0 0 1 1 *"],
  ["@monthly", "0 0 1 * *"],
  ["@weekly", "0 0 * * 0"],
  ["@daily", "0 0 * * *"],
  ["@midnight", "0 0 * * *"],
  ["@hourly", "0 * * * *"],
]);
const EVERY = "@every ";
const AT = "@at ";
export const MANUAL = "@manual";

/** More than any sensible expression needs. It limits the work for a hostile one. */
export const MAX_LENGTH = 4096;

/** Go's unicode.IsSpace, which differs from JavaScript's \s by U+0085 and U+FEFF. */
const SPACES = /[\t-\r \u0085\u00A0\u1680\u2000-\u200A\u2028\u2029\u202F\u205F\u3000]+/u;

const INTEGER = /^[+-]?\d+$/;
const MAX_INT64 = 9_223_372_036_854_775_807n;

/** What is wrong with an expression. */
export class Refused extends Error {}

/**
 * @param zone of an `@at` without an offset. Default: UTC
 * @throws Refused
 */
export function parseExpression(text: string, withSeconds: SecondsField, zone?: Zone): Expression {
  if (text === "") throw new Refused("schedule is empty");
  if (text.length > MAX_LENGTH) {
    throw new Refused(`schedule is longer than ${MAX_LENGTH} characters`);
  }
  // Kubernetes refuses these letters at any place.
  if (text.includes("TZ")) {
    throw new Refused("cannot use TZ or CRON_TZ in schedule, use the timeZone field instead");
  }
  if (text.startsWith(AT)) return readAt(text, zone);
  if (text.startsWith("@")) return readDescriptor(text);
  const parts = splitFields(text);
  const layout = layoutOf(parts, withSeconds);
  if (parts.length !== layout.length) {
    const names = layout.map((bounds) => bounds.label).join(", ");
    const also = withSeconds === "auto" ? ", or six with the second first" : "";
    throw new Refused(
      `expected exactly ${layout.length} fields (${names})${also}, found ${parts.length}: ${quote(text)}`,
    );
  }
  const subMinute = layout === WITH_SECONDS;
  return { fields: readFields(parts, subMinute), intervalSeconds: null, subMinute };
}

export function splitFields(text: string): string[] {
  return text.split(SPACES).filter((part) => part !== "");
}

/** The bounds of each field of an expression. */
export function layoutOf(parts: readonly string[], withSeconds: SecondsField): readonly Bounds[] {
  const six = withSeconds === "auto" ? parts.length === WITH_SECONDS.length : withSeconds;
  return six ? WITH_SECONDS : STANDARD;
}

function readDescriptor(text: string): Expression {
  const macro = MACROS.get(text);
  if (macro !== undefined) {
    return { fields: readFields(macro.split(" "), false), intervalSeconds: null, subMinute: false };
  }
  if (text === MANUAL) return { fields: null, intervalSeconds: null, subMinute: false, times: [] };
  if (!text.startsWith(EVERY)) {
    throw new Refused(
      `unrecognized descriptor ${quote(text)} (known: ${[...MACROS.keys()].join(", ")}, @every <duration>, @at <time>, ${MANUAL})`,
    );
  }
  const duration = parseGoDuration(text.slice(EVERY.length));
  if (!duration.ok) throw new Refused(`duration of ${quote(text)} ${duration.message}`);
  const intervalSeconds = delaySeconds(duration.nanos);
  return { fields: null, intervalSeconds, subMinute: intervalSeconds < 60 };
}

export const LOCAL_AT = /^@at (\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d)?$/;

function readAt(text: string, zone: Zone | undefined): Expression {
  const [, date, clock, seconds = ":00"] = LOCAL_AT.exec(text) ?? [];
  const timestamp = date === undefined ? text.slice(AT.length) : `${date}T${clock}${seconds}Z`;
  const written = (parseInstant(timestamp) ?? NaN) / 1000;
  if (!Number.isInteger(written)) {
    throw new Refused(
      `${quote(text)} has no valid time. Write a date that exists and whole seconds, such as @at 2027-01-04 06:00 or @at 2027-01-04T06:00:00Z`,
    );
  }
  const second = date === undefined || zone === undefined ? written : firstInstantOf(written, zone);
  return { fields: null, intervalSeconds: null, subMinute: second % 60 !== 0, times: [second] };
}

function readFields(parts: readonly string[], withSeconds: boolean): CronFields {
  const all = withSeconds ? parts : ["0", ...parts];
  const [second = "", minute = "", hour = "", dom = "", month = "", dow = ""] = all;
  // From left to right, so that an error names the first wrong field.
  const seconds = readField(second, SECOND).values;
  const minutes = readField(minute, MINUTE).values;
  const hours = readField(hour, HOUR).values;
  const days = readField(dom, DAY_OF_MONTH);
  const months = readField(month, MONTH).values;
  const weekdays = readField(dow, DAY_OF_WEEK);
  return {
    seconds,
    minutes,
    hours,
    daysOfMonth: days.values,
    months,
    weekdays: weekdays.values,
    lastDay: days.lastDay,
    nthWeekdays: weekdays.nthWeekdays,
    eitherDay: !days.star && !weekdays.star,
  };
}

/** One field: ranges with commas between them. Empty ranges are ignored. */
function readField(field: string, bounds: Bounds) {
  const values = new Set<number>();
  const nthWeekdays: { weekday: number; nth: number }[] = [];
  let star = false;
  let lastDay = false;
  for (const range of field.split(",")) {
    if (range === "L" && bounds === DAY_OF_MONTH) lastDay = true;
    else if (range.includes("#") && bounds === DAY_OF_WEEK) nthWeekdays.push(readNth(range));
    else if (range !== "" && readRange(range, bounds, values)) star = true;
  }
  return { values: [...values].toSorted((a, b) => a - b), star, lastDay, nthWeekdays };
}

/** `5#3` or `FRI#3`. */
function readNth(range: string): { weekday: number; nth: number } {
  const [day = "", count = ""] = range.split(/#(.*)/s);
  const weekday = readNumberOrName(day, range, DAY_OF_WEEK);
  if (weekday > DAY_OF_WEEK.max || !/^[1-5]$/.test(count)) {
    throw refusal("expected a weekday, # and 1 to 5, such as FRI#3", range, DAY_OF_WEEK);
  }
  return { weekday, nth: Number(count) };
}

/** Adds the values of `*`, `a` or `a-b`, with or without `/step`. Returns whether it counts as a star. */
function readRange(range: string, bounds: Bounds, values: Set<number>): boolean {
  const [span = "", stepText, ...moreSlashes] = range.split("/");
  const [low = "", high, ...moreHyphens] = span.split("-");
  const star = low === "*" || low === "?";
  let start = bounds.min;
  let end = bounds.max;
  let step = 1;
  if (!star) {
    start = readNumberOrName(low, range, bounds);
    if (moreHyphens.length > 0) throw refusal("too many hyphens", range, bounds);
    end = high === undefined ? start : readNumberOrName(high, range, bounds);
  }
  if (moreSlashes.length > 0) throw refusal("too many slashes", range, bounds);
  if (stepText !== undefined) {
    step = readNumber(stepText, range, bounds);
    if (high === undefined) end = bounds.max;
  }
  if (start < bounds.min)
    throw refusal(`${start} is below the minimum ${bounds.min}`, range, bounds);
  if (end > bounds.max) {
    const sunday = bounds.max === 6 && end === 7 ? " (Sunday is 0)" : "";
    throw refusal(`${end} is above the maximum ${bounds.max}${sunday}`, range, bounds);
  }
  if (start > end)
    throw refusal(`the range begins at ${start} beyond its end ${end}`, range, bounds);
  if (step === 0) throw refusal("the step must be a positive number", range, bounds);
  for (let value = start; value <= end; value += step) values.add(value);
  return star && step === 1;
}

export function readNumberOrName(text: string, range: string, bounds: Bounds): number {
  // Go turns U+0130 into a plain i, and JavaScript does not.
  const index = bounds.names.indexOf(text.replaceAll("\u0130", "i").toLowerCase());
  return index >= 0 ? index + bounds.min : readNumber(text, range, bounds);
}

export function readNumber(text: string, range: string, bounds: Bounds): number {
  if (!INTEGER.test(text)) {
    const { message } = refusal(`${quote(text)} is not a number`, range, bounds);
    throw new Refused(`${message}${adviceOn(text, bounds)}`);
  }
  const value = BigInt(text);
  if (value > MAX_INT64) throw refusal(`${quote(text)} is too large`, range, bounds);
  if (value < 0n) throw refusal(`negative number ${quote(text)}`, range, bounds);
  return Number(value);
}

/** What a person may have meant by a text that is no number. */
function adviceOn(text: string, bounds: Bounds): string {
  const [, day] = (bounds === DAY_OF_MONTH && /^(L|\d+)W$/.exec(text.toUpperCase())) || [];
  if (day === "L")
    return ". For the last business day, write L, and set businessDays: {roll: Preceding}";
  if (day !== undefined) {
    return `. There is no nearest weekday. Write ${day}, and set businessDays: {roll: Following} for the next business day, or Preceding for the one before`;
  }
  if (bounds === DAY_OF_MONTH && /^l/i.test(text)) return ". L stands alone, as a capital letter";
  if (bounds === DAY_OF_WEEK && /l$/i.test(text)) {
    return ". L works only as the day of the month. For the last Friday, write it there, and set businessDays: {roll: Preceding, weekdays: FRI}";
  }
  const name = bounds.names.find((each) => text.toLowerCase().startsWith(each));
  return name === undefined ? "" : `. Write ${name.toUpperCase()}`;
}

export function refusal(what: string, range: string, bounds: Bounds): Refused {
  const where = `${bounds.label} (${bounds.min}-${bounds.max})`;
  return new Refused(`${what} in ${where}: ${quote(range)}`);
}

function quote(text: string): string {
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text);
}

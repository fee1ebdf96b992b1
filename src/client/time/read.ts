/** The one reader of the times that people type, for the commands and the page. */
import { quote } from "../../base/text.ts";
import { Refusal, refusalOf } from "../../domain/requests/change.ts";
import { typedTime } from "../../domain/schedule/at-advice.ts";
import { dayOf, dayOfDate, SECONDS_PER_DAY } from "../../domain/schedule/civil.ts";
import { readDates } from "../../domain/schedule/dates.ts";
import { formatInstant, parseInstant } from "../../domain/schedule/rfc3339.ts";
import { firstInstantOf, instantOf, loadZone, type Zone } from "../../domain/schedule/zone.ts";

/** Both ends are included, ms. They are equal for a time. */
export interface TypedSpan {
  from: number;
  to: number;
}

/** What a text without an offset is relative to. */
export interface ZonedNow {
  /** undefined if it is not known. */
  timeZone: string | undefined;
  now: number;
}

export const TIME_FORMS =
  "2027-01, 2027-01-31, 2027-01-31T06:00, 2027-01-31T06:00+01:00, today, yesterday, tomorrow or now";

const DAYS_FROM_TODAY: ReadonlyMap<string, number> = new Map([
  ["yesterday", -1],
  ["today", 0],
  ["tomorrow", 1],
]);

/** The instant of a text that needs no zone; null for any other. */
export function instantIn(text: string, now: number): number | null {
  const { reading, offset } = typedTime(text) ?? {};
  if (text.trim().toLowerCase() === "now") return now;
  return parseInstant(text.trim()) ?? (hasClock(text) ? parseInstant(`${reading}${offset}`) : null);
}

const hasClock = (text: string): boolean => /\d[T ]\d/i.test(text);

/**
 * @param field the flag or the label, for a message
 * @throws Refusal with the choices, if the text has no meaning or several
 */
export function readTypedTime(field: string, text: string, { timeZone, now }: ZonedNow): TypedSpan {
  const exact = instantIn(text, now);
  if (exact !== null) return { from: exact, to: exact };
  const refusal = (why: string): Refusal => new Refusal(`${field}: ${quote(text)} ${why}`);
  const loaded = loadZone(timeZone ?? "");
  if (!loaded.ok) {
    const example = formatInstant(readTypedTime(field, text, { timeZone: "UTC", now }).from);
    throw refusal(
      `needs the time zone of a job, and none is known. Write a time with an offset, such as ${example}`,
    );
  }
  const { zone } = loaded;
  const days = daysIn(
    text.trim().toLowerCase(),
    dayOf(now / 1000 + zone.spanAt(now / 1000).offset),
  );
  const startOf = (day: number): number => 1000 * firstInstantOf(day * SECONDS_PER_DAY, zone);
  if (days !== undefined) return { from: startOf(days.first), to: startOf(days.next) - 1 };
  const { reading, offset } = typedTime(text) ?? {};
  const wall = offset === undefined && hasClock(text) ? parseInstant(`${reading}Z`) : null;
  if (wall === null) throw refusal(mistakeIn(text.trim()));
  const [first, second] = instantsAt(wall / 1000, zone);
  const shown = (at: number): string => formatInstant(at * 1000, zone.spanAt(at).offset);
  if (first === undefined) {
    const change = firstInstantOf(wall / 1000, zone);
    throw refusal(
      `does not exist in ${timeZone}, because the clocks skip it. Write ${shown(change - 1)} for just before the change, or ${shown(change)}`,
    );
  }
  if (second !== undefined)
    throw refusal(
      `occurs twice in ${timeZone}, because the clocks go back. Write ${shown(first)} for the first, or ${shown(second)}`,
    );
  return { from: first * 1000, to: first * 1000 };
}

/** The message of `readTypedTime`; undefined if it reads the text. */
export const timeProblem = (field: string, text: string, clock: ZonedNow): string | undefined =>
  refusalOf(() => readTypedTime(field, text, clock));

/** The time itself, or the first instant after a day or a month. */
export const endOfTyped = ({ from, to }: TypedSpan): number => (from === to ? to : to + 1);

/** It is meant as a time, valid or not, and so not as a name. */
export const looksLikeTime = (text: string): boolean =>
  /^\s*\d+[-/.]\d/.test(text) || timeProblem("", text, { timeZone: "UTC", now: 0 }) === undefined;

/** Days count from 1970-01-01. */
function daysIn(text: string, today: number): { first: number; next: number } | undefined {
  const ahead = DAYS_FROM_TODAY.get(text);
  if (ahead !== undefined) return { first: today + ahead, next: today + ahead + 1 };
  const [, year, month, day] = /^(\d{4})-(\d\d)(-\d\d)?$/.exec(text) ?? [];
  const begin = parseInstant(`${year}-${month}${day ?? "-01"}T00:00:00Z`);
  if (begin === null) return undefined;
  const first = dayOf(begin / 1000);
  return {
    first,
    next: day === undefined ? dayOfDate(Number(year), Number(month) + 1, 1) : first + 1,
  };
}

/** When the clocks of a zone show a reading: never, once or twice. Seconds. */
export function instantsAt(reading: number, zone: Zone): number[] {
  const instants = new Set([false, true].map((later) => instantOf(reading, zone, later)));
  return [...instants].filter((at) => at + zone.spanAt(at).offset === reading);
}

function mistakeIn(text: string): string {
  const [, a = "", b = "", c = "", rest = ""] =
    /^(\d{1,4})[-/.](\d\d?)[-/.](\d{1,4})([T ][\d:Z+-]+)?$/i.exec(text) ?? [];
  const orders =
    a.length === 4
      ? [[a, b, c]]
      : [
          [c, b, a],
          [c, a, b],
        ];
  const dates = new Set(
    orders.map((parts) => parts.map((part) => part.padStart(2, "0")).join("-")),
  );
  const choices = [...dates].filter(
    (date) => readDates(date) !== undefined && !text.startsWith(date),
  );
  const inWords = (date: string): string =>
    `${date}${rest.replace(" ", "T")} for ${new Date(date).toUTCString().slice(5, 11).replace(/^0/, "")}`;
  return choices.length === 0
    ? `is not a time, or does not exist. Write it like ${TIME_FORMS}`
    : `is not written as year-month-day. Write ${choices.map(inWords).join(", or ")}`;
}

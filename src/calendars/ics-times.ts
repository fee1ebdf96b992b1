/** Dates, times and durations of an iCalendar file. All are in seconds. */
import { dayOfDate, SECONDS_PER_DAY } from "../domain/schedule/index.ts";
import { parameterOf, wrong, type Line } from "./ics-lines.ts";

export const DAY = SECONDS_PER_DAY;

export interface Time {
  /** What a clock shows, since 1970-01-01T00:00:00 on that clock. */
  readonly reading: number;
  readonly isDate: boolean;
  readonly isUtc: boolean;
}

const TIME = /^(\d{4})(\d\d)(\d\d)(?:T(\d\d)(\d\d)(\d\d)(Z)?)?Z?$/;
/** With VALUE=DATE, what follows a date says nothing, unless it is a second date or makes the number longer. */
const DATE = /^(\d{4})(\d\d)(\d\d)(?:\d{6})?(?!\d|.*\d{8})/;

/** @param text one value of the line */
export function readTime(line: Line, text: string): Time {
  const plain = text.replaceAll(/\s/g, "").toUpperCase();
  const isDate = parameterOf(line, "VALUE")?.toUpperCase() === "DATE";
  const match = isDate && !/^\d{8}T240000/.test(plain) ? DATE.exec(plain) : TIME.exec(plain);
  if (match === null) {
    throw wrong(
      line,
      `${line.name} needs a date such as 20271224, or a time such as 20271224T180000`,
    );
  }
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = match
    .slice(1, match[4] === undefined ? 4 : 7)
    .map(Number);
  const days = dayOfDate(year, month + 1, 1) - dayOfDate(year, month, 1);
  // DTEND is the day after an event. Scripts get it by adding 1, and write January 32.
  const lastDay = line.name === "DTEND" && match[4] === undefined ? days + 1 : days;
  if (month < 1 || month > 12 || day < 1 || day > lastDay) {
    throw wrong(
      line,
      `${line.name} has a date that does not exist. Write year, month and day, such as 20271224`,
    );
  }
  const time = hour * 3600 + minute * 60 + second;
  const isWrong = minute > 59 || second > 60 || time > DAY;
  // Scripts also get the end by adding hours, and write 25:00.
  if (isWrong && line.name === "DTEND") line.hasMistake = true;
  else if (isWrong) {
    throw wrong(
      line,
      `${line.name} has a time that does not exist. Write hour, minute and second, such as T180000`,
    );
  }
  const reading = dayOfDate(year, month, day) * DAY + time;
  return { reading, isDate: match[4] === undefined, isUtc: match[7] !== undefined };
}

export const dayOf = (reading: number): number => Math.floor(reading / DAY) * DAY;

/** Its parts may have any order. Before the T, an M would be months, which RFC 5545 does not have. */
const DURATION = /^[+-]?P(?=.*\d)(?:\d{1,6}[WD])*(?:T(?:T|\d{1,6}[WD]|\d{1,7}H|\d{1,10}[MS])*)?$/;

/** Days are those of a clock, which can have 23 or 25 hours. */
export function readDuration(line: Line, text: string): { days: number; seconds: number } {
  const plain = text.replaceAll(/[\s"]/g, "").toUpperCase();
  if (!DURATION.test(plain)) {
    throw wrong(line, `${line.name} needs a length such as P1D or PT1H30M`);
  }
  const sign = plain.startsWith("-") ? -1 : 1;
  const sumOf = (unit: string): number =>
    [...plain.matchAll(new RegExp(`(\\d+)${unit}`, "g"))].reduce(
      (sum, [, count]) => sum + sign * Number(count),
      0,
    );
  return {
    days: 7 * sumOf("W") + sumOf("D"),
    seconds: 3600 * sumOf("H") + 60 * sumOf("M") + sumOf("S"),
  };
}

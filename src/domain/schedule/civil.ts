/** The proleptic Gregorian calendar. A "day" is a count of days since 1970-01-01. */

export const SECONDS_PER_DAY = 86_400;
export const SECONDS_PER_HOUR = 3_600;
export const SECONDS_PER_MINUTE = 60;

/** RFC 3339 can write the years 1 to 9999 only. */
export const MIN_SECOND = -62_135_596_800;
export const MAX_SECOND = 253_402_300_799;

/** The day of a date. Month 13 is January of the next year, and day 32 is in the next month, as in Go. */
export function dayOfDate(year: number, month: number, day: number): number {
  // Date.UTC would read the year 26 as 1926.
  return new Date(0).setUTCFullYear(year, month - 1, day) / 86_400_000;
}

export function yearOf(second: number): number {
  return new Date(second * 1000).getUTCFullYear();
}

export const dayOf = (second: number): number => Math.floor(second / SECONDS_PER_DAY);

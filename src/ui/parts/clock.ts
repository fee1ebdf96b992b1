/** Times as people say them, on the clock of any time zone. */
import type { OffsetAt } from "../../client/time/readable.ts";
const DAY_MS = 86_400_000;
const DAYS = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"];

export type { OffsetAt };

/** The clock of the reader. */
export const here: OffsetAt = (ms) => -60_000 * new Date(ms).getTimezoneOffset();

export const utc: OffsetAt = () => 0;

/** Such as 03:00. */
export const timeOf = (clock: OffsetAt, at: number): string =>
  new Date(at + clock(at)).toISOString().slice(11, 16);

/** Such as `Thu 24 Dec, 03:00`. */
export const dateOf = (clock: OffsetAt, at: number): string =>
  `${dayOf(at + clock(at))}, ${timeOf(clock, at)}`;

/** The formats of Intl would take most of the time that a row of the next 24 hours needs. */
function dayOf(wall: number): string {
  const text = new Date(wall).toUTCString();
  return `${text.slice(0, 3)} ${text.slice(5, 11)}`;
}

/**
 * The day is `today`, `tomorrow`, `Sunday` or `Thu 31 Dec`, and the time `02:00`.
 * @param today midnight of the reader's day, as their clock shows it. Two clocks may show different days, and only one is today.
 */
export function dayAndTime(
  ms: number,
  today: number,
  offsetAt: OffsetAt,
): [day: string, time: string] {
  const wall = ms + offsetAt(ms);
  const days = Math.floor((wall - today) / DAY_MS);
  return [dayIn(wall, days), timeOf(offsetAt, ms)];
}

export function midnightOf(now: number, reader: OffsetAt): number {
  const wall = now + reader(now);
  return wall - (wall % DAY_MS);
}

function dayIn(wall: number, days: number): string {
  const near = { "-1": "yesterday", 0: "today", 1: "tomorrow" }[days];
  if (near !== undefined) return near;
  if (days > 1 && days < 7) return DAYS[new Date(wall).getUTCDay()] ?? "";
  return dayOf(wall);
}

/** `31 Dec` */
export const DATE = { day: "numeric", month: "short" } as const;

/** @param wall what a clock shows, as ms of UTC */
export const dateText = (wall: number, form: Intl.DateTimeFormatOptions): string =>
  new Date(wall).toLocaleDateString("en-GB", { timeZone: "UTC", ...form });

/** `America/New_York` becomes `New York`. */
export const cityOf = (timeZone: string): string =>
  (timeZone.split("/").at(-1) ?? timeZone).replaceAll("_", " ");

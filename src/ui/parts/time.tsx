import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { timeZoneOf } from "../../client/time/local.ts";
import { loadZone } from "../../domain/schedule/zone.ts";
import { cityOf } from "./clock.ts";

const FORMAT = {
  weekday: "short",
  day: "numeric",
  month: "short",
  hour: "2-digit",
  minute: "2-digit",
} as const;

const NEAR_MS = 62 * 86_400_000;

/** It takes long to make one. */
const formats = new Map<string, Intl.DateTimeFormat>();

/**
 * `Thu 24 Dec, 02:00`, on the clock of the reader or in another time zone. It has the year when that is another one and not near, and seconds when there
 * are some.
 */
export function timeText(ms: number, timeZone?: string): string {
  const hasYear =
    Math.abs(ms - Date.now()) > NEAR_MS && new Date(ms).getFullYear() !== new Date().getFullYear();
  const hasSeconds = ms % 60_000 >= 1_000;
  const key = `${timeZone} ${hasYear} ${hasSeconds}`;
  const format =
    formats.get(key) ??
    formatFor(timeZone, {
      ...FORMAT,
      ...(hasYear && { year: "numeric" }),
      ...(hasSeconds && { second: "2-digit" }),
    });
  formats.set(key, format);
  // With a year, there is a comma behind the weekday.
  return format.format(ms).replace(/^(\w+),/, "$1");
}

/** In the zone of a job, which it names if the reader's clock shows another time. */
export function zonedTimeText(ms: number, timeZone?: string): string {
  const text = timeText(ms, timeZone);
  return timeZone === undefined || text === timeText(ms) || text.endsWith("UTC")
    ? text
    : `${text} (${cityOf(timeZone)})`;
}

function formatFor(timeZone: string | undefined, options: Intl.DateTimeFormatOptions) {
  try {
    return new Intl.DateTimeFormat("en-GB", { ...options, timeZone });
  } catch {
    // The API server knows more time zones than browsers do.
    return new Intl.DateTimeFormat("en-GB", {
      ...options,
      timeZone: "UTC",
      timeZoneName: "short",
    });
  }
}

/** UTC for a job whose zone is not valid, or not known yet. */
export function knownZone(object: LockedCronJob): string {
  const zone = timeZoneOf(object);
  return zone && loadZone(zone).ok ? zone : "UTC";
}

/** In the zone of the job, or else of the reader. UTC appears when the mouse is on it. */
export function Time({ at, of }: { at: number; of?: LockedCronJob }) {
  const utc = rfc3339(at);
  return (
    <time dateTime={utc} title={utc}>
      {zonedTimeText(at, of && timeZoneOf(of))}
    </time>
  );
}

import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { timeZoneOf } from "../../client/time/local.ts";
import { offsetsOf, readableTime } from "../../client/time/readable.ts";
import { loadZone } from "../../domain/schedule/zone.ts";
import { cityOf, here } from "./clock.ts";

/** On the clock of the reader, or in another time zone. */
export function timeText(ms: number, timeZone?: string): string {
  if (timeZone === undefined) return readableTime(ms, Date.now(), here);
  return readableTime(ms, Date.now(), offsetsOf(timeZone)) + (loadZone(timeZone).ok ? "" : " UTC");
}

/** In the zone of a job, which it names if the reader's clock shows another time. */
export function zonedTimeText(ms: number, timeZone?: string): string {
  const text = timeText(ms, timeZone);
  return timeZone === undefined || text === timeText(ms) || text.endsWith("UTC")
    ? text
    : `${text} (${cityOf(timeZone)})`;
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

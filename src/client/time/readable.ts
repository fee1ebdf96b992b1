/** Times for people, on a terminal and in the page. Intl is slow, and may have other zone rules than the operator. */
import { loadZone } from "../../domain/schedule/zone.ts";

/** How far a clock is ahead of UTC at an instant, ms. */
export type OffsetAt = (ms: number) => number;

/** Those of UTC for a zone that does not exist. */
export function offsetsOf(timeZone: string): OffsetAt {
  const loaded = loadZone(timeZone);
  return (ms) => (loaded.ok ? 1_000 * loaded.zone.spanAt(ms / 1_000).offset : 0);
}

const NEAR_MS = 62 * 86_400_000;

/** `Thu 24 Dec, 02:00`, with seconds if there are some, and with the year if that is another one and not near. */
export function readableTime(ms: number, now: number, clock: OffsetAt): string {
  const [weekday, day, month, year, time = ""] = new Date(ms + clock(ms))
    .toUTCString()
    .split(/,? /);
  const hasYear =
    Math.abs(ms - now) > NEAR_MS && Number(year) !== new Date(now + clock(now)).getUTCFullYear();
  return `${weekday} ${Number(day)} ${month}${hasYear ? ` ${year}` : ""}, ${time.replace(/:00$/, "")}`;
}

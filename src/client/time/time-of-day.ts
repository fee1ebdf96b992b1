/** A time without its day, as in `--run 16:28`. */
import { parseTime, quote } from "../../base/text.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { dayOf, SECONDS_PER_DAY } from "../../domain/schedule/civil.ts";
import { loadZone } from "../../domain/schedule/zone.ts";
import { openRuns } from "../facts/runs.ts";
import type { Seen } from "../facts/records.ts";
import { timeZoneOf } from "./local.ts";
import { instantsAt, type TypedSpan } from "./read.ts";
import { restoreStatus } from "../../domain/restore/review.ts";

const DAY_MS = 1000 * SECONDS_PER_DAY;

/** Valid or not. */
export const isTimeOfDay = (text: string): boolean => /^\s*\d\d?(?::\d\d){1,2}\s*$/.test(text);

/**
 * That minute or second within 24 hours of now, and on each earlier day that a person may still mean. If Saturday and Sunday have
 * failed, `confirm --run 02:00` must not choose one of them.
 * @throws Refusal
 */
export function spansAtTimeOfDay(seen: Seen, text: string, now: number): TypedSpan[] {
  const [hour = 0, minute = 0, second] = text.split(":").map(Number);
  if (hour > 23 || Math.max(minute, second ?? 0) > 59)
    throw new Refusal(`--run: ${quote(text)} is no time of day. Write it like 16:28 or 16:28:30`);
  const loaded = loadZone(timeZoneOf(seen.object) ?? "");
  if (!loaded.ok)
    throw new Refusal(
      `--run: ${quote(text)} needs the time zone of the job, which is not known. Write it like 2027-01-31T16:28Z`,
    );
  const reading = 3600 * hour + 60 * minute + (second ?? 0);
  const lastMs = second === undefined ? 59_999 : 999;
  // At 16:28:20, the minute 16:28 of yesterday is not meant.
  const ranges = [{ from: now - DAY_MS + lastMs + 1, to: now + DAY_MS }, ...unfinishedTimes(seen)];
  const starts = new Set<number>();
  for (const { from, to } of ranges)
    // A local date is at most one day from that in UTC.
    for (let day = dayOf(from / 1000) - 1; day <= dayOf(to / 1000) + 1; day++)
      for (const at of instantsAt(day * SECONDS_PER_DAY + reading, loaded.zone))
        if (at * 1000 + lastMs >= from && at * 1000 <= to) starts.add(at * 1000);
  return [...starts].map((from) => ({ from, to: from + lastMs }));
}

/** The times that are open or active, or may have run before a restore. */
function unfinishedTimes(seen: Seen): TypedSpan[] {
  const { object, ledger } = seen;
  const open = object.status?.openTimes?.ranges ?? [];
  const restored = ledger ? (restoreStatus(object, ledger)?.mayHaveRun ?? []) : [];
  return [
    ...[...open, ...restored].map(({ first, last }) => ({
      from: parseTime(first),
      to: parseTime(last),
    })),
    ...openRuns(seen).flatMap(({ tick }) => (tick === undefined ? [] : { from: tick, to: tick })),
  ];
}

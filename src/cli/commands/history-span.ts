/** `--from` and `--to` of `lockedcron history` without `--periods`, where a date has been a day in UTC since the first release. */
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { commandFor } from "../../client/text/reader.ts";
import { jobTime, readSpan, timeZoneOf } from "../../client/time/local.ts";
import type { TypedSpan } from "../../client/time/read.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { readDates } from "../../domain/schedule/dates.ts";
import { loadZone } from "../../domain/schedule/zone.ts";
import type { Call } from "../framework/command.ts";

export const DAY_MS = 86_400_000;

/** The rows of `--days` are days in UTC, so each form is. */
export const historySpan = (
  object: LockedCronJob,
  { values, switches }: Call,
  now: number,
): TypedSpan =>
  readSpan(values, now, (text) =>
    switches.has("days") || readDates(text) !== undefined ? "UTC" : timeZoneOf(object),
  );

/** @param lastsMs a day counts if any moment of it does */
export const isWithin = (at: number, { from, to }: TypedSpan, lastsMs = 1): boolean =>
  at + lastsMs > from && at <= to;

/**
 * Empty unless the job's zone would give other rows.
 * @param runs all that the other flags choose
 */
export function utcNote(
  object: LockedCronJob,
  runs: readonly PastRun[],
  call: Call,
  now: number,
): string {
  const [{ values, switches }, timeZone = "UTC"] = [call, timeZoneOf(object)];
  if (!loadZone(timeZone).ok) return "";
  const [span, local] = [historySpan(object, call, now), readSpan(values, now, () => timeZone)];
  const hasOtherDate = (tick: number): boolean =>
    switches.has("days") &&
    isWithin(tick, span) &&
    jobTime(object, tick).slice(0, 10) !== rfc3339(tick).slice(0, 10);
  if (
    !runs.some(({ tick }) => isWithin(tick, span) !== isWithin(tick, local) || hasOtherDate(tick))
  )
    return "";
  const words = [
    ...(switches.has("days") ? ["--periods"] : []),
    ...(["from", "to"] as const).flatMap((end) =>
      values[end] === undefined ? [] : [`--${end}`, jobTime(object, local[end])],
    ),
    ...(values.outcome === undefined ? [] : ["--outcome", values.outcome]),
  ];
  return `These days are in UTC. In ${timeZone}, they have other runs: ${commandFor(object.metadata, "history", ...words)}\n`;
}

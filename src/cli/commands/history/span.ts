/** `--from` and `--to` of `lockedcron history`. They are in the job's zone, except with `--days`, whose rows are days in UTC. */
import type { LockedCronJob } from "../../../api/types.ts";
import { rfc3339 } from "../../../base/text.ts";
import { commandFor } from "../../../client/text/reader.ts";
import { jobTime, readSpan, spanIn, timeZoneOf } from "../../../client/time/local.ts";
import type { TypedSpan } from "../../../client/time/read.ts";
import type { PastRun } from "../../../domain/formats/past-run.ts";
import type { Call } from "../../framework/command.ts";

export const DAY_MS = 86_400_000;

export const historySpan = (
  object: LockedCronJob,
  { values, switches }: Call,
  now: number,
): TypedSpan =>
  switches.has("days") ? readSpan(values, now, () => "UTC") : spanIn(object, values, now);

/** @param lastsMs a day counts if any moment of it does */
export const isWithin = (at: number, { from, to }: TypedSpan, lastsMs = 1): boolean =>
  at + lastsMs > from && at <= to;

/** For `--days`. Empty unless a run has another date in the job's zone. */
export function utcNote(object: LockedCronJob, runs: readonly PastRun[], { values }: Call): string {
  const hasOtherDate = ({ tick }: PastRun): boolean =>
    jobTime(object, tick).slice(0, 10) !== rfc3339(tick).slice(0, 10);
  if (!runs.some(hasOtherDate)) return "";
  const ends = (["from", "to"] as const).flatMap((end) =>
    values[end] === undefined ? [] : [`--${end}`, values[end]],
  );
  return `These days are in UTC. In ${timeZoneOf(object)}, they have other runs: ${commandFor(object.metadata, "history", "--periods", ...ends)}\n`;
}

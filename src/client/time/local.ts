/** Typed and shown times in the zone of a job. */
import { memoized } from "../../base/memo.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { quote, rfc3339 } from "../../base/text.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { localTime } from "../../domain/schedule/at-advice.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { shownTime } from "../text/reader.ts";
import { writtenTimes } from "../facts/schedule.ts";
import { readTypedTime, type ZonedNow, type TypedSpan } from "./read.ts";

/** A table asks for each of its cells. */
const ownZoneOf = memoized((object: LockedCronJob): string | undefined => {
  const provided = withReference(object);
  const written =
    provided.spec.timeZone ?? (object.spec.cronJobRef === undefined ? "UTC" : undefined);
  return writtenTimes(provided)?.resolved[0]?.timeZone ?? written;
});

/** That of its first schedule; undefined while the status lacks the schedule that it has from another object. */
export function timeZoneOf(object: LockedCronJob): string | undefined {
  const { spec, status } = object;
  if (hasInheritedTimes(spec)) return status?.resolvedSchedules?.[0]?.timeZone;
  return ownZoneOf(object);
}

export const clockOf = (object: LockedCronJob, now: number): ZonedNow => ({
  timeZone: timeZoneOf(object),
  now,
});

/** RFC 3339 with the job's date and offset, so it also fits into a command. */
export const jobTime = (object: LockedCronJob, ms: number): string =>
  localTime(ms, timeZoneOf(object) ?? "UTC");

/** For a sentence, which the page writes in its own way. */
export const shownJobTime = (object: LockedCronJob, ms: number): string =>
  shownTime(ms, timeZoneOf(object));

/** A column in UTC needs the local time beside it. */
export const differsFromUtc = (object: LockedCronJob, ms: number): boolean =>
  jobTime(object, ms) !== rfc3339(ms);

export interface SpanTexts {
  from?: string | undefined;
  to?: string | undefined;
}

const FLAGS = { from: "--from", to: "--to" };

/** From the start of the first text to the end of the second one, in any order. @throws Refusal */
export function readSpan(
  texts: SpanTexts,
  now: number,
  zoneOf: (text: string) => string | undefined,
  fields = FLAGS,
): TypedSpan {
  const endAt = (end: "from" | "to", text = texts[end]): number | undefined =>
    text === undefined
      ? undefined
      : readTypedTime(fields[end], text, { timeZone: zoneOf(text), now })[end];
  return { from: endAt("from") ?? -Infinity, to: endAt("to") ?? Infinity };
}

/** In the job's zone. @throws Refusal also if it ends before it begins */
export function spanIn(
  object: LockedCronJob,
  texts: SpanTexts,
  now: number,
  fields = FLAGS,
): TypedSpan {
  const { from, to } = readSpan(texts, now, () => timeZoneOf(object), fields);
  if (from <= to) return { from, to };
  throw new Refusal(`${fields.to}: ${quote(texts.to)} is before ${quote(texts.from)}. Swap them`);
}

/** Typed and shown times in the zone of a job. */
import type { LockedCronJob } from "../../api/types.ts";
import { quote, rfc3339 } from "../../base/text.ts";
import { timesFrom } from "../../domain/after/graph.ts";
import { Refusal } from "../../domain/manual/change.ts";
import { localTime } from "../../domain/schedule/at-advice.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { shownTime } from "../reader.ts";
import { writtenTimes } from "../view/runs.ts";
import { readTypedTime, type ZonedNow, type TypedSpan } from "./read.ts";

/** A table asks for each of its cells. */
const zones = new WeakMap<LockedCronJob, string | undefined>();

/** That of its first schedule; undefined while the status lacks the schedule that it has from another object. */
export function timeZoneOf(object: LockedCronJob): string | undefined {
  const { spec, status } = object;
  if (timesFrom(spec) !== undefined) return status?.resolvedSchedules?.[0]?.timeZone;
  if (!zones.has(object)) {
    const provided = withReference(object);
    const written = provided.spec.timeZone ?? (spec.cronJobRef === undefined ? "UTC" : undefined);
    zones.set(object, writtenTimes(provided)?.resolved[0]?.timeZone ?? written);
  }
  return zones.get(object);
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

/** To stand beside a time in UTC; undefined if it would be the same. */
export const jobTimeUnlessUtc = (object: LockedCronJob, ms: number): string | undefined =>
  jobTime(object, ms) === rfc3339(ms) ? undefined : jobTime(object, ms);

export interface SpanTexts {
  from?: string | undefined;
  to?: string | undefined;
}

/** From the start of the first text to the end of the second one. @throws Refusal */
export function spanIn(
  object: LockedCronJob,
  texts: SpanTexts,
  now: number,
  fields = { from: "--from", to: "--to" },
): TypedSpan {
  const endAt = (end: "from" | "to"): number | undefined =>
    texts[end] === undefined
      ? undefined
      : readTypedTime(fields[end], texts[end], clockOf(object, now))[end];
  const [from = -Infinity, to = Infinity] = [endAt("from"), endAt("to")];
  if (from <= to) return { from, to };
  throw new Refusal(`${fields.to}: ${quote(texts.to)} is before ${quote(texts.from)}. Swap them`);
}

/** When a LockedCronJob runs, in words. */
import type { LockedCronJob } from "../../api/types.ts";
import { upstreamNames } from "../../domain/after/graph.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import { parseSchedule, type Schedule } from "../../domain/schedule/index.ts";
import { scheduleSpecOf } from "../../client/facts/schedule.ts";
import { inWords } from "../../client/text/schedule.ts";
import { cityOf, dayAndTime, here, midnightOf, type OffsetAt } from "../parts/clock.ts";
import { objectKey } from "../../kube/resources.ts";

/** One of the schedules of a LockedCronJob. */
export interface Part {
  readonly name: string | undefined;
  /** In cron format, with a number for each H. */
  readonly expression: string;
  /** Empty if it is not valid. */
  readonly words: string;
  readonly timeZone: string;
  /** undefined if it is not valid. */
  readonly schedule: Schedule | undefined;
}

export function partsOf(object: LockedCronJob): Part[] {
  const spec = scheduleSpecOf(object);
  const { dstPolicy, hashSeed: seed = objectKey(object) } = spec;
  const entries: NonNullable<typeof spec.schedules> =
    spec.schedules ?? (spec.schedule === undefined ? [] : [{ schedule: spec.schedule }]);
  return entries.map(({ name, schedule: written, timeZone = spec.timeZone ?? "UTC" }) => {
    const parsed = parseSchedule(written, { timeZone, dstPolicy, seed, seconds: "auto" });
    const schedule = parsed.ok ? parsed.schedule : undefined;
    const expression = schedule?.resolved[0]?.schedule ?? written;
    const words = schedule === undefined ? "" : inWords(expression, timeZone);
    return { name, expression, words, timeZone, schedule };
  });
}

/**
 * `tomorrow 02:00 in Berlin, today 20:00 for you`. If both clocks show the same: `tomorrow 02:00`.
 * @param at when a run is due, jitter included
 */
export function timeInWords(
  at: number,
  now: number,
  parts: readonly Part[],
  reader: OffsetAt = here,
): string {
  // The one with the newest scheduled time. With jitter, a run is due up to a day later.
  const [part] = parts.toSorted((a, b) => newestBefore(b, at) - newestBefore(a, at));
  const today = midnightOf(now, reader);
  const clock: OffsetAt = (ms) => offsetOf(part?.schedule, ms);
  // While the two clocks show different days, "tomorrow" would be wrong on one of them.
  const there = dayAndTime(at, midnightOf(now, clock) === today ? today : 0, clock);
  const own = dayAndTime(at, today, reader);
  const text = there.join(" ");
  if (own.join(" ") === text) return text;
  const [day, time] = own;
  const city = cityOf(part?.timeZone ?? "UTC");
  return `${text} in ${city}, ${day === there[0] ? time : `${day} ${time}`} for you`;
}

const DAY_MS = 86_400_000;

const newestBefore = ({ schedule }: Part, at: number): number =>
  schedule?.lastFire(at - DAY_MS, at) ?? 0;

/** The calendar code has time zones too. Those of a browser may be older, or lack a name. */
function offsetOf(schedule: Schedule | undefined, ms: number): number {
  const text = schedule?.timestamp(ms);
  if (text === undefined) return 0;
  return Date.parse(`${text.slice(0, "2026-12-24T02:00:00".length)}Z`) - Date.parse(text);
}

/** Such as `At 02:00 each day, Berlin`, or `After load`. */
export function scheduleText(object: LockedCronJob): string {
  const earlier = upstreamNames(object.spec).join(", ");
  if (hasInheritedTimes(object.spec)) return `After ${earlier}`;
  const parts = partsOf(object).map(({ words, expression, timeZone }) =>
    /^(Only on request|Every [^,]*(second|minute)s?)$/.test(words)
      ? words
      : `${words || expression}, ${cityOf(timeZone)}`,
  );
  return [...parts, object.spec.businessDays && "on business days", earlier && `after ${earlier}`]
    .filter(Boolean)
    .join("; ");
}

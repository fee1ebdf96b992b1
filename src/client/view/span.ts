/** The scheduled times that `--from` and `--to` choose. */
import type { LockedCronJob } from "../../api/types.ts";
import { readDates } from "../../domain/schedule/dates.ts";
import { parseInstant } from "../../domain/schedule/rfc3339.ts";
import { firstInstantOf, loadZone } from "../../domain/schedule/zone.ts";
import type { Span } from "./may-have-run.ts";
import { writtenTimes } from "./runs.ts";

export interface SpanTexts {
  from?: string | undefined;
  to?: string | undefined;
}

/** Each text is a time or a day. A day is in the zone of the job's first schedule, and counts whole. */
export function spanIn(object: LockedCronJob, { from, to }: SpanTexts): Span {
  const loaded = loadZone(writtenTimes(object)?.resolved[0]?.timeZone ?? "UTC");
  const midnight = (reading = NaN): number =>
    1000 * (loaded.ok ? firstInstantOf(reading, loaded.zone) : reading);
  return {
    from: from === undefined ? -Infinity : (parseInstant(from) ?? midnight(readDates(from)?.from)),
    to: to === undefined ? Infinity : (parseInstant(to) ?? midnight(readDates(to)?.to) - 1),
  };
}

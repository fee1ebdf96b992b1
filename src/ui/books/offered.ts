/** Which times get a button for a new run. An obstacle that passes, such as a full queue, is for the dialog to explain. Pure. */
import { rfc3339 } from "../../base/text.ts";
import { keepsTime } from "../../client/requests/backfill.ts";
import { timesIn, writtenTimes } from "../../client/facts/schedule.ts";
import { whyNoRetry } from "../../client/requests/retry.ts";
import type { Records, Span } from "../../client/facts/records.ts";
import { isLeftToLaterRun, type PeriodRow } from "../../client/periods/row.ts";
import { timesWithin } from "../../client/periods/spans.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import { spanOf } from "../../domain/formats/span.ts";
import { NO_TIMES } from "../../domain/schedule/schedule.ts";
import type { JobPeriod } from "./periods.ts";

/** A time may be unfinished because of another one: the run that got its period, or an overlapping run in doubt. */
export function offersRetry(records: Records, row: PeriodRow, now: number): boolean {
  if (!isLeftToLaterRun(row) && row.line?.outcome !== "Succeeded") return true;
  return whyNoRetry(records, { run: rfc3339(row.tick), isUnfinished: true }, now) === undefined;
}

/** The first and the last past time of a choice. In a stored span they are those of the present schedule, which a backfill follows. */
export function rangeOf(
  { object }: Records,
  periods: readonly JobPeriod[],
  chosen: readonly Span[],
): Partial<Span> {
  const schedule = writtenTimes(object) ?? NO_TIMES;
  const times = periods.flatMap(({ row }) => {
    if (!row?.span) return row?.tick ?? [];
    return chosen.flatMap((slot) => {
      const [last] = timesWithin(spanOf(row), schedule, slot, 1);
      if (last === undefined) return [];
      const [before = spanOf(row).from] = timesWithin(
        spanOf(row),
        schedule,
        { from: 0, to: slot.from - 1 },
        1,
      );
      return [Math.max(slot.from, schedule.next(before) ?? last), last];
    });
  });
  return times.length === 0 ? {} : { from: Math.min(...times), to: Math.max(...times) };
}

/** A time that an edit has removed can run again only alone, and only if it has kept its period. */
export function offersBackfill({ object, past }: Records, { from, to }: Span): boolean {
  if (hasInheritedTimes(object.spec) || timesIn(object, from, to) !== undefined) return true;
  return (
    from === to &&
    keepsTime(
      object,
      past.filter(({ tick }) => tick === from),
    )
  );
}

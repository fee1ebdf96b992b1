/** If a job's work is its date, this file leaves one open time for each date of which no run has succeeded. Pure. */
import { Reason } from "../../../api/reasons.ts";
import type { OpenRange, OpenTimes } from "../../formats/open-times.ts";
import type { PastRun } from "../../formats/past-run.ts";
import { hasTime } from "../../ledger/backlog.ts";
import { isRepeatable, openAt, periodsOf, withTimesOpen } from "../../ledger/open-times.ts";
import { dateOfTime, formerDate } from "../former-dates.ts";
import type { Schedule } from "../../schedule/schedule.ts";

/**
 * An hourly job refreshes the report of its date. 03:00 fails, and is open until 04:00 succeeds. After an outage of three days, the
 * two whole days are open, and not 48 hours.
 * @param fresh the lines of this write
 * @returns the same object if no time is closed
 */
export function withOneTimePerDate(
  list: OpenTimes,
  fresh: readonly PastRun[],
  schedule: Schedule,
): OpenTimes {
  const { ranges = [], ...rest } = list;
  const dateOf = (tick: number): string => dateOfTime(list, schedule, tick);
  // An edit of the zone stores the dates of the open times, but not those of old successes.
  const hasKnownDate = (tick: number): boolean =>
    formerDate(list, tick) !== undefined || hasTime(schedule, tick);
  const successes = Map.groupBy(
    [
      ...(list.done?.succeeded ?? []).map(({ to }) => to).filter(hasKnownDate),
      ...fresh
        .filter((line) => line.outcome === "Succeeded" && line.reason !== Reason.Confirmed)
        .flatMap(({ tick, previous }) => (previous === undefined ? [] : tick)),
    ],
    dateOf,
  );
  const times = periodsOf(ranges).flatMap(({ tick }) => openAt(list, tick) ?? []);
  const kept = [...Map.groupBy(times, ({ first }) => dateOf(first))].flatMap(([date, open]) => {
    // A failed backfill of Monday may have spoilt the result of Monday, so the success of the same time does not count.
    const isDone = ({ first }: OpenRange): boolean =>
      successes.get(date)?.some((tick) => tick !== first) === true;
    const undone = open.filter((time) => time.state === "Outdated" || !isDone(time));
    return undone.find((time) => !isRepeatable(time)) ?? undone.slice(0, 1);
  });
  return kept.length === times.length ? list : withTimesOpen(rest, kept);
}

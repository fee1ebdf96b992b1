/**
 * A scheduled time keeps its date through an edit of the zone. Saturday 00:00 has failed in Berlin, and the job is moved to UTC. By the
 * present zone, its retry would bill Friday again. Pure.
 */
import { orNone } from "../../base/present.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { OpenTimes } from "../formats/open-times.ts";
import { listTimes } from "../ledger/backlog.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import { periodsOf, withList } from "../ledger/open-times.ts";
import { workUnderWay } from "../ledger/retries.ts";
import { NO_TIMES, type Schedule } from "../schedule/schedule.ts";
import { localDate } from "../schedule/units.ts";
import { resultsIn } from "../formats/past-run.ts";
import type { ScheduleEdit } from "./facts.ts";

/** Each run writes the ledger, so it has to stay small. */
const MAX_FORMER_DATES = 100;

export const formerDate = (list: OpenTimes | undefined, time: number): string | undefined =>
  list?.formerDates?.find(({ tick }) => tick === time)?.date;

/** From the job's own list, or from that of the job which gives it its times. */
export const keptDate = (
  list: OpenTimes | undefined,
  schedule: Schedule,
  tick: number,
): string | undefined => formerDate(list, tick) ?? schedule.formerDate?.(tick);

/** As in LOCKEDCRON_SCHEDULED_DATE. */
export const dateOfTime = (list: OpenTimes | undefined, schedule: Schedule, tick: number): string =>
  keptDate(list, schedule, tick) ?? localDate(schedule, tick);

const undoneIn = (ledger: Ledger): number[] =>
  [...periodsOf(ledger.openTimes?.ranges ?? []), ...workUnderWay(ledger)].map(({ tick }) => tick);

/**
 * The times of a dependent job that are open, or that have come and wait.
 * @param sources the records of the job before it name times of older schedules, but a job that is created again has none yet
 */
export const timesToRun = (ledger: Ledger, sources: readonly Schedule[], now: number): number[] => [
  ...undoneIn(ledger),
  ...sources.flatMap((times) =>
    listTimes(times, times.next(ticksFrom(ledger)), { to: now, most: MAX_FORMER_DATES }),
  ),
];

/**
 * The edited ledger, with the dates that differ in the edited zone, of the times that may still get a run, here or in a dependent job,
 * and of the newest others.
 * @param last the newest times that had one, which the next edit has to know
 */
export function withFormerDates(
  ledger: Ledger,
  { before, old, edited, timesAfter = [] }: ScheduleEdit,
  last: readonly number[],
): Ledger {
  // Without the old schedule, no date is known.
  if (old === NO_TIMES) return ledger;
  const undone = [...undoneIn(before), ...timesAfter];
  // A person may give a manual run the date of one of these, and the next edit has to know the date of a trigger.
  const recent = resultsIn(before.past).filter(
    ({ previous, outcome }) => previous !== undefined || outcome === "Succeeded",
  );
  const formerDates = [...new Set([...undone, ...recent.map(({ tick }) => tick), ...last])]
    .filter((tick) => tick > 0)
    .toSorted((a, b) => a - b)
    .map((tick) => ({ tick, date: dateOfTime(before.openTimes, old, tick) }))
    .filter(({ tick, date }) => date !== localDate(edited, tick))
    .slice(-MAX_FORMER_DATES);
  return formerDates.length === 0 && before.openTimes?.formerDates === undefined
    ? ledger
    : withList(ledger, { formerDates: orNone(formerDates) });
}

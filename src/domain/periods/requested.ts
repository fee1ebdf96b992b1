/**
 * A backfill or a retry fixes the periods of its times when it is accepted, so that no later edit of the schedule changes them.
 * This file chooses those periods. Pure.
 */
import type { Ledger } from "../formats/ledger.ts";
import { adjacentPeriods, type RunPeriod } from "../formats/period-ranges.ts";
import { hasTime } from "../ledger/backlog.ts";
import { hasStarted } from "../ledger/lines.ts";
import { openAt, periodsOf } from "../ledger/open-times.ts";
import type { Schedule } from "../schedule/schedule.ts";
import type { PeriodFacts } from "./facts.ts";
import { previousTime, periodBySchedule } from "./period.ts";

/** The period with which an open time runs again; undefined if the time is not open. */
export function periodToRetry(ledger: Ledger, tick: number): RunPeriod[] | undefined {
  const listed = openAt(ledger.openTimes, tick);
  if (listed === undefined) return undefined;
  // The list gets the period of a run that is being stopped only at its end.
  const stopping = ledger.runs.findLast((run) => run.tick === tick && run.jobUID && !run.ended);
  return stopping?.previous === undefined
    ? periodsOf([listed])
    : [{ tick, previous: stopping.previous }];
}

export interface RequestedTimes {
  /** Oldest first, and without a gap in `schedule`. */
  times: readonly number[];
  schedule: Schedule;
  isRetry: boolean;
  /** The request has already started its times up to this one, ms. */
  reached: number | undefined;
}

/**
 * The periods of the times of a request, oldest first. Each begins at the time before it, so only the first one needs the
 * records. A backfill of inherited times takes each period from the schedule.
 */
export function periodsOfTimes(
  facts: PeriodFacts,
  { times, schedule, isRetry, reached }: RequestedTimes,
): RunPeriod[] {
  const { past = [], ledger } = facts;
  // Inherited times may have gaps, and be of several schedules.
  if (schedule.origin !== undefined && !isRetry)
    return times.map((tick) => periodBySchedule(schedule, tick));
  return adjacentPeriods(times, (first) => {
    // A request that has begun goes on from what it has reached. After a restore, that may stand a millisecond before the next time,
    // and is then no end of a period.
    if (reached !== undefined && reached < first - 1)
      return Math.max(reached, schedule.previous(first) ?? 0);
    // A retry has the period of the run that it repeats, also if that was a backfill with another period than the schedule's.
    const runs = isRetry ? [...past.filter(hasStarted), ...ledger.runs] : [];
    const repeated = [...runs, ...(ledger.retries ?? [])].findLast(
      ({ tick, previous }) => tick === first && previous !== undefined,
    );
    if (repeated !== undefined) return repeated.previous;
    const begin = previousTime(facts, first);
    return isRetry && begin !== undefined ? afterRetriedHolidays(facts, begin, first) : begin;
  });
}

/**
 * Where a retry begins whose period reaches back over holidays. The commands read no calendar, so a person may have retried a
 * holiday that the proof showed as missed. The retry of the next time must not do those hours again, nor those of any other
 * run at a time that the schedule lacks.
 */
function afterRetriedHolidays(facts: PeriodFacts, begin: number, tick: number): number {
  const { owner, ledger, past = [], schedule } = facts;
  if (owner.spec.excludes === undefined) return begin;
  const times = [...past.filter(hasStarted), ...ledger.runs]
    .filter(({ previous }) => previous !== undefined)
    .map((run) => run.tick)
    .filter((time) => begin < time && time < tick && !hasTime(schedule, time));
  return Math.max(begin, ...times);
}

/** The periods that a backfill or a retry fixes for its times when it is accepted. Pure. */
import type { Ledger } from "../formats/ledger.ts";
import { adjacentPeriods, type RunPeriod } from "../formats/period-ranges.ts";
import { hasStarted } from "../ledger/lines.ts";
import { openAt, periodsOf } from "../ledger/open-times.ts";
import type { Schedule } from "../schedule/schedule.ts";
import type { PeriodFacts } from "./facts.ts";
import { previousTime, writtenPeriod } from "./period.ts";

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
  cursor: number | undefined;
}

export function periodsOfTimes(
  facts: PeriodFacts,
  { times, schedule, isRetry, cursor }: RequestedTimes,
): RunPeriod[] {
  const { past = [], ledger } = facts;
  // Inherited times may have gaps, and be of several schedules.
  if (schedule.origin !== undefined && !isRetry)
    return times.map((tick) => writtenPeriod(schedule, tick));
  return adjacentPeriods(times, (first) => {
    // After a restore, the cursor may stand a millisecond before the next time.
    if (cursor !== undefined && cursor < first - 1)
      return Math.max(cursor, schedule.previous(first) ?? 0);
    const runs = isRetry ? [...past.filter(hasStarted), ...ledger.runs] : [];
    const repeated = [...runs, ...(ledger.retries ?? [])].findLast(
      ({ tick, previous }) => tick === first && previous !== undefined,
    );
    return repeated?.previous ?? previousTime(facts, first);
  });
}

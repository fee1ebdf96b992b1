/** This file collects the times that the Job of a run is told. job/build.ts puts them into its variables. Pure. */
import type { Run } from "../formats/run.ts";
import type { PeriodFacts } from "../periods/facts.ts";
import { type Occasion, occasionOf } from "../job/build.ts";
import { keptDate } from "../periods/former-dates.ts";
import { periodStart } from "../periods/period.ts";
import { hasMovedPeriods, storedMovedTime } from "../periods/moved-periods.ts";
import { isOfTrigger } from "../ledger/retries.ts";
import { lastSuccessBefore } from "../history/last-success.ts";
import { pendingBackfills } from "../requests/open.ts";

/** The scheduled time of a run, with its period, the last success, and the backfill that has this time still to run. */
export function occasionWithPeriod(run: Run, facts: PeriodFacts): Occasion {
  // A migrated claim may lack its period.
  const previous = run.previous ?? periodStart(facts, run);
  const { ledger, schedule } = facts;
  const isMoved = hasMovedPeriods(ledger, schedule) && !isOfTrigger(run.manual);
  return {
    ...occasionOf(run, schedule),
    ...(isMoved && {
      moved: storedMovedTime(ledger, schedule, run.tick),
      previousMoved: previous && storedMovedTime(ledger, schedule, previous),
    }),
    previous,
    formerDate: keptDate(ledger.openTimes, schedule, run.tick),
    lastSuccess: lastSuccessBefore(facts, run),
    backfill: pendingBackfills(facts.owner, ledger, schedule).find(
      ({ has, request }) => has(run.tick) && request?.claimed?.includes(run.jobName) !== true,
    )?.id,
  };
}

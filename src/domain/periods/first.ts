/** Where the first period of a job begins, if its first times get no run. No earlier line tells, and after an edit no schedule. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { addPast, newIn, runsOfLines } from "../history/past-run.ts";
import { backlogOf } from "../ledger/backlog.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { RunPeriod } from "../ledger/period-ranges.ts";
import { withLastLine } from "../ledger/period.ts";
import type { Schedule } from "../schedule/schedule.ts";

/** undefined once the schedule has decided a time. */
export function firstPeriod(ledger: Ledger, own: Schedule | undefined): RunPeriod | undefined {
  return ledger.lastTick > 0 ? undefined : nextPeriod(ledger, own);
}

/** The first period that is this job's to do, until it has had a run. A reference continues after the last time of its CronJob. */
export function firstOwnPeriod(
  { spec }: LockedCronJob,
  ledger: Ledger,
  own: Schedule | undefined,
): RunPeriod | undefined {
  // Another cluster may have run the first times.
  if (spec.fleet !== undefined) return undefined;
  if (spec.cronJobRef === undefined) return firstPeriod(ledger, own);
  const hasRun = ledger.lastLaunched !== undefined || ledger.runs.some(({ manual }) => !manual);
  return hasRun ? undefined : nextPeriod(ledger, own);
}

function nextPeriod(ledger: Ledger, own: Schedule | undefined): RunPeriod | undefined {
  if (own === undefined) return undefined;
  const { from, schedule } = backlogOf(ledger, own);
  const tick = schedule.next(from);
  return tick === null ? undefined : { tick, previous: own.previous(tick) ?? undefined };
}

/**
 * A line of several missed times has only the last period, and a reader takes the others to be as long. If a monthly job misses its
 * first times, 1 February and 1 March, that would lose three days of January. So then the first time gets its own line.
 */
export function withFirstTimeApart(
  ledger: Ledger,
  before: Ledger,
  schedule: Schedule | undefined,
): Ledger {
  const { past } = ledger;
  if (before.lastTick > 0 || past === undefined || ledger.schedule !== before.schedule)
    return ledger;
  const [line, ...others] = runsOfLines(newIn(before.past, past));
  if (line?.count === undefined || line.previous === undefined) return ledger;
  if (line.tick > ledger.lastTick || line.job !== undefined || others.length > 0) return ledger;
  const { count, ...single } = line;
  const { tick, previous } = firstPeriod(before, schedule) ?? {};
  const estimate = line.tick - count * (line.tick - line.previous);
  if (tick === undefined || previous === undefined || previous === estimate) return ledger;
  const first = addPast(before.past, { ...single, tick, previous });
  return { ...ledger, past: addPast(first, { ...single, ...(count > 2 && { count: count - 1 }) }) };
}

/**
 * An edit has just dropped the first times of a job. The first run would take its period from the edited schedule, and leave theirs
 * out. With `lastMissed` at their beginning, it gets them as any later run does.
 */
export function withFirstPeriodPassedOn(ledger: Ledger, begin: number | undefined): Ledger {
  if (begin === undefined || ledger.lastMissed !== undefined) return ledger;
  return withLastLine({ ...ledger, lastMissed: begin }, { previous: begin });
}

/** A CronJob has run the times of its suspended copy, so the first run of the copy must not get their periods. */
export function withoutPeriodsUpTo(ledger: Ledger, doneUntil: number): Ledger {
  const { lastLaunched, lastMissed = Infinity } = ledger;
  const isPassedOn = lastLaunched === undefined && lastMissed < doneUntil;
  return isPassedOn ? present({ ...ledger, lastMissed: undefined }) : ledger;
}

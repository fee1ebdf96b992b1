/** Where the first period of a job begins, if its first times get no run. No earlier line tells, and after an edit no schedule. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { addPast, newIn, runsOfLines } from "../history/past-run.ts";
import { backlogOf } from "../ledger/backlog.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { RunPeriod } from "../ledger/period-ranges.ts";
import { withLastLine } from "../ledger/period.ts";
import type { Schedule } from "../schedule/schedule.ts";

/** The first period that is this job's to do, until it has decided a time. */
export function firstOwnPeriod(
  owner: LockedCronJob,
  ledger: Ledger,
  own: Schedule | undefined,
): RunPeriod | undefined {
  // Another cluster may have run the first times.
  return owner.spec.fleet === undefined && isBeforeFirstTime(owner, ledger)
    ? nextPeriod(ledger, own)
    : undefined;
}

/** The `lastTick` of a new reference is the last time of its CronJob, or the creation of that. */
function isBeforeFirstTime(owner: LockedCronJob | undefined, ledger: Ledger): boolean {
  const { lastTick, lastLaunched, lastMissed, runs } = ledger;
  if (lastTick === 0 || owner?.spec.cronJobRef === undefined) return lastTick === 0;
  return (
    (lastLaunched ?? lastMissed) === undefined && runs.every(({ manual }) => manual !== undefined)
  );
}

/** Of the oldest time that the schedule has still to decide. */
export function nextPeriod(ledger: Ledger, own: Schedule | undefined): RunPeriod | undefined {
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
  owner: LockedCronJob | undefined,
  ledger: Ledger,
  before: Ledger,
  schedule: Schedule | undefined,
): Ledger {
  const { past } = ledger;
  if (
    !isBeforeFirstTime(owner, before) ||
    past === undefined ||
    ledger.schedule !== before.schedule
  )
    return ledger;
  const [line, ...others] = runsOfLines(newIn(before.past, past));
  if (line?.count === undefined || line.previous === undefined) return ledger;
  if (line.tick > ledger.lastTick || line.job !== undefined || others.length > 0) return ledger;
  const { count, ...single } = line;
  const { tick, previous } = nextPeriod(before, schedule) ?? {};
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

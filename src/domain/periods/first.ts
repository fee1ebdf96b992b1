/** Where the first of several times begins that get no Job. They share a line, and after an edit no schedule tells. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { addPast, endsPeriod, newIn, isScheduled } from "../ledger/lines.ts";
import { runsOfLines } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { nextPeriod } from "./period.ts";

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
  const { lastTick, lastLaunched, past, runs } = ledger;
  if (lastTick === 0 || owner?.spec.cronJobRef === undefined) return lastTick === 0;
  return (
    lastLaunched === undefined &&
    runs.every(({ manual }) => manual !== undefined) &&
    !runsOfLines(past?.lines).some((line) => isScheduled(line) && endsPeriod(line))
  );
}

/**
 * A line of several missed times has only the last period. The first time gets its own line where a reader could not find its period:
 *
 * - After a skip of Friday, Saturday and Sunday are missed together. The schedule does not show that Saturday has two days.
 * - A new monthly job misses 1 February and 1 March. Two periods as long as the last one would lose three days of January.
 */
export function withFirstTimeApart(
  owner: LockedCronJob | undefined,
  ledger: Ledger,
  before: Ledger,
  schedule: Schedule | undefined,
): Ledger {
  const { past } = ledger;
  if (past === undefined || ledger.missed - before.missed < 2) return ledger;
  if (schedule === undefined || ledger.schedule !== before.schedule) return ledger;
  const [line, ...others] = runsOfLines(newIn(before.past, past));
  if (line?.count === undefined || line.previous === undefined) return ledger;
  if (line.tick > ledger.lastTick || line.job !== undefined || others.length > 0) return ledger;
  const { count, ...single } = line;
  const { tick = Infinity, previous } = nextPeriod(before, schedule) ?? {};
  if (tick >= line.tick || previous === undefined) return ledger;
  const inferred = isBeforeFirstTime(owner, before)
    ? line.tick - count * (line.tick - line.previous)
    : schedule.previous(tick);
  if (previous === inferred) return ledger;
  const first = addPast(before.past, { ...single, tick, previous });
  return { ...ledger, past: addPast(first, { ...single, ...(count > 2 && { count: count - 1 }) }) };
}

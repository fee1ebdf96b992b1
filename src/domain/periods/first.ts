/**
 * Times that are missed or dropped together share one line, and after an edit no schedule tells where the first of them began.
 * This file keeps that first period from being lost. Pure.
 */
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { endsPeriod, isDroppedByEdit, isScheduled } from "../ledger/lines.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { spanOfEqual, type TimeSpan } from "../formats/span.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { parseSpec, specOfText } from "../schedule/spec.ts";
import { MAX_COUNTED, type Edit } from "../ledger/backlog.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import { endOfLastPeriod, withCursorAt } from "./cursor-record.ts";
import { nextPeriod } from "./period.ts";
import { type PastRun, resultsIn } from "../formats/past-run.ts";
import type { TimesFacts } from "./facts.ts";

/**
 * The period of a job's first time; undefined once the job has decided a time. A new job is suspended from Monday to Wednesday,
 * and an edit drops those times. It has no cursor yet, so without this period its first run would leave them out.
 */
function firstOwnPeriod(
  owner: LockedCronJob,
  ledger: Ledger,
  own: Schedule | undefined,
): RunPeriod | undefined {
  // Another cluster may have run the first times.
  return owner.spec.fleet === undefined && isBeforeFirstTime(owner, ledger)
    ? nextPeriod(ledger, own)
    : undefined;
}

/**
 * Where the times begin that an edit drops, if the job has no earlier time that ends a period; undefined otherwise. A second edit
 * before the first run drops further times, whose period begins where that of the first ones does.
 */
export function beginOfFirstDropped(
  owner: LockedCronJob,
  ledger: Ledger,
  old: Schedule | undefined,
): number | undefined {
  const last = resultsIn(ledger.past).findLast(isScheduled);
  const followsDropped = isDroppedByEdit(last) && last?.previous === endOfLastPeriod(ledger);
  return (
    firstOwnPeriod(owner, ledger, old)?.previous ?? (followsDropped ? last?.previous : undefined)
  );
}

/**
 * The edited ledger, with a cursor at the begin of the first period if a first time has passed that leaves its work to the next run:
 * the edit drops it, or it was a holiday. The first Monday of a weekly job is a holiday, and on Wednesday the job becomes daily. Without
 * the cursor, no run would get that week.
 * @param old the schedule that `before` has, with its calendars
 */
export function withFirstPeriodKept(
  owner: LockedCronJob,
  before: Ledger,
  { ledger, dropped }: Edit,
  { old, now }: { old: Schedule; now: number },
): Ledger {
  const first = firstOwnPeriod(owner, before, old);
  if (first === undefined) return ledger;
  const holidays = { from: ticksFrom(before), to: Math.min(now, first.tick - 1) };
  const hasPassed = dropped !== undefined || hasTimeWithoutExcludes(owner, before, holidays);
  return hasPassed ? withCursorAt(ledger, first.previous) : ledger;
}

function hasTimeWithoutExcludes(
  { metadata }: LockedCronJob,
  ledger: Ledger,
  { from, to }: TimeSpan,
): boolean {
  const spec = { ...specOfText(ledger.schedule), excludes: [] };
  const parsed = parseSpec(spec, keyOf(metadata.namespace, metadata.name));
  return parsed.ok && (parsed.schedule.next(from) ?? Infinity) <= to;
}

/**
 * Whether the job has decided no time itself. For a reference, `lastTick` does not tell, because it starts as the last time of
 * the CronJob, or as the creation of the CronJob.
 */
function isBeforeFirstTime(owner: LockedCronJob | undefined, ledger: Ledger): boolean {
  const { lastTick, lastLaunched, past, runs } = ledger;
  if (lastTick === 0) return true;
  const isReference = owner?.spec.cronJobRef !== undefined;
  if (!isReference) return false;
  return (
    lastLaunched === undefined &&
    runs.every(({ manual }) => manual !== undefined) &&
    !resultsIn(past).some((line) => isScheduled(line) && endsPeriod(line))
  );
}

/**
 * A line of several missed times has only the last period. The first time gets its own line where a reader could not find its period:
 *
 * - After a skip of Friday, Saturday and Sunday are missed together. The schedule does not show that Saturday has two days.
 * - A new monthly job misses 1 February and 1 March. Two periods as long as the last one would lose three days of January.
 */
export function withFirstTimeApart(
  results: readonly PastRun[],
  ledger: Ledger,
  { owner, before, schedule }: TimesFacts,
): readonly PastRun[] {
  const [line, ...others] = results;
  if (line?.count === undefined || line.previous === undefined) return results;
  if (ledger.missed - before.missed < 2) return results;
  if (schedule === undefined || ledger.schedule !== before.schedule) return results;
  if (line.tick > ledger.lastTick || line.job !== undefined || others.length > 0) return results;
  const { count, ...single } = line;
  const { tick = Infinity, previous } = nextPeriod(before, schedule) ?? {};
  if (tick >= line.tick || previous === undefined) return results;
  const beginThatReadersInfer = isBeforeFirstTime(owner, before)
    ? spanOfEqual(line).from
    : schedule.previous(tick);
  if (previous === beginThatReadersInfer) return results;
  // MAX_COUNTED means "at least". With one less, the list of open times would get only that many.
  const later = count < MAX_COUNTED ? count - 1 : count;
  return [
    { ...single, tick, previous },
    { ...single, ...(later > 1 && { count: later }) },
  ];
}

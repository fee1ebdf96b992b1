/** This file finds the times and periods that the list of open times needs for missed times without a line of their own. Pure. */
import { type PastRun, type TimeRange, resultsIn } from "../../formats/past-run.ts";
import { backlogOf, listTimes, MAX_COUNTED, type Backlog } from "../../ledger/backlog.ts";
import { isDroppedByEdit } from "../../ledger/lines.ts";
import { ticksFrom, restoredAt } from "../../ledger/ledger.ts";
import type { Ledger } from "../../formats/ledger.ts";
import { adjacentPeriods, type RunPeriod } from "../../formats/period-ranges.ts";
import { skippedPeriod } from "../../ledger/cursor.ts";
import { cursorOfPeriods, endOfLastPeriod } from "../cursor-record.ts";
import { previousTime } from "../period.ts";
import type { TimesFacts, BookFacts } from "../facts.ts";
import { asRanges, between, openAt, withTimesOpen, periodsOf } from "../../ledger/open-times.ts";
import { MAX_LISTED_TIMES, type OpenTimes } from "../../formats/open-times.ts";
import { doneParts } from "../../ledger/done-spans.ts";
import { spanOf, without, type TimeSpan } from "../../formats/span.ts";

export interface NamedTimes {
  /** Oldest first. */
  periods: RunPeriod[];
  /** The times that were too many to name, or that no schedule has any more. */
  unknown?: TimeRange;
}

/**
 * Where the period of a time began before this write, which may have moved the cursor past it. If the write also applies an edit,
 * the new version counts, because only that fits the schedule.
 */
export function beginBeforeWrite(
  ledger: Ledger,
  { owner, before, schedule }: TimesFacts,
  tick: number,
): number | undefined {
  const records = before.schedule === ledger.schedule ? before : ledger;
  return owner && schedule && previousTime({ owner, ledger: records, schedule }, tick);
}

/**
 * The times that a line of several missed times stands for. Friday to Sunday were missed together, and the line has only Sunday
 * and the count 3. So only the schedule of this moment can name the others. The first period begins at the cursor.
 */
export function timesOfMiss(line: PastRun, ledger: Ledger, facts: BookFacts): NamedTimes {
  const { tick, count = 1 } = line;
  const backlog = backlogOfMiss(line, facts);
  const { from = 0, schedule: times } = backlog ?? {};
  const isTimeOfSchedule = times?.lastFire(from, tick) === tick;
  if (!isTimeOfSchedule) {
    const first = Math.floor(lastDecidedBefore(tick, facts) || (ledger.openTimes?.since ?? 0)) + 1;
    return { periods: [], unknown: { first, last: tick, count } };
  }
  // The newest time before those that are named; null if there is none. A count of MAX_COUNTED means "at least".
  const unlisted = times.lastFire(from, tick, count < MAX_COUNTED ? count : MAX_LISTED_TIMES);
  const periods = adjacentPeriods(
    listTimes(times, times.next(unlisted ?? from), { to: tick }),
    (first) => unlisted ?? beginBeforeWrite(ledger, facts, first),
  );
  if (count < MAX_COUNTED || unlisted === null) return { periods };
  const first = times.next(from) ?? unlisted;
  return { periods, unknown: { first, last: unlisted, count: times.countFires(from, unlisted) } };
}

/** The newest time before a miss that was decided apart from it; 0 if none is known. One write of a restore has several misses. */
function lastDecidedBefore(tick: number, { before, results }: BookFacts): number {
  // An edit has dropped Sunday 02:00, and carried Friday to Sunday at 04:00. Its line decides none of those.
  const missed = [...resultsIn(before.past), ...results].filter(
    (line) => line.job === undefined && !isDroppedByEdit(line),
  );
  const times = [before.lastTick, ...missed.map((line) => line.tick)];
  return Math.max(0, ...times.filter((time) => time < tick));
}

/** The undecided times among which the line's times were; undefined if no schedule tells. */
function backlogOfMiss(line: PastRun, facts: BookFacts): Backlog | undefined {
  const { before, schedule } = facts;
  const backlog = schedule && backlogOf(before, schedule);
  if (backlog === undefined || backlog.from >= line.tick) return undefined;
  const from = backlog.schedule.lastFire(backlog.from, lastDecidedBefore(line.tick, facts));
  return { ...backlog, from: from ?? backlog.from };
}

/**
 * Lists the times that a follower has never got. Of the times that its origin has missed together, a follower inherits only the
 * last one. If the follower's last time was Thursday, and the period of its next time begins on Saturday, then Friday and
 * Saturday are open.
 * @param fresh the lines of this write
 */
export function withTimesNotInherited(
  list: OpenTimes,
  fresh: readonly PastRun[],
  ledger: Ledger,
  { owner, before, schedule }: TimesFacts,
): OpenTimes {
  const { lastTick, runs, turn } = ledger;
  if (!owner || !schedule?.origin) return list;
  const isInFleet = turn !== undefined;
  if (isInFleet) return list;
  const from = ticksFrom(before);
  const tick = schedule.next(from) ?? Infinity;
  // A lost ledger that may have decided the next times may have listed these too, and a person may have retried them.
  const isHeldBack = openAt(list, tick)?.state === "MayHaveRun";
  const decidesNextTime = tick === lastTick || (tick < lastTick && isHeldBack);
  // Both jobs are created on Monday, and on Wednesday the weekly origin becomes daily before its first run. It has never had Tuesday.
  if (!decidesNextTime || tick === schedule.firstTick) return list;
  const decided = [...runs, ...fresh, ...periodsOf(between(list.ranges, tick, tick))];
  const end = decided.find((one) => one.tick === tick && one.previous !== undefined)?.previous;
  // The follower has skipped Friday, an edit has dropped Saturday, and the origin has backfilled that day. Sunday then gets neither.
  const { previous: decidedUpTo = from } = skippedPeriod(cursorOfPeriods(before)) ?? {};
  if (end === undefined || end <= decidedUpTo) return list;
  const { origin } = schedule;
  const times = listTimes(origin, origin.next(from), { to: end - 1, most: MAX_LISTED_TIMES });
  const periods = adjacentPeriods(
    [...times, end],
    (first) => endOfLastPeriod(before) ?? origin.previous(first) ?? undefined,
  );
  // A backfill may have done such a time already.
  const lacksWork = (span: TimeSpan): boolean =>
    without(span, doneParts(list.done ?? {}, span)).length > 0;
  const unlisted = periods.filter(
    (period) => openAt(list, period.tick) === undefined && lacksWork(spanOf(period)),
  );
  return withTimesOpen(
    list,
    asRanges(unlisted, isHeldBack || end <= restoredAt(ledger) ? "MayHaveRun" : "Missed"),
  );
}

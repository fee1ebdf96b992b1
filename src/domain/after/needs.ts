/** This file tells which times of a job in spec.after a run needs, if the two jobs have different times. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { hasTime, listTimes } from "../ledger/backlog.ts";
import { carriedTimes, ticksFrom } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Schedule } from "../schedule/index.ts";
import type { Results } from "./results.ts";
import { merged, spanOf, within, type TimeSpan } from "../formats/span.ts";
import { claimsOf, cursorOfPeriods } from "../periods/cursor-record.ts";
import { isDroppedByEdit } from "../ledger/lines.ts";
import { requestsIn } from "../ledger/request-queue.ts";

/** One run may need so many times of another job. A month has up to 745 hours. */
export const MAX_PERIOD_TIMES = 1_000;

/** Whether the job may need more results of the jobs before it than a History usually keeps. */
export const needsPeriods = (owner: LockedCronJob, ledger: Ledger | undefined): boolean =>
  owner.spec.after?.some(({ require }) => require === "All") === true ||
  requestsIn(ledger).some(({ upstream }) => upstream !== undefined);

/** The times of a follower, and of one job in its spec.after. */
export interface Pair {
  follower: Schedule;
  upstream: Schedule;
  /** `require: All`. */
  needsAll: boolean;
}

/**
 * The bound of the upstream's times that the follower's run of `tick` needs: none that is due after the run, and with `All` none beyond its
 * period. If `businessDays` moves Saturday's run to Monday, that run needs Monday's load, but with `All` only the loads up to Saturday.
 */
export function neededUpTo({ follower, upstream, needsAll }: Pair, tick: number): number {
  const due = upstream.unmovedAt(follower.movedAt(tick));
  return needsAll ? Math.min(tick, due) : due;
}

/** The inverse of `neededUpTo`: the follower's runs up to the answer need only earlier times of the upstream than `time`. */
export function lastTimeNotNeeding({ follower, upstream, needsAll }: Pair, time: number): number {
  const due = follower.unmovedAt(upstream.movedAt(time) - 1);
  return needsAll ? Math.max(time - 1, due) : due;
}

/**
 * The times that a job has had or will have after `from`, up to and including `to`. Oldest first. The search ends beyond
 * MAX_PERIOD_TIMES.
 * @param isForRuns the times get runs, so a wrong one would repeat hours. A wrong time only makes `require: All` wait
 */
export function timesBetween(job: Results, from: number, to: number, isForRuns = false): number[] {
  const { known, times, lines, scheduled, ledger, schedule } = job;
  if (ledger === undefined || schedule === undefined) return [];
  const first = times.next(Math.max(from, ticksFrom(ledger)));
  const found = new Set([
    ...known.filter((tick) => from < tick && tick <= to && !isDroppedByEdit(lines.get(tick))),
    ...listTimes(times, first, { to, most: MAX_PERIOD_TIMES + 1 }),
  ]);
  // A time has no record if it was missed with others, or is older than the job or its History.
  const claimed = ledger.runs.filter(({ manual }) => manual === undefined).map(({ tick }) => tick);
  let spans: TimeSpan[] | undefined;
  const isInside = (time: number): boolean =>
    within((spans ??= spansOfOneTime(job, ledger)), spanOf({ tick: time })).length > 0;
  const carried = carriedTimes(ledger);
  const own = [...scheduled.keys(), ...claimed, ...carried, first ?? to + 1].toSorted(
    (a, b) => a - b,
  );
  for (const [index, tick] of own.entries()) {
    const before = own[index - 1];
    const line = scheduled.get(tick);
    // Between two single records from before an edit, the times of the present schedule never were times of the job. A job ran on
    // Monday and Tuesday at 02:00, and is hourly since Wednesday. `require: All` must not wait for Monday 03:00.
    const isSingle = line?.count === undefined || isDroppedByEdit(line);
    const isOfOldSchedule = (time: number): boolean => isForRuns && !hasTime(schedule, time);
    const hasNoGap =
      before !== undefined &&
      isSingle &&
      (!mayLackLines(job, before, tick) || [before, tick].every(isOfOldSchedule));
    const floor = Math.max(from, before ?? from, hasNoGap ? ledger.anchor : from);
    if (floor >= Math.min(tick, to) || found.size > MAX_PERIOD_TIMES) continue;
    for (const time of timesUpTo(schedule, tick, floor, to)) if (!isInside(time)) found.add(time);
  }
  return [...found].toSorted((a, b) => a - b);
}

/**
 * The instants before a scheduled time that its stored period has, and those after the cursor. No time without a line can lie there,
 * whatever the present schedule says. Monday's run has the weekend, because Sunday was a holiday that has been removed since.
 */
function spansOfOneTime({ scheduled, lines }: Results, ledger: Ledger): TimeSpan[] {
  const { at, lastTick } = cursorOfPeriods(ledger);
  const single = [...scheduled.values()].filter(({ count }) => count === undefined);
  // Of a time that the schedule has left to a backfill, only the line of that backfill has the period.
  const stored = single.map((line) =>
    line.previous === undefined ? (lines.get(line.tick) ?? line) : line,
  );
  const periods = [...stored, ...claimsOf(ledger)].map(spanOf);
  return merged([
    ...periods.map(({ from, to }) => ({ from, to: to - 1 })),
    ...(at !== undefined && lastTick >= ledger.lastTick ? [{ from: at, to: Infinity }] : []),
  ]);
}

/**
 * A job has a line of Monday, is created again on Wednesday, and has its next line on Thursday. If only a checkpoint was left of its
 * predecessor, Tuesday's line may be lost: the checkpoint may be older, and no line with a verified user is read from it.
 */
function mayLackLines({ owner, ledger, schedule }: Results, before: number, tick: number): boolean {
  if (ledger?.formerOwners === undefined || schedule === undefined) return false;
  const created = schedule.unmovedAt(Date.parse(owner.metadata.creationTimestamp));
  const recreated = Math.min(created, ledger.anchor);
  return before < recreated && recreated < tick;
}

/** The times of a schedule before `next`, which gives the rhythm of `@every`, that are after `from` and up to `to`. */
function timesUpTo(schedule: Schedule, next: number, from: number, to: number): number[] {
  const stepMs = 1000 * (schedule.intervalSeconds ?? 0);
  const start = stepMs === 0 ? from : next - Math.ceil((next - from) / stepMs) * stepMs;
  return listTimes(schedule, schedule.next(start), {
    to: Math.min(to, next - 1),
    most: MAX_PERIOD_TIMES + 1,
  });
}

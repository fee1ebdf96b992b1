/**
 * For `--downstream`, this file tells which times of a follower depend on the times that run again in the jobs before it. The operator and
 * `--dry-run` share the rule. Pure.
 */
import { lastTimeNotNeeding, MAX_PERIOD_TIMES, timesBetween } from "./needs.ts";
import type { Upstream } from "./progress.ts";
import { carriedOrClaimed, type Results } from "./results.ts";
import { listTimes } from "../ledger/backlog.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import { toRanges, type RunPeriod } from "../formats/period-ranges.ts";
import type { Rerun } from "../formats/request.ts";
import type { PeriodRecords } from "../history/records.ts";
import { withOwnPeriods } from "../periods/repeats.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { isManual } from "../schedule/spec.ts";
import { endsPeriod, isDroppedByEdit, passesPeriodOn } from "../ledger/lines.ts";
import { periodBySchedule } from "../periods/period.ts";

/** What one job runs again. */
export interface RepeatedPart {
  /** Oldest first. */
  periods: readonly RunPeriod[];
  /** The runs of that job with a higher token are new ones. */
  token: number;
}

export interface FollowerPart extends RepeatedPart {
  /** The new results that the follower waits for. */
  upstream: Rerun[];
}

export interface Follower {
  /** The token of the follower's own ledger. */
  token: number;
  schedule: Schedule;
  /** The job that the follower has its times from, or the follower itself. */
  origin: Results;
  /** The schedule starts the later times by itself, ms. */
  dueUpTo: number;
  /** The follower's own records, if the request is a retry. */
  retried?: PeriodRecords | undefined;
}

/**
 * The periods that the follower runs again, and the new results that it needs for them.
 * @param earlier the jobs in its spec.after that repeat times
 */
export function partOfFollower(
  follower: Follower,
  earlier: readonly (RepeatedPart & { job: Upstream })[],
): FollowerPart {
  const periods = new Map<number, RunPeriod>();
  const upstream: Rerun[] = [];
  for (const { job, token, periods: repeated } of earlier) {
    const first = repeated[0];
    const last = repeated.at(-1);
    if (first === undefined || last === undefined) continue;
    const own = job.hasSameTimes
      ? repeated
      : spansOf(repeated).flatMap((span) => dependentPeriods(follower, job, span));
    for (const period of own) periods.set(period.tick, period);
    upstream.push({
      name: job.name,
      token,
      from: first.tick,
      to: last.tick,
      periods: toRanges(repeated),
    });
  }
  const sorted = [...periods.values()].toSorted((a, b) => a.tick - b.tick);
  return {
    periods: follower.retried ? withOwnPeriods(follower.retried, sorted) : sorted,
    token: follower.token,
    upstream,
  };
}

type Span = Pick<Rerun, "from" | "to">;

/** The first and the last time of each row of periods without a gap. */
function spansOf(periods: readonly RunPeriod[]): Span[] {
  const spans: Span[] = [];
  for (const { tick, previous } of periods) {
    const span = spans.at(-1);
    if (span !== undefined && span.to === previous) span.to = tick;
    else spans.push({ from: tick, to: tick });
  }
  return spans;
}

/**
 * The times that the job has had or will have. Those that only a request has had are left out, because after an edit their periods
 * overlap with the others. Of `@every` and `@manual`, only the records tell.
 */
function ownTimesBetween(job: Results, from: number, to: number): number[] {
  const { known, scheduled, ledger, owner, schedule, times } = job;
  const hasCronSchedule = !isManual(owner.spec) && schedule?.intervalSeconds === null;
  if (!hasCronSchedule)
    return listTimes(times, times.next(from), { to, most: MAX_PERIOD_TIMES + 1 });
  const open = carriedOrClaimed(ledger);
  // A time that an edit has dropped stays none of them if a person confirms it.
  const wasDecided = (tick: number): boolean =>
    scheduled.has(tick) && !isDroppedByEdit(scheduled.get(tick));
  const own = known.filter((tick) => wasDecided(tick) || open.has(tick));
  return timesBetween({ ...job, known: own }, from, to, true);
}

/** The first of the job's own times after an instant; Infinity when there is none. */
function ownTimeAfter(job: Results, after: number): number {
  const decided = Math.max(after, job.ledger ? ticksFrom(job.ledger) : 0);
  const recorded = [...job.scheduled.values()].filter((run) => run.tick > after && endsPeriod(run));
  const bound = Math.min(job.times.next(decided) ?? decided, ...recorded.map(({ tick }) => tick));
  return ownTimesBetween(job, after, bound)[0] ?? Infinity;
}

/**
 * The job's next time after `tick`, until which `tick` is its latest one. Where the records lack the next time, the present schedule stands
 * in for them.
 */
function successorOf(job: Results, tick: number): number {
  const { schedule, scheduled, known } = job;
  const line = scheduled.get(known.find((time) => time > tick && scheduled.has(time)) ?? 0);
  const mayLackNextTime = !scheduled.has(tick) || line?.count !== undefined;
  const bySchedule = mayLackNextTime ? schedule?.next(tick) : null;
  return Math.min(ownTimeAfter(job, tick), line?.tick ?? Infinity, bySchedule ?? Infinity);
}

const isSkippedIn = (lines: Results["lines"], tick: number): boolean => {
  const line = lines.get(tick);
  return line !== undefined && passesPeriodOn(line);
};

/**
 * The periods of the follower that have a time of the span, or for which that time is the latest one. If its Tuesday was skipped,
 * Wednesday's run has used the results of both days. So Wednesday runs again, and Tuesday only if a backfill has taken the skip back.
 */
function dependentPeriods(
  { schedule, origin, dueUpTo }: Follower,
  job: Upstream,
  { from, to }: Span,
): RunPeriod[] {
  // A trigger cannot run again.
  if (isManual(origin.owner.spec)) return [];
  const pair = { follower: schedule, upstream: job.times, needsAll: job.needsAll };
  const beforeLastTime = lastTimeNotNeeding(pair, to);
  // The load of 12:00 runs again, and the next one was at 15:00. An hourly follower has used that result at 12:30, 13:30 and 14:30.
  const latestUpTo = lastTimeNotNeeding(pair, successorOf(job.origin ?? job, to));
  let next = ownTimeAfter(origin, beforeLastTime);
  while (isSkippedIn(origin.scheduled, next)) next = ownTimeAfter(origin, next);
  const end = Math.min(dueUpTo, Math.max(next, latestUpTo));
  return ownTimesBetween(origin, lastTimeNotNeeding(pair, from), end)
    .filter((tick) => !isSkippedIn(origin.lines, tick))
    .map((tick) => periodBySchedule(origin.times, tick))
    .filter(({ tick, previous = 0 }) => previous <= beforeLastTime || tick <= latestUpTo);
}

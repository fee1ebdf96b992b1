/** `--downstream`: which times of a job depend on times that run again before it. The operator and `--dry-run` share it. Pure. */
import { lastWithout, timesBetween } from "../after/needs.ts";
import type { Upstream } from "../after/progress.ts";
import type { Results } from "../after/results.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import { adjacentPeriods, type RunPeriod } from "../ledger/period-ranges.ts";
import type { Rerun } from "../manual/manual.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { isManual } from "../schedule/spec.ts";

/** What one job runs again. */
export interface RepeatedPart {
  /** Oldest first. */
  periods: readonly RunPeriod[];
  /** Its runs with a higher token are new ones. */
  token: number;
}

export interface FollowerPart extends RepeatedPart {
  /** The new results that it waits for. */
  upstream: Rerun[];
}

export interface Follower {
  /** Its own token, and its times. */
  token: number;
  schedule: Schedule;
  /** The job that it has its times from, or itself. */
  origin: Results;
  /** The schedule starts the later times by itself, ms. */
  dueUpTo: number;
}

/** @param earlier the jobs in its spec.after that repeat times */
export function partOfFollower(
  follower: Follower,
  earlier: readonly (RepeatedPart & { job: Upstream })[],
): FollowerPart {
  const periods = new Map<number, RunPeriod>();
  const upstream: Rerun[] = [];
  for (const { job, token, periods: repeated } of earlier) {
    const reruns = spansOf(repeated).map((span) => ({ name: job.name, token, ...span }));
    const own = job.hasSameTimes
      ? repeated
      : reruns.flatMap((span) => periodsAfter(follower, job, span));
    for (const period of own) periods.set(period.tick, period);
    upstream.push(...reruns);
  }
  return {
    periods: [...periods.values()].toSorted((a, b) => a.tick - b.tick),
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

/** The known times without those that only a request has had. After an edit, their periods overlap with the others. */
function ownTimes({ known, scheduled, ledger, owner, schedule }: Results): readonly number[] {
  if (isManual(owner.spec) || schedule?.intervalSeconds !== null) return known;
  const { runs = [], carried = [] } = ledger ?? {};
  const open = new Set([
    ...carried,
    ...runs.filter(({ manual }) => !manual).map(({ tick }) => tick),
  ]);
  return known.filter((tick) => scheduled.has(tick) || open.has(tick));
}

const ownTimesBetween = (job: Results, from: number, to: number): number[] =>
  timesBetween({ ...job, known: ownTimes(job) }, from, to);

/** The first time that the job has had or will have after an instant. */
function timeAfter(job: Results, after: number): number {
  const recorded = ownTimes(job).find((tick) => tick > after);
  const bound = recorded ?? job.times.next(Math.max(after, job.ledger ? ticksFrom(job.ledger) : 0));
  return bound === null ? Infinity : (ownTimesBetween(job, after, bound)[0] ?? bound);
}

/** The periods of the follower that have a time of the span, or for which that time is the latest one. */
function periodsAfter(
  { schedule, origin, dueUpTo }: Follower,
  job: Upstream,
  { from, to }: Span,
): RunPeriod[] {
  // A trigger cannot run again.
  if (isManual(origin.owner.spec)) return [];
  const pair = { follower: schedule, upstream: job.times, needsAll: job.needsAll };
  const end = Math.max(
    timeAfter(origin, lastWithout(pair, to)),
    lastWithout(pair, timeAfter(job.origin ?? job, to)),
  );
  const times = ownTimesBetween(origin, lastWithout(pair, from), Math.min(end, dueUpTo));
  return adjacentPeriods(times, (first) => origin.times.previous(first) ?? undefined);
}

/**
 * This file tells how far the jobs in spec.after are with what one scheduled time of the follower needs of them. It chooses their times,
 * and progress.ts judges each. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { isDroppedByEdit, isSkippedByPerson } from "../ledger/lines.ts";
import { isOnlyRequested, type Due } from "../ledger/backlog.ts";
import { periodsIn } from "../formats/period-ranges.ts";
import { isManual, NO_TIMES } from "../schedule/index.ts";
import { upstreamNames, originOf, type GraphTrouble, type SpecOf } from "./graph.ts";
import { timesFrom } from "../schedule/spec.ts";
import type { Results } from "./results.ts";
import { pairRounds, runsSince, type Partner } from "./rounds.ts";
import {
  backfillsWith,
  isInBackfill,
  missedWithOthers,
  progressAt,
  resultAt,
  resultOfAll,
  type JobRecords,
  type Progress,
  type Upstream,
} from "./progress.ts";
import { lastTimeNotNeeding, neededUpTo, timesBetween, type Pair } from "./needs.ts";
import { periodStart } from "../periods/period.ts";
import type { Rerun } from "../formats/request.ts";

export type Upstreams = { ok: true; jobs: readonly Upstream[] } | ({ ok: false } & GraphTrouble);

export const DEFAULT_WAIT_SECONDS = 86_400;

/** One entry of spec.after, as the follower sees it. Only for a graph without trouble. */
export function upstreamFor(
  owner: LockedCronJob,
  {
    name,
    waitSeconds = DEFAULT_WAIT_SECONDS,
    require,
  }: NonNullable<LockedCronJob["spec"]["after"]>[number],
  specOf: SpecOf,
  resultsFor: (name: string) => Results,
  ownRecords: () => Omit<JobRecords, "owner"> = () => resultsFor(owner.metadata.name),
): Upstream {
  const { metadata, spec } = owner;
  const ownOrigin = originOf(metadata.name, specOf);
  const otherOrigin = originOf(name, specOf);
  const waitMs = waitSeconds * 1000;
  const upstream = {
    ...resultsFor(name),
    name,
    waitMs,
    resultsFor,
    hasSameTimes: ownOrigin === otherOrigin,
    needsAll: require === "All",
    follower: () => ({ ...ownRecords(), owner }),
  };
  if (upstream.hasSameTimes) return upstream;
  const origin = otherOrigin === name ? undefined : resultsFor(otherOrigin);
  const first = timesFrom(spec);
  const hasRounds =
    first !== undefined && [ownOrigin, otherOrigin].every((job) => isManual(specOf(job) ?? {}));
  if (!hasRounds) return { ...upstream, origin };
  const createdAt = Date.parse(metadata.creationTimestamp);
  const pairsSince = (since: number): Map<number, Partner> =>
    pairRounds(runsSince(resultsFor(first), since), runsSince(upstream, since), waitMs);
  let pairs: Map<number, Partner> | undefined;
  // A time from before the creation of the follower comes from a backfill, or from a deleted job of the same name.
  const partnerOf = (tick: number): Partner | undefined =>
    (tick < createdAt ? pairsSince(0) : (pairs ??= pairsSince(createdAt))).get(tick);
  return { ...upstream, origin, partnerOf };
}

/** These jobs and those before them, through all steps, by name. */
export function earlierJobs(jobs: readonly Upstream[]): Map<string, Results> {
  const all = new Map<string, Results>(jobs.map((job) => [job.name, job]));
  // A Map also visits what is added during the loop.
  for (const { owner } of all.values())
    for (const name of upstreamNames(owner.spec))
      if (jobs[0] && !all.has(name)) all.set(name, jobs[0].resultsFor(name));
  return all;
}

/** All jobs before the follower, by name. There is none without spec.after, or while that has a mistake. */
export const jobsBeforeByName = (upstream: Upstreams | undefined): Map<string, Results> =>
  earlierJobs(upstream?.ok === true ? upstream.jobs : []);

export const jobsBefore = (upstream: Upstreams | undefined): Results[] => [
  ...jobsBeforeByName(upstream).values(),
];

/** As far as a schedule looks ahead, ms. */
const HORIZON_MS = 5 * 366 * 86_400_000;

/** The job's latest scheduled time at or before `tick`; null when it has had none. */
function latestTime(upstream: Results, tick: number): number | null {
  const { times, schedule, ledger, owner, lines } = upstream;
  const listed = times.lastFire(0, tick);
  // A time may have no line of its own: it was missed with others, or it was before the creation of the job.
  const unlisted = schedule?.lastFire(listed ?? tick - HORIZON_MS, tick) ?? null;
  if (unlisted === null) return listed;
  const { count = 1 } = lines.get(times.next(unlisted) ?? 0) ?? {};
  // A job ran at 11:45 and 13:45, and was then edited to run on the hour. It never had 13:00, so a follower at 13:30 needs 11:45.
  const isBeforeEdit =
    Date.parse(owner.metadata.creationTimestamp) < unlisted && unlisted <= (ledger?.anchor ?? 0);
  const neverHadIt = isBeforeEdit && count === 1 && !isInBackfill(upstream, unlisted);
  return neverHadIt ? listed : unlisted;
}

/** The time of the job whose result a run at `tick` needs; null when the job has had none. */
function neededTime(upstream: Upstream, tick: number): number | null {
  const { origin } = upstream;
  const own = latestTime(upstream, tick);
  const inherited = origin && latestTime(origin, tick);
  if (origin === undefined || typeof inherited !== "number" || inherited <= (own ?? 0)) return own;
  // Of the times that its origin has missed together, a job inherits only the last one. If the origin has missed 12:00 and 13:00, a
  // run at 12:30 would otherwise start on the result of 11:00.
  return missedWithOthers(origin, inherited)?.tick ?? own;
}

export const pairOf = ({ follower, times, needsAll }: Upstream): Pair => ({
  follower: follower().schedule ?? NO_TIMES,
  upstream: times,
  needsAll,
});

/** Where the longest period begins with which the follower has still to run this time. */
function earliestBegin(follower: JobRecords, tick: number): number | undefined {
  const { owner, ledger, schedule = NO_TIMES } = follower;
  if (ledger === undefined) return undefined;
  const runs = backfillsWith(follower, tick).map(({ id }) => ({
    tick,
    manual: { id, kind: "backfill" as const },
  }));
  const begins = (runs.length > 0 ? runs : [{ tick }]).flatMap(
    (run) => periodStart({ owner, ledger, schedule }, run) ?? [],
  );
  return begins.length > 0 ? Math.min(...begins) : undefined;
}

/**
 * The job's times in the period of the follower's run that have to succeed first. Those are the times that run again, so that the follower
 * starts on no old result, and with `All` each other time too.
 */
function timesOfPeriod(
  upstream: Upstream,
  tick: number,
  now: number,
  reruns: readonly Rerun[],
): number[] {
  const isNeeded = upstream.needsAll || reruns.length > 0;
  const previous = isNeeded ? earliestBegin(upstream.follower(), tick) : undefined;
  if (previous === undefined) return [];
  const pair = pairOf(upstream);
  const from = neededUpTo(pair, previous);
  const to = neededUpTo(pair, tick);
  const job = upstream.origin ?? upstream;
  const repeated = reruns.flatMap(({ periods, ...range }) =>
    periods === undefined
      ? timesBetween(job, Math.max(from, range.from - 1), Math.min(to, range.to))
      : periodsIn(periods)
          .map((period) => period.tick)
          .filter(
            (time) => from < time && time <= to && resultAt(upstream, time, now).is !== "skipped",
          ),
  );
  const all = upstream.needsAll
    ? requiredTimes(upstream, from, to, now).filter((time) => !isWaived(upstream, time, now))
    : [];
  return [...new Set([...repeated, ...all])].toSorted((a, b) => a - b);
}

/** A job does not inherit a time that only a backfill of its origin has had. So such a time counts only if the job was backfilled too. */
function requiredTimes(upstream: Upstream, from: number, to: number, now: number): number[] {
  const { origin, lines } = upstream;
  if (origin === undefined) return timesBetween(upstream, from, to);
  const isOwn = (time: number): boolean =>
    !isOnlyRequested(origin.inherited, time) ||
    lines.has(time) ||
    resultAt(upstream, time, now).is === "pending";
  const known = origin.known.filter((time) => from < time && time <= to && isOwn(time));
  return timesBetween({ ...origin, known }, from, to);
}

/**
 * Whether a person has skipped the time, in this job or in one before it. Then `require: All` does not wait for it. That stays if the
 * person confirms a skipped or dropped time afterwards: this job has given its hours to the next run, and no retry would start it.
 */
const isWaived = (upstream: Upstream, time: number, now: number): boolean =>
  upstream.outcomes.get(time)?.state === "Skipped" &&
  resultAt(upstream, time, now).is === "skipped" &&
  [...earlierJobs([upstream]).values()].some(({ lines, scheduled }) => {
    const { reason } = lines.get(time) ?? {};
    const decided = scheduled.get(time);
    const wasPassedOn = isDroppedByEdit(decided) || isSkippedByPerson(decided?.reason);
    return isSkippedByPerson(reason) || (reason === Reason.Confirmed && wasPassedOn);
  });

function progressOfRound(upstream: Upstream, tick: number, now: number): Progress {
  // Without a partner, the first job has no success of this time, and ends the wait.
  const partner = upstream.partnerOf?.(tick) ?? { until: Infinity };
  if (partner.time !== undefined) return resultAt(upstream, partner.time, now);
  const { until } = partner;
  const { name } = (upstream.origin ?? upstream).owner.metadata;
  const round = `the round of ${rfc3339(tick)}`;
  const waits = `has no run for ${round} yet, which needs a trigger of ${name}`;
  return now < until
    ? { ...progressAt(upstream, tick, "pending", waits), until }
    : { ...progressAt(upstream, tick, "absent", `had no run for ${round}`), until };
}

/** How far one job is with all that the follower's run of `tick` needs of it. */
function progressOf(upstream: Upstream, tick: number, now: number): Progress {
  if (upstream.ledger === undefined) return resultAt(upstream, tick, now);
  const { origin } = upstream;
  // Without the times of its origin, an older success would pass for the latest one.
  if (origin !== undefined && origin.schedule === undefined) {
    const text = `inherits its schedule from ${origin.owner.metadata.name}, whose schedule or records are not known yet`;
    return progressAt(upstream, tick, "pending", text);
  }
  if (upstream.partnerOf !== undefined) return progressOfRound(upstream, tick, now);
  const reruns = backfillsWith(upstream.follower(), tick).flatMap(
    (backfill) => backfill.upstream?.filter(({ name }) => name === upstream.name) ?? [],
  );
  if (upstream.hasSameTimes) return resultAt(upstream, tick, now, reruns);
  const times = timesOfPeriod(upstream, tick, now, reruns);
  const lacking = resultOfAll(upstream, times, now, reruns);
  if (lacking !== undefined) return lacking;
  const last = upstream.needsAll ? times.at(-1) : undefined;
  const needed = last ?? neededTime(upstream, neededUpTo(pairOf(upstream), tick));
  let progress = resultAt(upstream, needed ?? tick, now, reruns);
  if (needed === null && progress.is !== "pending")
    return progressAt(upstream, tick, "absent", `has no run at or before ${rfc3339(tick)}`);
  // For a job with other times, the next run takes the place of one that was left out. If `Forbid` has dropped the load of 12:00, a
  // daily follower at 12:30 starts after the load of 13:00.
  while (progress.is === "skipped") {
    const next = upstream.times.next(progress.time);
    if (next === null) return { ...progress, is: "failed" };
    progress = resultAt(upstream, next, now, reruns);
  }
  return progress;
}

/** The progress of each job that has not succeeded for this time. The list is empty when the run may start. */
export const obstaclesOf = (jobs: readonly Upstream[], tick: number, now: number): Progress[] =>
  jobs.map((job) => progressOf(job, tick, now)).filter(({ is }) => is !== "succeeded");

/**
 * The newest of the due times for which all jobs have succeeded; undefined when there is none. If the job before an hourly follower always
 * takes 70 minutes, the latest time is never ready, so the follower has to look further back.
 */
export function newestReady(
  upstream: Upstreams | undefined,
  { schedule, from, latest }: Due,
): number | undefined {
  if (upstream === undefined) return latest;
  let tick = upstream.ok ? latest : null;
  while (tick !== null && upstream.ok) {
    const [obstacle] = obstaclesOf(upstream.jobs, tick, latest);
    if (obstacle === undefined) return tick;
    if (obstacle.upstream.partnerOf !== undefined) {
      tick = schedule.lastFire(from, tick - 1);
      continue;
    }
    // Each step goes back to a success, so a long backlog costs no more than a short one.
    const { lines, times } = obstacle.upstream;
    const successes = [...lines.values()].filter(
      (run) => run.outcome === "Succeeded" && run.tick < obstacle.time,
    );
    if (successes.length === 0) return undefined;
    const afterSuccess = times.next(Math.max(...successes.map((run) => run.tick))) ?? Infinity;
    const firstBlocked = Math.min(obstacle.time, afterSuccess);
    const lastUnblocked = obstacle.upstream.hasSameTimes
      ? firstBlocked - 1
      : lastTimeNotNeeding(pairOf(obstacle.upstream), firstBlocked);
    tick = schedule.lastFire(from, Math.min(tick - 1, lastUnblocked));
  }
  return undefined;
}

/** How far the jobs in spec.after are with what one scheduled time needs of them. Pure. */
import { commandFor } from "../../api/commands.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { kindOfMiss } from "../history/misses.ts";
import { endOf, type PastRun } from "../history/past-run.ts";
import { backlogOf, type Due } from "../ledger/backlog.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import { nextBackfill } from "../ledger/requests-done.ts";
import { isOfTrigger, requestOf } from "../ledger/retries.ts";
import { isManual } from "../schedule/index.ts";
import { isStopped } from "../suspend/pause.ts";
import { activeJobsOfProvider } from "../job/provider.ts";
import { originOf, timesFrom, type GraphTrouble, type SpecOf } from "./graph.ts";
import { counts, isLeftOut, type Results } from "./results.ts";
import { pairRounds, type Partner } from "./rounds.ts";

export interface Upstream extends Results {
  name: string;
  /** How long a run waits for a repair, ms. */
  waitMs: number;
  /** Both jobs have their times from the same one. */
  hasSameTimes: boolean;
  /** The job that it has its times from, through all steps; absent when it has its own. */
  origin?: Results | undefined;
  /** Only if both jobs have their times from triggers, and from different ones. */
  partnerOf?: ((tick: number) => Partner | undefined) | undefined;
}

export type Upstreams = { ok: true; jobs: readonly Upstream[] } | ({ ok: false } & GraphTrouble);

export const DEFAULT_WAIT_SECONDS = 86_400;

/** One entry of spec.after, as the follower sees it. Only for a graph without trouble. */
export function upstreamFor(
  { metadata, spec }: LockedCronJob,
  { name, waitSeconds = DEFAULT_WAIT_SECONDS }: { name: string; waitSeconds?: number },
  specOf: SpecOf,
  resultsFor: (name: string) => Results,
): Upstream {
  const [ours, theirs] = [originOf(metadata.name, specOf), originOf(name, specOf)];
  const waitMs = waitSeconds * 1000;
  const upstream = { ...resultsFor(name), name, waitMs, hasSameTimes: ours === theirs };
  if (upstream.hasSameTimes) return upstream;
  const origin = theirs === name ? undefined : resultsFor(theirs);
  const first = timesFrom(spec);
  if (first === undefined || ![ours, theirs].every((job) => isManual(specOf(job) ?? {})))
    return { ...upstream, origin };
  const createdAt = Date.parse(metadata.creationTimestamp);
  const pairsSince = (since: number): Map<number, Partner> =>
    pairRounds(resultsFor(first), upstream, { since, waitMs });
  let pairs: Map<number, Partner> | undefined;
  // An older time comes from a backfill, or from a deleted job of the same name.
  const partnerOf = (tick: number): Partner | undefined =>
    (tick < createdAt ? pairsSince(0) : (pairs ??= pairsSince(createdAt))).get(tick);
  return { ...upstream, origin, partnerOf };
}

export interface Progress {
  upstream: Upstream;
  /**
   * `skipped`: it has the same times, and has left this one out on purpose. `absent`: it has had no run that could count. `failed`
   * is each other end without a success.
   */
  is: "succeeded" | "pending" | "failed" | "skipped" | "absent";
  /** Its own scheduled time, ms. */
  time: number;
  /** When that ended, as far as it is known, ms. */
  endedAt: number;
  text: string;
  /** A wait for a trigger ends then, ms. */
  until?: number;
}

/** As far as a schedule looks ahead, ms. */
const HORIZON_MS = 5 * 366 * 86_400_000;

/** Its latest scheduled time at or before `tick`; null when it has had none. */
function latestTime(upstream: Results, tick: number): number | null {
  const { times, schedule, ledger, owner, lines } = upstream;
  const listed = times.lastFire(0, tick);
  // A time may have no line of its own: it was missed with others, or it was before the creation of the job.
  const unlisted = schedule?.lastFire(listed ?? tick - HORIZON_MS, tick) ?? null;
  if (unlisted === null) return listed;
  const { count = 1 } = lines.get(times.next(unlisted) ?? 0) ?? {};
  const isBeforeEdit =
    Date.parse(owner.metadata.creationTimestamp) < unlisted && unlisted <= (ledger?.anchor ?? 0);
  return isBeforeEdit && count === 1 && !isInBackfill(upstream, unlisted) ? listed : unlisted;
}

function neededTime(upstream: Upstream, tick: number): number | null {
  const { hasSameTimes, origin } = upstream;
  if (hasSameTimes) return tick;
  const own = latestTime(upstream, tick);
  const inherited = origin && latestTime(origin, tick);
  if (origin === undefined || typeof inherited !== "number" || inherited <= (own ?? 0)) return own;
  // Of the times that its origin has missed together, a job inherits only the last one.
  return missedWithOthers(origin, inherited)?.tick ?? own;
}

function isInBackfill({ owner, ledger, schedule }: Results, time: number): boolean {
  const backfill = ledger && schedule && nextBackfill(owner, ledger, schedule);
  if (backfill === undefined || schedule === undefined || time > backfill.to) return false;
  return time === backfill.next || schedule.lastFire(backfill.next, time) === time;
}

/** Why a run of this time is still to come or to end; undefined when none is. */
function pendingText(upstream: Upstream, time: number, now: number): string | undefined {
  const { owner, ledger, schedule, hasSameTimes } = upstream;
  if (ledger === undefined) return "has records that are not known yet";
  const run = `run ${rfc3339(time)}`;
  const isActive = ledger.runs.some(
    ({ tick, ended, manual }) =>
      tick === time && ended !== true && counts(owner, isOfTrigger(manual)),
  );
  if (isActive || activeJobsOfProvider(owner).some(({ tick }) => tick === time))
    return `has not finished ${run}`;
  const retry = ledger.retries?.find(
    (one) => one.tick === time && counts(owner, isOfTrigger(requestOf(one))),
  );
  if (retry !== undefined) return `has failed ${run}, and tries again at ${rfc3339(retry.at)}`;
  if (isInBackfill(upstream, time)) return `has still to start ${run} for a backfill`;
  if (schedule === undefined) {
    return hasSameTimes && upstream.lines.has(time)
      ? undefined
      : "has a schedule that is not valid, or was just edited";
  }
  const open = backlogOf(ledger, schedule);
  // A job with the same times may not know this one yet: our copy of a ledger is behind.
  const isUnknown = hasSameTimes && time > ticksFrom(ledger) && !upstream.lines.has(time);
  if (!isUnknown && open.schedule.lastFire(open.from, time) !== time) return undefined;
  return isStopped(owner, ledger, now)
    ? `is suspended or paused before ${run}`
    : `has not started ${run}`;
}

function progressAt(upstream: Upstream, time: number, is: Progress["is"], text: string): Progress {
  return { upstream, is, time, endedAt: time, text: `LockedCronJob ${upstream.name} ${text}` };
}

/** How far the job is with one of its own times. */
function resultAt(upstream: Upstream, time: number, now: number): Progress {
  const pending = pendingText(upstream, time, now);
  if (pending !== undefined) return progressAt(upstream, time, "pending", pending);
  const run = `run ${rfc3339(time)}`;
  const line = upstream.lines.get(time) ?? missedWithOthers(upstream, time);
  if (line === undefined) {
    return time <= Date.parse(upstream.owner.metadata.creationTimestamp)
      ? progressAt(upstream, time, "absent", `did not exist at the time of ${run}`)
      : progressAt(upstream, time, "failed", `has no result of ${run}`);
  }
  const { outcome, reason } = line;
  const endedAt = endOf({ ...line, tick: time });
  if (outcome === "Succeeded")
    return { ...progressAt(upstream, time, "succeeded", `has succeeded in ${run}`), endedAt };
  const is = isLeftOut(line) || isLeftToNextRun(upstream, line) ? "skipped" : "failed";
  const text = `has ${outcome.toLowerCase()} ${run} (${reason})`;
  return { ...progressAt(upstream, time, is, text), endedAt };
}

/** The time was too late for the job's own limits, and its next run does the work. A job with the same times waits for a repair. */
const isLeftToNextRun = ({ hasSameTimes, owner: { spec } }: Upstream, line: PastRun): boolean =>
  !hasSameTimes &&
  line.job === undefined &&
  spec.concurrencyPolicy !== "Queue" &&
  spec.catchUp?.policy !== "All" &&
  kindOfMiss(line, spec) === "tolerated";

function progressOfRound(upstream: Upstream, tick: number, now: number): Progress {
  // Without a partner, the first job has no success of this time, and ends the wait.
  const partner = upstream.partnerOf?.(tick) ?? { until: Infinity };
  if (partner.time !== undefined) return resultAt(upstream, partner.time, now);
  const { until } = partner;
  const { metadata } = (upstream.origin ?? upstream).owner;
  const round = `the round of ${rfc3339(tick)}`;
  const waits = `has no run for ${round} yet. To start it: ${commandFor(metadata, "trigger")}`;
  return now < until
    ? { ...progressAt(upstream, tick, "pending", waits), until }
    : { ...progressAt(upstream, tick, "absent", `had no run for ${round}`), until };
}

function progressOf(upstream: Upstream, tick: number, now: number): Progress {
  if (upstream.ledger === undefined) return resultAt(upstream, tick, now);
  const { origin } = upstream;
  // Without the times of its origin, an older success would pass for the latest one.
  if (origin !== undefined && origin.schedule === undefined) {
    const text = `has its times from ${origin.owner.metadata.name}, whose schedule or records are not known yet`;
    return progressAt(upstream, tick, "pending", text);
  }
  if (upstream.partnerOf !== undefined) return progressOfRound(upstream, tick, now);
  const needed = neededTime(upstream, tick);
  let progress = resultAt(upstream, needed ?? tick, now);
  if (needed === null && progress.is !== "pending")
    return progressAt(upstream, tick, "absent", `has no run at or before ${rfc3339(tick)}`);
  // For a job with other times, the next run takes the place of one that was left out.
  while (progress.is === "skipped" && !upstream.hasSameTimes) {
    const next = upstream.times.next(progress.time);
    if (next === null) return { ...progress, is: "failed" };
    progress = resultAt(upstream, next, now);
  }
  return progress;
}

function missedWithOthers({ lines, times }: Results, time: number): PastRun | undefined {
  const later = lines.get(times.next(time) ?? 0);
  return later?.count === undefined ? undefined : later;
}

/** The jobs that have not succeeded for this time. */
export const obstaclesOf = (jobs: readonly Upstream[], tick: number, now: number): Progress[] =>
  jobs.map((job) => progressOf(job, tick, now)).filter(({ is }) => is !== "succeeded");

/** The newest of the due times for which all jobs have succeeded; undefined when there is none. */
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
    const end = times.next(Math.max(...successes.map((run) => run.tick))) ?? Infinity;
    tick = schedule.lastFire(from, Math.min(tick, obstacle.time, end) - 1);
  }
  return undefined;
}

/** How far the jobs in spec.after are with what one scheduled time needs of them. Pure. */
import { Reason } from "../../api/reasons.ts";
import { rfc3339 } from "../../base/text.ts";
import { endOf, isSkipped, type PastRun } from "../history/past-run.ts";
import { backlogOf, type Backlog } from "../ledger/backlog.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import { nextBackfill } from "../ledger/requests-done.ts";
import { isStopped } from "../suspend/pause.ts";
import { jobsInTheWay } from "../takeover/reference.ts";
import type { GraphTrouble } from "./graph.ts";
import { counts, type Results } from "./results.ts";

export interface Upstream extends Results {
  name: string;
  /** How long a run waits for a repair, ms. */
  waitMs: number;
  /** Both jobs have their times from the same one. */
  hasSameTimes: boolean;
}

export type Upstreams = { ok: true; jobs: readonly Upstream[] } | ({ ok: false } & GraphTrouble);

export const DEFAULT_WAIT_SECONDS = 86_400;

export interface Progress {
  upstream: Upstream;
  /** `skipped`: by the policy of that job, or because it did not exist yet. `failed` is each other end without a success. */
  is: "succeeded" | "pending" | "failed" | "skipped";
  /** Its own scheduled time, ms. */
  time: number;
  /** When that ended, as far as it is known, ms. */
  endedAt: number;
  text: string;
}

/** As far as a schedule looks ahead, ms. */
const HORIZON_MS = 5 * 366 * 86_400_000;

/** Its latest scheduled time at or before `tick`; null when it has had none. */
function neededTime(upstream: Upstream, tick: number): number | null {
  const { hasSameTimes, times, schedule, ledger, owner, lines } = upstream;
  if (hasSameTimes) return tick;
  const listed = times.lastFire(0, tick);
  // A time may have no line of its own: it was missed with others, or it was before the creation of the job.
  const unlisted = schedule?.lastFire(listed ?? tick - HORIZON_MS, tick) ?? null;
  if (unlisted === null) return listed;
  const { count = 1 } = lines.get(times.next(unlisted) ?? 0) ?? {};
  const isBeforeEdit =
    Date.parse(owner.metadata.creationTimestamp) < unlisted && unlisted <= (ledger?.anchor ?? 0);
  return isBeforeEdit && count === 1 && !isInBackfill(upstream, unlisted) ? listed : unlisted;
}

function isInBackfill({ owner, ledger, schedule }: Upstream, time: number): boolean {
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
    ({ tick, ended, manual }) => tick === time && ended !== true && counts(owner, manual?.kind),
  );
  if (isActive || jobsInTheWay(owner).some(({ tick }) => tick === time))
    return `has not finished ${run}`;
  const retry = ledger.retries?.find(({ tick }) => tick === time);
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

const BY_POLICY: readonly string[] = [Reason.Superseded, Reason.ScheduleChanged];

export function progressOf(upstream: Upstream, tick: number, now: number): Progress {
  const needed = neededTime(upstream, tick);
  const time = needed ?? tick;
  const progress = (is: Progress["is"], text: string, endedAt = time): Progress => ({
    upstream,
    is,
    time,
    endedAt,
    text: `LockedCronJob ${upstream.name} ${text}`,
  });
  const pending = pendingText(upstream, time, now);
  if (pending !== undefined) return progress("pending", pending);
  const run = `run ${rfc3339(time)}`;
  const line = upstream.lines.get(time) ?? missedWithOthers(upstream, time);
  const isNew = needed === null || time <= Date.parse(upstream.owner.metadata.creationTimestamp);
  if (line === undefined && isNew)
    return progress("skipped", `has no run at or before ${rfc3339(tick)}`);
  if (line === undefined) return progress("failed", `has no result of ${run}`);
  const { outcome, reason } = line;
  if (outcome === "Succeeded") return progress("succeeded", `has succeeded in ${run}`, endOf(line));
  const is = isSkipped(reason) || BY_POLICY.includes(reason) ? "skipped" : "failed";
  return progress(
    is,
    `has ${outcome.toLowerCase()} ${run} (${reason})`,
    endOf({ ...line, tick: time }),
  );
}

function missedWithOthers({ lines, times }: Upstream, time: number): PastRun | undefined {
  const later = lines.get(times.next(time) ?? 0);
  return later?.count === undefined ? undefined : later;
}

/** The jobs that have not succeeded for this time. */
export const obstaclesOf = (jobs: readonly Upstream[], tick: number, now: number): Progress[] =>
  jobs.map((job) => progressOf(job, tick, now)).filter(({ is }) => is !== "succeeded");

/** The newest of the due times for which all jobs have succeeded; undefined when there is none. */
export function newestReady(
  upstream: Upstreams | undefined,
  { schedule, from, latest }: Backlog & { latest: number },
): number | undefined {
  if (upstream === undefined) return latest;
  let tick = upstream.ok ? latest : null;
  while (tick !== null && upstream.ok) {
    const [obstacle] = obstaclesOf(upstream.jobs, tick, latest);
    if (obstacle === undefined) return tick;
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

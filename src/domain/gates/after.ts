/** spec.after: a run waits before its claim, so it holds nothing meanwhile. A trigger passes, and a try has passed before. */
import { Reason } from "../../api/reasons.ts";
import { rfc3339 } from "../../base/text.ts";
import type { GraphTrouble } from "../after/graph.ts";
import { isDroppedButNeeded } from "../after/left-out.ts";
import { obstaclesOf, type Upstreams } from "../after/upstream.ts";
import { mayHaveFinished } from "../history/doubt.ts";
import { hasStarted } from "../ledger/lines.ts";
import { dueAfter, hasTime, type Due } from "../ledger/backlog.ts";
import { isOfTrigger } from "../ledger/retries.ts";
import { isRepeatable } from "../ledger/open-times.ts";
import { jobWithComingRequest, offeredRequest } from "../after/adopt.ts";
import { repeatOf } from "../requests/open.ts";
import { requestName } from "../ledger/request-queue.ts";
import { isManual } from "../schedule/index.ts";
import { hasInheritedTimes } from "../schedule/spec.ts";
import { catchUpOf } from "./lateness.ts";
import { OPEN, waitOn, type Answer, type Candidate, type GateInput, type Wait } from "./types.ts";
import { isPartlyDone, type Progress, type Upstream } from "../after/progress.ts";

/** So many times are skipped with one write. */
const MOST_SKIPPED = 1_000;

const hasToWait = ({ source, claim }: Candidate): boolean =>
  claim === undefined && (source === "Schedule" || source === "Backfill");

/** `--downstream`: no run starts before the job has adopted the request, and no try of a time that the request repeats. */
export function newResults({ source, claim, tick, request }: Candidate, input: GateInput): Answer {
  const { owner, ledger, upstream } = input;
  if (upstream === undefined || claim !== undefined || isOfTrigger(request)) return OPEN;
  const repeat =
    offeredRequest(input, upstream) ??
    (source === "Retry" ? repeatOf(owner, ledger, tick) : undefined);
  if (repeat === undefined) return comingRequest(upstream);
  const name = repeat.downstream?.origin ?? repeat.upstream?.[0]?.name ?? "";
  const message = `${requestName(repeat)} repeats runs of LockedCronJob ${name}, and goes first`;
  return waitForJob(name, message);
}

/**
 * During an outage, a person asks for Monday with `--downstream`. When the operator is back, Monday is due in the last job before
 * the request has reached it. That run would use results that are being replaced, and the request would then repeat it, although
 * its command has warned of no repetition.
 *
 * The wait has no time limit, because only waiting prevents that double. status/overdue.ts does not excuse it, so a request that the
 * earlier job cannot accept makes this job Degraded after 30 seconds.
 */
function comingRequest(upstream: Upstreams): Answer {
  const job = jobWithComingRequest(upstream);
  if (job === undefined) return OPEN;
  const { metadata } = job.owner;
  const message = `LockedCronJob ${metadata.name} has a new request with --downstream, which goes first`;
  return waitForJob(metadata.name, message);
}

const waitForJob = (name: string, message: string): Answer => ({
  is: "wait",
  reason: Reason.UpstreamPending,
  message,
  on: { kind: "LockedCronJob", name },
  endsWhen: "UpstreamSucceeds",
});

const waitForRepair = ({ reason, message, path }: GraphTrouble, { owner }: GateInput): Answer =>
  waitOn({ kind: "LockedCronJob", name: path.at(-1) ?? owner.metadata.name }, reason, message);

/**
 * A job without a schedule has the zone of the job that gives it its times. The run of Tuesday 00:00 in Berlin has failed, and a deploy
 * deletes that job for a minute. Without a zone, the try would bill Monday. A trigger needs no upstream job, so it does not wait for one.
 */
export function knownZone(run: Candidate, input: GateInput): Answer {
  const { owner, schedule, upstream } = input;
  if (upstream === undefined || schedule?.ok !== true || !hasInheritedTimes(owner.spec))
    return OPEN;
  // Only the ledger of that job tells which dates an edit of its zone has kept.
  if (schedule.schedule.origin !== undefined && schedule.schedule.isIncomplete !== true)
    return OPEN;
  if (!upstream.ok) return isOfTrigger(run.request) ? OPEN : waitForRepair(upstream, input);
  const name = upstream.jobs[0]?.name ?? "";
  const message = `the schedule of LockedCronJob ${name} is not known or not valid, so this run has no time zone`;
  return waitForJob(name, message);
}

export function upstreamSucceeded(run: Candidate, input: GateInput): Answer {
  const { upstream } = input;
  if (upstream === undefined || !hasToWait(run)) return OPEN;
  if (!upstream.ok) return waitForRepair(upstream, input);
  const lost = run.due && lostTimes(upstream.jobs, run.due, input);
  if (lost !== undefined) return lost;
  const obstacle = obstacleOf(upstream.jobs, run.tick, run.due, input);
  if (obstacle === undefined) return OPEN;
  const { text, until } = obstacle;
  const [{ name }, reason] = [obstacle.upstream, reasonOf(obstacle)];
  if (until <= input.now) return { is: "skip", reason, message: text, upstream: name };
  const on = { kind: "LockedCronJob", name } as const;
  const message =
    until === Infinity
      ? text
      : `${text}. This run waits until ${rfc3339(until)} at most${lackText(obstacle)}`;
  return {
    is: "wait",
    reason,
    message,
    on,
    ...lacksOf(obstacle),
    until,
    endsWhen: "UpstreamSucceeds",
  };
}

/** Without a schedule or a run that could count, `time` is no time of the upstream. */
function lacksOf({ is, time, lacking, upstream }: Progress): Pick<Wait, "lacks"> {
  const isKnown =
    upstream.ledger && (upstream.origin ?? upstream).schedule && !upstream.times.isIncomplete;
  return isKnown && is !== "absent" && (is !== "pending" || upstream.partnerOf === undefined)
    ? { lacks: { time: rfc3339(time), ...lacking } }
    : {};
}

/** What kind of repair the upstream job needs. */
function lackText(progress: Progress): string {
  const { is, time, through, upstream } = progress;
  const { owner, lines, outcomes } = upstream;
  const line = is === "failed" ? lines.get(time) : undefined;
  if (line?.job !== undefined && mayHaveFinished(line))
    return `. The result of Job ${line.job} is in doubt`;
  const { listed, manualJob, successes = 0 } = outcomes.get(time) ?? {};
  if (manualJob !== undefined) return `. Job ${manualJob}, a manual run, may have done its work`;
  const isOutdated = listed?.state === "Outdated";
  const mayLackPart =
    is === "failed" && successes === 0 && !isOutdated && listed?.state !== "MayHaveRun";
  if (through === undefined && mayLackPart && isPartlyDone(upstream, time))
    return ". Other runs may have done a part of its period";
  const isListed = line !== undefined && listed !== undefined;
  if (through !== undefined && !isListed) return backfillText(progress, through);
  if ((successes > 0 && !isOutdated) || (isListed && !isRepeatable(listed)))
    return ". That run is in doubt";
  const keepsPeriod =
    line !== undefined && catchUpOf(owner.spec) === "All" && !isManual(owner.spec);
  return isListed || canBeRepaired(progress) || keepsPeriod
    ? ". A retry of that run counts, and a trigger does not"
    : "";
}

/** A job inherits only the times that its origin has a result of. */
function backfillText({ time, upstream }: Progress, through: number): string {
  const { name, origin } = upstream;
  const line = origin?.lines.get(time);
  const isOwn = origin === undefined || (line !== undefined && hasStarted(line));
  const jobs = isOwn ? name : `${origin.owner.metadata.name} and its dependent jobs`;
  return `. A backfill of ${jobs} from ${rfc3339(time)} to ${rfc3339(through)} counts, and a trigger does not`;
}

/** A repair is expected only of a time of its present schedule, and so of no trigger. */
const canBeRepaired = ({ is, time, through, upstream: { schedule } }: Progress): boolean =>
  is === "failed" && (through !== undefined || schedule === undefined || hasTime(schedule, time));

const REASONS = {
  succeeded: Reason.Due,
  pending: Reason.UpstreamPending,
  failed: Reason.UpstreamFailed,
  absent: Reason.UpstreamFailed,
  skipped: Reason.UpstreamSkipped,
};

const reasonOf = (progress: Progress): Reason =>
  isDroppedButNeeded(progress) ? Reason.UpstreamFailed : REASONS[progress.is];

/** The oldest due times, as far as they have waited in vain for the same reason. */
function lostTimes(jobs: readonly Upstream[], due: Due, input: GateInput): Answer | undefined {
  let skip: Extract<Answer, { is: "skip" }> | undefined;
  let tick = due.schedule.next(due.from);
  // With `All`, each time gets its own line and period, for a retry and for the jobs that inherit it.
  const most = catchUpOf(input.owner.spec) === "All" ? 1 : MOST_SKIPPED;
  for (let count = 0; tick !== null && tick <= due.latest && count < most; count++) {
    const obstacle = obstacleOf(jobs, tick, due, input);
    if (obstacle === undefined || obstacle.until > input.now) break;
    const [reason, upstream] = [reasonOf(obstacle), obstacle.upstream.name];
    if (skip !== undefined && (skip.reason !== reason || skip.upstream !== upstream)) break;
    // A person's word is recorded with the period of its one time.
    const isOfPerson = obstacle.upstream.lines.get(tick)?.reason === Reason.GivenUp;
    if (skip !== undefined && isOfPerson) break;
    skip = { is: "skip", reason, message: obstacle.text, since: obstacle.until, tick, upstream };
    if (isOfPerson) break;
    tick = due.schedule.next(tick);
  }
  return skip;
}

/**
 * Of the jobs that have not succeeded, the one that ends the wait first.
 * @param due undefined for a backfill, which waits only for a repair that is under way
 */
function obstacleOf(
  jobs: readonly Upstream[],
  tick: number,
  due: Due | undefined,
  { owner, now }: GateInput,
): (Progress & { until: number }) | undefined {
  function untilOf(progress: Progress): number {
    const { is, endedAt, upstream } = progress;
    if (progress.until !== undefined) return progress.until;
    if (is === "pending") return Infinity;
    if (due === undefined) return 0;
    if (is === "skipped") return due.schedule.dueAt(tick);
    const end = Math.max(endedAt, due.schedule.dueAt(tick)) + upstream.waitMs;
    const holdsLaterTimes = canBeRepaired(progress) && catchUpOf(owner.spec) === "All";
    return holdsLaterTimes ? end : Math.min(end, dueAfter(due.schedule, tick) ?? end);
  }
  return obstaclesOf(jobs, tick, now)
    .map((obstacle) => ({ ...obstacle, until: untilOf(obstacle) }))
    .toSorted((a, b) => Math.sign(a.until - b.until) || 0)[0];
}

/** Why a job in spec.after is in the way of this run; undefined when none is. */
export function upstreamText(run: Candidate, { upstream, now }: GateInput): string | undefined {
  if (upstream === undefined || !hasToWait(run)) return undefined;
  return upstream.ok ? obstaclesOf(upstream.jobs, run.tick, now)[0]?.text : upstream.message;
}

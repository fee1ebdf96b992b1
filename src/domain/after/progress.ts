/** This file tells how far one job in spec.after is with its own times. upstream.ts chooses the times that a follower needs. Pure. */
import { RETRY_LIMITS } from "../job/pods.ts";
import { rfc3339 } from "../../base/text.ts";
import { MAX_NEEDED_RUNS } from "../history/history.ts";
import { kindOfMiss } from "../ledger/misses.ts";
import { endOf, hasStarted, isLostInRestore } from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import { activeOf } from "../job/active.ts";
import { backlogOf, hasTime, isOnlyRequested } from "../ledger/backlog.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import { isOfTrigger, manualOfTry } from "../ledger/retries.ts";
import type { Rerun } from "../formats/request.ts";
import {
  periodsOf,
  isCompleteAt,
  needsEachTime,
  openAt,
  overlapping,
} from "../ledger/open-times.ts";
import { isLeftOut, isOpenState, stateOfLine } from "../history/outcome.ts";
import { cursorOfPeriods, endOfLastPeriod } from "../periods/cursor-record.ts";
import { isClosed, mayBeDone } from "../periods/coverage.ts";
import { wasDone } from "../periods/repeats.ts";
import { spanOf, within } from "../formats/span.ts";
import { pendingBackfills, type PendingBackfill } from "../requests/open.ts";
import { isStopped } from "../suspend/pause.ts";
import { MAX_PERIOD_TIMES } from "./needs.ts";
import { countsForFollowers, type Results } from "./results.ts";
import type { Partner } from "./rounds.ts";
import { periodAt, type RunPeriod } from "../formats/period-ranges.ts";
import { periodBySchedule } from "../periods/period.ts";
import { rangeRepeats } from "../migrations/requests.ts";

export type JobRecords = Pick<Results, "owner" | "ledger" | "schedule">;

/** One job in spec.after, as its follower sees it. */
export interface Upstream extends Results {
  name: string;
  /** How long a run waits for a repair, ms. */
  waitMs: number;
  /** `require: All`. */
  needsAll: boolean;
  /** The records of the follower. This is a function, because the schedule of the follower may come from this job. */
  follower(): JobRecords;
  /** The results of any job that comes before the follower. */
  resultsFor(name: string): Results;
  /** This job and the follower have their times from the same job. */
  hasSameTimes: boolean;
  /** The job that this one has its times from, through all steps; absent when it has its own. */
  origin?: Results | undefined;
  /** Only if both jobs have their times from triggers, and from different ones. */
  partnerOf?: ((tick: number) => Partner | undefined) | undefined;
}

export interface Progress {
  upstream: Upstream;
  /**
   * `skipped`: the job has the same times, and has left this one out on purpose. `absent`: the job has had no run that could count.
   * `failed` is each other end without a success.
   */
  is: "succeeded" | "pending" | "failed" | "skipped" | "absent";
  /** The scheduled time of that job, ms. */
  time: number;
  /** When the run of that time ended, as far as it is known, ms. */
  endedAt: number;
  text: string;
  /** A wait for a trigger ends then, ms. */
  until?: number;
  /** A backfill from `time` to this one is the repair. */
  through?: number;
  /** Of several times that a run needs: how many it lacks, and the ranges that `text` names. */
  lacking?: { count: number; ranges: { first: string; last: string }[] };
}

/** The backfills and retries that have still to start this time. */
export const backfillsWith = (
  { owner, ledger, schedule }: JobRecords,
  time: number,
): PendingBackfill[] =>
  ledger === undefined
    ? []
    : pendingBackfills(owner, ledger, schedule).filter(({ has }) => has(time));

export const isInBackfill = (job: JobRecords, time: number): boolean =>
  backfillsWith(job, time).length > 0;

/** Why a run of this time is still to come or to end; undefined when none is. */
function pendingText(upstream: Upstream, time: number, now: number): string | undefined {
  const { owner, ledger, schedule, hasSameTimes } = upstream;
  if (ledger === undefined) return "has records that are not known yet";
  if (upstream.times.isIncomplete)
    return "has a schedule that was just edited, or is not known yet";
  const run = `run ${rfc3339(time)}`;
  const isActive = activeOf({ owner, ledger }).some((one) => {
    if (one.by !== "operator") return one.job?.tick === time;
    const { tick, ended, manual } = one.run;
    return tick === time && ended !== true && countsForFollowers(owner, isOfTrigger(manual));
  });
  if (isActive) return `has not finished ${run}`;
  const retry = ledger.retries?.find(
    (one) => one.tick === time && countsForFollowers(owner, isOfTrigger(manualOfTry(one))),
  );
  if (retry !== undefined) return `has failed ${run}, and retries it at ${rfc3339(retry.at)}`;
  if (isInBackfill(upstream, time)) return `has still to start ${run} for a backfill`;
  if (needsScheduleOfOrigin(upstream, time))
    return "inherits a schedule that is not valid, or not known yet";
  if (schedule === undefined) {
    // Only the calendar tells where a first period begins.
    const lacksPeriod =
      owner.spec.excludes !== undefined && periodOf(upstream, time).previous === undefined;
    return hasSameTimes && upstream.lines.has(time) && !lacksPeriod
      ? undefined
      : "has a schedule that is not valid";
  }
  const open = backlogOf(ledger, schedule);
  // A job with the same times may not know this time yet, because the replica's copy of its ledger is behind.
  const isUnknown =
    hasSameTimes &&
    time > ticksFrom(ledger) &&
    !upstream.lines.has(time) &&
    !isOnlyRequested(schedule, time);
  const isStillToStart = isUnknown || open.schedule.lastFire(open.from, time) === time;
  if (!isStillToStart) return undefined;
  return isStopped(owner, ledger, now)
    ? `is suspended or paused before ${run}`
    : `has not started ${run}`;
}

/**
 * Whether the follower's next period does not join its last one, and the schedule that explains this is missing. The origin has missed
 * Friday to Sunday together, and a new replica has not read its CronJob yet. Without that schedule, the follower would get one period of
 * three days, and no row or open time for Friday and Saturday.
 */
function needsScheduleOfOrigin({ hasSameTimes, times, follower }: Upstream, time: number): boolean {
  if (!hasSameTimes || times.origin !== undefined) return false;
  const { owner, ledger } = follower();
  if (ledger === undefined || !needsEachTime(owner) || time <= ticksFrom(ledger)) return false;
  const end = endOfLastPeriod(ledger);
  const { previous: begin = end } = periodBySchedule(times, time);
  // After a skip of its own, its period begins earlier than that of the origin in any case.
  return end !== undefined && begin !== end && begin !== cursorOfPeriods(ledger).skipped;
}

/** A `Progress` with this answer, whose text begins with the name of the job. */
export function progressAt(
  upstream: Upstream,
  time: number,
  is: Progress["is"],
  text: string,
): Progress {
  return {
    upstream,
    is,
    time,
    endedAt: upstream.times.movedAt(time),
    text: `LockedCronJob ${upstream.name} ${text}`,
  };
}

/** How far the job is with one of its own times. */
export function resultAt(
  upstream: Upstream,
  time: number,
  now: number,
  reruns: readonly Rerun[] = [],
): Progress {
  const pending = pendingText(upstream, time, now);
  if (pending !== undefined) return progressAt(upstream, time, "pending", pending);
  const run = `run ${rfc3339(time)}`;
  const line =
    repeatedPart(upstream, time, reruns) ??
    upstream.lines.get(time) ??
    missedWithOthers(upstream, time);
  const lacksResult = !upstream.lines.has(time) || upstream.outcomes.get(time)?.state === "Unknown";
  // If a request repeats the time, only a line would show that its result is a new one.
  const isRepeated = reruns.some(({ from, to }) => from <= time && time <= to);
  const isClosedWithoutResult = lacksResult && !isRepeated && isClosedAt(upstream, time);
  if (isClosedWithoutResult || (!line && isClosedLongAgo(upstream, time)))
    return progressAt(upstream, time, "succeeded", `has done, confirmed or skipped ${run}`);
  if (line === undefined) {
    return time <= Date.parse(upstream.owner.metadata.creationTimestamp)
      ? progressAt(upstream, time, "absent", `did not exist at the time of ${run}`)
      : progressAt(upstream, time, "failed", `has no result of ${run}`);
  }
  const { outcome, reason } = line;
  const endedAt = endOf({ ...line, tick: upstream.times.movedAt(time) });
  if (outcome === "Succeeded" && reruns.some((rerun) => isOutdated(upstream, line, rerun))) {
    const text = `has not repeated ${run}, and its old result does not count`;
    return { ...progressAt(upstream, time, "failed", text), through: time };
  }
  if (outcome === "Succeeded")
    return { ...progressAt(upstream, time, "succeeded", `has succeeded in ${run}`), endedAt };
  const isOpen = upstream.outcomes.get(time)?.listed !== undefined;
  const is = (isLeftOut(line) && !isOpen) || isLeftToNextRun(upstream, line) ? "skipped" : "failed";
  const text =
    isOpenState(reason) && line.replica === ""
      ? `has ${run} open (${reason})`
      : `has ${outcome.toLowerCase()} ${run}${RETRY_LIMITS.includes(reason) ? "" : ` (${reason})`}`;
  return { ...progressAt(upstream, time, is, text), endedAt };
}

/**
 * Saturday is open with two days, and after an edit `backfill --downstream` does only the second. The time stays open, but a follower
 * with the same times has been asked for just that day.
 * @returns the line of that backfill
 */
function repeatedPart(
  upstream: Upstream,
  time: number,
  reruns: readonly Rerun[],
): PastRun | undefined {
  if (!upstream.hasSameTimes || upstream.outcomes.get(time)?.state !== "InDoubt") return undefined;
  let first: PastRun | undefined;
  for (const { periods = [], token } of reruns) {
    const asked = periodAt(periods, time);
    if (asked === undefined) return undefined;
    for (const { line } of upstream.coverageOf(asked)) {
      const isNewSuccess =
        line?.tick === time && (line.token ?? 0) > token && stateOfLine(line) === "Done";
      if (!isNewSuccess) return undefined;
      first ??= line;
    }
  }
  return first;
}

/** After an edit, a backfill may have a time whose period begins before the first run of this job. */
const periodOf = ({ times }: Results, tick: number): RunPeriod => periodBySchedule(times, tick);

/**
 * Whether the period of a time without a result of its own is closed. Its line is lost or in another cluster, or runs of an earlier
 * schedule have done its hours.
 */
function isClosedAt(upstream: Upstream, time: number): boolean {
  // The job has left Monday 22:00 out, and is moved to 18:00. Its schedule then gives that time four hours, and the follower has all 24 open.
  const open = upstream.hasSameTimes
    ? openAt(upstream.follower().ledger?.openTimes, time)
    : undefined;
  return [periodOf(upstream, time), ...periodsOf(open ? [open] : [])].every(
    (period) =>
      overlapping(upstream.ledger?.openTimes?.ranges, spanOf(period)).length === 0 &&
      // A job with the same times must not start for a time that was given up.
      upstream
        .coverageOf(period)
        .every((piece) => isClosed(piece) && !(upstream.hasSameTimes && piece.is === "givenUp")),
  );
}

/** Whether a run of this time, which has no success, would repeat hours that other times have done. A doubt may be that of its own Job. */
export const isPartlyDone = (job: Results, time: number): boolean =>
  job.coverageOf(periodOf(job, time)).some(hasNoJob(job, time) ? mayBeDone : wasDone);

/** Whether no run has had any hour of this time. */
const isUnstarted = (job: Results, time: number): boolean =>
  hasNoJob(job, time) && !isPartlyDone(job, time);

function hasNoJob({ lines }: Results, time: number): boolean {
  const line = lines.get(time);
  return line === undefined || !hasStarted(line);
}

/** Whether the time is older than the history and the done spans, and the list of open times shows that it needs no repair. */
function isClosedLongAgo(
  { ledger, scheduled, hasSameTimes, follower }: Upstream,
  time: number,
): boolean {
  const list = ledger?.openTimes;
  if (ledger === undefined || !isCompleteAt(list, time) || openAt(list, time)) return false;
  if (list?.done && within(list.done.unknown ?? [], spanOf({ tick: time })).length === 0)
    return false;
  const [oldest = Infinity] = scheduled.keys();
  const wasItsTime =
    time > ledger.anchor ||
    (hasSameTimes && openAt(follower().ledger?.openTimes, time) !== undefined);
  return (ledger.past?.count ?? 0) > MAX_NEEDED_RUNS && time < oldest && wasItsTime;
}

/**
 * Whether the time was too late for the job's own limits, so that its next run does the work. If an hourly load misses its deadline at
 * 12:00, a daily follower at 12:30 takes the load of 13:00. A follower with the same times waits for a repair.
 */
const isLeftToNextRun = ({ hasSameTimes, owner }: Upstream, line: PastRun): boolean =>
  !hasSameTimes &&
  line.job === undefined &&
  !needsEachTime(owner) &&
  kindOfMiss(line, owner.spec) === "tolerated";

/** Times that were missed together have one line, at the last of them. Returns the job's next line after `time` if it is such a line. */
export function missedWithOthers({ lines, times }: Results, time: number): PastRun | undefined {
  const later = lines.get(times.next(time) ?? 0);
  return later?.count === undefined ? undefined : later;
}

/** Whether a success is from before the request that repeats its time. */
function isOutdated(upstream: Upstream, line: PastRun, rerun: Rerun): boolean {
  const { hasSameTimes, origin, schedule } = upstream;
  const { tick } = line;
  if (tick < rerun.from || tick > rerun.to || oldestToken(upstream, line) > rerun.token)
    return false;
  if (rerun.periods !== undefined) return periodAt(rerun.periods, tick) !== undefined;
  const presentSchedule = origin?.schedule ?? schedule;
  const isPresentTime =
    hasSameTimes || presentSchedule === undefined || hasTime(presentSchedule, tick);
  return rangeRepeats(rerun, isPresentTime);
}

/**
 * A time whose hours other times have done is as old as the oldest of their runs. After an edit, a request repeats 02:00, and leaves
 * 06:00 out. The last four hours of 06:00 still have their old result.
 */
function oldestToken({ outcomes, coverageOf }: Results, line: PastRun): number {
  const { token = 0 } = line;
  if (outcomes.get(line.tick)?.successes !== 0) return token;
  return Math.min(token, ...coverageOf(line).map((piece) => piece.line?.token ?? 0));
}

/** So many ranges fit into a message. */
const MOST_NAMED = 8;

/** How far the job is with all these times; undefined when each has succeeded. */
export function resultOfAll(
  upstream: Upstream,
  times: readonly number[],
  now: number,
  reruns: readonly Rerun[],
): Progress | undefined {
  if (times.length > MAX_PERIOD_TIMES) {
    const text = `has more than ${MAX_PERIOD_TIMES} runs in the period of this one, which is the limit. Put a job with a shorter period between the two`;
    return progressAt(upstream, times[0] ?? now, "absent", text);
  }
  const results = times.map((time) => resultAt(upstream, time, now, reruns));
  const lacks = ({ is }: Progress): boolean => is !== "succeeded";
  const isLost = (one: Progress): boolean => lacks(one) && one.is !== "pending";
  const lacking = results.filter(lacks);
  const lost = results.filter(isLost);
  const first = lost[0] ?? lacking[0];
  if (first === undefined) return undefined;
  const ranges = rangesOf(results, lacks).map((range) =>
    [...new Set(range)].map((time) => rfc3339(time)).join(" to "),
  );
  const named =
    ranges.slice(0, MOST_NAMED).join(", ") + (ranges.length > MOST_NAMED ? " and later ones" : "");
  const text = `${first.text}. This run lacks ${lacking.length} of its ${times.length} upstream runs: ${named}`;
  const facts = {
    count: lacking.length,
    ranges: rangesOf(results, lacks)
      .slice(0, MOST_NAMED)
      .map(([from, to]) => ({ first: rfc3339(from), last: rfc3339(to) })),
  };
  if (lost.length === 0) return { ...first, text, lacking: facts };
  // The advice begins in the origin if that lacks the first time too. It must then end before a time that the origin has done.
  const originLacks = ({ time }: Progress): boolean =>
    isUnstarted(upstream.origin ?? upstream, time);
  const beginsInOrigin = originLacks(first);
  const needsBackfill = (one: Progress): boolean =>
    isLost(one) && isUnstarted(upstream, one.time) && originLacks(one) === beginsInOrigin;
  // The advised backfill must repeat no work. If 03:00 and 04:00 were missed, and 09:00 has failed, it ends at 04:00.
  const backfillRange = needsBackfill(first) ? rangesOf(results, needsBackfill)[0] : undefined;
  const through = backfillRange?.[1];
  const endedAt = Math.max(...lost.map((one) => one.endedAt));
  const doubt = lost.some(({ time }) => mayHaveRun(upstream, time))
    ? ". Some are in doubt, because their record is lost"
    : "";
  return {
    ...first,
    is: "failed",
    text: text + doubt,
    lacking: facts,
    endedAt,
    ...(through !== undefined && { through }),
  };
}

/** Whether the time may have had a run whose record is lost. */
function mayHaveRun(upstream: Upstream, time: number): boolean {
  const { origin = upstream, owner, ledger, lines } = upstream;
  const line = lines.get(time) ?? missedWithOthers(origin, time);
  return line === undefined
    ? time > Date.parse(owner.metadata.creationTimestamp) || ledger?.formerOwners !== undefined
    : isLostInRestore(line.reason);
}

/** The first and the last time of each row of neighbors that match. */
function rangesOf(
  results: readonly Progress[],
  matches: (one: Progress) => boolean,
): [number, number][] {
  const ranges: [number, number][] = [];
  let open: [number, number] | undefined;
  for (const one of results) {
    if (!matches(one)) open = undefined;
    else if (open === undefined) {
      open = [one.time, one.time];
      ranges.push(open);
    } else open[1] = one.time;
  }
  return ranges;
}

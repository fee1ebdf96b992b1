/**
 * What becomes of one scheduled time if no person acts, and each run succeeds, at once unless its job has a `room`. The limits are those of the gates, which
 * cannot be asked themselves, because they need calendars, Jobs and Histories. test/simulation/forecast compares the two.
 */
import { decisionsOf } from "../../api/decisions.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJobSpec } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { timesFrom } from "../../domain/schedule/spec.ts";
import { neededUpTo, needsPeriods } from "../../domain/after/needs.ts";
import { DEFAULT_WAIT_SECONDS } from "../../domain/after/upstream.ts";
import { backlogRuleOf, catchUpOf, lastStartOf, ON_TIME_MS } from "../../domain/gates/lateness.ts";
import { kindOfMiss } from "../../domain/ledger/misses.ts";
import { endOf, isSkippedByPerson } from "../../domain/ledger/lines.ts";
import { dueAfter, listTimes } from "../../domain/ledger/backlog.ts";
import { needsEachTime } from "../../domain/ledger/open-times.ts";
import { isOfSchedule } from "../../domain/ledger/retries.ts";
import { isLeftOut } from "../../domain/history/outcome.ts";
import { NO_TIMES } from "../../domain/schedule/index.ts";
import { scheduledWait, skipsOf } from "../facts/coming-times.ts";
import type { OpenBackfill } from "../facts/requests.ts";
import { hasCalendar } from "../facts/schedule.ts";
import { openRuns } from "../facts/runs.ts";
import {
  afterPlannedPause,
  droppedByPlannedPause,
  latest,
  type KnownJob,
  type Prospect,
  type Start,
} from "./job.ts";
import { endIn, inRoom } from "./room.ts";
import { periodBySchedule } from "../../domain/periods/period.ts";

type After = NonNullable<LockedCronJobSpec["after"]>[number];

/** A search through times that do not start ends after so many. */
export const MOST_STEPS = 200;

export const startsAll = ({ object }: KnownJob): boolean => catchUpOf(object.spec) === "All";

/** The times up to the answer are past their deadline at `at`, or beyond the limit of a queue. */
function expiredUpTo(job: KnownJob, at: number): number {
  const { object, schedule, countsFrom: from } = job;
  const allowedMs = lastStartOf({ owner: object, schedule: undefined }, { tick: 0 });
  const late = allowedMs === Infinity ? null : schedule.lastDue(from, at - allowedMs);
  const due = startsAll(job) ? schedule.lastDue(from, at) : null;
  const surplus = due && schedule.lastFire(from, due, backlogRuleOf(object.spec).limit);
  return Math.max(late ?? from, surplus ?? from);
}

/** The `runsAhead` of a run that starts at `at`, and waits for these. */
const runsAheadAt = (at: number, before: readonly Prospect[]): number =>
  Math.max(0, ...before.map((one) => (one.at === at ? 1 + (one.runsAhead ?? 0) : 0)));

type Turn = Start & Pick<Prospect, "runsAhead">;

function startAfter(before: readonly Prospect[], own: Turn): Start & { runsAhead: number } {
  const [first, ...others] = [...before, own];
  const start = latest<Start>(first, ...others);
  const inQueue = own.at === start.at ? (own.runsAhead ?? 0) : 0;
  return { ...start, runsAhead: Math.max(inQueue, runsAheadAt(start.at, before)) };
}

/** The time that starts at `at` in place of this one: the newest that is due, and for which the jobs before it have succeeded. */
function newerTime(job: KnownJob, tick: number, at: number): number | undefined {
  if (startsAll(job)) return undefined;
  const own = upstreamsFor(job, tick);
  const isEarlier = (one: Prospect): boolean =>
    one.at <= at && runsAheadAt(at, [one]) < Math.max(1, runsAheadAt(at, own));
  const isReady = (one: Prospect, i: number): boolean =>
    one.is === "succeeded" ||
    (one.is === "starts" && (one.tick === own[i]?.tick || (isEarlier(one) && !one.needsPerson)));
  let newer = job.schedule.lastDue(tick, at);
  for (let steps = 0; newer !== null && steps < MOST_STEPS; steps++) {
    if (upstreamsFor(job, newer).every(isReady)) return newer;
    newer = job.schedule.lastFire(tick, newer - 1);
  }
  return undefined;
}

/** What the schedule does with a time that is not decided. */
export function scheduledProspect(job: KnownJob, tick: number): Prospect {
  const known = job.prospects.get(tick);
  if (known !== undefined) return known;
  const run = decide(job, tick);
  const prospect = droppedByPlannedPause(job, run) ?? run;
  job.prospects.set(tick, prospect);
  return prospect;
}

/** A calendar or a skip may make a period longer, and then its run needs more times of another job. */
const mayNeedMore = (job: KnownJob, tick: number): boolean =>
  needsPeriods(job.object, undefined) &&
  (hasCalendar(job.object) || isWaived(job, periodBySchedule(job.written, tick).previous ?? 0));

/** When the schedule comes to a time. In a queue, that is after the oldest ones have started or are given up. */
function turnOf(job: KnownJob, tick: number): Turn {
  const { schedule, countsFrom, resumed } = job;
  const due = { at: schedule.dueAt(tick), isUnsure: !job.isSure(tick) || mayNeedMore(job, tick) };
  const own = afterPlannedPause(job, latest<Start>(due, resumed));
  let isUnsure = own.isUnsure === true;
  let older = (job.object.spec.after && startsAll(job) && schedule.next(countsFrom)) || tick;
  for (let steps = 0; older < tick && steps < MOST_STEPS; steps++) {
    const { is, givesUpAt, ...run } = scheduledProspect(job, older);
    isUnsure ||= run.isUnsure === true;
    if (givesUpAt === undefined) {
      if (is !== "starts" || run.at <= own.at) break;
      // If Saturday waits for a backfill of the job before it, Sunday cannot pass it, although its own input comes first.
      const { at, waitsFor, runsAhead = 0 } = run;
      return { ...latest<Start>(own, { at, waitsFor, isUnsure }), runsAhead };
    }
    if (givesUpAt > own.at) return { ...own, at: givesUpAt, isUnsure: true };
    if (is !== "starts") break;
    older = schedule.next(older) ?? tick;
  }
  return { ...own, isUnsure };
}

function decide(job: KnownJob, tick: number): Prospect {
  const own = turnOf(job, tick);
  // The skip of an earlier job is in its prospect, because a backfill there may start the time all the same.
  if (tick <= job.countsFrom || skipsOf(job).includes(tick)) return { ...own, tick, is: "leftOut" };
  const before = upstreamsFor(job, tick).filter(({ is }) => is !== "succeeded");
  const ready = { ...afterPlannedPause(job, startAfter(before, own)), tick };
  const start = inRoom(job, ready);
  if (start.at > ready.at && job.object.spec.concurrencyPolicy === "Skip")
    return { ...ready, is: "leftOut" };
  const [lost] = before.filter(({ is }) => is !== "starts").toSorted((a, b) => a.at - b.at);
  const newer = newerTime(job, tick, lost ? own.at : start.at);
  if (lost?.is === "leftOut" || newer !== undefined) {
    const end = lost ? latest<Start>(lost, own) : start;
    // If the time expires here before the other job leaves it out, later jobs may wait for its retry.
    const mayExpire = lost !== undefined && tick <= expiredUpTo(job, end.at);
    const is = lost && isDroppedButNeeded(job, tick) ? "failed" : "leftOut";
    return { ...end, tick, is, newer, ...(mayExpire && { isUnsure: true }) };
  }
  const isLost = lost !== undefined || tick <= expiredUpTo(job, start.at);
  const newest = job.schedule.lastDue(tick, start.at) ?? tick;
  // A calendar may exclude the times that would push this one out of the queue.
  if (isLost && !lost && !job.isSure(newest) && start.at < deadlineOf(job, tick))
    return { ...start, is: "starts", isUnsure: true };
  // Of several jobs, the one that ends the wait first counts.
  const end = Math.min(
    isLost ? (lost ?? start).at : Infinity,
    ...before.flatMap((one) => one.givesUpAt ?? []),
  );
  if (end === Infinity)
    return { ...start, is: "starts", ...(mayMissDeadline(job, start) && { isUnsure: true }) };
  const expiry = expiryOf(job, tick);
  const [at, isLate] = [Math.max(own.at, Math.min(end, expiry)), expiry <= Math.max(end, own.at)];
  if (isLost) return { ...start, is: "failed", at, isLate, givesUpAt: at };
  return at > own.at
    ? { ...start, is: "starts", isLate, givesUpAt: at }
    : { ...own, tick, is: "failed", isLate };
}

/**
 * `load` drops Saturday with onResume FromNow. `bill` needs each time, so it has Saturday open, and `mail` waits for a retry of it.
 * After a skip, all three give its hours to Sunday.
 */
function isDroppedButNeeded(job: KnownJob, tick: number): boolean {
  const before = (job.object.spec.after ?? []).flatMap(({ name }) => job.other(name) ?? []);
  return (
    needsEachTime(job.object) &&
    before.some(({ from }) => tick > from) &&
    !before.some((other) => isWaived(other, tick))
  );
}

const deadlineOf = ({ object, schedule }: KnownJob, tick: number): number =>
  lastStartOf({ owner: object, schedule: { ok: true, schedule } }, { tick });

/** A delay leaves the runs ahead of this one less than a minute, and nothing tells how long they take. */
const mayMissDeadline = (
  job: KnownJob,
  { tick, at, runsAhead = 0 }: Omit<Prospect, "is">,
): boolean =>
  runsAhead > 0 &&
  at > Math.max(job.now, job.schedule.dueAt(tick)) &&
  deadlineOf(job, tick) - at < ON_TIME_MS;

/** The inverse of expiredUpTo. */
function expiryOf(job: KnownJob, tick: number): number {
  const { object, schedule } = job;
  const deadline = deadlineOf(job, tick);
  if (!startsAll(job)) return deadline;
  const { limit } = backlogRuleOf(object.spec);
  const surplus = listTimes(schedule, schedule.next(tick), { to: deadline, most: limit })[
    limit - 1
  ];
  return surplus === undefined ? deadline : Math.min(deadline, schedule.dueAt(surplus));
}

/** undefined if a newer time takes its place. */
export function tryProspect(job: KnownJob, retry: KnownJob["tries"][number]): Prospect | undefined {
  const start = afterPlannedPause(job, latest<Start>(retry, job.resumed));
  const newer = dueAfter(job.schedule, Math.max(job.countsFrom, retry.tick)) ?? Infinity;
  const isReplaced = isOfSchedule(retry) && !startsAll(job) && newer <= start.at;
  return isReplaced ? undefined : { ...start, tick: retry.tick, is: "starts" };
}

/** When the schedule starts a time, or gives it up. */
function decisionOf(job: KnownJob, tick: number): Start {
  const { givesUpAt, ...run } = scheduledProspect(job, tick);
  return givesUpAt === undefined
    ? run
    : latest<Start>(turnOf(job, tick), { at: givesUpAt, isUnsure: run.isUnsure === true });
}

/** A backfill starts a time when the schedule has decided it. */
function backfillProspect(job: KnownJob, tick: number): Prospect {
  const { schedule, from } = job;
  // A backfill of `@every` has a rhythm of its own, and waits for the scheduled time before its own.
  const time = schedule.lastFire(from, tick);
  const turn = time === null ? job.unpaused : (time === tick ? turnOf : decisionOf)(job, time);
  const own = tick > from ? latest<Start>(turn, { at: schedule.dueAt(tick) }) : turn;
  const before = upstreamsFor(job, tick).filter(({ is }) => is !== "succeeded");
  const is = before.find((one) => one.is !== "starts")?.is ?? "starts";
  const start = startAfter(before, own);
  // Saturday is skipped, and its backfill waits for a resume on Monday. Sunday's run goes first, and has both days.
  const heir = skipsOf(job).includes(tick) ? schedule.next(tick) : null;
  // If the backfill has Sunday too, the schedule leaves that to it.
  const next = heir === null || backfillWith(job, heir) ? undefined : scheduledProspect(job, heir);
  if (next?.is === "starts" && next.at <= start.at) return { ...start, tick, is: "leftOut" };
  // A scheduled run goes first.
  const isBehind = time !== tick || scheduledProspect(job, tick).is !== "starts";
  return { ...start, tick, is, runsAhead: start.runsAhead + Number(isBehind) };
}

/** The next runs of a backfill. It passes over the times for which a job before it has no success. */
export function runsOfBackfill(
  job: KnownJob,
  { next, to, after }: OpenBackfill,
  most: number,
): Prospect[] {
  const runs: Prospect[] = [];
  let tick: number | null | undefined = next;
  for (let steps = 0; tick && tick <= to && runs.length < most && steps < MOST_STEPS; steps++) {
    const run = backfillProspect(job, tick);
    const before = runs.at(-1);
    // Without the ledger, only its next time is known.
    const isUnsure = run.isUnsure === true || (before !== undefined && job.ledger === undefined);
    if (run.is === "starts" && run.waitsFor?.kind !== "Retry")
      runs.push({ ...(before ? latest(run, before) : run), tick, isUnsure });
    tick = job.ledger ? after(tick) : job.written.next(tick);
  }
  return runs;
}

/** Without the ledger, only the next time and the end of a request are known. */
export const backfillWith = (
  { backfills, ledger, written }: KnownJob,
  tick: number,
): OpenBackfill | undefined =>
  backfills.find(({ has, next, to }) =>
    ledger ? has(tick) : tick === next || (tick <= to && written.lastFire(next, tick) === tick),
  );

/** Of any time of a job, whatever starts it. */
function prospectOf(job: KnownJob, tick: number): Prospect {
  if (backfillWith(job, tick)) return backfillProspect(job, tick);
  const isOffRhythm =
    job.written.intervalSeconds !== null && job.results().some((one) => one.tick === tick);
  if (tick > job.from && !isOffRhythm) return scheduledProspect(job, tick);
  const told = decisionsOf(job.object.status);
  const tickOf = (name: string): number =>
    parseTime(
      told.find((one) => one.job === name)?.scheduledTime ?? job.object.status?.lastScheduleTime,
    );
  const open = openRuns(job).find((run) => (run.tick ?? tickOf(run.job)) === tick);
  if (open !== undefined) return { ...startOfOpen(job, open.job), tick, is: "starts" };
  const retry = job.tries.find((one) => one.tick === tick);
  if (retry === undefined) return pastProspect(job, tick);
  return tryProspect(job, retry) ?? { ...job.resumed, tick, is: "failed", isUnsure: true };
}

/** An active run counts as if it had started its usual time before its end. A claim may still wait. */
function startOfOpen({ room, now }: KnownJob, name: string): Start {
  const run = room?.active.find(({ job }) => job === name);
  if (room === undefined || run === undefined) return { at: now, heldBy: room?.heldBy };
  return { at: run.to - room.length, heldBy: run.isEndKnown ? undefined : { kind: "ActiveRun" } };
}

function pastProspect(job: KnownJob, tick: number): Prospect {
  const { openTimes } = job.object.status ?? {};
  const isOpen = openTimes?.ranges?.some(
    ({ first, last }) => parseTime(first) <= tick && tick <= parseTime(last),
  );
  // Times that were missed together have one line, at the last of them.
  const next = job.results().find((one) => one.tick >= tick);
  const line = next?.tick === tick || next?.job === undefined ? next : undefined;
  const end = { tick, at: line ? endOf(line) : tick, isUnsure: line?.tick !== tick };
  if (isOpen || (tick <= parseTime(job.object.metadata.creationTimestamp) && line?.tick !== tick))
    return { ...end, is: "failed" };
  if (line !== undefined && isLeftOut(line)) return { ...end, is: "leftOut" };
  const hasFailed = openTimes === undefined && line !== undefined && line.outcome !== "Succeeded";
  if (!hasFailed) return { ...end, is: "succeeded" };
  return {
    ...end,
    is: "failed",
    isLate: !line.job && kindOfMiss(line, job.object.spec) === "tolerated",
  };
}

/** For each entry of spec.after, what that job means for a run of this one. */
const upstreamsFor = (job: KnownJob, tick: number): Prospect[] =>
  (job.object.spec.after ?? []).map((entry) => upstreamFor(job, tick, entry));

function upstreamFor(job: KnownJob, tick: number, entry: After): Prospect {
  const { name, waitSeconds = DEFAULT_WAIT_SECONDS } = entry;
  const { now, schedule } = job;
  const [other, due, wait] = [job.other(name), schedule.dueAt(tick), scheduledWait(job.object)];
  const told = parseTime(wait?.scheduledTime) === tick && wait?.on.name === name ? wait : undefined;
  const pending = {
    tick,
    is: "starts",
    at: Math.max(now, due),
    waitsFor: { kind: "Upstream", name },
  } as const;
  const blocked = { ...pending, needsPerson: true, waitsFor: { kind: "Retry", name } } as const;
  if (told?.reason === Reason.UpstreamFailed)
    return { ...blocked, givesUpAt: parseTime(told.until) || undefined };
  if (other?.schedule === NO_TIMES) return { ...pending, needsPerson: true };
  const needed = other && neededOf(job, tick, other, entry);
  // The operator knows more, such as each time of a period, and the rounds of triggers.
  if (needed === undefined || (told && needed.is === "succeeded"))
    return { ...pending, isUnsure: true };
  // Nobody is going to repair a time from before the creation of the other job.
  const isAbsent =
    entry.require !== "All" && needed.tick <= parseTime(other?.object.metadata.creationTimestamp);
  const giveUp = (failedAt: number): number =>
    Math.min(
      Math.max(failedAt, due) + 1000 * waitSeconds,
      (startsAll(job) && !isAbsent ? undefined : dueAfter(schedule, tick)) ?? Infinity,
    );
  if (needed.is === "failed") {
    if (needed.at <= now && !needed.needsPerson)
      return { ...blocked, givesUpAt: giveUp(needed.at) };
    // After a miss, the wait counts from the scheduled time.
    return { tick, is: "failed", at: Math.max(needed.at, giveUp(due)), isUnsure: true };
  }
  const { kind = "Upstream", name: cause = name } = needed.waitsFor ?? {};
  const isForRun = kind === "Upstream" || kind === "ActiveRun";
  return {
    ...needed,
    ...(needed.is === "starts" && endIn(other?.room, needed)),
    heldBy: needed.heldBy && pending.waitsFor,
    isLate: false,
    waitsFor: isForRun ? pending.waitsFor : { kind, name: cause },
    givesUpAt: needed.givesUpAt && Math.max(needed.givesUpAt, giveUp(due)),
  };
}

/** The run of the other job that this time depends on; undefined if it is not known. */
function neededOf(
  job: KnownJob,
  tick: number,
  other: KnownJob,
  entry: After,
): Prospect | undefined {
  if (other.origin === job.origin) {
    const { newer, ...same } = prospectOf(other, tick);
    // This job's status may show that a calendar excludes the newer times.
    const isLast = newer !== undefined && job.schedule.lastFire(tick, newer) === null;
    return isLast ? { ...same, is: "starts", isUnsure: true } : same;
  }
  const pair = {
    follower: job.written,
    upstream: other.written,
    needsAll: entry.require === "All",
  };
  const upTo = neededUpTo(pair, tick);
  const oldest = other.schedule.next(other.from) ?? Infinity;
  // If a calendar excludes the other job's open times, this run needs none of them.
  if (oldest <= upTo && !other.isSure(oldest)) return undefined;
  const after = neededUpTo(pair, periodBySchedule(job.written, tick).previous ?? tick);
  const whole = pair.needsAll ? periodProspect(other, after, upTo) : undefined;
  if (whole !== undefined) return whole;
  const scheduled = other.schedule.lastFire(other.from, upTo) ?? lastDecided(other, upTo);
  let time =
    other.requested().findLast((one) => (scheduled ?? 0) < one && one <= upTo) ?? scheduled;
  // For a job with other times, the next run takes the place of one that is left out, or is too late.
  let isUnsure = false;
  for (let steps = 0; time !== null && steps < MOST_STEPS; steps++) {
    const prospect = prospectOf(other, time);
    const isLate = prospect.isLate === true && !startsAll(other);
    if (prospect.is !== "leftOut" && !isLate)
      return isUnsure ? { ...prospect, isUnsure } : prospect;
    // A skipped time that expires during a pause is recorded as missed, and `require: All` then lacks it.
    isUnsure ||= pair.needsAll && time > other.from && prospect.isUnsure === true;
    time = anyTimeAfter(other, prospect);
  }
  return undefined;
}

function lastDecided(job: KnownJob, upTo: number): number | null {
  const written = job.written.previous(Math.min(upTo, job.from) + 1);
  if (written !== null && job.written.intervalSeconds === null && job.isSure(written))
    return written;
  return recordedTimes(job).findLast((tick) => tick <= upTo) ?? null;
}

const recordedTimes = ({ results, object }: KnownJob): number[] =>
  [...results().map(({ tick }) => tick), parseTime(object.status?.lastScheduleTime)]
    .filter((tick) => tick > 0)
    .toSorted((a, b) => a - b);

/** A person has skipped the time, in this job or in one that it has its times from. */
const isWaived = (job: KnownJob | undefined, time: number): boolean =>
  job !== undefined &&
  (job.isSkipped(time) ||
    job.results().some(({ tick, reason }) => tick === time && isSkippedByPerson(reason)) ||
    isWaived(job.other(timesFrom(job.object.spec) ?? ""), time));

/** `require: All`: the first time of the period that gets no success by itself, or else its last one. */
function periodProspect(job: KnownJob, after: number, upTo: number): Prospect | undefined {
  const { object, written, schedule, from } = job;
  const open = (object.status?.openTimes?.ranges ?? []).flatMap(({ first, last }) => [first, last]);
  const first = written.intervalSeconds === null ? written.next(after) : null;
  // A period can have a thousand times. Of the coming ones, the oldest is dropped first.
  const times = [
    first !== null && job.isSure(first) ? first : 0,
    ...open.map((time) => parseTime(time)),
    ...job.results().map(({ tick }) => tick),
    schedule.next(schedule.lastFire(from, after) ?? from) ?? 0,
    schedule.lastFire(from, upTo) ?? lastDecided(job, upTo) ?? 0,
    ...job
      .requested()
      .filter((time) => time <= upTo)
      .slice(-1),
  ].filter((time) => after < time && time <= upTo);
  const all = times.filter((time) => !isWaived(job, time)).map((time) => prospectOf(job, time));
  const lacking = all.find(({ is }) => is === "failed" || is === "leftOut");
  if (lacking !== undefined) return { ...lacking, is: "failed" };
  // A skip counts only when the schedule has come to its time.
  const skipped = times.findLast((time) => time > from && isWaived(job, time));
  if (skipped !== undefined && all.length > 0)
    all.push({ ...prospectOf(job, skipped), is: "starts" });
  // A time from before the job's creation lacks, unless a calendar excludes it.
  if (first !== null && first <= Math.min(upTo, parseTime(object.metadata.creationTimestamp)))
    all.push({ tick: first, is: "starts", at: job.now, isUnsure: true });
  const [last, ...others] = all.filter(({ is }) => is === "starts").toReversed();
  return last === undefined ? all.at(-1) : latest(last, ...others);
}

/** The next time that may start. A long suspension drops too many to look at each. */
export function timeAfter(job: KnownJob, { tick, at, is }: Prospect): number | null {
  if (tick <= job.from)
    return recordedTimes(job).find((time) => time > tick) ?? job.schedule.next(job.from);
  if (is === "starts") return job.schedule.next(tick);
  const { schedule } = job;
  // The last time that expires is not passed over, because the jobs after this one wait longest for it.
  const expired = expiredUpTo(job, at);
  const own = newerTime(job, tick, at) ?? (expired > tick ? expired : schedule.next(tick));
  const origin = job.other(timesFrom(job.object.spec) ?? "");
  if (own === null || origin === undefined || tick <= origin.from) return own;
  const theirs = anyTimeAfter(origin, prospectOf(origin, tick));
  return Math.max(own, (theirs && schedule.lastFire(tick, theirs)) ?? own);
}

/** As timeAfter, with the times that only a backfill starts. */
function anyTimeAfter(job: KnownJob, run: Prospect): number | null {
  const next = timeAfter(job, run);
  return job.requested().find((time) => run.tick < time && time < (next ?? Infinity)) ?? next;
}

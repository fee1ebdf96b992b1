/**
 * What becomes of one scheduled time if no person acts, and each run succeeds at once. The limits are those of the gates, which
 * cannot be asked themselves, because they need calendars, Jobs and Histories. test/simulation/forecast compares the two.
 */
import { decisionsOf } from "../../../api/deprecated.ts";
import { Reason } from "../../../api/reasons.ts";
import type { LockedCronJobSpec } from "../../../api/types.ts";
import { parseTime } from "../../../base/text.ts";
import { neededUpTo } from "../../../domain/after/needs.ts";
import { DEFAULT_WAIT_SECONDS } from "../../../domain/after/upstream.ts";
import { backlogRuleOf, catchUpOf, lastStartOf } from "../../../domain/gates/lateness.ts";
import { endOf } from "../../../domain/history/past-run.ts";
import { dueAfter } from "../../../domain/ledger/backlog.ts";
import { isOfSchedule } from "../../../domain/ledger/retries.ts";
import { isLeftOut } from "../../../domain/open-times/outcome.ts";
import { scheduledWait } from "../coming-times.ts";
import { openRuns } from "../runs.ts";
import { latest, type KnownJob, type Prospect, type Start } from "./job.ts";

type After = NonNullable<LockedCronJobSpec["after"]>[number];

/** A search through times that do not start ends after so many. */
export const MOST_STEPS = 200;

export const startsAll = ({ object }: KnownJob): boolean => catchUpOf(object.spec) === "All";

/** The times up to the answer are past their deadline at `at`, or beyond the limit of a queue. */
export function expiredUpTo(job: KnownJob, at: number): number {
  const { object, schedule, countsFrom: from } = job;
  const allowedMs = lastStartOf({ owner: object, schedule: undefined }, { tick: 0 });
  const late = allowedMs === Infinity ? null : schedule.lastDue(from, at - allowedMs - 1);
  const due = startsAll(job) ? schedule.lastDue(from, at) : null;
  const surplus = due && schedule.lastFire(from, due, backlogRuleOf(object.spec).limit);
  return Math.max(late ?? from, surplus ?? from);
}

/** The time that starts at `at` in place of this one: the newest that is due, and for which the jobs before it have succeeded. */
export function newerTime(job: KnownJob, tick: number, at: number): number | undefined {
  if (startsAll(job)) return undefined;
  const own = upstreamsFor(job, tick);
  const isReady = (one: Prospect, i: number): boolean =>
    one.is === "succeeded" ||
    (one.is === "starts" && (one.tick === own[i]?.tick || (one.at < at && !one.needsPerson)));
  let newer = job.schedule.lastDue(tick, at);
  for (let steps = 0; newer !== null && steps < MOST_STEPS; steps++) {
    if (upstreamsFor(job, newer).every(isReady)) return newer;
    newer = job.schedule.lastFire(tick, newer - 1);
  }
  return undefined;
}

/** What the schedule does with a time that is not decided. */
export function scheduledProspect(job: KnownJob, tick: number): Prospect {
  const known = job.prospects.get(tick) ?? decide(job, tick);
  job.prospects.set(tick, known);
  return known;
}

function decide(job: KnownJob, tick: number): Prospect {
  const own = latest<Start>(
    { at: job.schedule.dueAt(tick), isUnsure: !job.isSure(tick) },
    job.resumed,
  );
  if (tick <= job.countsFrom || job.isSkipped(tick)) return { ...own, tick, is: "leftOut" };
  const before = upstreamsFor(job, tick).filter(({ is }) => is !== "succeeded");
  const [first, ...others] = [...before, own];
  const start = { ...latest<Start & Partial<Prospect>>(first, ...others), tick };
  const lost = before.find(({ is }) => is !== "starts");
  if (lost?.is === "leftOut" || newerTime(job, tick, lost ? own.at : start.at) !== undefined)
    return { ...start, is: "leftOut" };
  const deadline = lastStartOf({ owner: job.object, schedule: { ok: true, ...job } }, { tick });
  if (lost !== undefined || tick <= expiredUpTo(job, start.at))
    return { ...start, is: "failed", at: Math.max(own.at, Math.min(start.at, deadline)) };
  const isOver = (start.givesUpAt ?? Infinity) <= own.at;
  return isOver ? { ...own, tick, is: "failed" } : { ...start, is: "starts" };
}

/** undefined if a newer time takes its place. */
export function tryProspect(job: KnownJob, retry: KnownJob["tries"][number]): Prospect | undefined {
  const start = latest<Start>(retry, job.resumed);
  const newer = dueAfter(job.schedule, Math.max(job.countsFrom, retry.tick)) ?? Infinity;
  const isReplaced = isOfSchedule(retry) && !startsAll(job) && newer <= start.at;
  return isReplaced ? undefined : { ...start, tick: retry.tick, is: "starts" };
}

/** A backfill starts a time when the schedule has decided it, and waits for no retry of another job. */
export function backfillProspect(job: KnownJob, tick: number): Prospect {
  const own =
    tick <= job.from ? job.unpaused : latest<Start>({ at: job.schedule.dueAt(tick) }, job.resumed);
  const before = upstreamsFor(job, tick).filter(({ is }) => is !== "succeeded");
  const is = before.find((one) => one.is !== "starts")?.is ?? "starts";
  const [first, ...others] = [...before, own];
  return { ...latest<Start>(first, ...others), tick, is };
}

/** Without the ledger, only the next time and the end of a request are known. */
export const backfillWith = (
  { backfills, ledger }: KnownJob,
  tick: number,
): KnownJob["backfills"][number] | undefined =>
  backfills.find(({ has, next, to }) => (ledger ? has(tick) : next <= tick && tick <= to));

/** Of any time of a job, whatever starts it. */
function prospectOf(job: KnownJob, tick: number): Prospect {
  if (backfillWith(job, tick)) return backfillProspect(job, tick);
  if (tick > job.from) return scheduledProspect(job, tick);
  const told = decisionsOf(job.object.status);
  const tickOf = (name: string): number =>
    parseTime(
      told.find((one) => one.job === name)?.scheduledTime ?? job.object.status?.lastScheduleTime,
    );
  if (openRuns(job).some((run) => (run.tick ?? tickOf(run.job)) === tick))
    return { tick, is: "starts", at: job.now };
  const retry = job.tries.find((one) => one.tick === tick);
  if (retry === undefined) return pastProspect(job, tick);
  return tryProspect(job, retry) ?? { ...job.resumed, tick, is: "failed", isUnsure: true };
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
  return { ...end, is: hasFailed ? "failed" : "succeeded" };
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
    return { ...blocked, givesUpAt: parseTime(told.until) || Infinity };
  const needed = other && neededOf(job, tick, other, entry);
  // The operator knows more, such as each time of a period, and the rounds of triggers.
  if (needed === undefined || (told && needed.is === "succeeded"))
    return { ...pending, isUnsure: true };
  const giveUp = (failedAt: number): number =>
    Math.min(
      Math.max(failedAt, due) + 1000 * waitSeconds,
      (startsAll(job) ? undefined : dueAfter(schedule, tick)) ?? Infinity,
    );
  if (needed.is === "failed") {
    const at = giveUp(needed.at);
    return needed.at <= now && !needed.needsPerson
      ? { ...blocked, givesUpAt: at }
      : { tick, is: "failed", at: Math.max(at, needed.at), isUnsure: true };
  }
  const { kind = "Upstream", name: cause = name } = needed.waitsFor ?? {};
  return {
    ...needed,
    waitsFor: kind === "Upstream" ? pending.waitsFor : { kind, name: cause },
    givesUpAt: needed.givesUpAt && Math.max(needed.givesUpAt, giveUp(needed.givesUpAt)),
  };
}

/** The run of the other job that this time depends on; undefined if it is not known. */
function neededOf(
  job: KnownJob,
  tick: number,
  other: KnownJob,
  entry: After,
): Prospect | undefined {
  if (other.origin === job.origin) return prospectOf(other, tick);
  const pair = {
    follower: job.written,
    upstream: other.written,
    needsAll: entry.require === "All",
  };
  const upTo = neededUpTo(pair, tick);
  if (pair.needsAll) {
    const after = neededUpTo(pair, job.written.previous(tick) ?? tick);
    const lacking = lackingIn(other, after, upTo);
    if (lacking !== undefined) return lacking;
  }
  let time = other.schedule.lastFire(other.from, upTo) ?? lastDecided(other, upTo);
  // For a job with other times, the next run takes the place of one that is left out, or is too late.
  for (let steps = 0; time !== null && steps < MOST_STEPS; steps++) {
    const prospect = prospectOf(other, time);
    const isLate = prospect.is === "failed" && time > other.from && !startsAll(other);
    if (prospect.is !== "leftOut" && !isLate) return prospect;
    if (pair.needsAll) return { ...prospect, is: "succeeded" };
    time = time > other.from ? timeAfter(other, prospect) : other.written.next(time);
  }
  return undefined;
}

function lastDecided(job: KnownJob, upTo: number): number | null {
  const written = job.written.previous(Math.min(upTo, job.from) + 1);
  if (written !== null && job.written.intervalSeconds === null && job.isSure(written))
    return written;
  const recorded = [
    ...job.results().map(({ tick }) => tick),
    parseTime(job.object.status?.lastScheduleTime),
  ];
  return Math.max(0, ...recorded.filter((tick) => tick <= upTo)) || null;
}

/** `require: All`: a time of the period that gets no success by itself. Of the coming ones, the oldest is dropped first. */
function lackingIn(job: KnownJob, after: number, upTo: number): Prospect | undefined {
  const open = (job.object.status?.openTimes?.ranges ?? []).flatMap(({ first, last }) => [
    first,
    last,
  ]);
  const coming = job.schedule.next(job.schedule.lastFire(job.from, after) ?? job.from) ?? [];
  const lacking = [...open.map((time) => parseTime(time)), coming]
    .flat()
    .filter((time) => after < time && time <= upTo && !job.isSkipped(time))
    .map((time) => prospectOf(job, time))
    .find(({ is }) => is === "failed" || is === "leftOut");
  return lacking && { ...lacking, is: "failed" };
}

/** The next time that may start. A long suspension drops too many to look at each. */
export function timeAfter(job: KnownJob, { tick, at, is }: Prospect): number | null {
  if (is === "starts") return job.schedule.next(tick);
  return newerTime(job, tick, at) ?? job.schedule.next(Math.max(tick, expiredUpTo(job, at)));
}

/** Each run that is to start does start, in its turn, and without a needless wait. */
import { afterClear, covers, STATUS_MS, STEP_MS } from "../judge/faults.ts";
import { isMiss, type Model } from "../judge/model.ts";
import { clock, type Entry, type Violation } from "../judge/seen.ts";
import {
  busySpans,
  countedRuns,
  hasLostRecords,
  isScheduled,
  isTrigger,
  jobNamed,
  sureTimes,
  type Case,
} from "./case.ts";

export const PIPELINE_EXEMPTIONS = {};

/** The history goes on until it is at rest. */
export function* noDeadlock({ seen }: Case, job: Model): Iterable<Violation> {
  for (const claim of job.claims.filter(
    ({ to }) => to === Infinity && job.deletedAt === Infinity,
  )) {
    yield { kind: "waits for ever", at: seen.end, text: claim.job };
  }
}

const hasRecord = ({ entries }: Model, time: number): boolean =>
  entries.some(
    (one) => !isTrigger(one) && (one.time === time || (one.count > 1 && one.time > time)),
  );

export function* allTimesDecided(c: Case, job: Model): Iterable<Violation> {
  if (job.rules.after !== undefined || hasLostRecords(job)) return;
  // `@every` counts from the last scheduled time, and that may be one of an edit that a restore has lost.
  const hasOtherTimes =
    c.restoredAt > 0 && job.specs[0]!.offsetMs !== 0 && job.specs.some(({ isEdited }) => isEdited);
  if (hasOtherTimes) return;
  for (const time of sureTimes(job).filter(
    (one) => one > c.restoredAt && !covers(job.pauses, c.seen.end - 1),
  )) {
    if (!hasRecord(job, time))
      yield { kind: "unrecorded time", at: c.seen.end, text: `${job.name} ${clock(time)}` };
  }
}

/** From when the newest run of this time is a success, for good; Infinity if it is none. */
function succeededAt(job: Model, time: number): number {
  const runs = countedRuns(job).filter((run) => run.time === time);
  const lines = job.entries.filter(
    (one) => runs.some((run) => run.job === one.job) && !isMiss(one),
  );
  const last = lines.at(-1);
  const asked = job.requests.filter((request) => request.runs.some((run) => run.time === time));
  const isOver = lines.length >= runs.length && last?.outcome === "Succeeded";
  // A backfill of the time holds the next job back until it has run, or is replaced.
  return isOver && asked.every(({ id }) => runs.some(({ request }) => request === id))
    ? last.at
    : Infinity;
}

/** The times of a job with `after`, and from when each is ready. */
function readyTimes(c: Case, job: Model): { time: number; at: number }[] {
  const before = job.rules.after!.map(({ name }) => jobNamed(c, name));
  const first = before[0]!;
  if (job.rules.times === "after") {
    const times = new Set(
      countedRuns(first)
        .filter((run) => isScheduled(run) || first.rules.times === "manual")
        .map(({ time }) => time),
    );
    return [...times].map((time) => ({
      time,
      at: Math.max(...before.map((one) => succeededAt(one, time))),
    }));
  }
  return sureTimes(job).flatMap((time) => {
    const needed = first.times.findLast((due) => due.time <= time);
    const isSure =
      needed !== undefined &&
      needed.time > c.restoredAt &&
      sureTimes(first).includes(needed.time) &&
      !first.specs.some(({ isEdited }) => isEdited);
    return isSure ? [{ time, at: Math.max(time, succeededAt(first, needed.time)) }] : [];
  });
}

/** Why the job may leave out a time for which the others have succeeded. */
function isRightMiss(c: Case, job: Model, time: number, { reason, at }: Entry): boolean {
  const { catchUp, policy, after = [] } = job.rules;
  const hadNoSuccess = after.some(({ name }) =>
    jobNamed(c, name).entries.some(
      (one) =>
        one.outcome !== "Succeeded" &&
        one.at <= at &&
        (job.rules.times === "after"
          ? one.time === time || (one.count > 1 && one.time > time)
          : one.time <= time),
    ),
  );
  if (reason === "UpstreamFailed" || reason === "UpstreamSkipped") return hadNoSuccess;
  if (reason === "Superseded") return catchUp !== "All";
  if (reason === "JobAlreadyActive") return policy === "Skip";
  if (reason === "CreateRefused") return c.seen.faults.some(({ kind }) => kind === "createFails");
  if (reason === "Backfill") return job.requests.some(({ kind }) => kind === "backfill");
  if (reason === "Suspended") return job.pauses.length > 0;
  return reason === "StopRequested" && job.stops.length > 0;
}

/** When a time that has failed stops to hold the later ones back; Infinity if that is a day away. */
function heldUntil(c: Case, job: Model, time: number): number {
  if (job.rules.catchUp !== "All") return 0;
  const waits = job.waits.flatMap(({ entries }, i) =>
    entries.some(
      (one) =>
        one.source === "Schedule" &&
        one.reason.startsWith("Upstream") &&
        Date.parse(one.scheduledTime!) < time,
    )
      ? [job.waits[i + 1]?.at ?? c.seen.end]
      : [],
  );
  const decided = [
    ...job.entries.filter((one) => isMiss(one) && one.time < time).map(({ at }) => at),
    ...job.claims
      .filter((claim) => job.runs.some((run) => run.job === claim.job && run.time < time))
      .map(({ from }) => from),
  ];
  return Math.max(0, ...waits, ...decided);
}

export function* oncePerSuccess(c: Case, job: Model): Iterable<Violation> {
  if (job.rules.after === undefined || c.jobs.some(hasLostRecords)) return;
  for (const { time, at } of readyTimes(c, job).filter(
    (one) => one.at < Infinity && one.time > c.restoredAt,
  )) {
    const run = job.runs.find((one) => isScheduled(one) && one.time === time);
    const lines = job.entries.filter((one) => isMiss(one) && one.job === "");
    const miss = run
      ? undefined
      : (lines.find((one) => one.time === time) ??
        lines.find((one) => one.time > time && one.count > 1));
    const text = `${job.name} ${clock(time)}, ready since ${clock(at)}`;
    if (miss !== undefined && !isRightMiss(c, job, time, miss))
      yield { kind: `missed as ${miss.reason} after a success`, at: miss.at, text };
    const names = [1_000, 60_000].map((unitMs) => `${job.name}-${time / unitMs}`);
    const claimedAt = job.claims.find((claim) => names.includes(claim.job))?.from;
    const decidedAt = (run ?? miss) === undefined ? Infinity : (claimedAt ?? miss!.at);
    const dueAt = afterClear(busySpans(c, job), Math.max(at, heldUntil(c, job, time)), STEP_MS);
    if (dueAt < Math.min(decidedAt, c.seen.end))
      yield {
        kind: decidedAt === Infinity ? "no run after a success" : "late after a success",
        at: dueAt,
        text,
      };
  }
}

/** Without a fault, a job that waits for others is Ready. At rest, it waits only for a job that has not succeeded. */
export function* trueStatus(c: Case, job: Model): Iterable<Violation> {
  const troubles = [
    ...c.excuses,
    ...c.seen.faults.map(({ from }) => ({ from, to: from + STEP_MS })),
  ];
  const isOneGone = c.jobs.some(({ deletedAt }) => deletedAt < Infinity);
  for (const [i, { at, ready, reason, message }] of job.statuses.entries()) {
    if (reason === "UpstreamNotFound" && isOneGone) continue;
    const calmAt = afterClear(
      troubles,
      at,
      reason === "TemplateRejected" ? 60_000 + STATUS_MS : STATUS_MS,
    );
    // A run that has waited for a pause, or that has an old time, is overdue for the moment of its launch.
    const isUnprovoked =
      reason === "RunOverdue" &&
      job.holds.length === 0 &&
      job.requests.every(({ kind }) => kind !== "backfill") &&
      !job.ledgerDeletions?.some((deletedAt) => deletedAt <= at && at < deletedAt + STEP_MS) &&
      c.seen.faults.every(({ from, to }) => from > at || to < job.specs[0]!.from);
    if (!ready && (isUnprovoked || calmAt < (job.statuses[i + 1]?.at ?? job.end)))
      yield {
        kind: `not Ready for ${reason} while all is well`,
        at,
        text: `${job.name}: ${message}`,
      };
  }
  for (const { reason, on, scheduledTime = "", source } of job.deletedAt < Infinity
    ? []
    : (job.waits.at(-1)?.entries ?? [])) {
    const time = Date.parse(scheduledTime);
    const other = reason.startsWith("Upstream") ? jobNamed(c, on.name) : undefined;
    const isUnready =
      other !== undefined &&
      (job.rules.times !== "after" ||
        succeededAt(other, time) === Infinity ||
        time < c.restoredAt ||
        hasLostRecords(other));
    const isPaused = covers([...job.pauses, ...job.holds], c.seen.end - 1);
    const isBehind = source === "Backfill" && job.waits.at(-1)!.entries.length > 1;
    if (!isUnready && !isPaused && !isBehind)
      yield {
        kind: `false wait ${reason} at rest`,
        at: c.seen.end,
        text: `${job.name} ${clock(time)}`,
      };
  }
}

/**
 * Finds out which scheduled times a lost ledger had decided, and which of them still waited for their Job. Each source (the last
 * version in memory, the checkpoint, the status) is brought into one form, so that rebuild.ts can compare them. Pure.
 */
import { decisionsOf, type Decided } from "../../api/decisions.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { MAX_CLOCK_SKEW_MS } from "../replicas/clock.ts";
import { kindOfRun } from "../ledger/run-kind.ts";
import type { Mark } from "../formats/mark.ts";
import { mayBeMoved, type Schedule } from "../schedule/index.ts";
import { hasTime } from "../ledger/backlog.ts";
import { carriedTimes, ticksFrom } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";

/** What one source shows of one version of the ledger. Any source may be out of date. */
export interface DecidedTimes {
  token: number;
  /** The newest scheduled time that got its Job, ms. */
  launched: number;
  /** Each scheduled time up to this one is decided, except those in `open`, ms. */
  until: number;
  open: readonly number[];
  /** The source lists every open time. The status and the Jobs do not. */
  isComplete: boolean;
}

const isScheduledClaimWithoutJob = ({ jobUID, manual, formerOwner }: Run): boolean =>
  jobUID === undefined && manual === undefined && formerOwner === undefined;

export function timesInLedger(ledger: Ledger): DecidedTimes {
  const { token, lastLaunched = 0, runs } = ledger;
  const claims = runs.filter(isScheduledClaimWithoutJob);
  const open = [...carriedTimes(ledger), ...claims.map(({ tick }) => tick)];
  return { token, launched: lastLaunched, until: ticksFrom(ledger), open, isComplete: true };
}

export function timesInMark({ token, launched, settled, gaps }: Mark): DecidedTimes {
  return { token, launched, ...(gaps ?? { until: settled, open: [] }), isComplete: true };
}

export function timesInStatus(owner: LockedCronJob, schedule: Schedule | undefined): DecidedTimes {
  const { token = 0, lastScheduleTime, active = [] } = owner.status ?? {};
  const launched = parseTime(lastScheduleTime);
  const until = Math.max(launched, ...closedInStatus(owner, schedule));
  const claimed = active.flatMap(({ name, uid }) =>
    uid === undefined && schedule !== undefined ? timeOfJob(owner, name, schedule, until) : [],
  );
  const open = [...claimed, ...putBackInStatus(owner)];
  return { token, launched, until, open, isComplete: false };
}

/** The scheduled times that status.decisions shows as started or missed. */
export function closedInStatus(owner: LockedCronJob, schedule: Schedule | undefined): number[] {
  // An edit drops the times that the new schedule lacks, and keeps earlier times open. 10:00 and 11:00 wait, and an edit to even
  // hours records 11:00 as missed. If that miss counted here, 10:00 would look decided, and would never run.
  const isEditedAway = (entry: Decided): boolean =>
    entry.reason === Reason.ScheduleChanged &&
    (schedule === undefined || !hasTime(schedule, tickOf(entry)));
  return scheduledDecisions(owner)
    .filter((entry) => entry.decision !== "Waiting" && !isEditedAway(entry))
    .map(tickOf);
}

const tickOf = ({ scheduledTime }: Decided): number => parseTime(scheduledTime);

/**
 * Whether the scheduled time `tick` can have been due at the instant `at`. Only spec.businessDays makes a time due before it has
 * come. Users can edit a Job: if Monday's Job named Friday as its time, a rebuilt ledger would otherwise start nothing up to Friday.
 */
export const canBeDue = ({ spec }: LockedCronJob, tick: number, at: number): boolean =>
  tick <= at + MAX_CLOCK_SKEW_MS || mayBeMoved(spec);

function scheduledDecisions(owner: LockedCronJob): Decided[] {
  const { metadata, status } = owner;
  return decisionsOf(status).filter(
    (entry) =>
      kindOfRun(entry, metadata.name) === undefined &&
      canBeDue(owner, tickOf(entry), parseTime(entry.time)),
  );
}

/** Times that a suspension has put back. Other entries `Waiting` may belong to a backfill of a time that has run. */
function putBackInStatus(owner: LockedCronJob): number[] {
  const decisions = scheduledDecisions(owner);
  const isClosedLater = (tick: number, index: number): boolean =>
    decisions.slice(index).some((later) => later.decision !== "Waiting" && tickOf(later) >= tick);
  return decisions.flatMap((entry, index) => {
    const isPutBack = entry.decision === "Waiting" && entry.reason === Reason.Suspended;
    return isPutBack && !isClosedLater(tickOf(entry), index) ? [tickOf(entry)] : [];
  });
}

/** The name of a Job has minutes or seconds since the epoch. Seconds reached this number in 2001, and minutes reach it in 3871. */
const LEAST_SECONDS = 1e9;

/**
 * The scheduled time in the name of a Job; empty for a manual run.
 * @param decided the newest decided time, which gives the rhythm of `@every`
 */
function timeOfJob(
  { metadata }: LockedCronJob,
  job: string,
  schedule: Schedule,
  decided: number,
): number[] {
  const digits = /^-(\d+)$/.exec(job.slice(metadata.name.length))?.[1];
  if (digits === undefined) return [];
  const unitMs = Number(digits) >= LEAST_SECONDS ? 1_000 : 60_000;
  const start = Number(digits) * unitMs;
  if (start > decided) return [];
  const { intervalSeconds } = schedule;
  const tick =
    intervalSeconds === null
      ? schedule.next(start - 1)
      : start + ((decided - start) % (intervalSeconds * 1000));
  return tick !== null && tick < start + unitMs ? [tick] : [];
}

/**
 * The times that still wait for their Job. A time waits only if all the newest sources that know it say so. The status may show
 * Monday 02:00 without a Job, while a newer checkpoint shows that it has started. To believe the status would run Monday twice.
 */
export function undecidedTimes(sources: readonly DecidedTimes[]): number[] {
  return [...new Set(sources.flatMap(({ open }) => open))].filter((tick) => {
    const knowing = sources.filter(({ until, open }) => tick <= until || open.includes(tick));
    const newest = knowing.filter((source) => !knowing.some((other) => isNewer(other, source)));
    return newest.length > 0 && newest.every(({ open }) => open.includes(tick));
  });
}

/** Whether `a` shows a later version of the ledger than `b`. Of two sources that are equally far, the complete one counts as newer. */
function isNewer(a: DecidedTimes, b: DecidedTimes): boolean {
  if (a.token > b.token || a.launched > b.launched) return true;
  if (a.token < b.token || a.launched < b.launched) return false;
  return a.until > b.until || (a.until === b.until && a.isComplete && !b.isComplete);
}

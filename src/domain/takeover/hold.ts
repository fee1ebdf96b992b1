/**
 * The hold on a CronJob (docs/design/extensions.md#takeovers). Its controller starts no time up to status.lastScheduleTime. The
 * operator writes a time there after its Job exists, or shortly before it is due if the admission policy is not enough. An annotation
 * in the same write tells these times from those that the controller has started. Pure.
 */
import { memoized } from "../../base/memo.ts";
import { parseJson } from "../../base/json.ts";
import type { CronJob } from "../../api/cron-job.ts";
import { HOLD_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { isRecord } from "../../base/is-record.ts";
import { present } from "../../base/present.ts";
import type { Work } from "../objects/work.ts";
import { parseSpec, type Schedule } from "../schedule/index.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import type { RetrySpec } from "./retry.ts";

/** How long before a scheduled time it is written. Other replicas have time to do it for a dead one, ms. */
export const LEAD_MS = 20_000;
/** The CronJob controller may just be starting a run. Nothing tells when it has seen a write, ms. */
export const SETTLE_MS = 10_000;

/** All times are in ms, and 0 for none. */
export interface Hold {
  /** The name and the uid of the LockedCronJob. */
  by: string;
  uid: string;
  /** The lastScheduleTime of this write. Another one there is not the operator's. */
  until: number;
  /** The times up to this one were not the holder's. */
  after: number;
  /** The `until` before the controller started a time. What still waited then does not start any more. See also `isInherited`. */
  lapsed: number;
  /** The write came late. No run starts before this time, so that a Job of the CronJob controller is seen first. */
  settled: number;
  /** The admission policy keeps the controller from the times after `until`, so they are not written early. */
  byPolicy: boolean;
  /** The operator has told Argo CD to ignore the health of the CronJob, and takes that back when this flag goes: see keep.ts. */
  hidesHealth?: true;
}

/** As a replica keeps it. */
export interface HeldCronJob extends CronJob {
  /** The watch has shown that a tool has removed the annotation, or has put an old one back. */
  lostHold?: Hold;
  /** The uids of the Jobs in status.active that were there at the end of a hold, as far as this replica has seen it. */
  handedOver?: string[];
  /** The images of its containers, separated by commas. */
  images?: string;
  /** ttlSecondsAfterFinished of its Jobs. */
  ttlSeconds?: number;
  /** The answer of `retryOfMove`, because a large template is not kept. */
  retryOfMove?: RetrySpec;
  /** Only while it is suspended, as beside a copy. */
  work?: Work;
  /** It has Argo CD's annotation `ignore-healthcheck`, with any value. */
  hasHealthAnnotation?: true;
}

/** People may write the annotation, and so disturb only their own runs. */
export function holdIn({ metadata }: CronJob): Hold | undefined {
  const text = metadata.annotations?.[HOLD_ANNOTATION];
  if (text === undefined) return undefined;
  const value = parseJson(text);
  if (!isRecord(value) || typeof value.by !== "string" || typeof value.uid !== "string") {
    return undefined;
  }
  const time = (field: unknown): number => (typeof field === "string" ? parseTime(field) : 0);
  const { by, uid, until, after, lapsed, settled } = value;
  return {
    by,
    uid,
    until: time(until),
    after: time(after),
    lapsed: time(lapsed),
    settled: time(settled),
    byPolicy: value.byPolicy === true,
    ...(value.hidesHealth === true && { hidesHealth: true }),
  };
}

export const timeOrNone = (ms: number): string | undefined => (ms > 0 ? rfc3339(ms) : undefined);

export const holdText = ({
  by,
  uid,
  until,
  after,
  lapsed,
  settled,
  byPolicy,
  hidesHealth,
}: Hold): string =>
  JSON.stringify(
    present({
      by,
      uid,
      until: timeOrNone(until),
      after: timeOrNone(after),
      lapsed: timeOrNone(lapsed),
      settled: timeOrNone(settled),
      byPolicy: byPolicy || undefined,
      hidesHealth,
    }),
  );

export const lastTimeOf = ({ status }: CronJob): number => parseTime(status?.lastScheduleTime);

/** The hold of this LockedCronJob, unless the CronJob controller has started a run since. */
export function holdOf(owner: LockedCronJob, cronJob: CronJob): Hold | undefined {
  const hold = holdIn(cronJob);
  return hold?.uid === owner.metadata.uid && hold.until === lastTimeOf(cronJob) ? hold : undefined;
}

/**
 * A deleted LockedCronJob of the same name has held the times up to `after`, and the controller has started none since. Its hold
 * ended on Friday, which the new hold keeps in `lapsed`. `after` is the lastScheduleTime that the new hold has found: still Friday,
 * or Saturday if the controller has started a run in between.
 */
export const isInherited = ({ after, lapsed }: Hold): boolean => after > 0 && after === lapsed;

/** The last time that the CronJob has run itself. Its lastScheduleTime may be a later one that this holder has written. */
export function ranUntil({ metadata }: LockedCronJob, cronJob: HeldCronJob): number {
  const last = lastTimeOf(cronJob);
  const hold = [cronJob.lostHold, holdIn(cronJob)].find((one) => one?.uid === metadata.uid);
  return hold?.until === last ? hold.after : last;
}

const scheduleIn = memoized(({ schedule, timeZone }: CronJob["spec"]): Schedule | undefined => {
  const parsed = parseSpec(present({ schedule, timeZone, dstPolicy: "Kubernetes" as const }), "");
  return parsed.ok ? parsed.schedule : undefined;
});

/** As the CronJob controller reads it. */
export const scheduleOf = ({ spec }: CronJob): Schedule | undefined => scheduleIn(spec);

export const countsFrom = (cronJob: CronJob): number =>
  lastTimeOf(cronJob) || parseTime(cronJob.metadata.creationTimestamp);

/** From when the CronJob controller starts a run, if nothing is written until then. */
export const expiryOf = (cronJob: CronJob): number =>
  scheduleOf(cronJob)?.next(countsFrom(cronJob)) ?? Infinity;

/** The controller starts only times after this one: it has not done them, and their deadline has not passed. */
export const startsAfter = (cronJob: CronJob, now: number): number => {
  const { startingDeadlineSeconds: seconds } = cronJob.spec;
  const isEvery = scheduleOf(cronJob)?.intervalSeconds !== null;
  return seconds === undefined || isEvery
    ? countsFrom(cronJob)
    : Math.max(countsFrom(cronJob), now - seconds * 1000 - SETTLE_MS);
};

/** As `expiryOf`, without the times that are too late by now. */
export const nextStartOf = (cronJob: CronJob, now: number): number =>
  scheduleOf(cronJob)?.next(startsAfter(cronJob, now)) ?? Infinity;

/** The newest time that the controller would start now or within LEAD_MS, if it were not suspended. */
export const openTimeOf = (cronJob: CronJob, now: number): number | undefined =>
  scheduleOf(cronJob)?.lastFire(startsAfter(cronJob, now), now + LEAD_MS) ?? undefined;

/** The lastScheduleTime that opens the times after `now`. `@every` keeps the rhythm that it has at `beat`. */
export function openAfter(cronJob: CronJob, now: number, beat: number): number {
  const stepMs = (scheduleOf(cronJob)?.intervalSeconds ?? 1) * 1000;
  return beat + Math.floor((now - beat) / stepMs) * stepMs;
}

/** The lastScheduleTime that opens the same times as `time`, and is a scheduled time itself; 0 if there was none. */
export function timeUpTo(cronJob: CronJob, time: number): number {
  const schedule = scheduleOf(cronJob);
  if (schedule?.intervalSeconds !== null) return time;
  return schedule.lastFire(parseTime(cronJob.metadata.creationTimestamp), time) ?? 0;
}

/** The hold to write now; undefined while the one that exists will do. */
export function nextHold(
  owner: LockedCronJob,
  cronJob: HeldCronJob,
  now: number,
  byPolicy: boolean,
): Hold | undefined {
  const expiry = byPolicy ? nextStartOf(cronJob, now) : expiryOf(cronJob);
  const isCurrent = holdOf(owner, cronJob)?.byPolicy === byPolicy;
  if (isCurrent && (byPolicy || expiry > now + LEAD_MS)) return undefined;
  const { name: by, uid } = owner.metadata;
  const last = lastTimeOf(cronJob);
  const known = [cronJob.lostHold, holdIn(cronJob)];
  const old =
    known.find((hold) => hold?.uid === uid) ??
    known.find((hold) => hold?.uid === "" && hold.by === by && hold.until === last);
  const foreign = old?.uid === uid && old.until === last ? 0 : Math.min(last, now + LEAD_MS);
  // If only the annotation was lost, the policy has refused the controller all the time.
  const wasGuarded = byPolicy && old?.byPolicy === true && old.until === last;
  const settled = expiry <= now + SETTLE_MS && !wasGuarded ? now + SETTLE_MS : 0;
  const early = scheduleOf(cronJob)?.lastFire(countsFrom(cronJob), now + LEAD_MS) ?? last;
  return {
    by,
    uid,
    byPolicy,
    until: byPolicy ? last : early,
    after: Math.max(old?.after ?? 0, foreign),
    lapsed: (foreign > 0 ? old?.until : old?.lapsed) ?? 0,
    settled: settled || (old !== undefined && old.settled > now ? old.settled : 0),
  };
}

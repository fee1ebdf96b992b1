/** The runs that are active, and the requests that wait. The status tells of them seconds later than the ledger. */
import { keyOf, PLACEHOLDER_ANNOTATION } from "../../api/names.ts";
import type { Job, LockedCronJob, ScheduleSpec } from "../../api/types.ts";
import { timesFrom } from "../../domain/after/graph.ts";
import { requestOf } from "../../domain/ledger/retries.ts";
import { cursorOf, hasEnded, scheduleFor } from "../../domain/ledger/requests-done.ts";
import { activeRuns, ticksFrom, type Ledger } from "../../domain/ledger/ledger.ts";
import { backfillOf, manualJobName, type Backfill } from "../../domain/manual/manual.ts";
import { parseSpec, type ParseScheduleResult, type Schedule } from "../../domain/schedule/index.ts";
import { parseTime } from "../../base/text.ts";

export interface Seen {
  object: LockedCronJob;
  /** undefined for people who may not read it. */
  ledger?: Ledger | undefined;
}

export interface OpenRun {
  job: string;
  /** The scheduled time, ms. Only the ledger has it. */
  tick?: number;
  /** The operator has begun to stop it. Only the ledger has it. */
  isEnding?: boolean;
}

/** Without those that are over, and whose locks lock.atLeastSeconds keeps. */
export function openRuns({ object, ledger }: Seen): OpenRun[] {
  if (ledger === undefined) return (object.status?.active ?? []).map(({ name }) => ({ job: name }));
  return activeRuns(ledger)
    .filter(({ ended }) => ended !== true)
    .map(({ jobName, tick, stop }) => ({ job: jobName, tick, isEnding: stop !== undefined }));
}

/** A placeholder only holds the name of a run that was given up. */
export const isRun = ({ metadata }: Job): boolean =>
  metadata.annotations?.[PLACEHOLDER_ANNOTATION] === undefined;

export interface OpenBackfill extends Backfill {
  /** The scheduled time that it starts next, ms, and the Job of that run. */
  next: number;
  job: string;
}

/**
 * A backfill that has still to start a run, unless a calendar excludes it.
 * @param now with it, also a backfill whose time has passed and waits for the schedule, as during a suspension
 */
export function openBackfill({ object, ledger }: Seen, now = 0): OpenBackfill | undefined {
  const backfill = backfillOf(object);
  if (backfill?.ok !== true || hasEnded(object, ledger, backfill.value)) return undefined;
  const { id, from, to } = backfill.value;
  if (timesFrom(object.spec) !== undefined)
    return openInFollower({ object, ledger }, backfill.value);
  const { backfill: told, lastScheduleTime } = object.status ?? {};
  const ofStatus = told?.id === id ? parseTime(told.cursor) : undefined;
  const cursor = ledger === undefined ? ofStatus : cursorOf(ledger, id);
  const decided =
    ledger === undefined
      ? Math.max(parseTime(lastScheduleTime), parseTime(object.metadata.creationTimestamp))
      : ticksFrom(ledger);
  const written = writtenTimes(object);
  const next =
    (written && scheduleFor(backfill.value, written).next(cursor ?? from - 1)) ?? Infinity;
  if (next > Math.min(to, Math.max(decided, now))) return undefined;
  const job = manualJobName(object.metadata.name, { id, kind: "backfill" }, next);
  return { ...backfill.value, next, job };
}

/** Only the status tells whether a range has inherited times left. The ledger may have passed the one that it names. */
function openInFollower({ object, ledger }: Seen, backfill: Backfill): OpenBackfill | undefined {
  const { id, to } = backfill;
  const wait = object.status?.waiting?.findLast(({ request }) => request === id);
  const cursor = (ledger && cursorOf(ledger, id)) ?? -Infinity;
  if (wait?.job === undefined) return undefined;
  const told = parseTime(wait.scheduledTime);
  const next = told > cursor ? told : (writtenTimes(object)?.next(cursor) ?? told);
  const job = manualJobName(object.metadata.name, { id, kind: "backfill" }, next);
  return next > to ? undefined : { ...backfill, next, job };
}

/** The fields that give its times. Of a job that has them from spec.after, only the status tells, and only the expressions. */
export function scheduleSpecOf({ spec, status }: LockedCronJob): ScheduleSpec {
  if (timesFrom(spec) === undefined) return spec;
  const all = status?.resolvedSchedules ?? [];
  return all.length > 1 ? { schedules: all } : (all[0] ?? { schedule: "@manual" });
}

/** Also with the times that a calendar excludes: only administrators can read calendars. */
export const parseWritten = (object: LockedCronJob): ParseScheduleResult =>
  parseSpec(scheduleSpecOf(object), keyOf(object.metadata.namespace, object.metadata.name));

export function writtenTimes(object: LockedCronJob): Schedule | undefined {
  const parsed = parseWritten(object);
  return parsed.ok ? parsed.schedule : undefined;
}

/** A calendar may take times away. With businessDays, it only moves them. */
export const hasCalendar = ({ spec: { excludes = [], businessDays } }: LockedCronJob): boolean =>
  businessDays === undefined && excludes.some(({ calendar }) => calendar !== undefined);

/** Only the operator knows each of its times. */
export const hasHiddenTimes = (object: LockedCronJob): boolean =>
  hasCalendar(object) || timesFrom(object.spec) !== undefined;

/** The tries that wait for their delay, or for other runs. Without the ledger, only the first one is known. */
export function waitingTries({ object, ledger }: Seen): Required<Pick<OpenRun, "job" | "tick">>[] {
  const { metadata, status } = object;
  if (ledger !== undefined) {
    return (ledger.retries ?? []).map((retry) => ({
      job: manualJobName(metadata.name, requestOf(retry), retry.tick),
      tick: retry.tick,
    }));
  }
  return (status?.waiting ?? []).flatMap(({ source, job = "", scheduledTime }) =>
    source === "Retry" && !status?.active?.some(({ name }) => name === job)
      ? [{ job, tick: parseTime(scheduledTime) }]
      : [],
  );
}

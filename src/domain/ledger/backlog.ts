/**
 * The scheduled times that are not decided yet. After an edit, the schedule counts from the anchor of the ledger. Earlier times
 * that had not started, and that both schedules have, are carried over in a list. Pure.
 */
import { bisect } from "../../base/bisect.ts";
import type { TimeRange } from "../formats/past-run.ts";
import { lastTimeOf, type Ledger } from "../formats/ledger.ts";
import { ticksFrom } from "./ledger.ts";
import type { Schedule } from "../schedule/index.ts";

/** As many as queueLimit and catchUp.limit can keep waiting. */
const MAX_CARRIED = 1_000;

export interface Backlog {
  /** The times after this one are not decided. */
  from: number;
  /** The schedule with the carried times, and without other times up to the anchor. */
  schedule: Schedule;
}

export function backlogOf(ledger: Ledger, schedule: Schedule): Backlog {
  const { carried = [], lastTick, anchor } = ledger;
  const open = carried.filter((tick) => tick > lastTick && hasTime(schedule, tick));
  const [first] = open;
  return first === undefined
    ? { from: ticksFrom(ledger), schedule }
    : { from: first - 1, schedule: withListed(open, anchor, schedule) };
}

/** The scheduled times that are due and not decided: after `from`, up to and including `latest`. */
export interface Due extends Backlog {
  latest: number;
}

export function dueIn(ledger: Ledger, schedule: Schedule, now: number): Due | undefined {
  const backlog = backlogOf(ledger, schedule);
  const latest = backlog.schedule.lastDue(backlog.from, now);
  return latest === null ? undefined : { ...backlog, latest };
}

/** When the first run after a scheduled time is due; undefined when there is none. */
export function dueAfter(schedule: Schedule, tick: number): number | undefined {
  const next = schedule.next(tick);
  return next === null ? undefined : schedule.dueAt(next);
}

/** `@every` has no fixed times. It has each one that no limit or exclusion takes away. */
export function hasTime(schedule: Schedule, tick: number): boolean {
  const stepMs = schedule.intervalSeconds === null ? 1 : schedule.intervalSeconds * 1000;
  return schedule.next(tick - stepMs) === tick;
}

/** Only a backfill of the job before it has had this time, so the schedule never decides it. */
export const isOnlyRequested = (schedule: Schedule, tick: number): boolean =>
  schedule.withRequested !== undefined &&
  hasTime(schedule.withRequested, tick) &&
  !hasTime(schedule, tick);

/** A backfill of `@every` counts from its own start. This time of it lies between the last decided time and the next scheduled one. */
export function isOffRhythm(ledger: Ledger, own: Schedule, tick: number): boolean {
  if (own.intervalSeconds === null) return false;
  const { from, schedule } = backlogOf(ledger, own);
  return from < tick && tick < (schedule.next(from) ?? Infinity) && hasTime(own, tick);
}

/** By bisection, because `require: All` asks about each of a thousand times. */
const countUpTo = (sorted: readonly number[], limit: number): number =>
  bisect(sorted, (tick) => tick > limit);

/** The times of the sorted list, and then those of the schedule after `anchor`. */
export function withListed(list: readonly number[], anchor: number, schedule: Schedule): Schedule {
  const listed = (from: number, to: number): number[] =>
    list.slice(countUpTo(list, from), countUpTo(list, to));
  // The times of `@every` follow from where its chain begins.
  const rest = (from: number): number =>
    schedule.intervalSeconds === null
      ? Math.max(from, anchor)
      : (schedule.lastFire(anchor, from) ?? anchor);
  return {
    ...schedule,
    next: (from) => list[countUpTo(list, from)] ?? schedule.next(rest(from)),
    countFires: (from, to, limit = Infinity) =>
      Math.min(limit, listed(from, to).length + schedule.countFires(rest(from), to, limit)),
    lastFire: (from, to, later = 0) =>
      schedule.lastFire(rest(from), to, later) ??
      listed(from, to).at(schedule.countFires(rest(from), to, later) - later - 1) ??
      null,
    lastDue: (from, now) =>
      schedule.lastDue(rest(from), now) ??
      listed(from, schedule.isMoved ? Infinity : now).findLast(
        (tick) => schedule.dueAt(tick) <= now,
      ) ??
      null,
  };
}

export interface Edit {
  ledger: Ledger;
  /** The times that only the old schedule has. */
  dropped: { last: number; count: number } | undefined;
}

/** Missed runs are counted up to here. A larger number means "at least". */
export const MAX_COUNTED = 10_000;

/** The times after `from`, up to and including `to`; undefined when there are none. */
export function rangeOf(schedule: Schedule, from: number, to: number): TimeRange | undefined {
  const last = schedule.lastFire(from, to);
  if (last === null) return undefined;
  const count = schedule.countFires(from, last, MAX_COUNTED);
  return { first: schedule.next(from) ?? last, last, count };
}

/**
 * The ledger after an edit at `now`, from the schedule `old` to the schedule `edited`.
 * @param isWanted false for a time that must not stay, although both schedules seem to have it
 */
export function carryOver(
  ledger: Ledger,
  old: Schedule,
  edited: Schedule,
  now: number,
  isWanted: (tick: number) => boolean = () => true,
): Edit {
  const { from, schedule } = backlogOf(ledger, old);
  const editedNow = edited.unmovedAt(now);
  // A time that has passed and waits for its moved run gets a record too, if the edit passes over it.
  const oldNow = Math.max(old.unmovedAt(now), Math.min(now, editedNow));
  // A time that the edit moves into the past is carried, too.
  const to = Math.max(oldNow, editedNow);
  const oldest = schedule.lastFire(from, to, MAX_CARRIED - 1) ?? schedule.next(from);
  const open = listTimes(schedule, oldest, { to });
  const due = open.filter((tick) => tick <= oldNow);
  const isSameInterval = edited.intervalSeconds === old.intervalSeconds;
  const isEvery = edited.intervalSeconds !== null;
  const isKept = (tick: number): boolean =>
    isWanted(tick) &&
    hasTime(edited, tick) &&
    (!isEvery || isSameInterval || edited.lastFire(ticksFrom(ledger), tick) === tick);
  const kept = open.filter(isKept);
  const count =
    schedule.countFires(from, oldNow, MAX_COUNTED) - kept.filter((tick) => tick <= oldNow).length;
  const last =
    due.findLast((tick) => !isKept(tick)) ?? schedule.lastFire(from, oldNow, due.length) ?? oldNow;
  // The same interval keeps its rhythm.
  const beat = Math.max(anchorAt(ledger, edited, now), ...kept);
  const isMoved = old.isMoved || edited.isMoved;
  // It never goes back, whatever the clock says. It keeps times decided that are after one that was put back.
  const least = isMoved ? Math.max(leastAnchor(ledger), ledger.lastTick) : ledger.anchor;
  const anchor = isEvery && isSameInterval ? beat : Math.max(editedNow, least);
  const carried = kept.filter((tick) => tick <= anchor);
  const { carried: _, ...rest } = ledger;
  return {
    ledger: {
      ...rest,
      anchor,
      ...(carried.length > 0 && { carried }),
      ...(isMoved && { moved: true }),
    },
    dropped: count > 0 ? { last, count } : undefined,
  };
}

/** The anchor has to go back for an earlier time that has moved to the future. Up to here, a time may have started. */
export function leastAnchor(ledger: Ledger): number {
  const { anchor, lastLaunched = 0, runs, carried = [], mayHaveRun = [], backfill } = ledger;
  const claimed = runs.filter(({ manual }) => manual === undefined).map(({ tick }) => tick);
  const held = mayHaveRun.map(({ last }) => last);
  return Math.min(
    anchor,
    Math.max(lastLaunched, backfill ? lastTimeOf(backfill) : 0, ...claimed, ...carried, ...held),
  );
}

/** The anchor that leaves no time up to `now` open. `@every` counts from the anchor, so it gets its last time, and keeps its rhythm. */
export function anchorAt(ledger: Ledger, schedule: Schedule | undefined, now: number): number {
  if (typeof schedule?.intervalSeconds !== "number")
    return Math.max(schedule?.unmovedAt(now) ?? now, ledger.anchor);
  return schedule.lastFire(ticksFrom(ledger), now) ?? ticksFrom(ledger);
}

/** The times from `first` up to and including `to`, but no more than `most`. */
export function listTimes(
  schedule: Schedule,
  first: number | null,
  { to = Infinity, most = Infinity },
): number[] {
  const times: number[] = [];
  for (let tick = first; tick !== null && tick <= to; tick = schedule.next(tick)) {
    times.push(tick);
    if (times.length === most) break;
  }
  return times;
}

/**
 * A decided time is open again. The anchor keeps the later ones decided.
 * ORDER: only when it has no Job, and no POST of it can arrive.
 */
export function putBack(ledger: Ledger, tick: number): Ledger {
  const { lastTick, anchor, carried = [] } = ledger;
  return {
    ...ledger,
    lastTick: Math.min(lastTick, tick - 1),
    anchor: Math.max(anchor, lastTick),
    carried: [tick, ...carried.filter((one) => one > lastTick)].toSorted((a, b) => a - b),
  };
}

/** Of the times up to the newest decided one, exactly these are open. The order of putBack applies. */
export function withUndecided(ledger: Ledger, times: readonly number[]): Ledger {
  const { carried = [], ...rest } = ledger;
  const open = times.filter((tick) => tick <= ticksFrom(ledger)).toSorted((a, b) => a - b);
  const [first] = open;
  if (first === undefined) return carried.some((tick) => tick > ledger.lastTick) ? rest : ledger;
  return { ...putBack(rest, first), carried: open };
}

/** From where a CronJob continues, so that it repeats no time, and starts the newest one that waits. */
export function handOverAt(ledger: Ledger): number {
  const { carried = [], lastTick, lastLaunched = 0 } = ledger;
  const open = carried.findLast((tick) => tick > Math.max(lastTick, lastLaunched));
  return open === undefined ? ticksFrom(ledger) : open - 1_000;
}

/**
 * This file finds the scheduled times that are not decided yet, and keeps them through an edit of the schedule. After an edit, the
 * schedule counts from the anchor of the ledger. Earlier times that had not started, and that both schedules have, are carried over
 * in a list. Pure.
 */
import { bisect } from "../../base/bisect.ts";
import type { TimeRange } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import { carriedTimes, ticksFrom } from "./ledger.ts";
import { specOfText, type Schedule } from "../schedule/index.ts";
import { hasInheritedTimes } from "../schedule/spec.ts";
import { heldRanges, lastOf } from "./open-times.ts";

/** As many as queueLimit and catchUp.limit can keep waiting. */
export const MAX_CARRIED = 1_000;

/** Missed runs are counted up to here. A larger number means "at least". */
export const MAX_COUNTED = 10_000;

export interface Backlog {
  /** The times after this one are not decided. */
  from: number;
  /** The schedule with the carried times, and without other times up to the anchor. */
  schedule: Schedule;
}

/** The undecided times of a ledger, as a schedule and the instant from which to walk it. The carried times come first. */
export function backlogOf(ledger: Ledger, schedule: Schedule): Backlog {
  const open = carriedTimes(ledger).filter((tick) => hasTime(schedule, tick));
  const [first] = open;
  return first === undefined
    ? { from: ticksFrom(ledger), schedule }
    : { from: first - 1, schedule: withListed(open, ledger.anchor, schedule) };
}

/** The scheduled times that are due and not decided: after `from`, up to and including `latest`. */
export interface Due extends Backlog {
  latest: number;
}

/** The part of the backlog that is due at `now`; undefined when no time is. */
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

/** Whether `tick` is a time of the schedule. `@every` has no fixed times, so it has each time that no limit or exclusion takes away. */
export function hasTime(schedule: Schedule, tick: number): boolean {
  const stepMs = schedule.intervalSeconds === null ? 1 : schedule.intervalSeconds * 1000;
  return schedule.next(tick - stepMs) === tick;
}

/** Whether a follower has this time only from a backfill of the job before it. The schedule never decides such a time. */
export const isOnlyRequested = (schedule: Schedule, tick: number): boolean =>
  schedule.withRequested !== undefined &&
  hasTime(schedule.withRequested, tick) &&
  !hasTime(schedule, tick);

/**
 * Whether a time of `@every` lies between the last decided time and the next scheduled one. A backfill counts from its own start, so
 * it may have 12:30 while `@every 1h` has decided 12:00 and comes to 13:00 next. The schedule never starts 12:30, so the backfill
 * must not wait for it.
 */
export function isOffRhythm(ledger: Ledger, own: Schedule, tick: number): boolean {
  if (own.intervalSeconds === null) return false;
  const { from, schedule } = backlogOf(ledger, own);
  return from < tick && tick < (schedule.next(from) ?? Infinity) && hasTime(own, tick);
}

/** The times after `from`, up to and including `to`; undefined when there are none. */
export function rangeOf(schedule: Schedule, from: number, to: number): TimeRange | undefined {
  const last = schedule.lastFire(from, to);
  if (last === null) return undefined;
  const count = schedule.countFires(from, last, MAX_COUNTED);
  return { first: schedule.next(from) ?? last, last, count };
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

/** How many times are not after `limit`. It bisects, because `require: All` asks about each of a thousand times. */
const countUpTo = (sorted: readonly number[], limit: number): number =>
  bisect(sorted, (tick) => tick > limit);

/** The times of the sorted list, and then those of the schedule after `anchor`. */
export function withListed(list: readonly number[], anchor: number, schedule: Schedule): Schedule {
  const listed = (from: number, to: number): number[] =>
    list.slice(countUpTo(list, from), countUpTo(list, to));
  // Where the walk of `schedule` begins. With `@every 10m` and the anchor 12:45, the time after 12:57 is 13:05, and not 13:07.
  const startOf = (from: number): number =>
    schedule.intervalSeconds === null
      ? Math.max(from, anchor)
      : (schedule.lastFire(anchor, from) ?? anchor);
  return {
    ...schedule,
    next: (from) => list[countUpTo(list, from)] ?? schedule.next(startOf(from)),
    countFires: (from, to, limit = Infinity) =>
      Math.min(limit, listed(from, to).length + schedule.countFires(startOf(from), to, limit)),
    lastFire: (from, to, later = 0) =>
      schedule.lastFire(startOf(from), to, later) ??
      listed(from, to).at(schedule.countFires(startOf(from), to, later) - later - 1) ??
      null,
    lastDue: (from, now) =>
      schedule.lastDue(startOf(from), now) ??
      listed(from, schedule.isMoved ? Infinity : now).findLast(
        (tick) => schedule.dueAt(tick) <= now,
      ) ??
      null,
  };
}

/** What an edit of the schedule leaves. */
export interface Edit {
  ledger: Ledger;
  /** The times that only the old schedule has. `newest` names up to MAX_CARRIED of them, oldest first. */
  dropped: { last: number; count: number; newest: number[] } | undefined;
}

/**
 * The ledger after an edit at `now`, from the schedule `old` to the schedule `edited`.
 *
 * 12:00 is decided, and at 12:45 a person changes "every 10 minutes" to "every 20 minutes". 12:20 and 12:40 are carried, 12:10 and
 * 12:30 are dropped, and the anchor becomes 12:45. With the anchor alone, each edit would lose all times that wait.
 *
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
  const undecided = listTimes(schedule, oldest, { to });
  const due = undecided.filter((tick) => tick <= oldNow);
  const isSameInterval = edited.intervalSeconds === old.intervalSeconds;
  const isEvery = edited.intervalSeconds !== null;
  // `hasTime` finds 12:10 in `@every 20m`, too. Counted from the decided time 12:00, that interval has only 12:20 and 12:40.
  const fitsInterval = (tick: number): boolean =>
    !isEvery || isSameInterval || edited.lastFire(ticksFrom(ledger), tick) === tick;
  const isKept = (tick: number): boolean =>
    isWanted(tick) && hasTime(edited, tick) && fitsInterval(tick);
  const kept = undecided.filter(isKept);

  const droppedCount =
    schedule.countFires(from, oldNow, MAX_COUNTED) - kept.filter((tick) => tick <= oldNow).length;
  const lastDropped =
    due.findLast((tick) => !isKept(tick)) ?? schedule.lastFire(from, oldNow, due.length) ?? oldNow;

  // The same interval keeps its rhythm: `@every 1h` has run at 12:00, so after an edit at 12:45 it runs at 13:00, and not at 13:45.
  const anchorInRhythm = Math.max(anchorAt(ledger, edited, now), ...kept);
  const isMoved = old.isMoved || edited.isMoved;
  // Without moved times, the anchor never goes back, whatever the clock says. If 12:10 was put back and 12:20 has started, only the
  // anchor keeps 12:20 decided. An edit by a clock that shows 12:15 would otherwise start 12:20 again.
  const lowestAnchor = isMoved ? Math.max(leastAnchor(ledger), ledger.lastTick) : ledger.anchor;
  const anchor = isEvery && isSameInterval ? anchorInRhythm : Math.max(editedNow, lowestAnchor);
  const carried = kept.filter((tick) => tick <= anchor);
  const { carried: _, ...rest } = ledger;
  return {
    ledger: {
      ...rest,
      anchor,
      ...(carried.length > 0 && { carried }),
      ...(isMoved && { moved: true }),
    },
    dropped:
      droppedCount > 0
        ? { last: lastDropped, count: droppedCount, newest: due.filter((tick) => !isKept(tick)) }
        : undefined,
  };
}

/**
 * Whether all times of the schedule are known. Inherited times are incomplete while an earlier job is missing or not valid, or its records
 * are being read.
 */
export const hasAllTimes = (
  ledger: Pick<Ledger, "schedule">,
  { origin, isIncomplete }: Schedule,
): boolean =>
  !hasInheritedTimes(specOfText(ledger.schedule) ?? {}) ||
  (origin !== undefined && isIncomplete !== true);

/**
 * How far the anchor may go back, ms: each time up to the result may have started, or is carried. The anchor has to go back when
 * spec.businessDays moves a time from before it into the future.
 */
export function leastAnchor(ledger: Ledger): number {
  const { anchor, lastLaunched = 0, runs, carried = [], requests = [] } = ledger;
  const claimed = runs.filter(({ manual }) => manual === undefined).map(({ tick }) => tick);
  const heldBack = heldRanges(ledger).map(lastOf);
  const backfilled = requests.flatMap(({ reached }) => reached ?? []);
  return Math.min(
    anchor,
    Math.max(lastLaunched, ...backfilled, ...claimed, ...carried, ...heldBack),
  );
}

/**
 * The anchor that leaves no time up to `now` open. `@every` counts from the anchor, so its anchor is its last time. `@every 10m` from
 * 12:00 gets 12:40 at 12:45, and so goes on at 12:50, not at 12:55.
 */
export function anchorAt(ledger: Ledger, schedule: Schedule | undefined, now: number): number {
  if (typeof schedule?.intervalSeconds !== "number")
    return Math.max(schedule?.unmovedAt(now) ?? now, ledger.anchor);
  return schedule.lastFire(ticksFrom(ledger), now) ?? ticksFrom(ledger);
}

/**
 * The ledger in which a decided time is open again. If 12:10 is put back after 12:20 was decided, `lastTick` goes back to before
 * 12:10. The anchor rises to 12:20, or that time would run again.
 * ORDER: only when the time has no Job, and no POST of it can arrive.
 */
export function putBack(ledger: Ledger, tick: number): Ledger {
  const { lastTick, anchor } = ledger;
  return {
    ...ledger,
    lastTick: Math.min(lastTick, tick - 1),
    anchor: Math.max(anchor, lastTick),
    carried: [tick, ...carriedTimes(ledger)].toSorted((a, b) => a - b),
  };
}

/** The ledger in which, of the times up to the newest decided one, exactly `times` are open. The order of `putBack` applies. */
export function withUndecided(ledger: Ledger, times: readonly number[]): Ledger {
  const { carried: _, ...rest } = ledger;
  const open = times.filter((tick) => tick <= ticksFrom(ledger)).toSorted((a, b) => a - b);
  const [first] = open;
  if (first === undefined) return carriedTimes(ledger).length > 0 ? rest : ledger;
  return { ...putBack(rest, first), carried: open };
}

/**
 * The instant from which a CronJob continues, so that it repeats no time, and starts the newest time that waits. If 12:20 was put
 * back, that is 12:19:59. If 12:10 was put back and 12:20 has started, it is 12:20, or the CronJob would start 12:20 again.
 */
export function handOverAt(ledger: Ledger): number {
  const { carried = [], lastTick, lastLaunched = 0 } = ledger;
  const newestWaiting = carried.findLast((tick) => tick > Math.max(lastTick, lastLaunched));
  return newestWaiting === undefined ? ticksFrom(ledger) : newestWaiting - 1_000;
}

/** The instant to count a schedule from. `@every` keeps the rhythm of the ledger, so it counts from its last time up to then. */
export function inRhythm(ledger: Ledger, { intervalSeconds }: Schedule, instant: number): number {
  if (intervalSeconds === null) return instant;
  const intervalMs = intervalSeconds * 1000;
  const beat = Math.floor(ticksFrom(ledger) / 1000) * 1000;
  return beat + Math.floor((instant - beat) / intervalMs) * intervalMs;
}

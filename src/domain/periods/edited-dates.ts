/**
 * An edit of the schedule may give a day, a week or a month two runs, or none. The periods still join, but a program that works by its
 * date would bill twice, or not at all. This file finds those times:
 *
 * - Repeated: at noon, the job is moved from 02:00 to 22:00, so today gets a second run.
 * - Dropped: on the 22nd, the job is moved from the 25th to the 20th, so this month gets no run.
 *
 * Pure.
 */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { resultsIn } from "../formats/past-run.ts";
import { backlogOf, hasTime, listTimes, MAX_CARRIED } from "../ledger/backlog.ts";
import { newestTime, skippedPeriod } from "../ledger/cursor.ts";
import { carriedTimes, ticksFrom } from "../ledger/ledger.ts";
import { namesDate } from "../ledger/each-time.ts";
import { openAt } from "../ledger/open-times.ts";
import { hasStarted } from "../ledger/lines.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { standingWarning } from "./edit-warning.ts";
import { datesByHand } from "./manual-work.ts";
import { dateOfTime } from "./former-dates.ts";
import {
  DATE,
  earlyOnDate,
  localDate,
  longerUnitOf,
  unitOf,
  type Unit,
} from "../schedule/units.ts";
import type { ScheduleEdit } from "./facts.ts";
import { cursorOfPeriods } from "./cursor-record.ts";
import { skipAt } from "./open-times/skips.ts";
import { requestsIn } from "../ledger/request-queue.ts";

export interface EditedDates {
  names: Names;
  /** The unit is a week or longer. */
  isLong: boolean;
  /** The newest time that has had its run, or is to get it; 0 if there is none. */
  last: number;
  /** The coming times of units that have had their run. A change of the zone can make them two. */
  repeated: number[];
  /** The past times of the edited schedule, for each unit that has lost its run. Oldest first. */
  dropped: number[];
}

/**
 * undefined if the edited schedule has no further time, or the schedules have several times a day.
 * A job that names its date needs a run on each, also then.
 * @param single the shorter unit counts. After an edit from monthly to daily, a second run in the month is wanted
 */
export function editedDates(
  owner: LockedCronJob,
  edit: ScheduleEdit,
  single: Unit | undefined = unitOf([edit.old, edit.edited], ticksFrom(edit.after)),
): EditedDates | undefined {
  const { before, after, old, edited } = edit;
  const needsDate = namesDate(owner.spec);
  const next = edited.next(ticksFrom(after));
  const unit = single ?? (needsDate && edited.intervalSeconds === null ? DATE : undefined);
  if (next === null || unit === undefined) return undefined;
  const names = namesOf(edit, unit);
  const last = Math.max(lastDecided(edit), ...(after.carried ?? []));
  // A trigger at 00:10 was told that 02:00 bills its date again. An edit to 04:00 only moves that run.
  const coming = old.next(ticksFrom(after)) ?? 0;
  const byHand = datesByHand({ owner, ledger: before, schedule: old }).filter(
    (date) => date !== localDate(old, coming) || skipAt(before, coming) !== undefined,
  );
  const isByHand = (tick: number): boolean => byHand.includes(localDate(edited, tick));
  const repeated: number[] = [];
  let served = names.old(lastRunOf(edit));
  for (const tick of [...carriedTimes(after), ...listTimes(edited, next, { most: 2 })]) {
    if (single !== undefined && (names.edited(tick) <= served || isByHand(tick)))
      repeated.push(tick);
    else if (tick < next && skipAt(after, tick) === undefined) served = names.edited(tick);
  }
  const dropped = droppedTimes(edit, names, { last, served, next });
  const isLong = unit !== DATE;
  return { names, isLong, last, repeated, dropped: dropped.filter((tick) => !isByHand(tick)) };
}

/** In April, a yearly job is moved from June to March. June has no time to take that run, so only the year shows what is dropped. */
export function editedLongerUnits(
  owner: LockedCronJob,
  edit: ScheduleEdit,
): EditedDates | undefined {
  const unit = longerUnitOf([edit.old, edit.edited], ticksFrom(edit.after));
  return unit && editedDates(owner, edit, unit);
}

const WRITTEN_DROPS: readonly string[] = [
  Reason.Suspended,
  Reason.JobAlreadyActive,
  Reason.NotCaughtUp,
];

/** If a person or a written policy has left today's 02:00 out, a run at 22:00 is the first one of this date, unless a trigger has had it. */
export function lastRunOf(edit: ScheduleEdit): number {
  const { before, old } = edit;
  const last = lastDecided(edit);
  const { inDoubt = [] } = before.openTimes?.done ?? {};
  if (inDoubt.some(({ from, to, toldAt }) => toldAt !== undefined && from < last && last <= to))
    return last;
  const skipped = skippedPeriod(cursorOfPeriods(before, old));
  if (skipped?.tick === last) return skipped.previous;
  const line = resultsIn(before.past).findLast(({ tick }) => tick === last);
  const mayGetRun =
    openAt(before.openTimes, last) !== undefined ||
    requestsIn(before).some(({ from, to }) => from <= last && last <= to);
  const isLeftOut = line !== undefined && WRITTEN_DROPS.includes(line.reason) && !mayGetRun;
  return isLeftOut ? (line.previous ?? last) : last;
}

/** The units of a time of the old schedule, and of one of the edited schedule. */
export interface Names {
  old(tick: number): string;
  edited(tick: number): string;
}

export const namesOf = ({ before, old, edited }: ScheduleEdit, unit: Unit): Names => ({
  old: (tick) => unit(dateOfTime(before.openTimes, old, tick)),
  edited: (tick) => unit(localDate(edited, tick)),
});

/** The newest time that is decided or claimed; 0 if there is none. */
export function lastDecided({ before, after, old }: ScheduleEdit): number {
  const { lastLaunched = 0, runs } = after;
  return Math.max(
    newestTime(cursorOfPeriods(before, old)),
    // The checkpoint of a deleted job has only its lines.
    ...(lastLaunched === 0 ? resultsIn(before.past) : [])
      .filter((run) => hasStarted(run) && hasTime(old, run.tick))
      .map(({ tick }) => tick),
    ...runs.filter(({ manual }) => !manual).map(({ tick }) => tick),
  );
}

/** Undecided times of the old schedule up to `to` that nobody has skipped, oldest first. The last one of each date is among them. */
export function promisedTimes({ before, old }: ScheduleEdit, to: number): number[] {
  const { from, schedule } = backlogOf(before, old);
  const times: number[] = [];
  for (let tick = schedule.lastFire(from, to); tick !== null && times.length < MAX_CARRIED;) {
    const isSkipped = skipAt(before, tick) !== undefined;
    if (!isSkipped) times.unshift(tick);
    tick = schedule.lastFire(from, (isSkipped ? tick : earlyOnDate(old, tick)) - 1);
  }
  return times;
}

function droppedTimes(
  edit: ScheduleEdit,
  names: Names,
  { last, served, next }: { last: number; served: string; next: number },
): number[] {
  const { before, after, old, edited } = edit;
  const promised = new Set(
    promisedTimes(edit, old.next(next) ?? next).map((tick) => names.old(tick)),
  );
  // On the 22nd, the job is moved from the 25th to the 20th, and then to the 19th. The schedule of the 20th has no run in this
  // month either, so only the first warning shows that one is missing.
  const earlier = standingWarning(before);
  if (earlier?.reason === Reason.DateDropped && earlier.tick > last)
    promised.add(names.old(earlier.tick));
  // Today's 04:00 waits, and the job is moved to 06:00 and 18:00 at noon. A second edit may take 18:00 away, so 06:00 runs too.
  const isDue = promisedTimes(edit, after.anchor).some(
    (tick) => names.old(tick) === names.edited(next),
  );
  if (!isDue) promised.delete(names.edited(next));
  const [oldest] = [...promised].toSorted();
  if (oldest === undefined) return [];
  const times: number[] = [];
  for (let tick = edited.previous(next); tick !== null && tick > last && promised.size > 0;) {
    const name = names.edited(tick);
    if (name <= served || name < oldest) break;
    if (hasTime(edited, tick) && promised.delete(name)) times.unshift(tick);
    tick = edited.previous(promised.has(name) ? tick : earliestTime(edited, tick));
  }
  return times;
}

/** Passes over the other times of a date. Only a time of the schedule has a time before it. */
const earliestTime = (schedule: Schedule, tick: number): number =>
  Math.min(tick, schedule.next(earlyOnDate(schedule, tick) - 1) ?? tick);

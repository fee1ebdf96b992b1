/**
 * For a job whose times have work of their own, the write that applies an edit of the schedule also gives each date one run
 * (docs/design/scheduling.md#edits-and-dates). Any other job gets the run of a dropped week or month, and otherwise the warning of
 * edit-warning.ts. Pure.
 */
import { DONE_UNTIL_ANNOTATION } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { orNone, present } from "../../base/present.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { backlogOf, hasTime } from "../ledger/backlog.ts";
import { namesDate, unitOfWork } from "../ledger/each-time.ts";
import { carriedTimes, ticksFrom } from "../ledger/ledger.ts";
import { withList } from "../ledger/open-times.ts";
import { DATE, unitOf } from "../schedule/units.ts";
import { isOfEdit, SECOND_RUN } from "./open-times/skips.ts";
import { withFormerDates } from "./former-dates.ts";
import { endOfLastPeriod } from "./cursor-record.ts";
import {
  editedDates,
  editedLongerUnits,
  lastDecided,
  lastRunOf,
  namesOf,
  promisedTimes,
  type EditedDates,
} from "./edited-dates.ts";
import type { ScheduleEdit } from "./facts.ts";
import { resultsIn } from "../formats/past-run.ts";
import { hasStarted, isDroppedByEdit } from "../ledger/lines.ts";

export interface Cure {
  ledger: Ledger;
  /** What was done, for events. */
  told: { reason: "DateRepeated" | "DateDropped"; message: string }[];
}

/** The ledger after the edit, with its warning and the cure. The warning and the skips of an earlier edit are removed. */
export function cureOf(owner: LockedCronJob, edit: ScheduleEdit): Cure {
  const { editWarning: _, ...after } = withSkipsOfEdit(edit.after, []);
  const hasOwnWork = unitOfWork(owner.spec) !== undefined;
  const isNeeded = hasOwnWork || edit.isNeededAfter === true;
  const ledger = isNeeded
    ? withFormerDates(after, edit, [lastRunOf(edit), lastDecided(edit)])
    : after;
  const found = editedDates(owner, { ...edit, after });
  const cure = { ledger, told: [] };
  if (found === undefined) return cure;
  const job = { ...owner, isNeeded };
  const skips = job.isNeeded || (found.isLong && hasAddedRun(edit.before, found));
  const longer =
    found.dropped.length > 0 ? undefined : editedLongerUnits(owner, { ...edit, after });
  return withDroppedRuns(job, withoutSecondRuns(skips, cure, found), longer ?? found);
}

/**
 * Whether the newest run is one that an earlier edit had dropped. On the 22nd, a deploy moves the job from the 25th to the 20th, and
 * that run starts. If the deploy is rolled back, the 25th must not run too, whatever the job needs.
 */
function hasAddedRun({ editWarning, past, openTimes }: Ledger, { last }: EditedDates): boolean {
  if (editWarning?.reason !== Reason.DateDropped) return openTimes?.skips?.some(isOfEdit) === true;
  const isMissed = resultsIn(past).some((line) => line.tick === last && !hasStarted(line));
  return editWarning.tick === last && !isMissed;
}

/** `isNeeded`: each of its times has work, here or in a dependent job. */
type EditedJob = LockedCronJob & { isNeeded: boolean };

function withoutSecondRuns(skips: boolean, cure: Cure, { names, repeated }: EditedDates): Cure {
  const [tick] = repeated;
  if (tick === undefined) return cure;
  const [reason, span] = [Reason.DateRepeated, names.edited(tick)];
  const warned = { ...cure.ledger, editWarning: { reason, tick, span } };
  if (!skips) return { ...cure, ledger: warned };
  const message = `after the edit of the schedule, ${span} would get a second run, so the operator skips ${repeated.map(rfc3339).join(" and ")}`;
  return { ledger: withSkipsOfEdit(warned, repeated), told: [{ reason, message }] };
}

function withDroppedRuns(
  { metadata, spec, isNeeded }: EditedJob,
  { ledger, told }: Cure,
  { names, isLong, last, dropped }: EditedDates,
): Cure {
  const tick = dropped.at(-1);
  if (tick === undefined) return { ledger, told };
  const [reason, span] = [Reason.DateDropped, names.edited(tick)];
  const warned = { ...ledger, editWarning: { reason, tick, span } };
  // A job is created at noon for 22:00, and corrected to 02:00. Whatever ran the program before may have done today.
  const created = Math.min(
    parseTime(metadata.creationTimestamp),
    ledger.openTimes?.since ?? Infinity,
  );
  const since = last > 0 ? 0 : created;
  const late = dropped.filter((one) => one > Math.max(since, ledger.lastTick));
  // The CronJob controller starts a past time of an edited schedule, so a takeover must not lose it. Any other nightly job waits for
  // the next night, or a deploy at noon would start its work. The CRD stores no default, so a FromNow in the spec is a written one.
  const isWanted =
    spec.onScheduleChange !== "FromNow" && (isLong || isNeeded || spec.cronJobRef !== undefined);
  if (late.length === 0 || !isWanted) return { ledger: warned, told };
  const others = late.length > 1 ? `, like the ${late.length - 1} before it` : "";
  const message = `after the edit of the schedule, ${span} would get no run, so ${rfc3339(tick)} is due now${others}`;
  const carried = [...(ledger.carried ?? []), ...late];
  return { ledger: { ...warned, carried }, told: [...told, { reason, message }] };
}

/** The list of a checkpoint has replaced that of `cured`, whose job was created again with another schedule. */
export function withListOfCure(ledger: Ledger, { openTimes }: Ledger): Ledger {
  if (openTimes === undefined) return ledger;
  const { skips = [], formerDates } = openTimes;
  const times = skips.filter(isOfEdit).map(({ tick }) => tick);
  return withList(withSkipsOfEdit(ledger, times), { formerDates });
}

function withSkipsOfEdit(ledger: Ledger, times: readonly number[]): Ledger {
  const { skips: all = [] } = ledger.openTimes ?? {};
  if (times.length === 0 && !all.some(isOfEdit)) return ledger;
  const ofPeople = all.filter((skip) => !isOfEdit(skip));
  const added = times
    .filter((time) => ofPeople.every(({ tick }) => tick !== time))
    .map((tick) => ({ tick, by: { note: SECOND_RUN } }));
  return withList(ledger, {
    skips: orNone([...ofPeople, ...added].toSorted((a, b) => a.tick - b.tick)),
  });
}

/** Whether the times that an edit drops, and that no scheduled run can make up for, have to be open. */
function opensDroppedTimes(owner: LockedCronJob, { suspended }: Ledger): boolean {
  const { spec, metadata } = owner;
  // The CronJob of a copy may have run the times of the copy's suspension.
  const isCopy = metadata.annotations?.[DONE_UNTIL_ANNOTATION] !== undefined;
  const isWaived = suspended === true && (spec.onResume === "FromNow" || isCopy);
  return namesDate(spec) && spec.onScheduleChange !== "FromNow" && !isWaived;
}

/** The carried times after the edit, and the next one of the edited schedule. */
function timesToRun({ after, edited }: ScheduleEdit): number[] {
  const next = edited.next(ticksFrom(after));
  return next === null ? [...carriedTimes(after)] : [...carriedTimes(after), next];
}

/**
 * The newest due time whose date the edited schedule lacks; undefined if there is none. Friday to Sunday wait, and the daily job becomes
 * weekly. The next run would get their period, but not their dates. So they are missed before the edit counts, and are open.
 * @param edit its `after` has the cure
 */
export function lastTimeWithoutDate(
  owner: LockedCronJob,
  edit: ScheduleEdit,
  now: number,
): number | undefined {
  const { before, after, old, edited } = edit;
  if (!opensDroppedTimes(owner, before)) return undefined;
  const names = namesOf(edit, unitOf([old, edited], ticksFrom(after)) ?? DATE);
  const passed = timeBehindLastRun(owner, edit, now);
  const served = new Set([
    names.old(lastRunOf(edit)),
    ...timesToRun(edit).map((tick) => names.edited(tick)),
    ...(passed ? [names.edited(passed.tick)] : []),
  ]);
  // Friday still waits, and Saturday has lost the run that an earlier edit had moved. Periods must not go back, so both are open.
  const moved = timeBehindLastRun(owner, { ...edit, after: { ...after, carried: [] } }, now);
  const { from, schedule } = backlogOf(before, old);
  const waiting =
    moved && !served.has(names.edited(moved.tick)) ? schedule.lastFire(from, moved.tick) : null;
  const due = promisedTimes(edit, old.unmovedAt(now));
  return waiting ?? due.findLast((tick) => !served.has(names.old(tick)));
}

/**
 * A time for a date that the edited schedule has only before the last run; undefined if there is no such date. Friday 22:00 has run in
 * New York, and the job is moved to 04:00 in Sydney, where that run was on Saturday at 14:00. Periods must not go back, so Saturday's
 * open time is the second after that run.
 *
 * The same for a date whose waiting run an earlier edit has moved from 04:00 to 22:00, if this edit takes 22:00 away before it comes.
 */
export function timeBehindLastRun(
  owner: LockedCronJob,
  edit: ScheduleEdit,
  now: number,
): RunPeriod | undefined {
  const { before, after, old, edited } = edit;
  const unit = unitOf([old, edited], ticksFrom(after));
  const last = lastDecided(edit);
  const dropped = resultsIn(before.past).findLast(isDroppedByEdit);
  // An edit that carries earlier times leaves the dropped one undecided. Once those have run, its date is the first without a run.
  const droppedTime = carriedTimes(after).length === 0 ? (dropped?.tick ?? 0) : 0;
  const tick = Math.max(last, after.lastTick, droppedTime) + 1_000;
  if (last === 0 || tick > now || !opensDroppedTimes(owner, before)) return undefined;
  const names = namesOf(edit, unit ?? DATE);
  const name = names.edited(tick);
  const passed = edited.previous(edited.next(tick - 1_000) ?? tick);
  const isBehind = passed !== null && hasTime(edited, passed) && names.edited(passed) === name;
  const hasWaited =
    dropped !== undefined && dropped.tick > last && names.old(dropped.tick) === name;
  const getsRun = timesToRun(edit).some((time) => names.edited(time) === name);
  const isLost =
    (isBehind || hasWaited) &&
    !getsRun &&
    names.old(lastRunOf(edit)) < name &&
    promisedTimes(edit, old.next(tick) ?? tick).some((time) => names.old(time) === name);
  return isLost ? present({ tick, previous: endOfLastPeriod(before) }) : undefined;
}

/**
 * An edit of the schedule may give a day, a week or a month two runs, or none. The periods still join, but a program that works
 * by its date needs a cure. This file finds the warning, which the ledger keeps, and says when it is cured:
 *
 * - `DateRepeated`: at noon, the job is moved from 02:00 to 22:00, so today gets a second run.
 * - `DateDropped`: on the 22nd, the job is moved from the 25th to the 20th, so this month gets no run.
 *
 * Pure.
 */
import { commandFor } from "../../api/commands.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { rfc3339 } from "../../base/text.ts";
import { hasStarted } from "../ledger/lines.ts";
import { runsOfLines } from "../formats/past-run.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { backlogOf, hasTime, listTimes } from "../ledger/backlog.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { cursorOfPeriods } from "./cursor-record.ts";
import { newestTime, skippedPeriod } from "../ledger/cursor.ts";

const DAY_MS = 86_400_000;
/** So many times show how often a schedule runs. */
const SAMPLED_TIMES = 8;

const dateOf = (timestamp: string): string => timestamp.slice(0, "2027-01-04".length);

function mondayOf(date: string): string {
  const daysSinceMonday = (new Date(date).getUTCDay() + 6) % 7;
  return dateOf(rfc3339(Date.parse(date) - daysSinceMonday * DAY_MS));
}

/** Each names the month, the week or the day of a local date, longest unit first. The names of one unit sort as their dates do. */
const UNITS: readonly ((date: string) => string)[] = [
  (date) => `the month ${date.slice(0, "2027-01".length)}`,
  (date) => `the week of ${mondayOf(date)}`,
  (date) => `the date ${date}`,
];

/**
 * The index in UNITS of the longest unit in which the schedule never has two times; Infinity if it runs more than daily, or has
 * no fixed times.
 */
function unitIndexOf(schedule: Schedule, from: number): number {
  const dates = listTimes(schedule, schedule.next(from), { most: SAMPLED_TIMES }).map((tick) =>
    dateOf(schedule.timestamp(tick)),
  );
  const index = UNITS.findIndex((unit) => new Set(dates.map(unit)).size === dates.length);
  const isInterval = (schedule.origin ?? schedule).intervalSeconds !== null;
  return index < 0 || dates.length < 2 || isInterval ? Infinity : index;
}

/**
 * `after` with the warning about this edit, if there is one. The warning about an earlier edit is removed.
 * @param after `before`, with the edit from the schedule `old` to the schedule `edited`
 */
export function withEditWarning(
  before: Ledger,
  after: Ledger,
  old: Schedule | undefined,
  edited: Schedule,
): Ledger {
  const { editWarning: _, ...rest } = after;
  return { ...rest, ...present({ editWarning: old && warningOf(before, after, old, edited) }) };
}

function warningOf(
  before: Ledger,
  after: Ledger,
  old: Schedule,
  edited: Schedule,
): Ledger["editWarning"] {
  const { lastLaunched = 0, runs, carried = [] } = after;
  const cursor = cursorOfPeriods(before, old);
  const last = Math.max(
    newestTime(cursor),
    // The checkpoint of a deleted job has only its lines.
    ...runsOfLines(lastLaunched === 0 ? before.past?.lines : [])
      .filter((run) => hasStarted(run) && hasTime(old, run.tick))
      .map(({ tick }) => tick),
    ...carried,
    ...runs.filter(({ manual }) => !manual).map(({ tick }) => tick),
  );
  const next = edited.next(ticksFrom(after));
  const oldUnit = unitIndexOf(old, ticksFrom(after));
  const editedUnit = unitIndexOf(edited, ticksFrom(after));
  // The shorter unit counts. After an edit from monthly to daily, a second run in the month is wanted.
  const unit = UNITS[Math.max(oldUnit, editedUnit)];
  if (next === null || unit === undefined) return undefined;
  const nameOf = (schedule: Schedule, tick: number): string =>
    unit(dateOf(schedule.timestamp(tick)));
  const skipped = skippedPeriod(cursor);
  // If today's 02:00 was skipped, a run at 22:00 is the first one of this date.
  const lastRun = skipped?.tick === last ? skipped.previous : last;
  if (nameOf(old, lastRun) === nameOf(edited, next))
    return { reason: Reason.DateRepeated, tick: next, span: nameOf(edited, next) };
  const { editWarning: earlier } = before;
  // The time that would have come next without the edits. On the 22nd, the job is moved from the 25th to the 20th, and then to
  // the 19th. The schedule of the 20th has no run in this month either, so only the first warning shows that one is missing.
  const expected =
    earlier?.reason === Reason.DateDropped && earlier.tick > last
      ? earlier.tick
      : old.next(Math.max(last, backlogOf(before, old).from));
  const tick = edited.previous(next);
  if (tick === null || expected === null || tick <= last || !hasTime(edited, tick))
    return undefined;
  const span = nameOf(edited, tick);
  const hasLostItsRun = nameOf(old, last) < span && nameOf(old, expected) <= span;
  return hasLostItsRun ? { reason: Reason.DateDropped, tick, span } : undefined;
}

/**
 * The stored warning while it applies; undefined once a person has cured it, the schedule has decided a time since the edit, or a
 * calendar has made the time of the warning a holiday.
 */
export function standingWarning(ledger: Ledger, schedule?: Schedule): Ledger["editWarning"] {
  const { editWarning: warning, lastTick, anchor, openTimes, requests = [] } = ledger;
  if (warning === undefined || lastTick > anchor) return undefined;
  if (schedule !== undefined && !hasTime(schedule, warning.tick)) return undefined;
  const isCured =
    warning.reason === Reason.DateRepeated
      ? openTimes?.skips?.some(({ tick }) => tick === warning.tick)
      : lastTick === warning.tick ||
        requests.some(
          ({ kind, from, to, state }) =>
            kind === "Backfill" &&
            from <= warning.tick &&
            warning.tick <= to &&
            state !== "Refused",
        );
  return isCured ? undefined : warning;
}

/**
 * Whether a backfill can make the dropped time one of the schedule. It cannot if an edit from 02:00 to 01:00 has dropped today's 02:00,
 * which waited: the schedule and its followers are past 01:00, and the next run would do that period again.
 */
function isCurable({ lastTick, turn, past }: Ledger, tick: number): boolean {
  const isPassed = runsOfLines(past?.lines).some(
    (line) => line.reason === Reason.ScheduleChanged && line.tick >= tick,
  );
  return tick > lastTick && turn === undefined && !isPassed;
}

export function editWarningText(
  { metadata }: LockedCronJob,
  ledger: Ledger,
  { reason, tick, span }: NonNullable<Ledger["editWarning"]>,
): string {
  const time = rfc3339(tick);
  if (reason === Reason.DateRepeated)
    return `after the edit of the schedule, ${span} gets a second run at ${time}. To leave it out: ${commandFor(metadata, "skip", "--run", time)}`;
  const text = `after the edit of the schedule, ${span} gets no run, and the next run gets its period`;
  return isCurable(ledger, tick)
    ? `${text}. If it needs its own run: ${commandFor(metadata, "backfill", "--from", time, "--to", time)}`
    : text;
}

/**
 * The ledger with the dropped time as a time of the schedule, if a backfill has just that time. After a backfill of the 20th, the
 * next period must begin on the 20th, or the next run would do those days again. Followers inherit the time too.
 * @param periods those of the backfill
 */
export function withDroppedTime(ledger: Ledger, periods: readonly RunPeriod[]): Ledger {
  const { reason, tick = 0 } = standingWarning(ledger) ?? {};
  const isCure = reason === Reason.DateDropped && periods.length === 1 && periods[0]?.tick === tick;
  if (!isCure || !isCurable(ledger, tick)) return ledger;
  return { ...ledger, carried: [...(ledger.carried ?? []), tick] };
}

/** Which scheduled times a job has had, through all edits. */
import { dateOf, DAY, timeBefore, timesIn, type Timetable, hasTime } from "../timetable.ts";
import {
  closingsOf,
  isOrFollows,
  jobOf,
  originOf,
  rangeOf,
  runsOf,
  timeOf,
  writesOf,
  type BookedJob,
  type Books,
  type Proof,
  type Range,
  type Row,
} from "./books.ts";
import { entriesOf, type Span } from "./entries.ts";
import { knownBy } from "./order.ts";

export const sorted = (times: Iterable<number>): number[] =>
  [...new Set(times)].toSorted((a, b) => a - b);

/** Those that the job's manifest and calendar had at some moment from `from` to `to`. */
export function timetablesOf(books: Books, job: BookedJob, from: number, to = from): Timetable[] {
  const { timetables } = originOf(books, job);
  return timetables.filter(
    ({ since }, i) => (i === 0 || since <= to) && from <= (timetables[i + 1]?.since ?? Infinity),
  );
}

/** The times that came due under each timetable, from when the operator knew its schedule. */
export function dueTimes(books: Books, job: BookedJob, to: number): number[] {
  const { timetables } = originOf(books, job);
  let known = 0;
  return timetables.flatMap((table, i) => {
    const [before, next] = [timetables[i - 1], timetables[i + 1]];
    if (
      table.cadence !== before?.cadence ||
      table.hour !== before.hour ||
      table.zone !== before.zone
    )
      known = knownBy(books, table.since);
    return timesIn(table, Math.max(known, table.since), Math.min(to, next?.since ?? to));
  });
}

/** The times that the schedule of the job, or of its origin, has started. */
export const startedTimes = (books: Books, job: BookedJob, by: number): number[] =>
  runsOf(books, originOf(books, job).name)
    .filter(({ cause, createdAt }) => cause === "schedule" && createdAt <= by)
    .map(({ time }) => time);

/**
 * The work of the times in the range that have come, by the team's timetables; undefined if none has. After an edit from 04:00 to 06:00,
 * the period of Tuesday may begin on Monday at either hour. The span begins at the later one, which belongs to Tuesday in both cases.
 */
export function spanOfTimes(
  books: Books,
  job: BookedJob,
  range: Range,
  now: number,
): Span | undefined {
  const { first = 0, last = now } = range;
  const due = dueTimes(books, job, Math.min(last, now));
  const tables = timetablesOf(books, job, 0, now);
  const { holidays } = tables.at(-1)!;
  // The work of a holiday belongs to the next period, also if the day was declared one afterwards.
  const to = due.findLast((time) => tables.some((table) => hasTime({ ...table, holidays }, time)));
  if (to === undefined || to < first) return undefined;
  return { from: Math.max(...timesBefore(books, job, Math.max(first, due[0]!), now)), to };
}

/** The time before this one in each timetable that the job has had. */
const timesBefore = (books: Books, job: BookedJob, time: number, by: number): number[] =>
  timetablesOf(books, job, 0, by).map((table) => timeBefore(table, time));

/** The check passes, or both the product and the team know of no time that it could prove. */
export const isSettled = (books: Books, proof: Proof): boolean =>
  proof.passes ||
  (proof.rows.length === 0 &&
    spanOfTimes(books, jobOf(books, proof.name), proof, proof.at) === undefined);

/** The period of a row. If the row has no start, a person takes it from the team's timetable. */
export function shownSpan(books: Books, job: BookedJob, row: Row, now: number): Span {
  const { time: to, periodStart } = row;
  if (periodStart !== undefined) return { from: periodStart, to };
  const dueBefore = dueTimes(books, job, to - 1).at(-1);
  return { from: dueBefore ?? Math.max(...timesBefore(books, job, to, now)), to };
}

/** The earliest start that a Job, a row or a timetable has given the period of this time. */
export function earliestStart(books: Books, job: BookedJob, time: number, by: number): number {
  const rows = books.proofs.flatMap((proof) => (proof.name === job.name ? proof.rows : []));
  return Math.min(
    time,
    ...runsOf(books, job.name, time).map(({ previous }) => previous),
    ...rows.filter((row) => row.time === time).map(({ periodStart = time }) => periodStart),
    ...timetablesOf(books, job, 0, by)
      .filter((table) => hasTime(table, time))
      .map((table) => timeBefore(table, time)),
  );
}

/** The times of a job before it that a run with another schedule may rest on: those of its period, and the latest one. */
export function timesBehind(
  books: Books,
  job: BookedJob,
  time: number,
  upstream: BookedJob,
  by: number,
): number[] {
  if (originOf(books, job) === originOf(books, upstream)) return [time];
  const start = earliestStart(books, job, time, by);
  const tables = timetablesOf(books, upstream, 0, by);
  return sorted([
    ...tables.flatMap((table) => [...timesIn(table, start + 1, time), timeBefore(table, time + 1)]),
    // An edit may leave a day without a time.
    ...dueTimes(books, upstream, time).slice(-1),
  ]);
}

/** An edit has taken the time out of the timetable after it had come. */
export const isRemovedByEdit = (books: Books, job: BookedJob, time: number): boolean =>
  originOf(books, job).timetables.some((table) => table.since > time && !hasTime(table, time));

/** An edit has removed the time, and the schedule has never started it. */
export const isRemovedUnstarted = (books: Books, job: BookedJob, time: number): boolean =>
  isRemovedByEdit(books, job, time) && !startedTimes(books, job, Infinity).includes(time);

/** The books have a part of this time's period under another time. */
export function isBookedElsewhere(
  books: Books,
  job: BookedJob,
  time: number,
  by = books.end,
): boolean {
  const start = earliestStart(books, job, time, by);
  return entriesOf(books.entries, job.name, by).some(
    ({ kind, from, to }) => kind !== "giveUp" && to !== time && from < time && start < to,
  );
}

/** An edit has put the time into the past, where no scheduled run has had its date. Only a lone, daily job with the defaults leaves that to a person. */
export function isDateOfEdit(books: Books, job: BookedJob, time: number, by: number): boolean {
  const origin = originOf(books, job);
  const hasFollower = books.jobs.some((one) => one !== origin && originOf(books, one) === origin);
  const needsDates = !origin.hasDefaults || origin.isReference || hasFollower;
  const earlier = startedTimes(books, job, by).filter((one) => one !== time);
  return origin.timetables.some(
    (table, i) =>
      i > 0 &&
      (needsDates ||
        [origin.timetables[i - 1]!, table].every(
          ({ cadence }) => !/daily|weekdays/i.test(cadence),
        )) &&
      table.since <= by &&
      knownBy(books, table.since) > time &&
      hasTime({ ...table, holidays: undefined }, time) &&
      earlier.every((one) => one > time || !hasSameDate(origin, one, dateOf(table.zone, time))),
  );
}

const WEEK = 7 * DAY;
const FIRST_MONDAY = 4 * DAY;

/** Since an earlier time of the same date has come, an edit has moved the job. Jobs that run at most weekly count in weeks. */
export function isSecondOfDate(books: Books, job: BookedJob, time: number): boolean {
  const { timetables } = originOf(books, job);
  const tables = timetables.filter((table) => hasTime({ ...table, holidays: undefined }, time));
  return timetables.some((old) =>
    timesIn({ ...old, holidays: undefined }, time - WEEK, time - 1).some((earlier) =>
      tables.some((table) => {
        const isDaily = [old, table].some(({ cadence }) => /daily|weekdays/i.test(cadence));
        const unitOf = (date: string): number =>
          Math.floor((Date.parse(date) - FIRST_MONDAY) / (isDaily ? DAY : WEEK));
        return (
          old.since < table.since &&
          unitOf(dateOf(table.zone, time)) <= unitOf(dateOf(old.zone, earlier))
        );
      }),
    ),
  );
}

const hasSameDate = ({ timetables }: BookedJob, time: number, date: string): boolean =>
  timetables
    .filter((table) => hasTime({ ...table, holidays: undefined }, time))
    .every(({ zone }) => dateOf(zone, time) === date);

/** The cure of `DateDropped`: a backfill of a time that an edit has put into the past, and that is later than each scheduled run. */
export function isDroppedTime(books: Books, job: BookedJob, time: number): boolean {
  const origin = originOf(books, job);
  return writesOf(books, "backfill", origin.name).some((command) => {
    const { from, to } = rangeOf(command);
    return (
      startedTimes(books, job, command.startedAt).every((one) => one < time) &&
      origin.timetables
        .slice(1)
        .some(
          (table) =>
            knownBy(books, table.since) > time &&
            table.since <= command.wroteAt &&
            timesIn(table, from, Math.min(to, command.wroteAt)).join() === String(time),
        )
    );
  });
}

/** The times that a person has skipped, in this job or in one that it has its times from. */
export const skippedTimes = (books: Books, job: BookedJob): number[] =>
  writesOf(books, "skip").flatMap((command) => {
    const [name, time] = [command.argv[1]!, timeOf(books, command)];
    const isOwn =
      isOrFollows(books, job.name, name) &&
      originOf(books, jobOf(books, name)) === originOf(books, job);
    return isOwn &&
      command.output.includes(" is skipped, ") &&
      closingsOf(books, name, time).includes(command)
      ? time
      : [];
  });

/** A person has skipped or given up the time, in this job or in one before it. */
export const isWaived = (books: Books, { name }: BookedJob, time: number): boolean =>
  books.jobs.some(
    (one) =>
      isOrFollows(books, name, one.name) && closingsOf(books, one.name, time, ["skip"]).length > 0,
  );

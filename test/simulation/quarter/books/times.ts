/** Which scheduled times a job has had, through all edits. */
import { timeBefore, timesIn, type Timetable, hasTime } from "../timetable.ts";
import {
  closingsOf,
  flagOf,
  isOrFollows,
  jobOf,
  originOf,
  runsOf,
  succeededAt,
  timeOf,
  writesOf,
  type BookedJob,
  type Books,
} from "./books.ts";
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

/** The times that came due under each timetable, from when the operator knew its hour and zone. */
export function dueTimes(books: Books, job: BookedJob, to: number): number[] {
  const { timetables } = originOf(books, job);
  let known = 0;
  return timetables.flatMap((table, i) => {
    const [before, next] = [timetables[i - 1], timetables[i + 1]];
    if (table.hour !== before?.hour || table.zone !== before.zone)
      known = knownBy(books, table.since);
    return timesIn(table, Math.max(known, table.since), Math.min(to, next?.since ?? to));
  });
}

/** The times that the schedule of the job, or of its origin, has started. */
export const startedTimes = (books: Books, job: BookedJob, by: number): number[] =>
  runsOf(books, originOf(books, job).name)
    .filter(({ cause, createdAt }) => cause === "schedule" && createdAt <= by)
    .map(({ time }) => time);

/** Where the period of this time may begin: at the time before it, by a timetable or as the job has really had it. */
export function periodStarts(books: Books, job: BookedJob, time: number, by: number): number[] {
  const skipped = skippedTimes(books, job);
  return timesBefore(books, job, time, by).flatMap((start) =>
    skipped.includes(start) ? [start, ...periodStarts(books, job, start, by)] : start,
  );
}

function timesBefore(books: Books, job: BookedJob, time: number, by: number): number[] {
  const origin = originOf(books, job);
  const recorded = runsOf(books, origin.name, time).find(({ cause }) => cause === "schedule");
  const tables = timetablesOf(books, job, 0, by);
  const written = tables
    .filter((table) => timesIn({ ...table, holidays: [] }, time, time).length > 0)
    .map((table) => timeBefore(table, time));
  if (recorded !== undefined) return [recorded.previous, ...written];
  const due = dueTimes(books, job, time);
  if (!due.includes(time) && !isDroppedTime(books, job, time)) return written;
  // The cure of `DateDropped` starts a scheduled time that never came due.
  const started = startedTimes(books, job, by)
    .filter((one) => one < time)
    .slice(-1);
  return [...written, ...started, ...due.filter((one) => (started[0] ?? 0) < one && one < time)];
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
  const start = Math.min(time, ...periodStarts(books, job, time, by));
  const tables = timetablesOf(books, upstream, 0, by);
  return sorted([
    ...tables.flatMap((table) => [...timesIn(table, start + 1, time), timeBefore(table, time + 1)]),
    // An edit may leave a day without a time.
    ...dueTimes(books, upstream, time).slice(-1),
  ]);
}

/** An edit has removed the time before the schedule started it, and the next run has its period. */
export function isPassedOn(books: Books, job: BookedJob, time: number): boolean {
  const origin = originOf(books, job);
  return (
    origin.timetables.some((table) => table.since > time && !hasTime(table, time)) &&
    (dueTimes(books, origin, time).includes(time) || isDroppedTime(books, job, time)) &&
    runsOf(books, origin.name).every(
      (run) => run.cause !== "schedule" || (run.time !== time && run.previous !== time),
    )
  );
}

/** After an edit or a skip, the success of another time has had a part of this time's period. */
export function isCovered(books: Books, job: BookedJob, time: number, by = books.end): boolean {
  const start = Math.min(
    time,
    ...runsOf(books, job.name, time).map(({ previous }) => previous),
    ...periodStarts(books, job, time, by),
  );
  return runsOf(books, job.name).some(
    (run) =>
      run.time !== time && succeededAt(books, run) <= by && run.previous < time && start < run.time,
  );
}

/** The cure of `DateDropped`: a backfill of a time that an edit has put into the past, and that is later than each scheduled run. */
export function isDroppedTime(books: Books, job: BookedJob, time: number): boolean {
  const origin = originOf(books, job);
  return writesOf(books, "backfill", origin.name).some((command) => {
    const [from, to] = ["--from", "--to"].map((flag) => Date.parse(flagOf(command, flag)!));
    return (
      startedTimes(books, job, command.startedAt).every((one) => one < time) &&
      origin.timetables
        .slice(1)
        .some(
          (table) =>
            knownBy(books, table.since) > time &&
            table.since <= command.wroteAt &&
            timesIn(table, from!, Math.min(to!, command.wroteAt)).join() === String(time),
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

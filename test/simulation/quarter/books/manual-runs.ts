/** Runs that a person starts with `trigger`, or with `kubectl create job --from`. They get no period. */
import { timeBefore } from "../timetable.ts";
import { jobOf, mayBeDone, runsOf, type BookedJob, type Books, type Run } from "./books.ts";
import type { Span } from "./entries.ts";
import { dueTimes, timetablesOf } from "./times.ts";

/** Begins the id of a manual run that bills. The others stand for a test, which looks the same to the product and books nothing. */
export const REPAIR = "repair-";

export const isRepair = ({ id }: Run): boolean => id?.startsWith(REPAIR) === true;

/** What a program bills that reads the clock. Started on Saturday at 09:00, it bills the same day as on Saturday at 02:00. */
export function workOfDate(books: Books, job: BookedJob, now: number): Span {
  const table = timetablesOf(books, job, now).at(-1)!;
  const to = timeBefore(table, now + 1);
  return { from: timeBefore(table, to), to };
}

/** A manual run has started after this time and before the next one, and had finished by then, or may have. */
function hasManualRun(books: Books, name: string, time: number, by: number): boolean {
  const next = dueTimes(books, jobOf(books, name), by).find((one) => one > time) ?? Infinity;
  const withPeriod = runsOf(books, name);
  return books.runs.some(
    (run) =>
      run.name === name &&
      !withPeriod.includes(run) &&
      time <= run.time &&
      run.time < next &&
      run.endedAt <= by &&
      mayBeDone(run),
  );
}

/** A manual run may have done hours of this run. After an edit, they may also lie in the period of another time. */
export const hasManualWork = (books: Books, { name, previous, time }: Run, by: number): boolean =>
  runsOf(books, name).some(
    (one) => one.previous < time && previous < one.time && hasManualRun(books, name, one.time, by),
  );

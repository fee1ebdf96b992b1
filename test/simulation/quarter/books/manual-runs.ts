/** Runs that a person starts with `trigger`, or with `kubectl create job --from`. */
import { timeBefore } from "../timetable.ts";
import {
  flagOf,
  jobOf,
  mayBeDone,
  runsOf,
  writesOf,
  type BookedJob,
  type Books,
  type Run,
} from "./books.ts";
import type { Span } from "./entries.ts";
import { isApproved } from "./questions.ts";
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

/** A person has told the run its date in a Job of their own, or has said yes to the question of `trigger`. */
export const isMeantToRepeat = (books: Books, run: Run): boolean =>
  run.manual === "variables" &&
  (!run.isOwn ||
    writesOf(books, "trigger", run.name).some(
      (one) =>
        isApproved(one) &&
        books.runs.some(({ id, time }) => id === flagOf(one, "--id") && time === run.time),
    ));

/** A run that reads the clock has started after this time and before the next one, and had finished by then, or may have. */
function hasManualRun(books: Books, name: string, time: number, by: number): boolean {
  const next = dueTimes(books, jobOf(books, name), by).find((one) => one > time) ?? Infinity;
  return books.runs.some(
    (run) =>
      run.name === name &&
      run.manual === "clock" &&
      time <= run.time &&
      run.time < next &&
      run.endedAt <= by &&
      mayBeDone(run),
  );
}

/** The manual runs that were told a period with instants of this span. */
export const toldRuns = ({ runs }: Books, name: string, { from, to }: Span): Run[] =>
  runs.filter(
    (run) =>
      run.name === name && run.manual === "variables" && run.work!.from < to && from < run.work!.to,
  );

/**
 * A manual run may have done hours of this run, and anyone can tell that from its Job. After an edit, they may also lie in the period of
 * another time. A probe or a smoke test is no such run.
 */
export const hasManualWork = (books: Books, { name, previous, time }: Run, by: number): boolean =>
  toldRuns(books, name, { from: previous, to: time }).some(
    (run) => run.endedAt <= by && mayBeDone(run),
  ) ||
  runsOf(books, name).some(
    (one) => one.previous < time && previous < one.time && hasManualRun(books, name, one.time, by),
  );

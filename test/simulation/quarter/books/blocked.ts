/** Whether a follower cannot start because of a job before it. */
import {
  isLostInRestore,
  isOrFollows,
  jobOf,
  runsOf,
  succeededAt,
  type BookedJob,
  type Books,
  type Command,
} from "./books.ts";
import { entriesOf, isBooked, piecesOf } from "./entries.ts";
import { requestOf } from "./requests.ts";
import { dueTimes, earliestStart, timesBehind } from "./times.ts";

const jobsBefore = (books: Books, name: string): BookedJob[] =>
  books.jobs.filter((one) => one.name !== name && isOrFollows(books, name, one.name));

/** The time has had a Job, and the newest one is no success. */
function hasFailed(books: Books, name: string, time: number, at: number): boolean {
  const last = runsOf(books, name, time).findLast(({ createdAt }) => createdAt <= at);
  return last !== undefined && succeededAt(books, last) > at;
}

/** The latest time of a job before this one has failed. */
export const followsFailure = (books: Books, name: string, time: number, at: number): boolean =>
  jobsBefore(books, name).some((one) =>
    dueTimes(books, one, time)
      .slice(-1)
      .some((latest) => hasFailed(books, one.name, latest, at)),
  );

/** The command asks a job for a time, and a job before it, which is not asked, has failed at a time behind that one or has no booking of it that a restore has left. */
export function meetsBlockedJob(books: Books, command: Command): boolean {
  const { parts } = requestOf(books, command);
  const at = command.startedAt;
  const lacks = (job: BookedJob, time: number): boolean =>
    hasFailed(books, job.name, time, at) ||
    !piecesOf(
      entriesOf(books.entries, job.name, at).filter((one) => !isLostInRestore(books, one.at, at)),
      {
        from: Math.min(time - 1, earliestStart(books, job, time, at)),
        to: time,
      },
    ).every(isBooked);
  return [...parts].some(([name, { may }]) =>
    jobsBefore(books, name)
      .filter((one) => !parts.has(one.name))
      .some((one) =>
        may
          .flatMap((time) => timesBehind(books, jobOf(books, name), time, one, at))
          .some((time) => lacks(one, time)),
      ),
  );
}

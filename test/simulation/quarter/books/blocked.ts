/** Whether a follower cannot start because of a job before it. */
import { isOrFollows, jobOf, runsOf, succeededAt, type Books, type Command } from "./books.ts";
import { entriesOf, isBooked, piecesOf, type Span } from "./entries.ts";
import { requestOf } from "./requests.ts";
import { earliestStart } from "./times.ts";

export const jobsBefore = (books: Books, name: string): string[] =>
  books.jobs.map((one) => one.name).filter((one) => one !== name && isOrFollows(books, name, one));

/** The newest Job of some time is no success, and has hours of the span. */
export function hasFailureIn(books: Books, name: string, { from, to }: Span, at: number): boolean {
  const runs = runsOf(books, name).filter(({ createdAt }) => createdAt <= at);
  return runs.some(
    (run) =>
      from < run.time &&
      run.previous < to &&
      runs.findLast((one) => one.time === run.time) === run &&
      succeededAt(books, run) > at,
  );
}

/** The command asks a job for a time, and a job before it, which is not asked, has failed in that period or has not booked all of it. */
export function meetsBlockedJob(books: Books, command: Command): boolean {
  const { parts } = requestOf(books, command);
  const at = command.startedAt;
  const lacks = (name: string, span: Span): boolean =>
    hasFailureIn(books, name, span, at) ||
    !piecesOf(entriesOf(books.entries, name, at), span).every(isBooked);
  return [...parts].some(([name, { may }]) =>
    may
      .map((time) => ({ from: earliestStart(books, jobOf(books, name), time, at), to: time }))
      .some((span) => jobsBefore(books, name).some((one) => !parts.has(one) && lacks(one, span))),
  );
}

/** Each Job was asked for by the schedule, a try, or a request that was still open. */
import type { Violation } from "../../judge/seen.ts";
import {
  closingsOf,
  jobOf,
  mayBeDone,
  originOf,
  runsOf,
  succeededAt,
  writesOf,
  type Books,
  type Run,
} from "../books/books.ts";
import { entriesOf, isBooked, piecesOf } from "../books/entries.ts";
import { isClaimedAfter, knownBy } from "../books/order.ts";
import { cancelsOf, idOf, requestOfRun, type Request } from "../books/requests.ts";
import {
  isDateOfEdit,
  isDroppedTime,
  isRemovedUnstarted,
  isWaived,
  timetablesOf,
} from "../books/times.ts";
import { hasTime } from "../timetable.ts";
import { ofRun } from "./violations.ts";

const runsBefore = (books: Books, run: Run, name = run.name): Run[] =>
  runsOf(books, name, run.time).filter(({ createdAt }) => createdAt < run.createdAt);

function isSuspended(books: Books, run: Run): boolean {
  const resumed = writesOf(books, "resume", run.name).findLast(
    ({ startedAt }) => startedAt < run.createdAt,
  );
  return writesOf(books, "suspend", run.name).some(
    ({ startedAt, wroteAt }) =>
      startedAt > (resumed?.wroteAt ?? 0) && isClaimedAfter(books, run, wroteAt),
  );
}

function faultOfScheduled(books: Books, run: Run): string | undefined {
  const job = jobOf(books, run.name);
  // A holiday that is removed after its day may still get its run.
  const calendars = timetablesOf(books, job, run.time, run.createdAt);
  const isDue =
    job.createdAt < run.time &&
    run.time <= run.createdAt &&
    timetablesOf(books, job, run.time).some((table) =>
      calendars.some(({ holidays }) => hasTime({ ...table, holidays }, run.time)),
    );
  if (
    !isDue &&
    !isDroppedTime(books, job, run.time) &&
    !isDateOfEdit(books, job, run.time, run.createdAt)
  )
    return "the schedule starts a time that it never had";
  if (
    closingsOf(books, run.name, run.time).some(({ wroteAt }) => isClaimedAfter(books, run, wroteAt))
  )
    return "the schedule starts a skipped time";
  if (runsBefore(books, run).length > 0) return "the schedule starts a time that has had a Job";
  return isSuspended(books, run) ? "the schedule starts a Job during a suspension" : undefined;
}

function faultOfTry(books: Books, run: Run): string | undefined {
  const last = books.runs.findLast(
    ({ name, time, createdAt }) =>
      name === run.name && time === run.time && createdAt < run.createdAt,
  );
  const isDue =
    last?.outcome === "failed" &&
    run.try === last.try + 1 &&
    last.try <= jobOf(books, run.name).tries;
  return isDue ? undefined : "a try follows no failure that allows one";
}

function faultOfRequested(
  books: Books,
  run: Run,
  request: Request | undefined,
): string | undefined {
  if (request?.parts.get(run.name)?.may.includes(run.time) !== true)
    return "a Job runs that no command has asked for";
  const earlier = runsBefore(books, run);
  if (earlier.some(({ id }) => id === run.id)) return "a request starts a time twice";
  const isCancelled = cancelsOf(books, request, run.name).some(
    ({ argv, startedAt, wroteAt }) =>
      startedAt >= (argv[1] === request.name ? request.at : knownBy(books, request.at)) &&
      isClaimedAfter(books, run, wroteAt),
  );
  if (isCancelled) return "a cancelled request starts a Job";
  if (earlier.some((one) => mayBeDone(one) && isClaimedAfter(books, one, request.at)))
    return "a request repeats a time that has succeeded since";
  return undefined;
}

/** With the same times, a run needs a success of the job before it, and a new one if its request repeats that job. */
function lacksUpstream(books: Books, run: Run, request: Request | undefined): boolean {
  const job = jobOf(books, run.name);
  return job.after.some(({ name }) => {
    const part = request?.parts.get(name);
    const times =
      originOf(books, jobOf(books, name)) === originOf(books, job)
        ? [run.time]
        : (part?.must.filter(
            (time) =>
              run.previous < time &&
              time <= run.time &&
              !isWaived(books, jobOf(books, name), time) &&
              !isRemovedUnstarted(books, jobOf(books, name), time),
          ) ?? []);
    const since = part === undefined ? 0 : request!.command.startedAt;
    const counts = (one: Run): boolean =>
      one.createdAt >= since && succeededAt(books, one) <= run.createdAt;
    const isConfirmed = (time: number): boolean =>
      closingsOf(books, name, time, ["confirm"]).some(
        ({ wroteAt }) => since <= wroteAt && wroteAt <= run.createdAt,
      );
    // After an edit, the job before it may have done these hours under other times.
    const fresh = entriesOf(books.entries, name, run.createdAt).filter(({ at }) => at >= since);
    if (piecesOf(fresh, { from: run.previous, to: run.time }).every(isBooked)) return false;
    return times.some((time) => !runsOf(books, name, time).some(counts) && !isConfirmed(time));
  });
}

function faultOf(books: Books, run: Run, requests: Request[]): string | undefined {
  if (run.cause === "try") return faultOfTry(books, run);
  if (run.cause === "trigger") {
    const isAsked = ["trigger", "create"]
      .flatMap((verb) => writesOf(books, verb, run.name))
      .some((one) => idOf(one) === run.id);
    return isAsked ? undefined : "a Job runs that no command has asked for";
  }
  const request = requestOfRun(requests, run);
  const fault =
    run.cause === "schedule" ? faultOfScheduled(books, run) : faultOfRequested(books, run, request);
  return (
    fault ??
    (lacksUpstream(books, run, request)
      ? "a follower starts without the result that it needs"
      : undefined)
  );
}

export function* unaskedJobs(books: Books, requests: Request[]): Iterable<Violation> {
  for (const run of books.runs) {
    const fault = faultOf(books, run, requests);
    if (fault !== undefined) yield ofRun(fault, run);
  }
}

/** A Job that repeats a time does the work that was asked for only if it has the right period. */
import type { Violation } from "../../judge/seen.ts";
import { jobOf, runsOf, type Books, type Run } from "../books/books.ts";
import { requestOfRun, type Request } from "../books/requests.ts";
import { periodStarts, skippedTimes } from "../books/times.ts";
import { ofRun } from "./violations.ts";

function faultOf(books: Books, run: Run, request: Request | undefined): string | undefined {
  const job = jobOf(books, run.name);
  const earlier = runsOf(books, run.name, run.time).filter((one) => one.createdAt < run.createdAt);
  const differsFrom = (other: Run | undefined): boolean =>
    other !== undefined && !Object.is(other.previous, run.previous);
  if (run.cause === "try")
    return differsFrom(earlier.at(-1)) ? "a try has another period than the failed run" : undefined;
  const failed = earlier.findLast(({ createdAt }) => createdAt < (request?.at ?? 0));
  if (
    request?.command.argv[0] === "retry" &&
    request.name === run.name &&
    failed !== undefined &&
    request.command.periods?.get(run.time) !== "Outdated"
  )
    return differsFrom(failed) ? "a retry has another period than the failed run" : undefined;
  const leader =
    job.timetables.length > 0
      ? undefined
      : runsOf(books, job.after[0]!.name, run.time).find(
          ({ id, cause }) => id === run.id && cause === run.cause,
        );
  const skipped = skippedTimes(books, job);
  if (
    leader !== undefined &&
    run.cause === "schedule" &&
    skipped.includes(leader.previous) &&
    job.history.find(({ time }) => time === leader.previous)?.outcome === "Skipped" &&
    runsOf(books, run.name, leader.previous).every(({ createdAt }) => createdAt > run.createdAt)
  )
    return run.previous < leader.previous &&
      periodStarts(books, job, run.time, run.createdAt).includes(run.previous)
      ? undefined
      : "the period of a skipped time is lost";
  if (leader !== undefined) {
    // A follower that is behind starts a skipped time that was backfilled meanwhile. Its scheduled periods must not overlap.
    const started = runsOf(books, run.name).findLast(
      ({ cause, time }) =>
        cause === "schedule" && skipped.includes(time) && leader.previous < time && time < run.time,
    );
    const previous = started && run.cause === "schedule" ? started.time : leader.previous;
    return Object.is(run.previous, previous)
      ? undefined
      : "a follower has another period than the job before it";
  }
  if (request === undefined) return undefined;
  const isWhole = periodStarts(books, job, run.time, run.createdAt).includes(run.previous);
  return isWhole ? undefined : "a requested run has no whole period";
}

export function* wrongPeriods(books: Books, requests: Request[]): Iterable<Violation> {
  for (const run of books.runs) {
    const fault = faultOf(books, run, requestOfRun(requests, run));
    if (fault !== undefined) yield ofRun(fault, run);
  }
}

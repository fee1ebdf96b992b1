/** Rule 4: at each quiet moment, the open times are exactly those that the books lack. At the end, none is left. */
import type { Violation } from "../../judge/seen.ts";
import { stamp } from "../../world/time.ts";
import {
  closingsOf,
  jobOf,
  OPEN,
  originOf,
  runsOf,
  timesWith,
  type BookedJob,
  type Books,
  type Run,
} from "../books/books.ts";
import type { Request } from "../books/requests.ts";
import {
  dueTimes,
  isCovered,
  isPassedOn,
  isWaived,
  sorted,
  startedTimes,
  timesBehind,
} from "../books/times.ts";
import { hasTime } from "../timetable.ts";

interface Moment {
  books: Books;
  requests: Request[];
  job: BookedJob;
  time: number;
  at: number;
}

const runsUntil = ({ books, job, time, at }: Moment): Run[] =>
  runsOf(books, job.name, time).filter(({ createdAt }) => createdAt <= at);

/** The same moment, for each time of an earlier job that this time rests on. */
const momentsBehind = (moment: Moment): Moment[] =>
  moment.job.after.flatMap(({ name }) => {
    const job = jobOf(moment.books, name);
    return timesBehind(moment.books, moment.job, moment.time, job, moment.at).map((time) => ({
      ...moment,
      job,
      time,
    }));
  });

const allBehind = (moment: Moment): Moment[] =>
  momentsBehind(moment).flatMap((one) => [one, ...allBehind(one)]);

/** A request with `--downstream` has given an earlier job a run after this moment, which the time surely or possibly rests on. */
function isOutdated(moment: Moment, since: number, how: "must" | "may"): boolean {
  const { requests, job, time, at } = moment;
  return requests.some(({ name, parts, id = "", at: askedAt }) => {
    if (name === job.name || askedAt > at || !parts.get(job.name)?.[how].includes(time))
      return false;
    if (how === "may")
      return (
        since < (job.shown.get(id)?.endedAt ?? Infinity) &&
        allBehind(moment).some(
          (one) =>
            runsUntil(one).some((run) => run.createdAt > askedAt || run.outcome !== "succeeded") ||
            runsUntil(one).length === 0,
        )
      );
    const { previous = time - 1 } = runsUntil(moment).at(-1) ?? {};
    return (
      (job.shown.get(id)?.endedAt ?? 0) < at &&
      momentsBehind(moment).some(
        (one) =>
          one.time > previous &&
          !isWaived(one.books, one.job, one.time) &&
          runsUntil(one).some((run) => run.id === id && run.createdAt > since),
      )
    );
  });
}

const isSkippedBefore = (moment: Moment): boolean =>
  allBehind(moment).some(
    ({ books, job, time }) =>
      closingsOf(books, job.name, time, ["skip"]).length > 0 || isPassedOn(books, job, time),
  );

function faultOf(moment: Moment, state = "absent"): string | undefined {
  const { books, requests, job, time, at } = moment;
  const last = runsUntil(moment).at(-1);
  const closing = closingsOf(books, job.name, time).findLast(
    ({ wroteAt }) => (last?.createdAt ?? 0) < wroteAt && wroteAt < at,
  );
  const doneAt = closing?.wroteAt ?? (last?.outcome === "succeeded" ? last.createdAt : undefined);
  const isDue =
    dueTimes(books, job, at).includes(time) || startedTimes(books, job, at).includes(time);
  if (state === "InDoubt" && last?.isDoneAfterStop && closing === undefined) return undefined;
  if (OPEN.has(state)) {
    if (doneAt !== undefined)
      return isOutdated(moment, doneAt, "may") ? undefined : "a finished time is open";
    const wasWanted =
      last ?? (isDue || requests.some(({ parts }) => parts.get(job.name)?.may.includes(time)));
    if (!wasWanted) return "a time that nobody wanted is open";
    return last?.outcome === "inDoubt" && state !== "InDoubt"
      ? "a time in doubt counts as not done"
      : undefined;
  }
  if (
    state === "Waiting" &&
    (last === undefined || (last.outcome === "failed" && last.try <= job.tries))
  )
    return undefined;
  // A job skips the time with the job before it, also in a backfill. Without a run, it has no result that could be outdated.
  if (state === "Skipped" && last === undefined && isSkippedBefore(moment)) return undefined;
  if (doneAt !== undefined)
    return isOutdated(moment, doneAt, "must") ? "an outdated time is not open" : undefined;
  if (last !== undefined) return "a time without success is not open";
  const isEditedAway = originOf(books, job).timetables.some(
    (table) => table.since > time && !hasTime(table, time),
  );
  return isDue && !isEditedAway ? "a missed time is not open" : undefined;
}

/** A run would do a part of its period twice, or would lack a result of an earlier job. That job has its own verdict. */
function needsDecision(moment: Moment, state: string | undefined): boolean {
  const { books, job, time } = moment;
  if (state === "InDoubt" && isCovered(books, job, time)) return true;
  return momentsBehind(moment).some((one) => {
    const shown =
      books.reviews.findLast(({ name }) => name === one.job.name)?.periods.get(one.time) ??
      "absent";
    return !["Done", "Repeated", "Confirmed"].includes(shown);
  });
}

export function* wrongOpenTimes(books: Books, requests: Request[]): Iterable<Violation> {
  for (const { name, at, periods, count, isLast } of books.reviews) {
    // A scheduled time may come while people read.
    if (books.runs.some(({ createdAt, endedAt }) => createdAt < at + 1_000 && at < endedAt))
      continue;
    const [job, open] = [jobOf(books, name), timesWith(periods, OPEN)];
    const times = sorted([
      ...periods.keys(),
      ...dueTimes(books, job, at),
      ...runsOf(books, name).map(({ time }) => time),
    ]);
    for (const time of times) {
      const fault = faultOf({ books, requests, job, time, at }, periods.get(time));
      if (fault !== undefined)
        yield { kind: fault, at, text: `${name} ${stamp(time)} ${periods.get(time)}` };
    }
    // A try of a repair leaves its time open.
    const tries = timesWith(periods, new Set(["Waiting"])).filter(
      (time) => runsUntil({ books, requests, job, time, at }).length > 0,
    );
    if (count === undefined || count < open.length || count > open.length + tries.length)
      yield { kind: "the status counts other open times", at, text: `${name} ${count}` };
    for (const time of isLast ? open : [])
      if (!needsDecision({ books, requests, job, time, at }, periods.get(time)))
        yield { kind: "retry --all leaves a time open", at, text: `${name} ${stamp(time)}` };
  }
}

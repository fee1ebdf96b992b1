/** Each command that exits with 0 gets its runs, or a reason that people see and that is true. */
import type { Violation } from "../../judge/seen.ts";
import { stamp } from "../../world/time.ts";
import {
  closingsOf,
  hasLostLedger,
  jobOf,
  mayBeDone,
  originOf,
  runsOf,
  timesWith,
  writesOf,
  type BookedJob,
  type Books,
  type HistoryLine,
} from "../books/books.ts";
import { knownBy } from "../books/order.ts";
import { cancelsOf, type Request } from "../books/requests.ts";
import {
  dueTimes,
  isBookedElsewhere,
  isRemovedByEdit,
  isSecondOfDate,
  isRemovedUnstarted,
  skippedTimes,
  timesBehind,
} from "../books/times.ts";
import { ofCommand } from "./violations.ts";
import { hasManualWork } from "../books/manual-runs.ts";

/** One time that a request has asked of one job. */
interface Wanted {
  books: Books;
  requests: Request[];
  request: Request;
  job: BookedJob;
  time: number;
}

const shownOf = ({ job, request }: Wanted) => job.shown.get(request.id ?? "");

/** A line for several times names only the last one. */
const covers = (line: HistoryLine, time: number): boolean =>
  line.time === time || (line.count !== undefined && line.time > time);

const linesOf = ({ job, time, request }: Wanted, ...reasons: string[]): HistoryLine[] =>
  [...job.formerLines, ...job.history].filter(
    (line) => covers(line, time) && line.seenAt > request.at && reasons.includes(line.reason ?? ""),
  );

/** A command that writes nothing has said that the time is requested already. `retry --all` leaves such a time out. */
const hasRun = ({ books, request: { id, command }, job, time }: Wanted): boolean =>
  runsOf(books, job.name, time).some(
    (run) =>
      run.createdAt >= command.startedAt &&
      run.cause === "request" &&
      (run.id === id || command.wroteAt === undefined || command.argv.includes("--all")),
  );

const hasRunOtherwise = ({ books, request, job, time }: Wanted): boolean =>
  runsOf(books, job.name, time).some(
    (run) =>
      run.createdAt >= request.command.startedAt &&
      (mayBeDone(run) || run.cause === "schedule") &&
      [...job.formerLines, ...job.history].some((line) => line.job === run.job),
  );

function isCancelled({ books, requests, request: own, job }: Wanted): boolean {
  // A command that writes nothing has named the request that has its time.
  const request =
    own.command.wroteAt === undefined ? requests.find(({ id }) => id === own.id)! : own;
  const shows = (name: string): boolean =>
    jobOf(books, name).shown.get(request.id ?? "")?.state === "Cancelled";
  return cancelsOf(books, request, job.name).some(({ argv }) => shows(job.name) || shows(argv[1]!));
}

const isStopped = (wanted: Wanted): boolean =>
  linesOf(wanted, "StopRequested").some(
    ({ outcome, seenAt }) =>
      outcome === "Missed" &&
      writesOf(wanted.books, "stop", wanted.job.name).some(
        ({ wroteAt }) => wanted.request.at < wroteAt && wroteAt < seenAt,
      ),
  );

const isEditedAway = (wanted: Wanted): boolean =>
  (shownOf(wanted)?.skipped ?? 0) > 0 && isRemovedUnstarted(wanted.books, wanted.job, wanted.time);

/** At some moment between the request and `by`, the time had no success that counts and no try to come. */
function lacksSuccess(wanted: Wanted, by: number): boolean {
  const { books, request, job, time } = wanted;
  const around = books.reviews.filter(
    ({ name, at }, i, all) =>
      name === job.name &&
      at < by + 1_000 &&
      !all.slice(i + 1).some((one) => one.name === name && one.at < request.at),
  );
  if (
    around.some(({ rows }) =>
      timesWith(rows, new Set(["Outdated", "InDoubt", "MayHaveRun"])).includes(time),
    ) &&
    runsOf(books, job.name, time).findLast(({ createdAt }) => createdAt < by)?.id !== request.id
  )
    return true;
  const results = runsOf(books, job.name, time).filter(
    (run, i, all) => run.createdAt < by && all[i + 1]?.cause !== "try",
  );
  const old = results.findLast(({ createdAt }) => createdAt < request.at);
  const fresh = results.filter(({ createdAt }) => createdAt >= request.at);
  if (fresh.some(({ outcome }) => outcome !== "succeeded")) return true;
  const isGivenUp = closingsOf(books, job.name, time, ["skip"]).some(
    ({ wroteAt }) => (old?.endedAt ?? 0) < wroteAt && wroteAt < by,
  );
  if (isGivenUp && fresh.length === 0) return true;
  if (request.parts.get(job.name)?.may.includes(time) !== true) return old?.outcome !== "succeeded";
  const isMissed = linesOf(wanted, "UpstreamFailed", "StopRequested").length > 0;
  return fresh.length === 0 || (isMissed && fresh.every(({ id }) => id !== request.id));
}

/** "No job starts on an old result." So each request that has this time open sets the age of the result. */
const requestsOfTime = ({ requests, request, job, time }: Wanted, by: number): Request[] =>
  requests.filter(
    (one) =>
      one === request ||
      (one.at < by &&
        one.name !== job.name &&
        one.parts.get(job.name)?.may.includes(time) === true &&
        (job.shown.get(one.id ?? "")?.endedAt ?? 0) > request.at),
  );

function hasFailedUpstream(wanted: Wanted): boolean {
  const { books, job, time } = wanted;
  return linesOf(wanted, "UpstreamFailed", "UpstreamSkipped").some(({ seenAt }) =>
    job.after.some(({ name }) => {
      const upstream = jobOf(books, name);
      return timesBehind(books, job, time, upstream, seenAt).some((one) =>
        requestsOfTime(wanted, seenAt).some((request) =>
          lacksSuccess({ ...wanted, request, job: upstream, time: one }, seenAt),
        ),
      );
    }),
  );
}

const isNoLongerOpen = (wanted: Wanted): boolean => {
  const { books, job, time, request } = wanted;
  return (
    ((shownOf(wanted)?.skipped ?? 0) > 0 ||
      shownOf(wanted)?.state === "Refused" ||
      request.command.argv.includes("--all")) &&
    ((request.command.argv[0] === "retry" && isBookedElsewhere(books, job, time)) ||
      closingsOf(books, job.name, time).some(({ wroteAt }) => knownBy(books, wroteAt) > request.at))
  );
};

/** "A time that the schedule has still to start runs once." After a skip, that is within the next scheduled run. */
const isInNextRun = (wanted: Wanted): boolean => {
  const { books, job, time, request } = wanted;
  return (
    (shownOf(wanted)?.skipped ?? 0) > 0 &&
    skippedTimes(books, job).includes(time) &&
    runsOf(books, job.name).some(
      (run) =>
        run.id === undefined &&
        run.createdAt > request.at &&
        run.previous < time &&
        time < run.time,
    )
  );
};

/** A retry has waited for a manual run, which has then done the work or may have. */
const isLeftToManualRun = (wanted: Wanted): boolean => {
  const { books, job, time, request } = wanted;
  const { skipped = 0, endedAt = 0 } = shownOf(wanted) ?? {};
  return (
    skipped > 0 &&
    request.command.argv[0] === "retry" &&
    runsOf(books, job.name, time).some((run) => hasManualWork(books, run, endedAt))
  );
};

const ENDS = [
  isLeftToManualRun,
  isInNextRun,
  hasRun,
  isNoLongerOpen,
  hasRunOtherwise,
  isCancelled,
  isStopped,
  isEditedAway,
  hasFailedUpstream,
];

function* lostOfRequest(books: Books, requests: Request[], request: Request): Iterable<Violation> {
  const { command, parts, id = "" } = request;
  for (const [name, { must }] of parts) {
    const job = jobOf(books, name);
    if (job.shown.get(id)?.state === "Open") yield ofCommand("a request never ends", command, name);
    const lost = must.filter(
      (time) => !ENDS.some((end) => end({ books, requests, request, job, time })),
    );
    if (lost.length === 0) continue;
    const what = command.code === "killed" ? "killed command" : command.argv[0];
    const where = name === request.name ? "" : " of a follower";
    yield ofCommand(
      `a ${what} loses a run${where}`,
      command,
      `${name} ${lost.map(stamp).join(" ")}`,
    );
  }
}

/** Why a job with `Queue` may miss a time that its schedule still has. */
const MISSES = new Set(["UpstreamFailed", "UpstreamSkipped", "StopRequested", "BackfillCancelled"]);

/** No request may cost the schedule a time. A holiday that is added later leaves no line. */
function* lostOfSchedule(books: Books, job: BookedJob): Iterable<Violation> {
  for (const time of dueTimes(books, job, job.closedAt)) {
    if (runsOf(books, job.name, time).length + closingsOf(books, job.name, time).length > 0)
      continue;
    if (isRemovedByEdit(books, job, time)) continue;
    const lines = [...job.formerLines, ...job.history].filter((line) => covers(line, time));
    if (lines.some(({ reason = "" }) => MISSES.has(reason))) continue;
    const isSkipped = lines.some(({ reason }) => reason === "SkipRequested");
    if (isSkipped && isSecondOfDate(books, job, time)) continue;
    const isHeld = lines.some(({ reason }) => reason === "MayHaveRun");
    if (isHeld && hasLostLedger(books, job, time - 10_000, books.end)) continue;
    // Of the times that are left out together, a follower with default settings has a line only for the last.
    const origin = originOf(books, job);
    const reasons = job.hasDefaults ? origin.history.filter((line) => covers(line, time)) : [];
    if (
      origin.hasDefaults &&
      [...lines, ...reasons].some(({ job: started }) => started === undefined)
    )
      continue;
    yield {
      kind: "a scheduled time has no Job and no reason",
      at: time,
      text: `${job.name} ${stamp(time)}`,
    };
  }
}

export function* lostRuns(books: Books, requests: Request[]): Iterable<Violation> {
  for (const request of requests) yield* lostOfRequest(books, requests, request);
  for (const job of books.jobs) yield* lostOfSchedule(books, job);
}

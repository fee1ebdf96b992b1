/** Judges a job that books its date by its dates: none twice, and none lost without a word. */
import type { Violation } from "../../judge/seen.ts";
import {
  originOf,
  runsOf,
  timeOf,
  writesOf,
  type BookedJob,
  type Books,
  type Proof,
  type Run,
} from "../books/books.ts";
import { isMeantToRepeat } from "../books/manual-runs.ts";
import { timetablesOf } from "../books/times.ts";
import { ofProof, ofRun } from "../judge/violations.ts";
import { dateOf, DAY, hasTime } from "../timetable.ts";
import { bookedRuns, owedDates, dateOfTime, runsOfJob, type OwedDate } from "./books.ts";

/** A try or a retry of an older time takes no longer. */
const BUSY_MS = 60_000;

/** Each run that has booked a date again, with a run that had booked it before. */
function repeatsOf(books: Books, job: BookedJob, by = Infinity): { first: Run; second: Run }[] {
  const isOneOfTwo = ({ time, manual }: Run): boolean =>
    !manual &&
    originOf(books, job).timetables.some(
      (table) => table.cadence === "twiceDaily" && hasTime(table, time),
    );
  const runs = bookedRuns(books, job, by).toSorted((a, b) => a.finishedAt! - b.finishedAt!);
  return runs.flatMap((second, index) =>
    runs
      .slice(0, index)
      .filter(({ date }) => date === second.date)
      .filter((one) => one.time === second.time || !(isOneOfTwo(one) || isOneOfTwo(second)))
      .map((first) => ({ first, second })),
  );
}

/** A person who starts a date that is still to come answers for its scheduled run, but not for a colleague's retry. */
function* doubles(books: Books, job: BookedJob): Iterable<Violation> {
  for (const { first, second } of repeatsOf(books, job)) {
    const isRetry = runsOf(books, job.name, second.time).some(({ cause }) => cause === "request");
    const isMeant =
      isMeantToRepeat(books, second) ||
      (isMeantToRepeat(books, first) && !second.manual && !isRetry);
    if (!isMeant) yield ofRun("a date is booked twice", second);
  }
}

/** Whether a person or a written policy wants no run of this date. */
export function isWaived(books: Books, job: BookedJob, { date, time }: OwedDate): boolean {
  const isSkipped = writesOf(books, "skip", job.name).some((command) => {
    const skipped = timeOf(books, command);
    if (Number.isNaN(skipped)) return false;
    const tables = timetablesOf(books, job, command.startedAt);
    return tables.some(({ zone }) => dateOf(zone, skipped) === date);
  });
  if (isSkipped) return true;
  const runs = runsOfJob(books, job);
  if (runs.some((run) => run.date === date && !run.manual)) return false;
  if (job.dates === "Skip")
    return runs.some((run) => run.createdAt < time + BUSY_MS && time < run.endedAt + BUSY_MS);
  if (job.dates !== "FromNow") return job.dates === "None";
  return writesOf(books, "suspend", job.name).some(({ wroteAt }) => {
    const resume = writesOf(books, "resume", job.name).find((one) => one.wroteAt > wroteAt);
    // The times of an outage may still wait when the suspension begins.
    const outage = books.outages.findLast(({ to }) => to <= wroteAt && wroteAt < to + BUSY_MS);
    return (outage?.from ?? wroteAt) <= time && time <= (resume?.wroteAt ?? Infinity) + BUSY_MS;
  });
}

function lackingDates(books: Books, job: BookedJob, dueBy: number, at: number): OwedDate[] {
  const booked = new Set(bookedRuns(books, job, at).map(({ date }) => date));
  const origin = originOf(books, job);
  return owedDates(origin, dueBy).filter(
    (owed) => !booked.has(owed.date) && !isWaived(books, origin, owed),
  );
}

/** At the end, the team has repaired all that the status has shown. */
function* losses(books: Books, job: BookedJob): Iterable<Violation> {
  // An edit may have moved the last date's run to a later hour.
  for (const { date } of lackingDates(books, job, job.closedAt - 2 * DAY, Infinity))
    yield { kind: "a date is lost", at: job.closedAt, text: `${job.name} ${date}` };
}

/** A date that its rows show as done, that is doubled, and that no person has put right since. Nobody can know a date in a run's arguments. */
function doubledDate(books: Books, job: BookedJob, { rows, at }: Proof): string | undefined {
  const dates = new Set(
    rows
      .filter(({ state }) => state !== "Skipped" && state !== "PassedOn")
      .map(({ time }) => dateOfTime(books, job, time)),
  );
  const isConfirmed = ({ date, finishedAt }: Run): boolean =>
    writesOf(books, "confirm", job.name).some(
      (one) =>
        finishedAt! < one.wroteAt &&
        one.wroteAt <= at &&
        dateOfTime(books, job, timeOf(books, one)) === date,
    );
  return repeatsOf(books, job, at).find(
    ({ first, second }) =>
      ![first.manual, second.manual].includes("arguments") &&
      dates.has(second.date!) &&
      !isConfirmed(second),
  )?.second.date;
}

export function* falseProofsOfDates(books: Books, job: BookedJob): Iterable<Violation> {
  for (const proof of books.proofs.filter(({ name, passes }) => name === job.name && passes)) {
    const { rows, at } = proof;
    const [first, last] = [rows[0]?.time ?? 0, rows.at(-1)?.time ?? 0];
    const gap = lackingDates(books, job, last - DAY, at).find(({ time }) => time > first + DAY);
    if (gap) yield ofProof("the check passes over a date", proof, gap.date);
    const double = doubledDate(books, job, proof);
    if (double) yield ofProof("the check passes over a doubled date", proof, double);
  }
}

export const wrongDates = (books: Books): Violation[] =>
  books.jobs
    .filter(({ dates }) => dates !== undefined)
    .flatMap((job) =>
      [doubles, losses, falseProofsOfDates].flatMap((rule) => [...rule(books, job)]),
    );

/** The books of the programs that book their periods. */
export function withoutDatedJobs(books: Books): Books {
  const jobs = books.jobs.filter(({ dates }) => dates === undefined);
  const isOther = ({ name }: { name: string | undefined }): boolean =>
    !books.jobs.some((job) => job.name === name && job.dates !== undefined);
  return {
    ...books,
    jobs,
    runs: books.runs.filter(isOther),
    commands: books.commands.filter(({ argv }) => isOther({ name: argv[1] })),
    entries: books.entries.filter(isOther),
    reviews: books.reviews.filter(isOther),
    proofs: books.proofs.filter(isOther),
  };
}

/** Rule 2: only `backfill`, `--unfinished` and `--downstream` book an instant twice, and they say so first. A backfill needs a yes. A Job that a person creates with a period is that person's word. */
import type { Violation } from "../../judge/seen.ts";
import { runsOf, type Books, type Command, type Run } from "../books/books.ts";
import { entriesOf, isBooked, piecesOf, spanText, type Entry } from "../books/entries.ts";
import { isMeantToRepeat } from "../books/manual-runs.ts";
import { isApproved } from "../books/questions.ts";
import { requestOfRun, type Request } from "../books/requests.ts";

const WARNING = /succeeded before|not known|may be repeated|that work runs again/;
const WARNING_OF_NEXT_RUN = /next scheduled run overlaps|repeated by a scheduled run/;

const toldBy = ({ question, dryRun, output }: Command): string =>
  [question?.output, dryRun, output].join("\n");

const asksForRepeat = ({ argv }: Command): boolean =>
  argv[0] === "backfill" || argv.includes("--unfinished") || argv.includes("--downstream");

/** A line of a plan is about the job that it begins with, and any other line about the job of the command. */
function warnsOf({ jobs }: Books, command: Command, name: string): boolean {
  const { argv } = command;
  return toldBy(command)
    .split("\n")
    .some((line) => {
      const subject = jobs.find((job) => line.startsWith(`${job.name} `))?.name ?? argv[1];
      return subject === name && WARNING.test(line);
    });
}

/** The run that made this entry. For a try, it is the run that failed first. */
function firstTryOf(books: Books, { job, name, to }: Entry): Run | undefined {
  const runs = runsOf(books, name, to);
  const index = runs.findLastIndex((run) => run.job === job);
  return runs.slice(0, index + 1).findLast(({ cause }) => cause !== "try");
}

/** A backfill was to bill Monday again, and failed or was cancelled. The run that makes up for it is the one repeat that the person has asked for. */
const isOwedRepeat = (books: Books, requests: Request[], run: Run): boolean =>
  requests.some(
    ({ command, parts, at, id }) =>
      id !== run.id &&
      at < run.createdAt &&
      asksForRepeat(command) &&
      warnsOf(books, command, run.name) &&
      parts.get(run.name)?.may.includes(run.time) === true &&
      !runsOf(books, run.name, run.time).some(
        ({ createdAt, outcome }) =>
          at < createdAt && createdAt < run.createdAt && outcome === "succeeded",
      ),
  );

/** A weekly job becomes daily, and a backfill bills Tuesday before the next scheduled run bills the week so far. That double is the backfill's. */
const wasBookedAhead = (requests: Request[], { name, to, at }: Entry): boolean =>
  requests.some(
    ({ command, parts }) =>
      command.startedAt < at &&
      isApproved(command) &&
      WARNING_OF_NEXT_RUN.test(toldBy(command)) &&
      parts.get(name)?.may.includes(to) === true,
  );

/** @param earlier the entries that had booked instants of this run before it */
function faultOfRepeat(
  books: Books,
  requests: Request[],
  entry: Entry,
  earlier: Entry[],
): string | undefined {
  const runOf = ({ job }: Entry): Run | undefined => books.runs.findLast((one) => one.job === job);
  const own = runOf(entry)!;
  if (own.manual)
    return isMeantToRepeat(books, own) ? undefined : "a manual run books an instant twice";
  const isMeant = (one: Entry): boolean => {
    const first = runOf(one);
    return wasBookedAhead(requests, one) || (first !== undefined && isMeantToRepeat(books, first));
  };
  const run = firstTryOf(books, entry);
  const command = run && requestOfRun(requests, run)?.command;
  if (run === undefined || command === undefined)
    return earlier.every(isMeant) ? undefined : "the schedule books an instant twice";
  const { argv, advisedBy } = command;
  // A plain retry may make up only for a repeat downstream.
  const owing = requests.filter(
    (one) => asksForRepeat(command) || one.command.argv[1] !== run.name,
  );
  if (!isOwedRepeat(books, owing, run)) {
    if (!asksForRepeat(command)) return "a retry books an instant twice";
    if (argv[0] === "backfill" && advisedBy && !advisedBy.output.includes("To run it anyway"))
      return "a printed backfill books an instant twice";
  }
  if (argv[0] === "backfill" && !isApproved(command)) return "a backfill repeats work unasked";
  if (warnsOf(books, command, run.name)) return undefined;
  const where = run.name === argv[1] ? "" : " of a follower";
  return `a ${argv[0]} repeats work${where} without a warning`;
}

export function* doubleBookings(books: Books, requests: Request[]): Iterable<Violation> {
  for (const { name } of books.jobs) {
    const entries = entriesOf(books.entries, name);
    for (const [index, entry] of entries.entries()) {
      if (entry.kind !== "run") continue;
      const doubles = piecesOf(entries.slice(0, index), entry).filter(isBooked);
      if (doubles.length === 0) continue;
      const earlier = doubles.map(({ bookings }) => bookings[0]!);
      const kind = faultOfRepeat(books, requests, entry, earlier);
      const { job = "a confirmation" } = earlier[0]!;
      const text = `Job ${entry.job} books ${spanText(doubles[0]!)} after ${job}`;
      if (kind !== undefined) yield { kind, at: entry.at, text };
    }
  }
}

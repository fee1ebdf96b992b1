/** Exit code 0 of `retry --all` means that each open time gets its run. With `--wait`, it means that the books have them. */
import type { Violation } from "../../judge/seen.ts";
import { stamp } from "../../world/time.ts";
import {
  closingsOf,
  IN_DOUBT,
  jobOf,
  OPEN,
  runsOf,
  type Books,
  type Command,
  type Row,
} from "../books/books.ts";
import { followsFailure } from "../books/blocked.ts";
import { entriesOf, isGap, piecesOf } from "../books/entries.ts";
import { namesTime } from "../books/requests.ts";
import { shownSpan, skippedTimes } from "../books/times.ts";
import { ofCommand } from "./violations.ts";
import { bookedRuns, dateOfTime } from "../dates/books.ts";

export const isRetryOfAll = ({ argv }: Command): boolean =>
  argv[0] === "retry" && argv.includes("--all") && !argv.includes("--dry-run");

/** `served.ts` asks for the runs of the failed and missed times. A colleague may have dealt with a time since the person saw it. */
function leftOut(books: Books, { argv, rows = [], startedAt, endedAt }: Command): number[] {
  const name = argv[1]!;
  const job = jobOf(books, name);
  // A team that books dates lacks nothing if another run has booked that date.
  const hasDate = (time: number): boolean =>
    job.dates !== undefined &&
    bookedRuns(books, job, endedAt).some(({ date }) => date === dateOfTime(books, job, time));
  return rows
    .filter(({ time }) => !hasDate(time))
    .filter(({ time }) => !argv.includes("--run") || namesTime(argv, time))
    .filter(({ state }) => IN_DOUBT.has(state))
    .map(({ time }) => time)
    .filter((time) => !runsOf(books, name, time).some((run) => run.endedAt > startedAt))
    .filter((time) => !closingsOf(books, name, time).some(({ wroteAt }) => wroteAt <= endedAt));
}

function notBooked(books: Books, { argv, rows = [], endedAt }: Command): number[] {
  const job = jobOf(books, argv[1]!);
  const entries = entriesOf(books.entries, job.name, endedAt);
  const waitsForFailure = (row: Row): boolean =>
    row.state === "Waiting" &&
    !skippedTimes(books, job).includes(row.time) &&
    followsFailure(books, job.name, row.time, endedAt);
  return rows
    .filter((row) => OPEN.has(row.state) || waitsForFailure(row))
    .filter((row) => piecesOf(entries, shownSpan(books, job, row, endedAt)).some(isGap))
    .map(({ time }) => time);
}

export function* falseSuccesses(books: Books): Iterable<Violation> {
  for (const command of books.commands.filter((one) => isRetryOfAll(one) && one.code === 0)) {
    const waits = command.argv.includes("--wait");
    const times = (waits ? notBooked : leftOut)(books, command).map(stamp);
    const kind = waits
      ? "retry --wait says done over a gap"
      : "retry --all leaves out an open time and exits with 0";
    if (times.length > 0) yield ofCommand(kind, command, times.join(" "));
  }
}

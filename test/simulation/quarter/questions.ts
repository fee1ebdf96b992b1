/** A command has no terminal, so it ends where it would ask. The person reads what it names, and looks into the books. */
import type { Simulated } from "../world/command-line.ts";
import { stamp } from "../world/time.ts";
import {
  jobOf,
  OPEN,
  timeOf,
  type Books,
  type Command,
  type Row,
  type Run,
} from "./books/books.ts";
import { toldRuns } from "./books/manual-runs.ts";
import { isQuestion, runsNamedIn } from "./books/questions.ts";
import { shownSpan } from "./books/times.ts";
import { dateOfTime } from "./dates/books.ts";
import type { Terminal, Typing } from "./terminal.ts";
import { readProof } from "./witness.ts";

function isBookedBy(books: Books, { name, work, date }: Run, row: Row, now: number): boolean {
  const job = jobOf(books, name);
  if (work === undefined) return date === dateOfTime(books, job, row.time);
  const { from, to } = shownSpan(books, job, row, now);
  return work.from < to && from < work.to;
}

/** `--unfinished` is a person's word that the work is not done. Nobody gives it whose books have that work from a Job with its period. */
function isDoneByHand(books: Books, argv: string[], now: number): boolean {
  const job = jobOf(books, argv[1]!);
  const time = timeOf(books, { argv, output: "" });
  if (!argv.includes("--unfinished") || job.dates || Number.isNaN(time)) return false;
  const span = shownSpan(books, job, { time, state: "" }, now);
  return toldRuns(books, job.name, span).some(({ finishedAt }) => finishedAt !== undefined);
}

/**
 * Whoever types `backfill` or `trigger` over a success means it, and adds `--yes`. A manual run that has billed an open time gets a
 * confirmation instead, and one that is still billing is left to finish. After that, only `retry --all` has anything left to do.
 */
export function withAnswers(cluster: Simulated, books: Books, type: Terminal): Terminal {
  async function confirmWorkOf(run: Run): Promise<number> {
    const { rows } = await readProof(cluster, books, run.name);
    const booked = rows.filter(
      (row) => OPEN.has(row.state) && isBookedBy(books, run, row, cluster.stage.time.now),
    );
    for (const { time } of booked) await type(`confirm ${run.name} --run ${stamp(time)}`);
    return booked.length;
  }

  return async (line: string, typing: Typing = {}): Promise<Command> => {
    if (isDoneByHand(books, line.split(" "), cluster.stage.time.now))
      return type(line.replace("retry", "confirm").replace(/ --(unfinished|downstream)/g, ""));
    const question = await type(line, typing);
    if (!isQuestion(question)) return question;
    const billing = runsNamedIn(books, question).filter(({ work, date }) => work ?? date);
    if (billing.some(({ outcome }) => outcome === "active")) return question;
    let confirmed = 0;
    for (const run of billing.filter(({ finishedAt }) => finishedAt !== undefined))
      confirmed += await confirmWorkOf(run);
    if (confirmed > 0 && !question.argv.includes("--all")) return question;
    return type(`${line} --yes`, { ...typing, question });
  };
}

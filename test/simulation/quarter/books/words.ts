/** Books what a person has confirmed or given up: the period that its row showed before the command. */
import { isOrFollows, jobOf, originOf, timeOf, type Books, type Command } from "./books.ts";
import type { Entry } from "./entries.ts";
import { shownSpan } from "./times.ts";

export function entriesOfWord(books: Books, command: Command): Entry[] {
  const { argv, code, output, wroteAt: at, rows = [] } = command;
  const isConfirmation = argv[0] === "confirm";
  // A skip before the start gives nothing up.
  const isGiveUp = argv[0] === "skip" && output.includes("gave up");
  if (code !== 0 || at === undefined || !(isConfirmation || isGiveUp)) return [];
  const job = jobOf(books, argv[1]!);
  const row = rows.find(({ time }) => time === timeOf(books, command));
  if (row === undefined) return [];
  const span = shownSpan(books, job, row, at);
  if (isConfirmation) return [{ name: job.name, kind: "confirmation", at, ...span }];
  // The command tells the person that the jobs after this one leave the period out too.
  return books.jobs
    .filter((one) => isOrFollows(books, one.name, job.name))
    .filter((one) => originOf(books, one) === originOf(books, job))
    .map(({ name }) => ({ name, kind: "giveUp", at, ...span }));
}

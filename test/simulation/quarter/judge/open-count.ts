/** The alert and the proof agree: at each quiet moment, the status counts the times that `history --periods` shows as open. */
import type { Violation } from "../../judge/seen.ts";
import { jobOf, OPEN, runsOf, timesWith, type Books } from "../books/books.ts";
import { entriesOf, isBooked, piecesOf } from "../books/entries.ts";
import { shownSpan } from "../books/times.ts";

export function* wrongOpenCounts(books: Books): Iterable<Violation> {
  for (const { name, at, rows, count } of books.reviews) {
    if (jobOf(books, name).hasDefaults) continue;
    // A scheduled time may come while people read.
    if (books.runs.some(({ createdAt, endedAt }) => createdAt < at + 1_000 && at < endedAt))
      continue;
    const open = timesWith(rows, OPEN);
    // A try of a repair leaves its time open.
    const tries = timesWith(rows, new Set(["Waiting"])).filter((time) =>
      runsOf(books, name, time).some(({ createdAt }) => createdAt <= at),
    );
    // One doubtful run puts each booked period that it overlaps in doubt, and counts once.
    const entries = entriesOf(books.entries, name, at);
    const doubted = rows.filter(
      (row) =>
        row.state === "InDoubt" &&
        piecesOf(entries, shownSpan(books, jobOf(books, name), row, at)).every(isBooked),
    );
    const least = open.length === 0 ? 0 : Math.max(1, open.length - doubted.length);
    if (count === undefined || count < least || count > open.length + tries.length)
      yield { kind: "the status counts other open times", at, text: `${name} ${count}` };
  }
}

/** A backfill of days that have only failed is a repair. Its Jobs get the hours that those days lack, and none of the days beside them. */
import type { Violation } from "../../judge/seen.ts";
import { rangeOf, runsOf, type Books } from "../books/books.ts";
import { spanText, type Span } from "../books/entries.ts";
import { requestOfRun, type Request } from "../books/requests.ts";

/** They share hours, and each has hours that the other lacks. */
const cross = (a: Span, b: Span): boolean =>
  (a.from < b.from && b.from < a.to && a.to < b.to) ||
  (b.from < a.from && a.from < b.to && b.to < a.to);

/** Saturday has failed at 02:00, and the job now runs at 04:00. A Job from 04:00 to 04:00 would leave two hours out, and do two of Sunday's. */
export function* shiftedRepairs(books: Books, requests: Request[]): Iterable<Violation> {
  for (const run of books.runs) {
    const { command } = requestOfRun(requests, run) ?? {};
    if (command?.argv[0] !== "backfill" || run.work === undefined) continue;
    const { from, to } = rangeOf(command);
    const earlier = runsOf(books, run.name).filter(
      ({ time, createdAt }) => from <= time && time <= to && createdAt < command.startedAt,
    );
    if (!earlier.every(({ outcome }) => outcome === "failed")) continue;
    const failed = earlier.find(({ work }) => work !== undefined && cross(work, run.work!));
    if (failed === undefined) continue;
    const text = `Job ${run.job} has ${spanText(run.work)}, and ${failed.job} had ${spanText(failed.work!)}`;
    yield { kind: "a backfill of a failed day gets other hours", at: run.createdAt, text };
  }
}

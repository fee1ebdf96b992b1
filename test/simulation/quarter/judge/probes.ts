/** A probe does no work. So it ends no alert, raises none, and moves no last success. */
import type { Violation } from "../../judge/seen.ts";
import type { Books, Probe } from "../books/books.ts";

const OF_RESULTS = [
  "last_success_timestamp_seconds",
  "consecutive_failures",
  "last_run_stopped",
  "open_times",
];
/** Time alone may raise these, but it ends none of them within the first hour. */
const OF_ALERTS = [
  "may_have_finished_info",
  "success_overdue_timestamp_seconds",
  "never_succeeded_timestamp_seconds",
];

/** A scheduled time may come meanwhile. */
export const isAlone = ({ runs }: Books, { from, to }: Probe): boolean =>
  runs.every((run) => run.manual === "probe" || run.endedAt < from || to < run.createdAt);

export function* probesThatCount(books: Books): Iterable<Violation> {
  for (const { name, to, before, after } of books.probes.filter((one) => isAlone(books, one))) {
    const changed = [
      ...OF_RESULTS.filter((gauge) => before[gauge] !== after[gauge]),
      ...OF_ALERTS.filter((gauge) => before[gauge] !== undefined && after[gauge] === undefined),
    ];
    if (changed.length > 0)
      yield { kind: "a probe changes the health", at: to, text: `${name}: ${changed.join(", ")}` };
  }
}

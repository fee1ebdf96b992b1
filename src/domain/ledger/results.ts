/**
 * A step hands its results in here, and periods/books.ts books them in the same write. The ledger keeps the lines of the newest ones, until
 * the History has them. Pure.
 */
import type { Ledger } from "../formats/ledger.ts";
import { type Past, type PastRun, lineOf, resultsIn } from "../formats/past-run.ts";
import type { Run } from "../formats/run.ts";
import { Reason } from "../../api/reasons.ts";
import { isSkipped } from "./lines.ts";
import { present } from "../../base/present.ts";

/** The ledger stays small, because each run writes it. */
const MAX_LINES = 10;

/** The history gets so many runs at once. If a batch is lost, its runs are in the next one as well. */
export const BATCH = 5;

/** The only way to record what has become of a time, or of a manual run. */
export const withNewResult = (ledger: Ledger, result: PastRun): Ledger => ({
  ...ledger,
  unbooked: [...(ledger.unbooked ?? []), result],
});

/** @param before the version of the ledger from before the write that hands in the result */
export const runOfResult = (before: Ledger, { job }: PastRun): Run | undefined =>
  before.runs.find(({ jobName }) => jobName === job);

/**
 * The result of scheduled times that did not run. Saturday 02:00 is missed, and the daily job then becomes hourly. A retry of Saturday
 * needs all 24 hours, and the schedule would give it one. So the result has its period, unless another run does that work.
 */
export function missedRun(
  { tick, reason, replica }: Pick<PastRun, "tick" | "reason" | "replica">,
  { count = 1, previous, skip }: Missed = {},
): PastRun {
  const outcome = isSkipped(reason) ? "Skipped" : "Missed";
  const hasPeriod = outcome === "Missed" || reason === Reason.JobAlreadyActive || skip;
  return {
    tick,
    outcome,
    reason,
    replica,
    ...(count > 1 && { count }),
    ...present({ previous: hasPeriod ? previous : undefined, ...skip }),
  };
}

export interface Missed {
  /** So many times up to the one of the entry. Default: 1. */
  count?: number | undefined;
  /** The newest of them, oldest first, if each gets a result of its own. */
  times?: readonly number[] | undefined;
  /** Where the period of the last one begins. Times that an edit drops all have the begin of the first one. */
  previous?: number | undefined;
  /** A person has skipped the time, here or in a job before this one. The next run gets its period. */
  skip?: Pick<PastRun, "requested"> | undefined;
}

/** The past with the line of this result. Only the newest MAX_LINES stay, and `count` counts all. */
export function addPast(past: Past | undefined, result: PastRun): Past {
  const { count = 0, lines = [] } = past ?? {};
  return { count: count + 1, lines: [...lines, lineOf(result)].slice(-MAX_LINES) };
}

/** The results that `after` has and `before` did not have. */
export function newIn(before: Past | undefined, after: Past | undefined): readonly PastRun[] {
  const added = (after?.count ?? 0) - (before?.count ?? 0);
  return added > 0 ? resultsIn(after).slice(-added) : [];
}

/** Whether the runs that were added begin a batch. So the first run of all is in the history at once. */
export function isBatch(before: Past | undefined, after: Past | undefined): boolean {
  return Math.ceil((after?.count ?? 0) / BATCH) > Math.ceil((before?.count ?? 0) / BATCH);
}

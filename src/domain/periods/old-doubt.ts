/**
 * This file tells the unknown spans that only say where the records begin from those in which something has happened
 * (docs/design/scheduling.md#done-spans). Both fail the proof, but only the second kind is news for a person. Pure.
 */
import { SPAN_LISTS, type DoneSpans } from "../formats/done-spans.ts";
import type { TimeSpan } from "../formats/span.ts";
import { MAX_DONE_SPANS } from "../ledger/done-spans.ts";

/** A ledger has ten lines of its own, so fewer successes than these are single repairs, and not the beginning of the records. */
const RECORDED_RUNS = 10;
/** Repairs merge spans, so books that have reached the bound may be a little below it. */
const NEARLY_FULL = 0.9 * MAX_DONE_SPANS;

/** The unknown spans without those that an upgrade, the length of the History or the bound of the spans has left. */
export function unknownSinceRecords(done: DoneSpans): TimeSpan[] {
  const { unknown = [] } = done;
  const all = SPAN_LISTS.flatMap((name): TimeSpan[] => done[name] ?? []);
  return unknown.filter((span) => !isBeforeRecords(span, done, all) && !isOfBound(span, all));
}

/**
 * A job has run for a year when it gets its done spans, and the History has the last three months. An old open time, or its repair, may cut
 * the nine months before them in two. A doubt about a run lies over the success of that run, and lost records lie behind earlier ones.
 */
function isBeforeRecords(span: TimeSpan, done: DoneSpans, all: readonly TimeSpan[]): boolean {
  const begin = Math.min(...all.map(({ from }) => from));
  const earlier = (done.succeeded ?? []).filter(({ from }) => from <= span.from);
  return (
    earlier.every(({ from, to }) => begin < from && to <= span.from) &&
    earlier.reduce((sum, { runs }) => sum + runs, 0) < RECORDED_RUNS
  );
}

/** The bound takes the spans that end first. If those are repetitions, a long span of successes may stay under the unknown one. */
const isOfBound = (span: TimeSpan, all: readonly TimeSpan[]): boolean =>
  all.length >= NEARLY_FULL && all.every(({ to }) => to >= span.to);

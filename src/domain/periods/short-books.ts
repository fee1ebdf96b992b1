/**
 * Each run writes the ledger, and nobody repairs the lost runs of a backup. One that drops each third run would fill its books with
 * gaps, so a job without work for each time keeps only the newest ones (docs/design/launch.md#the-books). Pure.
 */
import { type DoneSpans, SPAN_LISTS } from "../formats/done-spans.ts";
import type { OpenTimes } from "../formats/open-times.ts";
import { type TimeSpan, overlaps } from "../formats/span.ts";
import { lastOf, withTimesClosed, withUnknown } from "../ledger/open-times.ts";

/** So many spans of successes, and so many ranges of open times. */
export const SHORT_BOOKS = 5;

export function shortBooks({ done, ...list }: OpenTimes): OpenTimes {
  // The times that a restore holds back wait for their review.
  const old = (list.ranges ?? [])
    .filter(({ state }) => state !== "MayHaveRun")
    .slice(0, -SHORT_BOOKS);
  const counted = old.reduce((next, range) => {
    const last = lastOf(range);
    return withUnknown(withTimesClosed(next, range.first, last), { ...range, last });
  }, list);
  return { ...counted, ...(done && { done: withoutOldSuccesses(done) }) };
}

/** The History has those successes. One stays if another list lies over it, or a retry of a day in doubt would look like its first run. */
function withoutOldSuccesses(done: DoneSpans): DoneSpans {
  const { succeeded = [], counted } = done;
  if (succeeded.length < SHORT_BOOKS || counted === undefined) return done;
  const others = SPAN_LISTS.flatMap((name): TimeSpan[] =>
    name === "succeeded" ? [] : (done[name] ?? []),
  );
  const kept = succeeded.filter(
    (span, index) =>
      index >= succeeded.length - SHORT_BOOKS || others.some((other) => overlaps(span, other)),
  );
  return { ...done, succeeded: kept, counted: { ...counted, isShort: true } };
}

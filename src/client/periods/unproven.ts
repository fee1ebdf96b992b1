/** What `confirm --from --to` closes beside the open times. */
import { openOrAtWork } from "../../domain/periods/coverage.ts";
import {
  contains,
  merged,
  spanOf,
  within,
  without,
  type TimeSpan,
} from "../../domain/formats/span.ts";
import type { Records, Span } from "../facts/records.ts";
import { recordsFrom } from "./gaps.ts";
import { coverageOf, isUnderWay, type PeriodRow } from "./row.ts";
import { partIn } from "./spans.ts";

/**
 * The parts of the proof of this span that are unknown, or were done more than once. Oldest first.
 * @param all the rows of the span
 */
export function unprovenSpans(records: Records, span: Span, all: readonly PeriodRow[]): TimeSpan[] {
  const pieces = coverageOf(records);
  const first = recordsFrom(records, undefined);
  // "From 2020 to now" does not mean the years before the job existed. Those need a span of their own.
  const rows = all.filter(
    (row) => span.to < first || row.tick >= first || (row.line ?? row.span) !== undefined,
  );
  const asked = { from: span.from - 1000, to: span.to };
  // After an edit, the row of a span may reach far beyond the times that the person has checked.
  const checkedOf = (row: PeriodRow): TimeSpan[] => {
    const hasEarlierTimes =
      row.span && partIn(records, row, { from: -Infinity, to: span.from - 1 });
    return within([spanOf(row)], hasEarlierTimes ? asked : { ...asked, from: -Infinity });
  };
  const parts = [
    ...merged(rows.flatMap(checkedOf)).flatMap((period) => within(pieces, period)),
    // `status` names a double by its own ends, which need not be those of a row.
    ...pieces.filter((piece) => piece.is === "doneAgain" && contains(asked, piece)),
  ].filter(({ is, line }) => is === "unknown" || is === "doneAgain" || (is === "inDoubt" && !line));
  const others = [...openOrAtWork(records.ledger), ...rows.filter(isUnderWay).map(spanOf)];
  return (
    merged(parts)
      .flatMap((part) => without(part, others))
      // A line has its time in whole seconds, and a time without a period begins 1 ms before itself.
      .map(({ from, to }) => ({ from, to: 1000 * Math.floor(Math.min(to + 1, span.to) / 1000) }))
      .filter(({ from, to }) => from < to)
  );
}

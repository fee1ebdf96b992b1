/** What `confirm` and `skip` with `--from` and `--to` close beside the open times. */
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
import { coverageOf, isEarlyUnknown, isUnderWay, type PeriodRow } from "./row.ts";
import { partIn } from "./spans.ts";
import { waitingPeriods } from "./waiting-requests.ts";

/**
 * Both words close the time before the job's first period. Only a confirmation closes what the job may have done itself.
 * Oldest first.
 * @param rows those of the span
 */
export function spansToClose(
  records: Records,
  action: "Confirm" | "GiveUp",
  span: Span,
  rows: readonly PeriodRow[],
): TimeSpan[] {
  if (action === "Confirm") return unprovenSpans(records, span, rows);
  return rows.filter(isEarlyUnknown).map(spanOf);
}

/** The parts of the proof of this span that are unknown, or were done more than once. */
function unprovenSpans(records: Records, span: Span, rows: readonly PeriodRow[]): TimeSpan[] {
  const pieces = coverageOf(records);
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
  const coming = [...rows.filter(isUnderWay), ...waitingPeriods(records)];
  const others = [...openOrAtWork(records.ledger), ...coming.map(spanOf)];
  return merged(parts)
    .flatMap((part) => without(part, others))
    // A line has its time in whole seconds, and a time without a period begins 1 ms before itself.
    .map(({ from, to }) => ({ from, to: 1000 * Math.floor(Math.min(to + 1, span.to) / 1000) }))
    .filter(({ from, to }) => from < to);
}

/** What `retry` and `retry --all` learn from the coverage of their periods. */
import { parseTime } from "../../base/text.ts";
import type { RunPeriod } from "../../domain/ledger/period-ranges.ts";
import { Refusal } from "../../domain/manual/change.ts";
import { isCompleteAt, spanOfRange } from "../../domain/open-times/list.ts";
import { isOpenState, stateOfLine } from "../../domain/open-times/outcome.ts";
import { coverage, isClosed, type Piece } from "../../domain/periods/coverage.ts";
import { withCheckedList } from "../../domain/periods/open-times.ts";
import { countRepeats } from "../../domain/periods/repeats.ts";
import { merged, without } from "../../domain/periods/span.ts";
import { periodsOfAsked } from "../../domain/requests/accept.ts";
import type { AskedBackfill } from "../../domain/requests/open.ts";
import { actionsText } from "../view/actions.ts";
import type { Records, Span } from "../view/may-have-run.ts";
import { toListPeriods } from "../view/periods.ts";
import { recordsFrom } from "../view/periods/gaps.ts";
import { periodRecordsOf } from "../view/periods/row.ts";
import { spansText } from "../view/proof.ts";
import { hasHiddenTimes } from "../view/runs.ts";
import { scheduleOf } from "./manual-runs.ts";

/** With the list as the operator will have it when it accepts the retry. */
export const withCheckedOpenTimes = (records: Records): Records => ({
  ...records,
  ledger: withCheckedList(records.ledger, { owner: records.object, past: records.past }),
});

/** A time without a stored period gets it from the present schedule. After an edit, that may be other hours than those that are missing. */
export function refuseOtherPeriod(
  records: Records,
  { tick, previous }: RunPeriod,
  asked: AskedBackfill,
): void {
  const { object, ledger, past } = records;
  // Only the operator knows the holidays, and the times of a job before this one.
  if (previous === undefined || (hasHiddenTimes(object) && tick > ledger.anchor)) return;
  const [period] = periodsOfAsked(
    { owner: object, ledger, past, schedule: scheduleOf(object) },
    asked,
  );
  if (period?.previous === undefined || period.previous === previous) return;
  const choices = [
    { purpose: "confirm it, once you have done its work by hand", verb: "confirm", tick },
    { purpose: "give it up", verb: "skip", tick },
  ];
  throw new Refusal(
    `the present schedule cannot give a run the period from ${spansText(object, [{ from: previous, to: tick }])}.${actionsText(object, choices)}`,
  );
}

/** Only `--unfinished` and the retry of an outdated time get this far with such a period. */
export function repeatWarning(records: Records, periods: readonly RunPeriod[]): string[] {
  const { succeeded, partly, unknown } = countRepeats(periodRecordsOf(records), periods);
  const some = (count: number): string =>
    periods.length === 1 ? "this period" : `${count} of these periods`;
  return [
    succeeded > 0 &&
      `${partly > 0 ? "Some" : "The"} work of ${some(succeeded)} has succeeded before, and runs again.`,
    unknown > 0 &&
      `Whether the work of ${some(unknown)} was done is not known, so it may run twice.`,
  ].filter((text) => text !== false);
}

/** An empty list of open times says nothing of a failure under release 0.2.0, or of lost records. undefined if the span has neither. */
export function notKnownText(records: Records, span: Span): string | undefined {
  const { object, ledger, past } = records;
  const { openTimes: list } = ledger;
  const oldest = recordsFrom(records, past[0]?.tick);
  const created = parseTime(object.metadata.creationTimestamp);
  const first = span.from > -Infinity ? Math.max(span.from, Math.min(created, oldest)) : oldest;
  const isOlderThanList = (piece: Piece): boolean =>
    piece.line !== undefined &&
    isOpenState(stateOfLine(piece.line)) &&
    !isClosed(piece) &&
    !isCompleteAt(list, piece.line.tick);
  const listed = (list?.ranges ?? []).map(spanOfRange);
  const pieces = coverage(periodRecordsOf(records), { from: -Infinity, to: span.to })
    .filter((piece) => piece.to >= first && (piece.is === "unknown" || isOlderThanList(piece)))
    .map(({ from, to }) => ({ from: from > -Infinity ? from : first, to }));
  const spans = merged(pieces).flatMap((one) => without(one, listed));
  if (spans.length === 0) return undefined;
  return `Whether the work from ${spansText(object, spans)} is done is not known, and it is not listed as open. ${toListPeriods(object)}`;
}

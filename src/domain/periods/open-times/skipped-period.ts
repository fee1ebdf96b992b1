/**
 * This file brings the list of open times up to date after a skip: it opens the hours that no run gets, and removes used skips.
 * Pure.
 */
import { orNone } from "../../../base/present.ts";
import type { Ledger } from "../../formats/ledger.ts";
import { cursorOfPeriods, endOfLastPeriod, backfillsOfSkipped } from "../cursor-record.ts";
import { skippedPeriod } from "../../ledger/cursor.ts";
import { coverage, isClosed } from "../coverage.ts";
import { withDoubts } from "./covered.ts";
import type { TimesFacts } from "../facts.ts";
import { spanOf, without } from "../../formats/span.ts";
import { asRanges, spanOfRange, withTimesOpen, withList } from "../../ledger/open-times.ts";
import type { OpenTimes } from "../../formats/open-times.ts";
import { resultsIn } from "../../formats/past-run.ts";

/**
 * Opens the parts of a skipped period that lie before or between its backfills. A month is skipped, the job becomes weekly, and a backfill of
 * the skipped time does the last week. The next run then begins after that week, so the rest of the month is open.
 */
export function withRestOfSkipped(
  list: OpenTimes,
  ledger: Ledger,
  { owner, before }: TimesFacts,
): OpenTimes {
  if (owner === undefined) return list;
  const skipped = skippedPeriod(cursorOfPeriods(before));
  if (skipped === undefined) return list;
  const backfills = backfillsOfSkipped(ledger, before).map(spanOf);
  const end = Math.max(...backfills.map(({ from }) => from));
  if (end <= skipped.previous) return list;
  // The next run has got the whole month already.
  if (endOfLastPeriod(ledger, cursorOfPeriods(before)) !== skipped.previous) return list;
  const span = { from: skipped.previous, to: end };
  const records = { owner, past: resultsIn(ledger.past), done: list.done };
  // The backfill may have done its earlier times before the skipped one came, and earlier skipped times may be open already.
  const rest = without(span, [...backfills, ...(list.ranges ?? []).map(spanOfRange)])
    .filter((part) => !coverage(records, part).every(isClosed))
    .map(({ from, to }) => ({ tick: to, previous: from }));
  return withDoubts(withTimesOpen(list, asRanges(rest, "Missed")), records, span);
}

/** The ledger without the planned skips whose times are decided. */
export function withoutPastSkips(ledger: Ledger): Ledger {
  const { skips } = ledger.openTimes ?? {};
  return skips === undefined
    ? ledger
    : withList(ledger, { skips: orNone(skips.filter(({ tick }) => tick > ledger.lastTick)) });
}

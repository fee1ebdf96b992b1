/** The times that a restore has held back, and that have no new result yet. */
import type { Records } from "../facts/records.ts";
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import type { TimeRange } from "../../domain/formats/past-run.ts";
import { asRanges, heldRanges, periodsOf } from "../../domain/ledger/open-times.ts";
import { heldUnlisted, inRows, reviewedAt } from "../../domain/restore/review.ts";
import { pendingBackfills } from "../../domain/requests/open.ts";
import { workUnderWay } from "../../domain/ledger/retries.ts";
import { writtenTimes } from "../facts/schedule.ts";

/** Requested: a retry is going to start it. Started: its run is active. Unknown: the list of open times only counts these times. */
export type TimeState = "Open" | "Requested" | "Started" | "Dismissed" | "Unknown";

/** Times in a row that have the same state. */
export interface Stretch extends TimeRange {
  state: TimeState;
}

export const isDismissed = ({ object, ledger }: Records): boolean =>
  (ledger.heldBack?.at ?? 0) <= reviewedAt(object);

/** The oldest first. */
export function stretchesOf(records: Records): Stretch[] {
  const { object, ledger } = records;
  const work = workUnderWay(ledger);
  const requests = pendingBackfills(object, ledger, writtenTimes(object));
  function stateOf({ tick }: RunPeriod): TimeState {
    if (work.some((run) => run.tick === tick)) return "Started";
    if (requests.some(({ has }) => has(tick))) return "Requested";
    return isDismissed(records) ? "Dismissed" : "Open";
  }
  const listed = [...Map.groupBy(periodsOf(heldRanges(ledger)), stateOf)].flatMap(
    ([state, periods]) => inRows(asRanges(periods, "MayHaveRun")).map((row) => ({ ...row, state })),
  );
  const counted = heldUnlisted(ledger).map((range): Stretch => ({
    ...range,
    state: isDismissed(records) ? "Dismissed" : "Unknown",
  }));
  return [...counted, ...listed].toSorted((a, b) => a.first - b.first);
}

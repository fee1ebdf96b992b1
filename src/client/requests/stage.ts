/** What the command line and the page tell of one job in the plan of `--downstream`. */
import { countRepeats } from "../../domain/periods/repeats.ts";
import type { Stage } from "./downstream.ts";
import { hasHiddenMoves } from "../facts/moved.ts";
import { periodRecordsOf } from "../periods/row.ts";
import { requestsSharingHours } from "../periods/shared-hours.ts";
import { unknownRunsOf } from "../periods/unknown-work.ts";
import { repeatWarnings, type RepeatWarning } from "./repeat-warnings.ts";

export const nameOf = ({ records }: Stage): string => records.object.metadata.name;

/** What its new runs would do twice. */
export function repeatsIn({ records, periods, ...risks }: Stage): RepeatWarning[] {
  const counts = countRepeats(periodRecordsOf(records), periods);
  const otherRequests = requestsSharingHours(records, periods);
  const unknownRuns = unknownRunsOf(records, periods);
  return repeatWarnings({
    ...risks,
    ...counts,
    otherRequests,
    unknownRuns,
    periods: periods.length,
  });
}

/** Such as `2 succeeded before`. */
export const repeatNotes = (stage: Stage): string[] => repeatsIn(stage).map(({ note }) => note);

/** Which of its times depend on the earlier stages follows from a calendar that only the operator reads. */
export const isChosenWithoutCalendar = ({ records: { object }, upstream }: Stage): boolean =>
  upstream.length > 0 && object.spec.businessDays !== undefined && hasHiddenMoves(object);

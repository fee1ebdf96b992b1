/** What the command line and the page tell of one job in the plan of `--downstream`. */
import { countRepeats, type RepeatCounts } from "../../domain/periods/repeats.ts";
import type { Stage } from "../requests/downstream.ts";
import { hasHiddenMoves } from "./moved.ts";
import { periodRecordsOf } from "./periods/row.ts";

export const nameOf = ({ records }: Stage): string => records.object.metadata.name;

/** What its new runs would do twice. */
export const repeatsIn = ({ records, periods }: Stage): RepeatCounts =>
  countRepeats(periodRecordsOf(records), periods);

/** Such as `2 succeeded before`. Empty if the new runs surely repeat nothing. */
export function repeatNotes(stage: Stage): string[] {
  const { succeeded, unknown, active, cutsOpen } = repeatsIn(stage);
  return [
    succeeded > 0 && `${succeeded} succeeded before`,
    unknown > 0 && `success of ${unknown} not known`,
    stage.mayBeginEarlier === true && "start of the first period not known",
    cutsOpen > 0 && `leaves ${cutsOpen} open in part`,
    stage.mayHaveMore === true && "after a holiday, further times may be repeated",
    active > 0 && `${active} active, and may be repeated`,
    stage.ofNextRun > 0 && `${stage.ofNextRun} may be repeated by a scheduled run`,
  ].filter((note) => note !== false);
}

/** Which of its times depend on the earlier stages follows from a calendar that only the operator reads. */
export const isChosenWithoutCalendar = ({ records: { object }, upstream }: Stage): boolean =>
  upstream.length > 0 && object.spec.businessDays !== undefined && hasHiddenMoves(object);

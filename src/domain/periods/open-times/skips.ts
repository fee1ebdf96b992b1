/** This file reads what a ledger knows of the times that people have skipped. Pure. */
import { rfc3339 } from "../../../base/text.ts";
import { passesPeriodOn } from "../../ledger/lines.ts";
import { backlogOf } from "../../ledger/backlog.ts";
import type { Ledger } from "../../formats/ledger.ts";
import type { Schedule } from "../../schedule/schedule.ts";
import type { PlannedSkip } from "../../formats/open-times.ts";
import { cursorOfPeriods } from "../cursor-record.ts";
import { resultsIn } from "../../formats/past-run.ts";

/** The note of the operator's own skips. It tells them from those of people, also in a status and in the other clusters of a fleet. */
export const SECOND_RUN = "its date has had a run before the edit of the schedule";

export const isOfEdit = ({ by }: PlannedSkip): boolean => by.note === SECOND_RUN;

export const skipAt = ({ openTimes }: Ledger, tick: number): PlannedSkip | undefined =>
  openTimes?.skips?.find((skip) => skip.tick === tick);

/**
 * The planned skips whose times the schedule lacks. A skip names an instant: if Friday 02:00 is skipped and the job is moved to
 * 04:00, Friday runs. The skip stays in the ledger until its time, and counts again if the edit is taken back.
 */
export function voidSkips(ledger: Ledger, current: Schedule | undefined): PlannedSkip[] {
  const skips = ledger.openTimes?.skips;
  if (skips === undefined || current === undefined || current.isIncomplete) return [];
  const { from, schedule } = backlogOf(ledger, current);
  return skips.filter(({ tick }) => schedule.lastFire(from, tick) !== tick);
}

export function voidSkipText({ tick }: PlannedSkip): string {
  const time = rfc3339(tick);
  return `the skip of ${time} has no effect, because the edited schedule has no run then. If the run must still be skipped, skip it at its new scheduled time`;
}

/**
 * Whether a person may have skipped this time. Without the History, only the newest skip and the last lines are known, so each
 * time up to that skip counts.
 */
export const mayBeSkipped = (ledger: Ledger, tick: number): boolean =>
  tick <= (cursorOfPeriods(ledger).skipped ?? 0) ||
  resultsIn(ledger.past).some((line) => line.tick === tick && passesPeriodOn(line));

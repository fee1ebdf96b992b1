/** This file says how a line of the history moves the cursor of periods (docs/design/scheduling.md#periods). Pure. */
import { Reason } from "../../api/reasons.ts";
import { endsPeriod, hasStarted, passesPeriodOn, isScheduled } from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { contains, spanOf } from "../formats/span.ts";
import { knownUpTo, movedTo, skippedPeriod, withSkip } from "../ledger/cursor.ts";
import type { PeriodCursor } from "../formats/cursor.ts";

/**
 * The cursor after this line. If Friday has run, was missed or was left out by a policy, Saturday begins on Friday. If a person
 * has skipped Friday or an edit has dropped it, the cursor stays on Thursday, so that Saturday does both days. The lines of
 * requests and tries do not move the cursor, and a person's word only with `confirmsSkippedPeriod`.
 */
export function afterLine(cursor: PeriodCursor, line: PastRun): PeriodCursor {
  if (confirmsSkippedPeriod(line, skippedPeriod(cursor))) return movedTo(cursor, line.tick);
  // A restore knows only that Friday was decided. Whether it was skipped is in the cursor of the checkpoint.
  const isLost = line.reason === Reason.Restored && !hasStarted(line);
  if (isLost || !isScheduled(line)) return cursor;
  if (passesPeriodOn(line)) return withSkip(cursor, line);
  return knownUpTo(movedTo(cursor, endsPeriod(line) ? line.tick : line.previous), line.tick);
}

/**
 * Whether a person has done hours that the next scheduled run was to get. A follower has skipped Friday, and Friday is open all the
 * same, because a backfill with `--downstream` could not start it. Once Friday is confirmed, Saturday must not do it again.
 */
export const confirmsSkippedPeriod = (line: PastRun, skipped: RunPeriod | undefined): boolean =>
  line.reason === Reason.Confirmed &&
  line.previous !== undefined &&
  skipped !== undefined &&
  contains(spanOf(skipped), spanOf({ tick: line.tick }));

/** This file says how the lines of the history move the cursor of periods (docs/design/scheduling.md#periods). Pure. */
import { Reason } from "../../api/reasons.ts";
import { endsPeriod, hasStarted, passesPeriodOn, isScheduled } from "../ledger/lines.ts";
import type { Ledger } from "../formats/ledger.ts";
import { type PastRun, resultsIn } from "../formats/past-run.ts";
import { spanOfEqual } from "../formats/span.ts";
import { knownUpTo, movedTo, newestTime, withSkip } from "../ledger/cursor.ts";
import type { PeriodCursor } from "../formats/cursor.ts";

/**
 * The cursor after this line. If Friday has run, was missed or was left out by a policy, Saturday begins on Friday. If a person
 * has skipped Friday or an edit has dropped it, the cursor stays on Thursday, so that Saturday does both days. The lines of
 * requests and tries do not move the cursor, and a person's word only past skipped hours.
 */
export function afterLine(cursor: PeriodCursor, line: PastRun): PeriodCursor {
  if (confirmsPassedOn(line, cursor)) return movedTo(cursor, line.tick);
  // A restore knows only that Friday was decided. Whether it was skipped is in the cursor of the checkpoint.
  const isLost = line.reason === Reason.Restored && !hasStarted(line);
  if (isLost || !isScheduled(line)) return cursor;
  if (passesPeriodOn(line)) return withSkip(cursor, line);
  return knownUpTo(movedTo(cursor, endsPeriod(line) ? line.tick : line.previous), line.tick);
}

/**
 * Whether a person has done the first hours that the next run was to get. A follower has skipped Monday, and its origin becomes weekly.
 * A backfill with `--downstream` then leaves the week up to Monday open. Once that is confirmed, no run may do Monday again.
 * The same holds for a time that an edit has dropped, which the proof of a follower with default settings shows as left out.
 */
const confirmsPassedOn = (line: PastRun, cursor: PeriodCursor): boolean =>
  line.reason === Reason.Confirmed &&
  spanOfEqual(line).from <= (cursor.at ?? -Infinity) &&
  line.tick <= Math.max(cursor.lastTick, cursor.skipped ?? 0);

/**
 * The stored cursor, with what the ledger has got without it. A ledger is rebuilt from the status, whose last run is Wednesday, and
 * from a version whose cursor stands at Monday. Without this, Thursday would begin on Monday. The next write stores the result.
 */
export function storedCursor(ledger: Ledger): PeriodCursor {
  const { cursor, lastTick, lastLaunched = 0 } = ledger;
  const isCurrent = cursor?.lastTick === lastTick && lastLaunched <= (cursor.at ?? 0);
  return isCurrent ? cursor : afterRecords(cursor ?? { lastTick: 0 }, ledger);
}

/** The cursor after the ledger's lines, its newest Job and its claims. */
export function afterRecords(before: PeriodCursor, ledger: Ledger): PeriodCursor {
  const lines = resultsIn(ledger.past);
  const cursor = movedTo(lines.reduce(afterLine, before), ledger.lastLaunched);
  const claims = ledger.runs.filter(({ manual }) => manual === undefined).map(({ tick }) => tick);
  const { lastTick } = knownUpTo(cursor, Math.max(newestTime(cursor), ...claims));
  return { ...cursor, lastTick: Math.min(lastTick, ledger.lastTick) };
}

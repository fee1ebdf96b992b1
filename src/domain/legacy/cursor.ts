/**
 * Releases up to 0.3.0 have no cursor of periods, and pass a stored one on unchanged. This file reads it from their records, and writes
 * the two fields from which 0.3.0 finds the same period. Pure.
 */
import { runsOfLines } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import { withList } from "../ledger/open-times.ts";
import { afterLine } from "../history/cursor-lines.ts";
import { knownUpTo, movedTo, newestTime, skippedPeriod, withSkip } from "../ledger/cursor.ts";
import type { PeriodCursor } from "../formats/cursor.ts";
import type { OldListFields } from "../formats/legacy-fields.ts";

/** No replica without a cursor has decided a time, or backfilled a skipped one, since the cursor was written. */
function isCurrent(cursor: PeriodCursor, ledger: Ledger): boolean {
  const { lastTick, lastLaunched = 0, openTimes } = ledger;
  const skipped = skippedPeriod(cursor);
  const { tick, previous } = openTimes?.passedOn ?? {};
  const hasSameSkip = !skipped || (skipped.tick === tick && skipped.previous === previous);
  return cursor.lastTick === lastTick && lastLaunched <= (cursor.at ?? 0) && hasSameSkip;
}

/** The stored cursor, with what older releases have decided since. The next write stores the result, so this is read once. */
export function storedCursor(ledger: Ledger): PeriodCursor {
  const { cursor: stored, lastLaunched, lastMissed = 0, openTimes } = ledger;
  if (stored !== undefined && isCurrent(stored, ledger)) return stored;
  const { passedOn } = openTimes ?? {};
  // Release 0.2.0 has only the lines.
  let cursor = runsOfLines(ledger.past?.lines).reduce(afterLine, stored ?? { lastTick: 0 });
  if (passedOn !== undefined) cursor = withSkip(cursor, passedOn);
  // Friday is skipped, and so is the newest missed time. It ends a period only if a backfill has removed `passedOn`.
  if (lastMissed > (passedOn?.tick ?? 0)) cursor = movedTo(cursor, lastMissed);
  cursor = movedTo(cursor, lastLaunched);
  const claims = ledger.runs.filter(({ manual }) => manual === undefined).map(({ tick }) => tick);
  const { lastTick } = knownUpTo(cursor, Math.max(newestTime(cursor), ...claims));
  return { ...cursor, lastTick: Math.min(lastTick, ledger.lastTick) };
}

/** A step has taken the list of open times from a checkpoint or a cluster of 0.3.0, which may have skipped or backfilled a time. */
export function withLearnedSkip(
  cursor: PeriodCursor,
  ledger: Ledger,
  before: Ledger,
): PeriodCursor {
  const [known, learned] = [before.openTimes?.passedOn, ledger.openTimes?.passedOn];
  if (learned === known || ledger.openTimes === undefined) return cursor;
  return learned === undefined ? movedTo(cursor, known?.tick) : withSkip(cursor, learned);
}

/** The ledger with this cursor, also in the form of 0.3.0. */
export function withStoredCursor(ledger: Ledger, cursor: PeriodCursor): Ledger {
  const lastMissed = newestTime(cursor);
  const next = {
    ...ledger,
    cursor,
    ...(lastMissed > (ledger.lastLaunched ?? 0) && { lastMissed }),
  };
  const [stored, passedOn] = [ledger.openTimes?.passedOn, skippedPeriod(cursor)];
  // Once a later run has its period, the skip stays: a change of the list would cost a fleet a write.
  const isTakenBack = stored !== undefined && stored.tick === cursor.at;
  return passedOn !== undefined || isTakenBack ? withList(next, { passedOn }) : next;
}

/** Of the list with the newest skip. A field that is absent is there as undefined. */
export const oldFieldsOf = (
  one: OldListFields,
  other: OldListFields = one,
): { passedOn: OldListFields["passedOn"] } => ({
  passedOn: ((one.passedOn?.tick ?? 0) > (other.passedOn?.tick ?? 0) ? one : other).passedOn,
});

/**
 * Releases up to 0.3.0 have no cursor of periods, and pass a stored one on unchanged
 * (docs/design/scheduling.md#periods-of-older-releases). This file finds the cursor from their records. It also writes
 * `lastMissed` and `openTimes.passedOn`, from which 0.3.0 finds the same period. Pure.
 */
import { runsOfLines } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import { withList } from "../ledger/open-times.ts";
import { afterLine } from "../history/cursor-lines.ts";
import { knownUpTo, movedTo, newestTime, skippedPeriod, withSkip } from "../ledger/cursor.ts";
import type { PeriodCursor } from "../formats/cursor.ts";
import type { OldListFields } from "../formats/legacy-fields.ts";

/** Whether no release up to 0.3.0 has decided a time, or backfilled a skipped one, since the cursor was written. */
function isCurrent(cursor: PeriodCursor, ledger: Ledger): boolean {
  const { lastTick, lastLaunched = 0, openTimes } = ledger;
  const skipped = skippedPeriod(cursor);
  const { tick, previous } = openTimes?.passedOn ?? {};
  const hasSameSkip = !skipped || (skipped.tick === tick && skipped.previous === previous);
  return cursor.lastTick === lastTick && lastLaunched <= (cursor.at ?? 0) && hasSameSkip;
}

/**
 * The stored cursor, with what releases up to 0.3.0 have decided since. The cursor stands at Monday, and 0.3.0 runs Tuesday and
 * Wednesday during a rollback. Without this, Thursday would begin on Monday. The next write stores the result.
 */
export function storedCursor(ledger: Ledger): PeriodCursor {
  const { cursor: stored, lastLaunched, lastMissed = 0, openTimes } = ledger;
  if (stored !== undefined && isCurrent(stored, ledger)) return stored;
  const { passedOn } = openTimes ?? {};
  // Releases up to 0.2.0 write neither `passedOn` nor `lastMissed`, so only the lines show the times that they have missed.
  let cursor = runsOfLines(ledger.past?.lines).reduce(afterLine, stored ?? { lastTick: 0 });
  if (passedOn !== undefined) cursor = withSkip(cursor, passedOn);
  // Release 0.3.0 sets `lastMissed` for a skipped Friday too, whose period belongs to Saturday. So Friday ends a period only if a
  // backfill has removed `passedOn`.
  if (lastMissed > (passedOn?.tick ?? 0)) cursor = movedTo(cursor, lastMissed);
  cursor = movedTo(cursor, lastLaunched);
  const claims = ledger.runs.filter(({ manual }) => manual === undefined).map(({ tick }) => tick);
  const { lastTick } = knownUpTo(cursor, Math.max(newestTime(cursor), ...claims));
  return { ...cursor, lastTick: Math.min(lastTick, ledger.lastTick) };
}

/**
 * The cursor after a step has taken the list of open times from a checkpoint or a cluster of release 0.3.0. A new `passedOn`
 * means that 0.3.0 has skipped that time, and a removed one that it has backfilled the skipped time.
 */
export function withLearnedSkip(
  cursor: PeriodCursor,
  ledger: Ledger,
  before: Ledger,
): PeriodCursor {
  const known = before.openTimes?.passedOn;
  const learned = ledger.openTimes?.passedOn;
  if (learned === known || ledger.openTimes === undefined) return cursor;
  return learned === undefined ? movedTo(cursor, known?.tick) : withSkip(cursor, learned);
}

/**
 * The ledger with this cursor, and with the same facts in the two fields of release 0.3.0. Friday is skipped, and the operator is
 * rolled back. Without `passedOn`, 0.3.0 would not give Friday's period to Saturday.
 */
export function withStoredCursor(ledger: Ledger, cursor: PeriodCursor): Ledger {
  const lastMissed = newestTime(cursor);
  const next = {
    ...ledger,
    cursor,
    ...(lastMissed > (ledger.lastLaunched ?? 0) && { lastMissed }),
  };
  const stored = ledger.openTimes?.passedOn;
  const passedOn = skippedPeriod(cursor);
  // Only a backfill of the skipped time removes `passedOn`. The field stays when a later run gets that period, because a change
  // of the list would cost a fleet a write.
  const isTakenBack = stored !== undefined && stored.tick === cursor.at;
  return passedOn !== undefined || isTakenBack ? withList(next, { passedOn }) : next;
}

/** The field `passedOn` of release 0.3.0, from the list with the newer skip. The result has the key also if its value is undefined. */
export const oldFieldsOf = (
  one: OldListFields,
  other: OldListFields = one,
): { passedOn: OldListFields["passedOn"] } => ({
  passedOn: ((one.passedOn?.tick ?? 0) > (other.passedOn?.tick ?? 0) ? one : other).passedOn,
});

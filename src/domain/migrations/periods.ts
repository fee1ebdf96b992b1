/**
 * This file turns the old fields for periods and open times into present ones, in a ledger and in a checkpoint. Releases up to 0.3.0 have
 * no cursor of periods, and pass a stored one on unchanged. Pure.
 */
import * as v from "valibot";
import { present } from "../../base/present.ts";
import type { PeriodCursor } from "../formats/cursor.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Mark } from "../formats/mark.ts";
import type { OpenTimes } from "../formats/open-times.ts";
import { instant, number, openObject } from "../formats/schema.ts";
import { afterRecords } from "../history/cursor-lines.ts";
import { movedTo, newestTime, skippedPeriod, withSkip } from "../ledger/cursor.ts";
import { withTimesInDoubt } from "../ledger/open-times.ts";

interface OldListFields {
  /** `past.count` of the ledger when the list was last brought up to date. */
  lines?: number;
  /** The newest skipped time, with its period. A backfill of that time removes it. */
  passedOn?: { tick: number; previous: number };
}

export interface OldPeriodFields {
  /** The newest missed or skipped time, ms. */
  lastMissed?: number;
  openTimes?: OldListFields;
}

export const OLD_PERIOD_FIELDS = openObject<OldPeriodFields>()({
  lastMissed: v.optional(number),
  openTimes: v.optional(
    openObject<OldListFields>()({
      lines: v.optional(number),
      passedOn: v.optional(
        openObject<OldListFields["passedOn"]>()({ tick: instant, previous: instant }),
      ),
    }),
  ),
});

function withoutOldFields(old: OpenTimes & OldListFields): OpenTimes {
  const { lines: _, passedOn: __, ...list } = old;
  return list;
}

export function migratePeriods(old: Ledger & OldPeriodFields): Ledger {
  const { lastMissed: _, ...ledger } = old;
  const cursor = cursorOf(old);
  return {
    ...ledger,
    ...(newestTime(cursor) > 0 && { cursor }),
    ...present({ openTimes: old.openTimes && listOf(old.openTimes, old.past?.count ?? 0) }),
  };
}

/** The cursor stands at Monday, and 0.3.0 has run Tuesday and Wednesday during a rollback. Thursday must not begin on Monday. */
function cursorOf(old: Ledger & OldPeriodFields): PeriodCursor {
  const { cursor: stored = { lastTick: 0 }, lastLaunched = 0, lastMissed = 0 } = old;
  const { passedOn } = old.openTimes ?? {};
  const skipped = skippedPeriod(stored);
  const isCurrent =
    stored.lastTick === old.lastTick &&
    lastLaunched <= (stored.at ?? 0) &&
    (!skipped || (skipped.tick === passedOn?.tick && skipped.previous === passedOn.previous));
  if (isCurrent) return stored;
  const cursor = passedOn === undefined ? stored : withSkip(stored, passedOn);
  // Release 0.3.0 sets `lastMissed` for a skipped Friday too, whose period belongs to Saturday. So Friday ends a period only if a
  // backfill has removed `passedOn`. Releases up to 0.2.0 write neither field, so only the lines show their missed times.
  return afterRecords(
    lastMissed > (passedOn?.tick ?? 0) ? movedTo(cursor, lastMissed) : cursor,
    old,
  );
}

/**
 * After a rollback, releases up to 0.2.0 add lines and leave the list alone. One of them may be the repair of an open Saturday. So each
 * open time is in doubt, and the list is complete only from the next write on.
 * @param count of the ledger's lines
 */
function listOf(old: OpenTimes & OldListFields, count: number): OpenTimes {
  const list = withoutOldFields(old);
  if ((old.lines ?? count) === count) return list;
  return withTimesInDoubt(present({ ...list, since: undefined }));
}

export function migratePeriodsOfMark(old: Mark & OldPeriodFields): Mark {
  if (old.openTimes === undefined) return old;
  const { passedOn } = old.openTimes;
  const cursor = old.cursor ?? (passedOn && withSkip({ lastTick: 0 }, passedOn));
  return { ...old, openTimes: withoutOldFields(old.openTimes), ...present({ cursor }) };
}

/**
 * The cursor of a ledger that is moved forward to a checkpoint without one. The backup has Friday as skipped. If a checkpoint of release
 * 0.3.0 has a list without that skip, a backfill has done Friday since, and Saturday must not get its period.
 */
export function cursorAfterOldMark({ cursor }: Ledger, mark: Mark): PeriodCursor | undefined {
  return cursor && mark.openTimes ? movedTo(cursor, skippedPeriod(cursor)?.tick) : cursor;
}

/** The periods and the skips of times that the schedule has still to decide. Pure. */
import type { KnownTimes } from "../../client/facts/coming-times.ts";
import type { Records } from "../../client/facts/records.ts";
import { hasHiddenTimes, writtenTimes } from "../../client/facts/schedule.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import { previousTime } from "../../domain/periods/period.ts";
import { voidSkips } from "../../domain/periods/open-times/skips.ts";

/** Where the period will begin if nobody acts. undefined where a calendar, which only the operator reads, may change that. */
export function comingBegin(records: Records, known: KnownTimes, tick: number): number | undefined {
  if (!known.isSure(tick)) return undefined;
  const before = known.schedule.lastFire(known.from, tick - 1);
  if (before !== null && known.isSkipped(before)) return comingBegin(records, known, before);
  if (before !== null) return known.isSure(before) ? before : undefined;
  const { object: owner, ledger, past } = records;
  const begin = previousTime({ owner, ledger, past, schedule: known.written }, tick);
  const mayBeExcluded = hasHiddenTimes(owner) && (begin ?? 0) > ticksFrom(ledger);
  return mayBeExcluded ? undefined : begin;
}

/** The times of the skips that an edit has made void. */
export const voidSkipTimes = ({ object, ledger }: Records): number[] =>
  voidSkips(ledger, writtenTimes(object)).map(({ tick }) => tick);

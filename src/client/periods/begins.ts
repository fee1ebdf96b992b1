/** Where a period begins for a view that has no record of it. Pure. */
import type { KnownTimes } from "../facts/coming-times.ts";
import type { Records } from "../facts/records.ts";
import { hasHiddenTimes } from "../facts/schedule.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import { periodBySchedule, previousTime } from "../../domain/periods/period.ts";
import type { Schedule } from "../../domain/schedule/schedule.ts";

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

/**
 * For a view that knows only the times of a job's runs. These go before the written schedule, which also has the holidays.
 * @param times oldest first
 */
export const beginAmong = (
  times: readonly number[],
  written: Schedule | undefined,
  tick: number,
): number | undefined =>
  times.findLast((time) => time < tick) ?? (written && periodBySchedule(written, tick).previous);

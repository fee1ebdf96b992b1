/**
 * What the proof can tell of the times of a follower. An edit of its origin does not move its anchor, and its records do not have
 * the origin's old schedule or calendar. So only times that do not fit the present schedule, and its wait, show what it may lack.
 */
import { hasInheritedTimes, isManual } from "../../domain/schedule/spec.ts";
import { hasTime } from "../../domain/ledger/backlog.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import { isScheduled } from "../../domain/ledger/lines.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { endOfLastPeriod } from "../../domain/periods/cursor-record.ts";
import { NO_TIMES } from "../../domain/schedule/schedule.ts";
import type { Records, Span } from "../facts/records.ts";
import { toldTime } from "../facts/moved.ts";
import { isWrittenPeriod, scheduleSpecOf, writtenTimes } from "../facts/schedule.ts";
import type { PeriodRow } from "./row.ts";
import { timesWithin } from "./spans.ts";

/** Up to this time, the job has had another schedule, ms. Of a follower, that is its last time that the present schedule lacks. */
export function oldScheduleUntil(records: Records): number {
  const { object, ledger, past } = records;
  if (!hasInheritedTimes(object.spec) || isManual(scheduleSpecOf(object))) return ledger.anchor;
  const schedule = writtenTimes(object) ?? NO_TIMES;
  const old = past.findLast((line) => isScheduled(line) && !hasTime(schedule, line.tick));
  return Math.max(ledger.anchor, old?.tick ?? 0);
}

/** A follower learns of the times that an edit has dropped only when it gets to them. Until then, only its last period shows the edit. */
export const showsEditOfOrigin = ({ object }: Records, row: PeriodRow): boolean =>
  hasInheritedTimes(object.spec) && !isWrittenPeriod(object, row);

/**
 * Of the times that its origin has missed or dropped together, a follower gets only the last, and its line does not have their number.
 * The 1st and the 16th are dropped by an edit, and a person has skipped the 16th in the follower. Only that skip has the 1st.
 */
export function linesHidingTimes({ object, past }: Records): PastRun[] {
  if (!hasInheritedTimes(object.spec)) return [];
  return past.filter(isScheduled).filter((line, index, all) => {
    const followsGap = (line.previous ?? 0) > (all[index - 1]?.tick ?? Infinity);
    return line.outcome === "Skipped" && (followsGap || !isWrittenPeriod(object, line));
  });
}

/**
 * A follower waits for Sunday, which its origin has missed together with Saturday. Only the origin knows that Saturday was no holiday.
 * @param unnamedFrom the times after this one have no row
 */
export function waitsForTimeOfSpan(
  records: Records,
  row: PeriodRow,
  unnamedFrom: number,
  span: Span,
): boolean {
  if (row.state !== "Waiting" || !hasInheritedTimes(records.object.spec)) return false;
  const schedule = writtenTimes(records.object) ?? NO_TIMES;
  return timesWithin({ from: unnamedFrom, to: row.tick }, schedule, span, 1).length > 0;
}

/**
 * A follower still waits for Monday, and Wednesday was backfilled. Its origin has been edited since, so nothing here names the times
 * that it has to start after Monday. undefined unless it waits for a time before the span.
 */
export function rowOfEarlierWait(records: Records, span: Span): PeriodRow | undefined {
  if (!hasInheritedTimes(records.object.spec)) return undefined;
  const { object, ledger } = records;
  const tick = toldTime(object);
  if (tick <= ticksFrom(ledger) || tick >= span.from) return undefined;
  return { tick, previous: endOfLastPeriod(ledger), state: "Waiting", successes: 0 };
}

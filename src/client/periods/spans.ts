/** Rows for the stored spans whose lines are gone. Each stands for all its scheduled times, because those are not stored. */
import { hasTime } from "../../domain/ledger/backlog.ts";
import { isWordOnSpan } from "../../domain/ledger/lines.ts";
import { isClosed, type Piece } from "../../domain/periods/coverage.ts";
import type { DoneSpans } from "../../domain/formats/done-spans.ts";
import { contains, spanOf, type TimeSpan } from "../../domain/formats/span.ts";
import { NO_TIMES, type Schedule } from "../../domain/schedule/schedule.ts";
import type { Records, Span } from "../facts/records.ts";
import { hasHiddenTimes, timesBeforeEdit, writtenTimes } from "../facts/schedule.ts";
import type { PeriodRow } from "./row.ts";
import { periodBySchedule } from "../../domain/periods/period.ts";

/** undefined if the piece has the line of a time, or no stored span has it. Its state follows in `withCoverage`. */
export function rowOfSpan(piece: Piece, done: DoneSpans): PeriodRow | undefined {
  const { from, to, is, line, timesDone } = piece;
  if (line !== undefined && !isWordOnSpan(line)) return undefined;
  const { succeeded = [], confirmed = [], givenUp = [], unknown = [] } = done;
  const stored = isClosed(piece) ? [...confirmed, ...givenUp, ...succeeded] : unknown;
  const span = stored.find((one) => contains(one, piece));
  const successes = is === "confirmed" ? 0 : timesDone;
  return span && { tick: to, previous: from, state: "Unknown", successes, line, span };
}

/** The newest times of the schedule in both the period and the span. Oldest first. */
export function timesWithin(
  period: TimeSpan,
  schedule: Schedule,
  span: Span,
  most: number,
): number[] {
  const floor = Math.max(0, period.from, span.from - 1);
  const limit = Math.min(period.to, span.to);
  if (limit <= floor) return [];
  // `@every` counts back from the time that ends the period. A time without a period begins 1 ms before itself.
  const stepMs = 1000 * (schedule.intervalSeconds ?? 0);
  const beat = 1000 * Math.ceil(period.to / 1000);
  let tick =
    stepMs > 0
      ? beat - stepMs * Math.ceil((beat - limit) / stepMs)
      : schedule.lastFire(floor, limit);
  const times: number[] = [];
  while (tick !== null && tick > floor && times.length < most) {
    if (hasTime(schedule, tick)) times.push(tick);
    tick = schedule.previous(tick);
  }
  return times.toReversed();
}

/**
 * The last scheduled time of the period up to an instant, or its begin if it has none. undefined if the present schedule cannot tell:
 * it is newer, or only the operator knows the times.
 */
function lastTimeUpTo(records: Records, row: PeriodRow, to: number): number | undefined {
  const period = spanOf(row);
  if (period.to <= to) return period.to;
  // Scheduled times are whole seconds.
  if (to < period.from + 1000) return period.from;
  const { object, ledger } = records;
  const schedule = writtenTimes(object);
  if (schedule === undefined) return undefined;
  const [time = period.from] = timesWithin(period, schedule, { from: period.from, to }, 1);
  // No older schedule has had a time before the first period.
  if (row.isEarly) return time;
  if (hasHiddenTimes(object) || timesBeforeEdit(records)) return undefined;
  return time >= ledger.anchor ? time : undefined;
}

/**
 * The part of the row that has the times of the span; undefined if it has none. It is cut only at times that the job has surely had.
 * So after an edit in June, the proof of March has the whole row from January on.
 */
export function partIn(records: Records, row: PeriodRow, span: Span): PeriodRow | undefined {
  const period = spanOf(row);
  const previous = lastTimeUpTo(records, row, span.from - 1) ?? period.from;
  const tick = lastTimeUpTo(records, row, span.to) ?? period.to;
  return previous < tick ? { ...row, previous, tick } : undefined;
}

/** For a person who names one time of a span. It gets the period that the present schedule gives it. */
export function rowOfTime({ object }: Records, row: PeriodRow, tick: number): PeriodRow {
  return { ...row, ...periodBySchedule(writtenTimes(object) ?? NO_TIMES, tick, spanOf(row)) };
}

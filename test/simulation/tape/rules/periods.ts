/** The one read of a tape. Its periods are the rows of the proof, the runs of a backfill and the times of a dependent job. Pure. */
import type { TimeSpan } from "../../../../src/domain/formats/span.ts";
import { beatsOf } from "./rhythm.ts";
import { beginOf, endOf, type Stretch, type Tape } from "./tape.ts";

export interface Period extends TimeSpan, Stretch {
  date: string;
}

/** The periods that have an instant of the span, oldest first. */
export function* periodsIn(tape: Tape, span: TimeSpan): Generator<Period> {
  for (const [index, stretch] of tape.stretches.entries()) {
    if (stretch.to <= span.from) continue;
    const beats = beatsOf(stretch.rhythm);
    let from = beginOf(tape, index);
    if (!stretch.isOne && from < span.from) from = beats.lastIn(from, span.from) ?? from;
    while (from < stretch.to) {
      if (from >= span.to) return;
      const to = stretch.isOne ? stretch.to : Math.min(stretch.to, beats.after(from));
      yield { ...stretch, from, to, date: stretch.date ?? beats.dateOf(to) };
      from = to;
    }
  }
}

export const periodAt = (tape: Tape, instant: number): Period | undefined =>
  periodsIn(tape, { from: instant - 1, to: instant }).next().value ?? undefined;

/** The newest period that has ended by this instant, and that matches. */
export function lastPeriod(
  tape: Tape,
  instant: number,
  matches: (period: Period) => boolean = hasOwnRun,
): Period | undefined {
  let period = periodAt(tape, Math.min(instant, endOf(tape)));
  while (period !== undefined && period.from > -Infinity) {
    if (period.to <= instant && matches(period)) return period;
    period = periodAt(tape, period.from);
  }
  return undefined;
}

export const hasOwnRun = ({ isPassedOn, from }: Period): boolean => !isPassedOn && from > -Infinity;

/** What a run of this period gets: its own hours, and those that skipped periods have passed on and that lack the same. */
export function spanOfRun(tape: Tape, { from, to, cell }: Period): TimeSpan {
  const isJoined = (one: Stretch | undefined): boolean =>
    one?.isPassedOn === true && one.cell.lacks === cell.lacks;
  let index = tape.stretches.findIndex((one) => one.to >= from);
  let begin = from;
  for (; index > 0 && isJoined(tape.stretches[index]); index--) begin = beginOf(tape, index);
  return { from: begin, to };
}

/** The periods that the schedule has still to start, oldest first. */
export const duePeriods = (tape: Tape): Period[] =>
  tape.stretches.flatMap(({ to, cell, isPassedOn }, index) =>
    cell.lacks === "Due" && !isPassedOn
      ? [...periodsIn(tape, { from: beginOf(tape, index), to })]
      : [],
  );

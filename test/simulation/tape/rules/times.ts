/** Adds cuts at the end of a tape: the times that have come, by a schedule or by the tape of an upstream job. Pure. */
import type { TimeSpan } from "../../../../src/domain/formats/span.ts";
import type { Schedule } from "../../../../src/domain/schedule/index.ts";
import { DONE, DUE, EARLY, withFact, type Cell } from "./cell.ts";
import { lastPeriod, periodAt, periodsIn } from "./periods.ts";
import { beatsOf, rhythmOf } from "./rhythm.ts";
import { endOf, record, withChange, withStretches, type Stretch, type Tape } from "./tape.ts";

/** A period that a source has. */
export type Time = TimeSpan &
  Pick<Stretch, "rhythm" | "isPassedOn" | "isPart" | "date"> & { cell?: Cell };

/** The times of a job in a span, oldest first. */
export type Source = (span: TimeSpan) => Iterable<Time>;

export const ofSchedule = (schedule: Schedule): Source =>
  function* ({ from, to }) {
    let before: number | undefined;
    for (let tick = schedule.next(from); tick !== null && tick <= to; tick = schedule.next(tick)) {
      before ??= schedule.previous(tick) ?? tick - 1;
      yield { from: before, to: tick, rhythm: rhythmOf(schedule, tick) };
      before = tick;
    }
  };

/** A dependent job gets the cuts and the dates of its upstream job, and keeps them whatever becomes of that job. */
export const ofUpstream =
  (upstream: Tape): Source =>
  (span) =>
    periodsIn(upstream, span).filter(({ from, to }) => from > -Infinity && to <= span.to);

/**
 * The tape with each time up to `until`. A paused job writes nothing, so a reader adds them in memory. A write stores them up to the time
 * that it decides, and all of them before the schedule is replaced.
 */
export const withTimes = (tape: Tape, source: Source, until: number): Tape =>
  withCuts(tape, source({ from: Math.max(endOf(tape), tape.anchor), to: until }));

/** @param times after the end of the tape */
export function withCuts(tape: Tape, times: Iterable<Time>): Tape {
  const stretches = [...tape.stretches];
  let served = tape.isByDate ? lastPeriod(tape, Infinity)?.date : undefined;
  for (const { from, to, rhythm, ...time } of times) {
    if (stretches.length === 0) stretches.push({ to: from, cell: EARLY, rhythm, isOne: true });
    const beats = beatsOf(rhythm);
    const { date = beats.dateOf(to), isPassedOn = tape.seconds?.includes(to) || undefined } = time;
    // A program that goes by its date has nothing to do for a second time of that date, so any run of it is a repetition.
    const hasNoWork = tape.isByDate && isPassedOn && date <= (served ?? "");
    if (!isPassedOn) served = date;
    // No dependent job has run a time that its upstream job has surely skipped.
    const isLeftOut = time.isPassedOn && time.cell?.maybe === undefined;
    const isHeld = to <= (tape.unknownUntil ?? 0) && !isLeftOut;
    stretches.push({
      to,
      rhythm,
      cell: hasNoWork ? DONE : isHeld ? withFact(DUE, "MayHaveRun") : DUE,
      isOne: beats.after(stretches.at(-1)?.to ?? from) < to || undefined,
      isPassedOn,
      isPart: time.isPart,
      date: date === beats.dateOf(to) ? undefined : date,
    });
  }
  if (stretches.length === tape.stretches.length) return tape;
  return withWorkAhead(withStretches(tape, stretches), endOf(tape));
}

/** A trigger has billed Saturday at 00:30, when an edit could still have moved 02:00. Now that period has its cut. */
function withWorkAhead(tape: Tape, from: number): Tape {
  let next = tape;
  for (const work of tape.ahead ?? []) {
    const spans =
      typeof work === "string"
        ? periodsIn(tape, { from, to: Infinity }).filter(({ date }) => date === work)
        : [{ from: Math.max(from, work.from), to: work.to }];
    for (const span of spans) if (span.from < span.to) next = record(next, span, "Told");
  }
  const last = periodAt(tape, endOf(tape));
  const isAhead = (work: TimeSpan | string): boolean =>
    typeof work === "string" ? work >= (last?.date ?? "") : work.to > endOf(tape);
  return { ...next, ahead: tape.ahead?.filter(isAhead) };
}

/** A person skips a time that is due, so the next run gets its hours. */
export const withSkip = (tape: Tape, period: TimeSpan): Tape =>
  withChange(tape, period, (one) =>
    one.cell.lacks === "Due" ? { ...one, isPassedOn: true } : one,
  );

/** A backfill of the time before the job's first period gets its cuts from the present source. No earlier one has named any. */
export function withEarlyTimes(tape: Tape, source: Source, from: number): Tape {
  const [first, ...rest] = tape.stretches;
  if (from >= (first?.to ?? Infinity)) return tape;
  const beats = first && beatsOf(first.rhythm);
  // `@every` counts from where it is asked. And the date at which the first period begins has its cut.
  const times = [...source({ from: beats?.lastIn(0, from) ?? from, to: first?.to ?? tape.anchor })];
  const isTaken = ({ to, rhythm }: Time): boolean =>
    first !== undefined &&
    to < first.to &&
    to === times.at(-1)?.to &&
    beatsOf(rhythm).dateOf(to) === beats?.dateOf(first.to);
  const early = withCuts(
    { stretches: [], anchor: 0 },
    times.filter((time) => !isTaken(time)),
  );
  if (early.stretches.length === 0) return tape;
  const remainder = first !== undefined && endOf(early) < first.to ? [first] : [];
  const cut = early.stretches.map((one) => ({ ...one, cell: first?.cell ?? EARLY }));
  return withStretches(tape, [...cut, ...remainder, ...rest]);
}

/** A tape cuts time into periods without gap or overlap. A cut may be added, and never moves. This file has its one write. Pure. */
import type { TimeSpan } from "../../../../src/domain/formats/span.ts";
import { isSameCell, withFact, type Cell, type Fact } from "./cell.ts";
import { beatsOf, isBeat, type Rhythm } from "./rhythm.ts";

/** The periods since the stretch before it. They end at the times of its rhythm, and at `to`. */
export interface Stretch {
  to: number;
  cell: Cell;
  rhythm: Rhythm;
  /** It is one period, although the rhythm has times in it, as after a holiday or an edit. */
  isOne?: true | undefined;
  /** Its periods have no run of their own, because a person has skipped them. The next run has their hours. */
  isPassedOn?: true | undefined;
  /** Its end is no scheduled time. A manual run, or a run of an older release, has had only this part of a period. */
  isPart?: true | undefined;
  /** Only if the rhythm would give it another one. */
  date?: string | undefined;
  /** Of its result, while that is among the newest: see bound.ts. */
  stamp?: Stamp | undefined;
}

export interface Stamp {
  token: number;
  endedAt: number;
}

export interface Tape {
  /** Oldest first. The first one reaches back without end. Empty until the job has a time. */
  stretches: readonly Stretch[];
  /** The schedule has no times up to here but those on the tape. */
  anchor: number;
  /** Coming times that are passed on, because an edit has given them a date which has had its run. */
  seconds?: readonly number[] | undefined;
  /** The program is told only its date, and knows nothing of hours. */
  isByDate?: boolean | undefined;
  /** What manual runs have done of periods that have no cut yet. */
  ahead?: readonly (TimeSpan | string)[] | undefined;
  /** Records are lost, so each time up to here may have run. */
  unknownUntil?: number | undefined;
  /** The newest token whose stamp is gone. */
  forgotten?: number | undefined;
}

/** Where the next period begins; -Infinity before the first time. */
export const endOf = ({ stretches }: Tape): number => stretches.at(-1)?.to ?? -Infinity;

export const beginOf = ({ stretches }: Tape, index: number): number =>
  stretches[index - 1]?.to ?? -Infinity;

/** The tape in which a stretch ends at this instant. If no period has ended there, the part before it goes with the part after it. */
export function withEndAt(tape: Tape, instant: number): Tape {
  const index = tape.stretches.findIndex(({ to }) => to >= instant);
  const stretch = tape.stretches[index];
  if (stretch === undefined || stretch.to === instant || instant === -Infinity) return tape;
  const cut = stretch.isOne
    ? undefined
    : beatsOf(stretch.rhythm).lastIn(beginOf(tape, index), instant);
  const parts: Stretch[] = [
    ...(cut === undefined ? [] : [{ ...stretch, to: cut, isPart: undefined }]),
    ...(cut === instant
      ? []
      : [{ ...stretch, to: instant, isPassedOn: true, isPart: true } as const]),
  ];
  return { ...tape, stretches: tape.stretches.toSpliced(index, 0, ...parts) };
}

export function withChange(tape: Tape, span: TimeSpan, change: (one: Stretch) => Stretch): Tape {
  const { stretches } = withEndAt(withEndAt(tape, span.from), span.to);
  const isInside = ({ to }: Stretch): boolean => span.from < to && to <= span.to;
  return withStretches(
    tape,
    stretches.map((one) => (isInside(one) ? change(one) : one)),
  );
}

export const record = (tape: Tape, span: TimeSpan, fact: Fact, stamp?: Stamp): Tape =>
  withChange(tape, span, (one) => ({
    ...one,
    cell: withFact(one.cell, fact),
    stamp: stamp ?? one.stamp,
  }));

/** A backfill starts a skipped time, which is then a time like any other. */
export const withOwnRun = (tape: Tape, period: TimeSpan): Tape =>
  withChange(tape, period, (one) => (one.isPart ? one : { ...one, isPassedOn: undefined }));

/** Neighbors that say the same become one, so a healthy year is one stretch. */
export function withStretches(tape: Tape, stretches: readonly Stretch[]): Tape {
  const newestFirst: Stretch[] = [];
  for (const stretch of stretches.toReversed()) {
    const next = newestFirst.at(-1);
    const one = next && isStranded(stretch, next) ? asMissed(stretch) : stretch;
    if (next === undefined || !continues(one, next)) newestFirst.push(one);
  }
  return { ...tape, stretches: newestFirst.toReversed() };
}

/** Friday and Saturday are skipped, and a backfill does Saturday. No run will get Friday's hours. */
const isStranded = (one: Stretch, next: Stretch): boolean =>
  one.isPassedOn === true && one.cell.lacks === "Due" && next.cell.lacks !== "Due";

const asMissed = (one: Stretch): Stretch => ({ ...one, cell: withFact(one.cell, "Missed") });

const continues = (one: Stretch, next: Stretch): boolean =>
  [one, next].every(
    ({ isOne, isPart, date, stamp }) => (isOne ?? isPart ?? date ?? stamp) === undefined,
  ) &&
  one.isPassedOn === next.isPassedOn &&
  one.rhythm === next.rhythm &&
  isSameCell(one.cell, next.cell) &&
  isBeat(one.rhythm, one.to);

import { runsOfLines } from "../../domain/formats/past-run.ts";

/** How long runs usually take, seconds. */
export interface Usual {
  readonly least: number;
  /** The median. */
  readonly middle: number;
  readonly most: number;
}

/** A few runs take much shorter or longer than the others, and are not usual. */
const UNUSUAL = 0.1;

/** Older runs say little about today. */
const RECENT = 20;

/** @param taken by the runs that succeeded, the newest last */
export function usualOf(taken: readonly number[]): Usual | undefined {
  const sorted = taken.slice(-RECENT).toSorted((a, b) => a - b);
  const at = (part: number): number => sorted[Math.round((sorted.length - 1) * part)] ?? 0;
  return sorted.length === 0
    ? undefined
    : { least: at(UNUSUAL), middle: at(0.5), most: at(1 - UNUSUAL) };
}

/**
 * How long the runs of a LockedCronJob usually take, seconds: the median of the newest that succeeded.
 * @param lines of its history
 */
export function usualSeconds(lines: readonly string[]): number | undefined {
  const taken = runsOfLines(lines).flatMap(({ outcome, seconds }) =>
    outcome === "Succeeded" ? (seconds ?? []) : [],
  );
  return usualOf(taken)?.middle;
}

import { runsOfLines, type PastRun } from "../../domain/formats/past-run.ts";
import { isOfUnknownWork } from "../../domain/ledger/lines.ts";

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
 * How long the runs took that have succeeded. Those of unknown work count only if the job has no others.
 * @param succeeded the newest last
 */
export function secondsOf(succeeded: readonly Pick<PastRun, "seconds" | "requested">[]): number[] {
  const known = succeeded.filter((run) => !isOfUnknownWork(run));
  return (known.length > 0 ? known : succeeded).flatMap(({ seconds }) => seconds ?? []);
}

/**
 * How long the runs of a LockedCronJob usually take, seconds: the median of the newest that succeeded.
 * @param lines of its history
 */
export const usualSeconds = (lines: readonly string[]): number | undefined =>
  usualOf(secondsOf(runsOfLines(lines).filter(({ outcome }) => outcome === "Succeeded")))?.middle;

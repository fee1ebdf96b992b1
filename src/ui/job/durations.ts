/** How long the runs took, for a chart. */
import { runsOfLines, type PastRun } from "../../domain/formats/past-run.ts";
import { usualSeconds } from "../runs/usual.ts";

const UNITS = [
  { name: "s", seconds: 1 },
  { name: "min", seconds: 60 },
  { name: "h", seconds: 3_600 },
] as const;

type Values = (number | null)[];

interface Durations {
  /** Of the values. */
  readonly unit: string;
  /** Seconds since the epoch; how long the runs took that succeeded, and that did not; the median. */
  readonly data: [at: number[], succeeded: Values, others: Values, usual: Values];
  /** Seconds; undefined if no run has succeeded. */
  readonly usual: number | undefined;
  readonly longest: number;
}

/**
 * undefined if no run has started.
 * @param lines of its history
 */
export function durationsOf(lines: readonly string[]): Durations | undefined {
  const runs = runsOfLines(lines)
    .flatMap(({ seconds, ...run }) => (seconds === undefined ? [] : [{ ...run, seconds }]))
    .toSorted((a, b) => startOf(a) - startOf(b));
  if (runs.length === 0) return undefined;
  const usual = usualSeconds(lines);
  const longest = Math.max(...runs.map(({ seconds }) => seconds));
  // From three of a unit on, so that the axis has several whole numbers.
  const unit = UNITS.findLast((one) => longest >= 3 * one.seconds) ?? UNITS[0];
  const valuesOf = (isGood: boolean): Values =>
    runs.map(({ outcome, seconds }) =>
      (outcome === "Succeeded") === isGood ? seconds / unit.seconds : null,
    );
  return {
    unit: unit.name,
    data: [
      runs.map((run) => startOf(run) / 1_000),
      valuesOf(true),
      valuesOf(false),
      runs.map(() => (usual === undefined ? null : usual / unit.seconds)),
    ],
    usual,
    longest,
  };
}

const startOf = ({ startedAt, tick }: Pick<PastRun, "startedAt" | "tick">): number =>
  startedAt ?? tick;

/** Ranges store scheduled times with their periods, in a form that is short for a regular schedule. This file makes and reads them. Pure. */

export interface RunPeriod {
  /** The scheduled time, ms. */
  tick: number;
  /** Where its period begins, ms. */
  previous?: number | undefined;
}

/** `count` periods of `ms` each, without a gap. The first one ends at `first`. A time without a period has 0 ms. */
export type PeriodRange = [first: number, ms: number, count: number];

const lastIn = ([first, ms, count]: PeriodRange): number => first + ms * (count - 1);

/**
 * The periods as ranges. Periods of the same length without a gap share one.
 * @param periods oldest first
 */
export function toRanges(periods: readonly RunPeriod[]): PeriodRange[] {
  const ranges: PeriodRange[] = [];
  for (const { tick, previous = tick } of periods) {
    const range = ranges.at(-1);
    const continuesRange = range?.[1] === tick - previous && lastIn(range) === previous;
    if (continuesRange) range[2] += 1;
    else ranges.push([tick, tick - previous, 1]);
  }
  return ranges;
}

/** The first period that ends after this instant. */
export function periodAfter(ranges: readonly PeriodRange[], after: number): RunPeriod | undefined {
  const range = ranges.find((one) => lastIn(one) > after);
  if (range === undefined) return undefined;
  const [first, ms] = range;
  const tick = after < first ? first : after - ((after - first) % ms) + ms;
  return ms === 0 ? { tick } : { tick, previous: tick - ms };
}

/** The period of exactly this scheduled time; undefined when the ranges lack it. */
export function periodAt(ranges: readonly PeriodRange[], tick: number): RunPeriod | undefined {
  const period = periodAfter(ranges, tick - 1);
  return period?.tick === tick ? period : undefined;
}

/** All periods of the ranges, oldest first. */
export const periodsIn = (ranges: readonly PeriodRange[]): RunPeriod[] =>
  ranges.flatMap(([first, ms, count]) =>
    Array.from({ length: count }, (_, index) => {
      const tick = first + ms * index;
      return ms === 0 ? { tick } : { tick, previous: tick - ms };
    }),
  );

/** The periods of these times. Each begins where the one before it ends, and `beginOf` tells where the first one begins. */
export const adjacentPeriods = (
  times: readonly number[],
  beginOf: (first: number) => number | undefined,
): RunPeriod[] =>
  times.map((tick, index) => ({ tick, previous: times[index - 1] ?? beginOf(tick) }));

/** How many periods end after this instant. */
export const countAfter = (ranges: readonly PeriodRange[], after: number): number =>
  ranges.reduce((sum, range) => {
    const [first, ms, count] = range;
    if (after < first) return sum + count;
    if (after >= lastIn(range)) return sum;
    return sum + Math.ceil((lastIn(range) - after) / ms);
  }, 0);

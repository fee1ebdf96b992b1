/** Scheduled times of several schedules together, and of a limited period. */
import type { TickSource } from "./tick-source.ts";

/** Ticks of a union are listed before they are counted. So many take some tens of milliseconds. */
const MAX_UNION_COUNT = 10_000;

/**
 * Equal instants are one tick. `@every` cannot be one of several sources, because its ticks depend on `from`. A range has what each source has
 * alone. With robfig/cron, `firstFrom` can find one more at a clock change, when another source has a tick that day.
 */
export function unionOf(sources: readonly TickSource[]): TickSource {
  if (sources.length === 1 && sources[0] !== undefined) return sources[0];
  function firstOnes(from: number, to: number, count: number): number[] {
    const lists = sources.map((source) => source.firstOnes(from, to, count));
    return lists.reduce((a, b) => merge(a, b, count, 1), []);
  }
  return {
    firstFrom(from) {
      const first = Math.min(...sources.map((source) => source.firstFrom(from) ?? Infinity));
      return first === Infinity ? null : first;
    },
    firstOnes,
    lastOnes(from, to, count) {
      const lists = sources.map((source) => source.lastOnes(from, to, count));
      return lists.reduce((a, b) => merge(a, b, count, -1), []);
    },
    countBetween: (from, to, limit) => firstOnes(from, to, Math.min(limit, MAX_UNION_COUNT)).length,
  };
}

/** The first `count` ticks of two lists that ascend, or with step -1 descend. */
function merge(a: readonly number[], b: readonly number[], count: number, step: 1 | -1): number[] {
  const merged: number[] = [];
  let [i, j] = [0, 0];
  while (merged.length < count && (i < a.length || j < b.length)) {
    const x = a[i] ?? step * Infinity;
    const y = b[j] ?? step * Infinity;
    const isX = (y - x) * step >= 0;
    merged.push(isX ? x : y);
    if (isX) i += 1;
    if (!isX || x === y) j += 1;
  }
  return merged;
}

/** Where the chain from `from` continues at `begin`: after its last tick before that. */
export function chainStart(source: TickSource, from: number, begin: number): number {
  const [before] = from < begin ? source.lastOnes(from, begin - 1, 1) : [];
  return before === undefined ? from : before + 1;
}

/**
 * The ticks of a source in [begin, end].
 *
 * @param chained for `@every`, whose ticks depend on `from`. So `from` must not be moved to the beginning of the period.
 */
export function withinWindow(
  source: TickSource,
  begin: number,
  end: number,
  chained: boolean,
): TickSource {
  const start = (from: number): number =>
    chained ? chainStart(source, from, begin) : Math.max(from, begin);

  return {
    firstFrom(from) {
      const tick = source.firstFrom(start(from));
      return tick !== null && tick <= end ? tick : null;
    },
    firstOnes: (from, to, count) => source.firstOnes(start(from), Math.min(to, end), count),
    lastOnes: (from, to, count) => source.lastOnes(start(from), Math.min(to, end), count),
    countBetween: (from, to, limit) => source.countBetween(start(from), Math.min(to, end), limit),
  };
}

/** How many runs take place at once, and when there are many or few. */
import type { Runs } from "../../client/forecast/timeline.ts";
import { MINUTE, type Period } from "./period.ts";
import type { Plan } from "./plan.ts";

export type Bar = Omit<Runs, "firstAt">;

/** Its active runs and the coming ones. */
export const barsOf = ({ active, runs, now }: Plan): Bar[] => [
  ...active.map(({ to }) => ({ from: now, to, count: 1, length: to - now, atOnce: 1 })),
  ...runs,
];

/** A number for each minute. */
export interface Load {
  /** Number of runs at once. */
  readonly most: readonly number[];
  readonly mean: readonly number[];
}

export function loadOf(bars: Iterable<Bar>, { from, to }: Period): Load {
  const length = (to - from) / 1000;
  const changes = new Int32Array(length + 1);
  const secondOf = (ms: number): number =>
    Math.min(length, Math.max(0, Math.floor((ms - from) / 1000)));
  function add(start: number, stop: number, runs: number): void {
    const begin = secondOf(start);
    const end = Math.min(length, Math.max(begin + 1, secondOf(stop)));
    changes[begin] = (changes[begin] ?? 0) + runs;
    changes[end] = (changes[end] ?? 0) - runs;
  }
  for (const bar of bars) {
    // Three steps of a minute each, every 5 minutes, are one run at once.
    const gap = (bar.to - bar.length - bar.from) / (bar.count - 1);
    if (bar.count === 1 || gap <= Math.max(MINUTE / 2, bar.length))
      add(bar.from, bar.to, bar.atOnce);
    else
      for (let i = 0; i < bar.count; i++)
        add(bar.from + i * gap, bar.from + i * gap + bar.length, 1);
  }
  const most: number[] = [];
  const mean: number[] = [];
  let running = 0;
  for (let second = 0; second < length;) {
    let top = 0;
    let sum = 0;
    for (const end = second + 60; second < end; second++) {
      running += changes[second] ?? 0;
      if (running > top) top = running;
      sum += running;
    }
    most.push(top);
    mean.push(sum / 60);
  }
  return { most, mean };
}

/** In minutes since the beginning. */
export interface Stretch {
  readonly from: number;
  readonly to: number;
  /** Average number of runs at once. */
  readonly runs: number;
}

/** The first minute with the most runs at once; undefined if there are no runs. */
export function busiest({ most }: Load): { minute: number; runs: number } | undefined {
  const runs = Math.max(0, ...most);
  return runs === 0 ? undefined : { minute: most.indexOf(runs), runs };
}

export const HALF_HOUR = 30;
/** Of the difference between the busiest and the quietest half hour. Short runs, which are everywhere, must not end a quiet time. */
const TOLERANCE = 0.2;

/**
 * The longest quiet time; undefined if all half hours are the same.
 * @param first the minute in which the first half hour begins
 */
export function quietest({ mean }: Load, first: number): Stretch | undefined {
  const averageOf = (from: number, to: number): number =>
    mean.slice(from, to).reduce((sum, runs) => sum + runs, 0) / (to - from);
  const halves = Array.from({ length: Math.floor((mean.length - first) / HALF_HOUR) }, (_, i) => {
    const from = first + i * HALF_HOUR;
    return { from, runs: averageOf(from, from + HALF_HOUR) };
  });
  const all = halves.map(({ runs }) => runs);
  const [least, top] = [Math.min(...all), Math.max(...all)];
  const found: Stretch[] = [];
  for (const half of halves) {
    if (least === top || half.runs > least + TOLERANCE * (top - least)) continue;
    const from = found.at(-1)?.to === half.from ? (found.pop()?.from ?? half.from) : half.from;
    const to = half.from + HALF_HOUR;
    found.push({ from, to, runs: averageOf(from, to) });
  }
  return found.toSorted((a, b) => b.to - b.from - (a.to - a.from))[0];
}

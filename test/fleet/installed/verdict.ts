/** Whether the runs of a fleet are those of one cluster. It knows only what ran. */

/** Between two scheduled times, ms. */
export const PERIOD_MS = 3_000;

export interface Run {
  readonly cluster: string;
  /** Of the LockedCronJob. */
  readonly name: string;
  readonly tick: number;
  readonly token: number;
  /** When the test saw its pod, monotonic, ms. */
  readonly begin: number;
  /** When the test let its pod end. */
  readonly end: number;
}

const iso = (ms: number): string => new Date(ms).toISOString();
const textOf = ({ name, tick, cluster }: Run): string => `${name} ${iso(tick)} in ${cluster}`;

/** One line for each time between the first and the last run that is lost, ran twice, or has an old token. */
export function timesBroken(runs: readonly Run[]): string[] {
  const ordered = runs.toSorted((a, b) => a.tick - b.tick);
  return ordered.slice(1).flatMap((run, i) => {
    const before = ordered[i]!;
    if (run.tick === before.tick) return `${textOf(run)} also ran in ${before.cluster}`;
    if (run.tick > before.tick + PERIOD_MS) return `times are lost before ${textOf(run)}`;
    return run.token > before.token ? [] : `${textOf(run)} has an old token`;
  });
}

export const overlapsIn = (runs: readonly Run[]): string[] =>
  runs.flatMap((run) =>
    runs
      .filter((other) => other !== run && other.begin <= run.begin && run.begin < other.end)
      .map((other) => `${textOf(run)} began during ${textOf(other)}`),
  );

/** For runs that exclude each other. */
export const brokenIn = (runs: readonly Run[]): string[] => [
  ...timesBroken(runs),
  ...overlapsIn(runs),
];

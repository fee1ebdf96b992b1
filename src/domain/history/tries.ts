/** Which Jobs are tries of one run (spec.retry), and which of them are kept. Pure. */
import { jobName, MAX_RETRY_LIMIT } from "../../api/names.ts";
import { jobOfTry, KUBERNETES_RETRY } from "../ledger/retries.ts";
import { kindOfRun, type RunRecord } from "../ledger/run-kind.ts";

export interface Try {
  /** The Job of try 1, which names the run. */
  readonly first: string;
  readonly number: number;
}

/** By the name of the Job. A run with only one try is left out. */
export type Tries = ReadonlyMap<string, Try>;

export interface JobAndTime extends RunRecord {
  /** The scheduled time, ms. */
  readonly tick?: number | undefined;
}

/**
 * The history has only the names of Jobs. That of a try is a hash of its number and of the first Job, which has the same time.
 * @param name of the LockedCronJob
 * @param runs in any order, also with gaps
 */
export function triesOf(name: string, runs: readonly JobAndTime[]): Tries {
  const tries = new Map<string, Try>();
  const isFurther = (run: JobAndTime): boolean => kindOfRun(run, name) === "retry";
  if (!runs.some(isFurther)) return tries;
  for (const [tick = 0, same] of Map.groupBy(runs, (run) => run.tick)) {
    const jobs = same.flatMap(({ job }) => job ?? []);
    const open = new Set(same.filter(isFurther).map(({ job }) => job));
    const scheduled = [true, false].map((isFine) => jobName(name, tick, isFine));
    const firsts = new Set([...jobs.filter((job) => !open.has(job)), ...scheduled]);
    for (
      let number = 2;
      open.size > 0 && number <= MAX_RETRY_LIMIT + KUBERNETES_RETRY.limit + 1;
      number++
    ) {
      for (const first of firsts) {
        const job = jobOfTry(first, number, tick);
        if (open.delete(job)) tries.set(job, { first, number }).set(first, { first, number: 1 });
      }
    }
  }
  return tries;
}

/** Each kept try is a Job with its pods, or 2 KB of the History. */
const MAX_KEPT_TRIES = 10;

/**
 * The newest Jobs up to the limit, and the other tries of the newest one. Of many tries, the first and the last ones stay.
 * @param jobs oldest first
 */
export function keptJobs<T extends { readonly job: string }>(
  jobs: readonly T[],
  limit: number,
  tries: Tries,
): T[] {
  const newest = jobs.at(-1);
  if (newest === undefined || limit === 0) return [];
  const runOf = ({ job }: T): string => tries.get(job)?.first ?? job;
  const its = jobs.filter((one) => runOf(one) === runOf(newest));
  const kept = new Set([its[0], ...its.slice(1 - MAX_KEPT_TRIES), ...jobs.slice(-limit)]);
  return jobs.filter((one) => kept.has(one));
}

/** "Each alert of a job is a listed problem, and each problem that lasts has an alert." */
import { covers, phasesOfKinds } from "./faults.ts";
import type { Seen, Violation } from "./seen.ts";

/** Longer than a status needs to follow the operator's facts. */
export const SCRAPE_MS = 30_000;
/** An hour, and the few minutes that a run or a rule may add to it. */
export const LASTING_MS = 65 * 60_000;

export interface Shown {
  /** The reasons that the stored object gives a client. */
  problems: string[];
  /** By the operator's own facts. */
  alerts: string[];
}

export interface ScrapedJob extends Shown {
  name: string;
  uid: string;
  after: string[];
  /** A person has suspended it, or a move has done so and holds up no run. Its alert comes after a week. */
  isAtRest?: boolean;
  /** If nothing happens for LASTING_MS. Only of a job that has a problem, whose stored version a replica reports, and whose waits have no earlier end. */
  later?: Shown;
}

export interface Scrape {
  at: number;
  jobs: ScrapedJob[];
}

/** The problems that no alert tells of. A job that waits for a failed one, or for a paused cluster, has the alert of that one. */
function untold(job: ScrapedJob, scrape: Scrape, of: (one: ScrapedJob) => Shown | undefined) {
  function isTold(one: ScrapedJob, path: ScrapedJob[]): boolean {
    const { problems = [], alerts = [] } = of(one) ?? {};
    if (alerts.length > 0 || problems.includes("ClusterPaused")) return true;
    const upstream = scrape.jobs.filter((up) => one.after.includes(up.name) && !path.includes(up));
    return problems.includes("UpstreamFailed") && upstream.some((up) => isTold(up, [...path, up]));
  }
  return job.isAtRest === true || isTold(job, [job]) ? [] : (of(job)?.problems ?? []);
}

/** What is wrong with one job in one scrape, and for how long that may be so. */
function* disagreements(job: ScrapedJob, scrape: Scrape): Iterable<[kind: string, ms: number]> {
  for (const alert of job.problems.length === 0 ? job.alerts : [])
    yield [`the alert ${alert} is no listed problem`, SCRAPE_MS];
  for (const problem of untold(job, scrape, (one) => one))
    yield [`${problem} has lasted without an alert`, LASTING_MS];
  for (const problem of untold(job, scrape, (one) => one.later)) {
    // A follower can show a failure before the status of its upstream job does.
    const lagMs = problem === "UpstreamFailed" ? SCRAPE_MS : 0;
    if (job.problems.includes(problem)) yield [`${problem} would last without an alert`, lagMs];
  }
}

/** While no replica runs, or one cannot read or write the jobs, the status and the scrape may both be old. */
export function alertsMatchProblems({ scrapes = [], faults }: Pick<Seen, "scrapes" | "faults">) {
  const blind = phasesOfKinds(faults, "outage", "apiAway", "oldWatches", "unreliable", "restore");
  const found = new Map<string, Violation>();
  let since = new Map<string, number>();
  for (const scrape of scrapes) {
    const [{ at }, before] = [scrape, since];
    since = new Map();
    for (const job of covers(blind, at) ? [] : scrape.jobs) {
      for (const [kind, ms] of disagreements(job, scrape)) {
        const key = `${job.uid} ${kind}`;
        const from = before.get(key) ?? at;
        since.set(key, from);
        if (at - from >= ms) found.getOrInsert(key, { kind, at, text: job.name });
      }
    }
  }
  return [...found.values()];
}

/** Fixed plans whose requests are counted. */
import type { JobPlan, Plan, Step } from "./plan.ts";

/** After six runs of each job, and after two. */
const [ENDS_MS, BURST_ENDS_MS] = [410_000, 124_000];

function plan(jobs: number, podMs: number, steps: Step[] = [], endsMs = ENDS_MS): Plan {
  const job = (i: number): JobPlan => ({
    name: `report-${i}`,
    every: 60,
    rules: { policy: "Forbid", catchUp: "Latest", onResume: "CatchUp" },
    work: [{ lastsMs: podMs, stopsMs: 1_000, fails: false }],
  });
  const all = Array.from({ length: jobs }, (_, i) => job(i));
  return { seed: 1, replicas: 3, jobs: all, steps, lastsMs: 85_000, endsMs };
}

/** The first replica needs longer for its runs than the next one waits for a single run. */
const SLOW: Step = { do: "lateRequests", at: 59_000, forMs: 10_000, delayMs: 200 };

/** Without an election, each replica that tries a run writes its ledger. */
const NO_REDIS: Step = { do: "redisAway", at: 59_000, forMs: 10_000 };

/** With Queue, a success needs the ends of its pods. */
const queued = ({ jobs, ...rest }: Plan): Plan => ({
  ...rest,
  jobs: jobs.map((job) => ({ ...job, rules: { ...job.rules, policy: "Queue", catchUp: "All" } })),
});

export const COST_ROWS: Record<string, Plan> = {
  "short-runs": plan(1, 6_000),
  "long-runs": plan(1, 25_000),
  "queued-runs": queued(plan(1, 6_000)),
  burst: plan(150, 1_000, [SLOW, NO_REDIS], BURST_ENDS_MS),
  "burst-crash": plan(
    150,
    1_000,
    [SLOW, { do: "kill", at: 60_700, slot: 0, podGoes: true }],
    BURST_ENDS_MS,
  ),
};

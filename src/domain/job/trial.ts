/** The Job of a dry run, which shows whether the API server would accept the Jobs of a LockedCronJob. Pure. */
import { buildJob, type NewJob } from "./build.ts";
import type { Provided } from "./provider.ts";

export function trialJob(owner: Provided, now: number): NewJob {
  const run = {
    tick: now,
    runId: "dry-run",
    jobName: `${owner.metadata.name}-dry-run`,
    token: 0,
    lockKey: "",
    lockValue: "",
    attempts: [],
    why: "",
  };
  const job = buildJob(owner, run, 0, { timestamp: new Date(now).toISOString(), names: [] });
  return owner.provider?.adopt(job) ?? job;
}

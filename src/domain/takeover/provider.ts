/** The CronJob of a reference, as the provider of its LockedCronJob. Pure. */
import type { Provided } from "../job/provider.ts";
import { deadlineAfterSettling } from "./guard.ts";
import { isMadeFrom } from "./foreign-job.ts";
import { ranUntil } from "./hold.ts";
import { asJobOfCronJob } from "./jobs.ts";
import { referenceTrouble, type Reference, type Resolved } from "./reference.ts";

export function resolved(unresolved: Provided, reference: Reference): Resolved {
  const owner: Resolved = { ...unresolved, reference };
  const { cronJob, jobs, external = [] } = reference;
  owner.provider = {
    kind: "CronJob",
    object: cronJob,
    trouble: referenceTrouble(owner),
    isNewerThanStatus: owner.status?.cronJob?.generation !== cronJob?.metadata.generation,
    isTakenOver: reference.holder === owner.metadata.name,
    hasStartedRuns: cronJob !== undefined && ranUntil(owner, cronJob) > 0,
    jobs: [...new Set([...jobs, ...external])],
    isMadeFrom: (job) => isMadeFrom(cronJob, job),
    deadlineOf: (tick, deadline) => deadlineAfterSettling(owner, tick, deadline),
    adopt: (job, now) => asJobOfCronJob(job, owner, now),
  };
  return owner;
}

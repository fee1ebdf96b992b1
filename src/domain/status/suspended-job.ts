/** A run whose Job is suspended is active, and has no pods. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { JobView } from "../job/job.ts";
import type { Run } from "../formats/run.ts";
import { yes, type Verdict } from "./verdict.ts";

/** Adds a suspended Job to the condition Ready. The condition stays true, because the Job may rightly wait in a queue. */
export function withSuspendedJob(
  ready: Verdict,
  runs: readonly Run[],
  jobs: readonly JobView[],
): Verdict {
  const job = jobs.find(
    ({ uid, suspended, deleting }) =>
      suspended === true && !deleting && runs.some(({ jobUID }) => jobUID === uid),
  );
  if (job === undefined) return ready;
  const fact = `Job ${job.name} is suspended, and its run stays active until the Job is resumed or stopped`;
  if (ready.reason === Reason.Scheduled) return yes(Reason.JobSuspended, fact);
  const isSaid = ready.message.includes(`Job ${job.name} is suspended`);
  return isSaid ? ready : { ...ready, message: `${ready.message}. ${fact}` };
}

import type { LockedCronJob } from "../../api/types.ts";
import type { JobView } from "../job/job.ts";
import type { NeededAfter } from "../periods/facts.ts";
import type { Schedule } from "../schedule/index.ts";

/** What is known of the job at the moment when its ledger is made or moved forward. */
export interface RestoreFacts {
  owner: LockedCronJob;
  /** undefined when the schedule is not valid. Then the job has no times. */
  schedule: Schedule | undefined;
  /** Reads the schedule of a ledger. */
  scheduleOf(text: string): Schedule | undefined;
  /** What the dependent jobs need, if the job had this schedule until now. */
  neededAfter?(old: Schedule): NeededAfter;
  /** Read after the ledger. */
  jobs: readonly JobView[];
  now: number;
  replica: string;
}

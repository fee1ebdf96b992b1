/** On the way back, a CronJob that keeps its own template gets lock.atMostSeconds. */
import type { CronJob } from "../../../api/cron-job.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { cronJobs } from "../../cluster/cluster.ts";
import { deadlineToSet } from "../convert/fields.ts";
import { edit } from "./managers.ts";
import { may, type Move, type Step } from "./state.ts";

/** ORDER: before the CronJob starts a run. */
export function keepTimeLimit(given: Move, locked: LockedCronJob, cronJob: CronJob): Step[] {
  const move = { ...given, name: cronJob.metadata.name };
  const activeDeadlineSeconds = deadlineToSet(locked.spec, cronJob.spec.jobTemplate);
  if (activeDeadlineSeconds === undefined) return [];
  return [
    {
      text: `Set activeDeadlineSeconds: ${activeDeadlineSeconds} in the Job template of CronJob ${move.name}, in the place of lock.atMostSeconds.`,
      effect: "give the CronJob the time limit",
      notes: ["Add that to its manifest too, or a deploy may remove it."],
      check: () => may(move, ["patch"], cronJobs),
      act: () =>
        edit(move, cronJobs, { spec: { jobTemplate: { spec: { activeDeadlineSeconds } } } }),
    },
  ];
}

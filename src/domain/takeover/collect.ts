/** The Jobs of a deleted reference, which the operator deletes because their CronJob owns them (docs/design/extensions.md#whose-jobs). Pure. */
import type { JobView } from "../job/job.ts";
import type { TakeoverStep } from "./facts.ts";
import { SETTLE_MS, type HeldCronJob } from "./hold.ts";

/** @returns undefined if no Job is left to delete */
export function collect(
  cronJob: HeldCronJob,
  by: string,
  all: readonly JobView[],
  now: number,
): TakeoverStep | undefined {
  // The name of a new Job keeps the controller from its time, until the controller has seen the status.
  const at = Math.max(...all.map(({ createdAt }) => createdAt)) + SETTLE_MS + 1_000;
  if (now < at) return { do: "nothing", at };
  const jobs = all.filter((job) => !isUnnoticed(cronJob, job));
  return jobs.length === 0 ? undefined : { do: "collect", by, jobs };
}

/**
 * The Job has ended and is still in status.active, so the controller is behind. Without the Job of 02:00, it would start 02:00 again.
 * It looks up a listed Job by its name, so it would then take the old one for active for ever. Its history limit deletes the Job.
 */
const isUnnoticed = ({ status }: HeldCronJob, { uid, outcome }: JobView): boolean =>
  outcome !== undefined && status?.active?.some((one) => one.uid === uid) === true;

/** The Jobs of a deleted reference, which the operator deletes because their CronJob owns them (docs/design/extensions.md#whose-jobs). Pure. */
import type { JobView } from "../job/job.ts";
import type { TakeoverStep } from "./facts.ts";
import { holdIn, SETTLE_MS, type HeldCronJob } from "./hold.ts";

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
  const { handedOver = [] } = cronJob;
  const jobs = all.filter((job) => !handedOver.includes(job.uid) && !isUnnoticed(cronJob, job));
  return jobs.length === 0 ? undefined : { do: "collect", by, jobs };
}

/**
 * The Job has ended and is still in status.active, so the controller is behind. Without the Job of 02:00, it would start 02:00 again.
 * It looks up a listed Job by its name, so it would then take the old one for active for ever. Its history limit deletes the Job.
 */
const isUnnoticed = ({ status }: HeldCronJob, { uid, outcome }: JobView): boolean =>
  outcome !== undefined && status?.active?.some((one) => one.uid === uid) === true;

/**
 * The active Jobs that a hold has left to the CronJob. It is given back at 02:10 with the run of 02:00, and at 02:30 a tool applies an
 * export of 02:05. The old hold in it looks like that of a reference that was deleted with its Jobs.
 * @param before the version of the CronJob that the replica had until now
 */
export function handedOverIn(cronJob: HeldCronJob, before: HeldCronJob | undefined): string[] {
  const active = cronJob.status?.active?.map(({ uid }) => uid) ?? [];
  const hasEnded = holdIn(cronJob)?.uid === "";
  return active.filter((uid) => hasEnded || before?.handedOver?.includes(uid) === true);
}

/** What a Job that the operator has not created says of its CronJob. The operator and the commands share these rules. Pure. */
import {
  INSTANTIATE_ANNOTATION,
  MAX_NAME_LENGTH,
  RUN_ID_ANNOTATION,
  SCHEDULED_TIMESTAMP_ANNOTATION,
  TICK_ANNOTATION,
} from "../../api/names.ts";
import type { Job, OwnerReference } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { clipped } from "../../base/text.ts";
import { viewOf, type JobView } from "../job/job.ts";

/** Some tools mark their Job as manual, and name the CronJob as an owner that is not its controller. */
export function cronJobOwning({ metadata }: Job): OwnerReference | undefined {
  const isManual = metadata.annotations?.[INSTANTIATE_ANNOTATION] === "manual";
  return metadata.ownerReferences?.find(
    ({ apiVersion, kind, controller, name }) =>
      apiVersion === "batch/v1" &&
      kind === "CronJob" &&
      (controller === true || isManual) &&
      name.length <= MAX_NAME_LENGTH,
  );
}

/**
 * The Job with only its CronJob as an owner, and with the scheduled time that the CronJob controller has given it.
 * @param kept what the caller keeps of the Job
 */
export function asJobOfCronJob(job: Job, owner: OwnerReference, kept = job): Job {
  const time = job.metadata.annotations?.[SCHEDULED_TIMESTAMP_ANNOTATION];
  const annotations = present({
    [TICK_ANNOTATION]: owner.controller && time ? clipped(time, 64) : undefined,
    // A run of the operator may have lost its label.
    [RUN_ID_ANNOTATION]: kept.metadata.annotations?.[RUN_ID_ANNOTATION],
  });
  const ownerReferences = [{ ...owner, uid: clipped(owner.uid, 64) }];
  return { ...kept, metadata: { ...kept.metadata, annotations, ownerReferences } };
}

/** Whether a person or a tool has created the Job. It has to come from `asJobOfCronJob`. */
export const isCreatedByOthers = ({ tick, runId }: JobView): boolean =>
  tick === undefined && runId === undefined;

/** Those of the Jobs that people and tools have created from the CronJob of this name. */
export const externalJobsIn = (jobs: readonly Job[], cronJob: string): JobView[] =>
  jobs
    .flatMap((job) => {
      const owner = cronJobOwning(job);
      return owner?.name === cronJob ? viewOf(asJobOfCronJob(job, owner)) : [];
    })
    .filter(isCreatedByOthers);

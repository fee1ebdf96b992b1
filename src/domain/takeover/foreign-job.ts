/** What a Job that the operator has not created says of its CronJob. The operator and the commands share these rules. Pure. */
import {
  MAX_NAME_LENGTH,
  RUN_ID_ANNOTATION,
  SCHEDULED_TIMESTAMP_ANNOTATION,
  TICK_ANNOTATION,
} from "../../api/names.ts";
import type { Job, KubeObject, OwnerReference } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { clipped, parseTime } from "../../base/text.ts";
import { viewOf, type JobView } from "../job/job.ts";
import { isCreatedByOthers } from "../job/provider.ts";

/**
 * Only the uid of an owner is reliable, and `isMadeFrom` checks that. Older versions of k9s and Argo CD leave out `controller`, and
 * those of the Dashboard write `apiVersion: v1` and `kind: cronjob`.
 */
export function cronJobOwning({ metadata }: Job): OwnerReference | undefined {
  const owners = metadata.ownerReferences?.filter(
    ({ kind, name }) => /^cronjob/i.test(kind) && name.length <= MAX_NAME_LENGTH,
  );
  return owners?.find(({ controller }) => controller === true) ?? owners?.[0];
}

/**
 * The scheduled time, if the CronJob controller has created the Job. A person who applies the YAML of Monday's Job under a new name
 * copies that annotation too, so the name must be the controller's as well.
 */
function scheduledTimeIn({ metadata }: Job, owner: OwnerReference): string | undefined {
  const { name, annotations = {} } = metadata;
  const time = clipped(annotations[SCHEDULED_TIMESTAMP_ANNOTATION] ?? "", 64);
  const isControlled =
    owner.apiVersion === "batch/v1" && owner.kind === "CronJob" && owner.controller === true;
  // A run of the operator may have lost its label.
  const hasItsName =
    name === `${owner.name}-${Math.floor(parseTime(time) / 60_000)}` ||
    annotations[RUN_ID_ANNOTATION]?.startsWith(`${name}.`) === true;
  return time !== "" && isControlled && hasItsName ? time : undefined;
}

/**
 * The Job with only its CronJob as an owner, and with the scheduled time that the CronJob controller has given it.
 * @param kept what the caller keeps of the Job
 */
export function asJobOfCronJob(job: Job, owner: OwnerReference, kept = job): Job {
  const annotations = present({
    [TICK_ANNOTATION]: scheduledTimeIn(job, owner),
    [RUN_ID_ANNOTATION]: kept.metadata.annotations?.[RUN_ID_ANNOTATION],
  });
  const ownerReferences = [
    { ...owner, apiVersion: "batch/v1", kind: "CronJob", uid: clipped(owner.uid, 64) },
  ];
  return { ...kept, metadata: { ...kept.metadata, annotations, ownerReferences } };
}

/** Of a Job from `asJobOfCronJob`. Its `ownerUid` is that of the CronJob, also if that is not its controller. */
export const viewOfForeign = (job: Job): JobView => ({
  ...viewOf(job),
  ownerUid: job.metadata.ownerReferences?.[0]?.uid,
});

/** The garbage collector does not know `kind: cronjob`, so such a Job outlives its CronJob. It is no run of the next one of that name. */
export const isMadeFrom = (cronJob: KubeObject | undefined, { ownerUid }: JobView): boolean =>
  cronJob !== undefined && ownerUid === cronJob.metadata.uid;

/** Those of the Jobs that people and tools have created from a CronJob of this name. */
export const externalJobsIn = (jobs: readonly Job[], cronJob: string): JobView[] =>
  jobs
    .flatMap((job) => {
      const owner = cronJobOwning(job);
      return owner?.name === cronJob ? viewOfForeign(asJobOfCronJob(job, owner)) : [];
    })
    .filter(isCreatedByOthers);

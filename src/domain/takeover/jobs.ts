/** The Jobs of a reference belong to its CronJob (docs/design/extensions.md#whose-jobs). Pure. */
import type { CronJob } from "../../api/cron-job.ts";
import {
  CREATE_BEFORE_ANNOTATION,
  INSTANTIATE_ANNOTATION,
  OWNER_UID_ANNOTATION,
  PROBE_ANNOTATION,
  SCHEDULED_TIMESTAMP_ANNOTATION,
} from "../../api/names.ts";
import type { JobTemplate, LockedCronJob, ObjectMeta, OwnerReference } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import type { NewJob } from "../job/build.ts";
import type { JobView } from "../job/job.ts";
import type { Run } from "../formats/run.ts";
import { createBeforeOf } from "./guard.ts";
import { referenceOf, type Resolved } from "./reference.ts";
import { keepsNoHistory, namesCollide } from "./rules.ts";

/** It has no blockOwnerDeletion, for which some clusters demand a right on the finalizers of CronJobs. */
export function controlledBy({ metadata: { name, uid } }: CronJob): OwnerReference {
  return { apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true };
}

/** The metadata that makes a Job a run of `owner` which the CronJob owns. */
export function ownership(
  owner: LockedCronJob,
  cronJob: CronJob,
): Pick<ObjectMeta, "annotations" | "ownerReferences"> {
  return {
    annotations: { [OWNER_UID_ANNOTATION]: owner.metadata.uid },
    ownerReferences: [controlledBy(cronJob)],
  };
}

/**
 * Without a reference, the Job stays as it is.
 * @param now when it is sent; undefined for a dry run
 */
export function asJobOfCronJob(job: NewJob, owner: Resolved, now?: number): NewJob {
  const { cronJob } = referenceOf(owner) ?? {};
  if (cronJob === undefined) return job;
  const { annotations: own, ...owners } = ownership(owner, cronJob);
  const isScheduled = job.metadata.annotations?.[INSTANTIATE_ANNOTATION] === undefined;
  const before = isScheduled && now !== undefined ? createBeforeOf(owner, now) : undefined;
  const annotations = {
    ...job.metadata.annotations,
    ...own,
    ...(before !== undefined && { [CREATE_BEFORE_ANNOTATION]: rfc3339(before) }),
  };
  return { ...job, metadata: { ...job.metadata, ...owners, annotations } };
}

/** For a dry run: a Job as the CronJob controller makes it, which the admission policy refuses if it is in force. */
export function policyProbe(cronJob: CronJob, now: number): NewJob {
  const { name, namespace } = cronJob.metadata;
  const { metadata = {}, spec = {} } = cronJob.spec.jobTemplate ?? ({} as Partial<JobTemplate>);
  const annotations = {
    ...metadata.annotations,
    [SCHEDULED_TIMESTAMP_ANNOTATION]: rfc3339(now),
    [PROBE_ANNOTATION]: "true",
  };
  const ownerReferences = [controlledBy(cronJob)];
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { ...metadata, name: `${name}-dry-run`, namespace, annotations, ownerReferences },
    spec,
  };
}

/** Whether the launch finalizer stays until the end of the run is recorded, because Kubernetes would delete the result first. */
export function keepsResult(owner: Resolved | undefined, job: JobView): boolean {
  const { cronJob } = referenceOf(owner) ?? {};
  if (cronJob === undefined) return job.shortLived === true;
  // The finalizer would keep the pods running after the controller has replaced the Job.
  const isReplaced =
    owner?.spec.cronJobRef?.fallback === true && owner.spec.concurrencyPolicy === "Replace";
  return !isReplaced && (job.shortLived === true || keepsNoHistory(cronJob));
}

/** A Job of the CronJob controller has the name of this run, and stays. So it does what a placeholder would do. */
export function hasNameOfRun(owner: Resolved | undefined, { jobName }: Run): boolean {
  const { cronJob, jobs = [] } = referenceOf(owner) ?? {};
  if (owner === undefined || cronJob === undefined || !namesCollide(owner, cronJob)) return false;
  return jobs.some(({ name, deleting }) => name === jobName && !deleting);
}

/** An extension may give a LockedCronJob the schedule and the template of another object. This is all that the core knows of it. Pure. */
import type { JobTemplate, KubeObject, LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import type { ParseScheduleResult } from "../schedule/index.ts";
import type { NewJob } from "./build.ts";
import type { JobView } from "./job.ts";

export interface Provider {
  kind: string;
  /** undefined: it does not exist, or is not known. */
  object: (KubeObject & { spec: { jobTemplate?: JobTemplate; suspend?: boolean } }) | undefined;
  /** Why the job has no schedule and no template. */
  trouble: Extract<ParseScheduleResult, { ok: false }> | undefined;
  /** The job's status is about another version of the object. */
  isNewerThanStatus: boolean;
  /** The object has started a scheduled run itself. */
  hasStartedRuns: boolean;
  /** The object's own Jobs that have not ended. They count as active runs. */
  activeJobs: readonly JobView[];
  /** Whether the object still has this Job, which a person or a tool has created from it. */
  hasExternalJob(uid: string): boolean;
  /** The last moment at which a run may start, which is later if it had to wait for the provider, ms. */
  deadlineOf(tick: number, deadline: number): number;
  /**
   * Makes the object the owner of a run's Job.
   * @param now when it is sent; undefined for a dry run
   */
  adopt(job: NewJob, now?: number): NewJob;
}

/** With a provider, `spec` has the provider's fields too, and `written` is the spec without them. */
export type Provided = LockedCronJob & { provider?: Provider; written?: LockedCronJobSpec };

export const providerOf = (owner: Provided | undefined): Provider | undefined => owner?.provider;

export const activeJobsOfProvider = ({ provider }: Provided): readonly JobView[] =>
  provider?.activeJobs ?? [];

/** Changes with each edit of the LockedCronJob, and of its provider. */
export function versionOf(owner: Provided | undefined): string {
  const objects = [owner, owner?.provider?.object];
  return objects.map((one) => `${one?.metadata.uid} ${one?.metadata.generation}`).join();
}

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
  /** The job starts the scheduled runs in the object's place. */
  isTakenOver: boolean;
  /** The object has started a scheduled run itself. */
  hasStartedRuns: boolean;
  /** The Jobs that name it as an owner, except the runs of this LockedCronJob. active.ts tells which of them count. */
  jobs: readonly JobView[];
  /** Whether that owner is this very object, and no earlier one of its name. */
  isMadeFrom: (job: JobView) => boolean;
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

/** Whether a person or a tool has created this one of the provider's Jobs. */
export const isCreatedByOthers = ({ tick, runId }: JobView): boolean =>
  tick === undefined && runId === undefined;

/** Changes with each edit of the LockedCronJob, and of its provider. */
export function versionOf(owner: Provided | undefined): string {
  const objects = [owner, owner?.provider?.object];
  return objects.map((one) => `${one?.metadata.uid} ${one?.metadata.generation}`).join();
}

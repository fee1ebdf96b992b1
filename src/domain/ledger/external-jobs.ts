/**
 * An external Job is a manual run that the operator has not created, as from `kubectl create job --from=cronjob/bill`. It has no claim,
 * lock or token, so the ledger keeps it apart from its runs (docs/design/extensions.md#jobs-that-others-create). Pure.
 */
import type { ExternalJob } from "../formats/run.ts";

interface WithExternalJobs {
  externalJobs?: ExternalJob[];
}

/** Each run writes the ledger, so it has to stay small. */
const MAX_EXTERNAL_JOBS = 100;
/** A Job gets its creation time before the admission webhooks see it, so it may appear after a Job that is this much younger, ms. */
const ADMISSION_MS = 60_000;

export const activeExternalJobs = ({ externalJobs = [] }: WithExternalJobs = {}): ExternalJob[] =>
  externalJobs.filter(({ ended }) => ended !== true);

/** The Jobs that are active, or that were created at most ADMISSION_MS before the instant `newest`. */
const stillNeeded = (jobs: readonly ExternalJob[], newest: number): ExternalJob[] =>
  jobs.filter(({ ended, tick }) => ended !== true || tick >= newest - ADMISSION_MS);

/**
 * Whether the ledger lacks this Job, and has room for it. Jobs are added in the order of their creation, and the newest one stays
 * after its end. So Monday's finished Job, which is still in the cluster, is not recorded again once Tuesday's has taken its place.
 */
export function isToAdd(
  { externalJobs = [] }: WithExternalJobs,
  { uid, createdAt }: { uid: string; createdAt: number },
): boolean {
  const isKnown = externalJobs.some(
    (one) => one.uid === uid || createdAt < one.tick - ADMISSION_MS,
  );
  return !isKnown && stillNeeded(externalJobs, createdAt).length < MAX_EXTERNAL_JOBS;
}

/** Adds the Job, or replaces its entry. */
export function withExternalJob<L extends WithExternalJobs>(ledger: L, job: ExternalJob): L {
  const others = (ledger.externalJobs ?? []).filter(({ uid }) => uid !== job.uid);
  return { ...ledger, externalJobs: [...stillNeeded(others, job.tick), job] };
}

/**
 * The CRDs up to release 0.4.0 stored the defaults of api/implied.ts in each LockedCronJob, also in a reference. The operator does
 * not write a spec, so they stay there. Pure.
 */
import { IMPLIED } from "../../api/implied.ts";
import type { LockedCronJob } from "../../api/types.ts";

/**
 * Whether the Forbid of a reference may be such a default. It always came with both history limits, which nobody writes into a
 * reference. The age of the object does not tell, because a restore creates it again.
 */
export const hasStoredDefaults = (spec: LockedCronJob["spec"]): boolean =>
  spec.successfulJobsHistoryLimit === IMPLIED.successfulJobsHistoryLimit &&
  spec.failedJobsHistoryLimit === IMPLIED.failedJobsHistoryLimit;

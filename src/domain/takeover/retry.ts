/** The spec.retry that a CronJob gets when it moves (docs/design/extensions.md#the-retry-of-a-move). Pure. */
import type { LockedCronJobSpec } from "../../api/types.ts";
import { getsNoPodRetries, hasOnePod } from "../job/backoff-limit.ts";
import { namesDate, namesPeriod } from "../ledger/each-time.ts";
import { KUBERNETES_RETRY } from "../ledger/retries.ts";

export type RetrySpec = NonNullable<LockedCronJobSpec["retry"]>;

/** Of a CronJob or a LockedCronJob. The template of a file may lack any field. */
export type Templated = Pick<LockedCronJobSpec, "jobTemplate">;

/** A CronJob with this template gets Kubernetes' six retries, and a LockedCronJob does not. */
export const losesPodRetries = ({ jobTemplate }: Templated): boolean =>
  getsNoPodRetries(jobTemplate?.spec);

/**
 * undefined: the template has its own word on retries, or names its date or period. Saturday's run bills half of the customers, and
 * fails. A retry that nobody has asked for would bill them again, while without one, Saturday stays open until a person has looked.
 */
export function retryOfMove(spec: Templated): RetrySpec | undefined {
  const isDated = namesDate(spec) || namesPeriod(spec);
  return losesPodRetries(spec) && !isDated ? KUBERNETES_RETRY : undefined;
}

/** spec.retry follows such a Job only if none of its pods has finished. */
export const hasSeveralPods = ({ jobTemplate }: Templated): boolean =>
  !hasOnePod(jobTemplate?.spec);

/** What a move tells people of the retries of a CronJob. domain/takeover/retry.ts decides which it gets. */
import type { LockedCronJobSpec } from "../../../api/types.ts";
import { valueAt } from "../../../base/is-record.ts";
import { isKubernetesRetry, KUBERNETES_RETRY } from "../../../domain/ledger/retries.ts";
import {
  hasSeveralPods,
  losesPodRetries,
  retryOfMove,
  type Templated,
} from "../../../domain/takeover/retry.ts";

export interface RetryNote {
  text: string;
  /** A few words for the table of many. */
  brief: string;
  /** The manifest of the LockedCronJob shows all that the note says. */
  isInManifest?: true;
}

export const RETRY_LINE = `retry: { limit: ${KUBERNETES_RETRY.limit}, delaySeconds: ${KUBERNETES_RETRY.delaySeconds} }`;
const SIX = "Kubernetes' six retries";
const NOT_REPEATED = "a run that fails is no longer repeated";

/** The line of a Job template that keeps the retries where spec.retry cannot. */
export function backoffLine({ jobTemplate }: Templated): string {
  const isIndexed = valueAt(jobTemplate, "spec.completionMode") === "Indexed";
  return `${isIndexed ? "backoffLimitPerIndex" : "backoffLimit"}: ${KUBERNETES_RETRY.limit}`;
}

/** For a LockedCronJob that the move creates. undefined: the retries stay as they are. */
export function noteOnNew(cronJob: Templated): RetryNote | undefined {
  if (!losesPodRetries(cronJob)) return undefined;
  if (retryOfMove(cronJob) === undefined) {
    return {
      text: `${NOT_REPEATED}: it loses ${SIX}, and gets no spec.retry, because its template names its date or period. ${toKeep(cronJob)}`,
      brief: `loses ${SIX}, because it names its date or period`,
    };
  }
  const [text, brief] = [`it gets ${RETRY_LINE} in place of ${SIX}`, `writes ${RETRY_LINE}`];
  if (!hasSeveralPods(cronJob)) return { text, brief, isInManifest: true };
  return {
    text: `${text}. But its Job has several pods, and no automatic retry follows once one of them has finished. To keep the retries of each pod, write ${backoffLine(cronJob)} into the Job template, and remove spec.retry`,
    brief: `${brief}, but loses the retries of single pods`,
  };
}

/** For a LockedCronJob that exists, whose spec.retry no move changes. */
export function noteOnExisting(cronJob: Templated, own: LockedCronJobSpec): RetryNote | undefined {
  if (own.retry === undefined) {
    if (!losesPodRetries(cronJob)) return undefined;
    return {
      text: `${NOT_REPEATED}: it loses ${SIX}, and a move adds no spec.retry to a LockedCronJob that exists. ${toKeep(cronJob, own)}`,
      brief: `loses ${SIX}`,
    };
  }
  if (!isKubernetesRetry(own.retry)) return undefined;
  if (retryOfMove(cronJob) !== undefined)
    return hasSeveralPods(cronJob) ? noteOnNew(cronJob) : undefined;
  // It was moved back in May, and the CronJob has got backoffLimit: 0 in June.
  return {
    text: `the LockedCronJob keeps its ${RETRY_LINE}, although the template of the CronJob has its own retry settings, or names its date or period. Remove spec.retry unless you want it`,
    brief: `keeps ${RETRY_LINE}`,
  };
}

function toKeep(cronJob: Templated, { fleet }: LockedCronJobSpec = {}): string {
  const cure =
    fleet !== undefined || hasSeveralPods(cronJob)
      ? `write ${backoffLine(cronJob)} into the Job template`
      : `add ${RETRY_LINE} to the spec of the LockedCronJob`;
  return `If a repetition after an error does no harm, ${cure}`;
}

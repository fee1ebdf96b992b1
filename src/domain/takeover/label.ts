/** The references that the label lockedcron.io/takeover asks for (docs/design/extensions.md#takeovers). Pure. */
import { isToCover, type CronJob } from "../../api/cron-job.ts";
import { TAKEOVER_LABEL } from "../../api/names.ts";
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { isKubernetesRetry } from "../ledger/retries.ts";
import { conditionOf } from "../objects/conditions.ts";
import { ALERT_LABELS, deploysOf } from "../requests/deploys.ts";
import { pausesOf } from "../suspend/suspension.ts";
import type { HeldCronJob } from "./hold.ts";
import { labelledUidOf } from "./reference.ts";
import { isGoingBack } from "./takeover.ts";

export interface LabelFacts {
  cronJob: HeldCronJob;
  /** The LockedCronJobs that name it or have its name, also those that are being deleted. */
  users: readonly LockedCronJob[];
  /** Its namespace has the label with the value `true`. */
  isNamespaceLabelled: boolean;
  now: number;
}

export type LabelStep =
  | { do: "create"; spec: LockedCronJobSpec }
  | { do: "removeRetry"; reference: LockedCronJob }
  /** null removes a label. */
  | { do: "relabel"; reference: LockedCronJob; labels: Record<string, string | null> }
  /** As `lockedcron migrate --back` does. */
  | { do: "giveBack"; reference: LockedCronJob }
  | { do: "delete"; reference: LockedCronJob };

const isAskedFor = (cronJob: CronJob, isNamespaceLabelled: boolean): boolean =>
  isToCover(cronJob) &&
  (isNamespaceLabelled || cronJob.metadata.labels?.[TAKEOVER_LABEL] === "true");

/**
 * The label takes a CronJob over on Monday, and on Tuesday its chart gets `backoffLimit: 0`. No deploy reaches the reference, which
 * would repeat Wednesday's failed run six times. A retry that a person has written stays, also if it has the same values.
 */
const hasOutdatedRetry = (reference: LockedCronJob, cronJob: HeldCronJob): boolean =>
  cronJob.retryOfMove === undefined &&
  isKubernetesRetry(reference.spec.retry) &&
  deploysOf(reference).hasOperatorsRetry === true;

function creation(cronJob: HeldCronJob): LabelStep {
  const spec = {
    cronJobRef: { name: cronJob.metadata.name },
    ...present({ retry: cronJob.retryOfMove }),
  };
  return { do: "create", spec };
}

export function decideLabel({
  cronJob,
  users,
  isNamespaceLabelled,
  now,
}: LabelFacts): LabelStep | undefined {
  const isWanted = isAskedFor(cronJob, isNamespaceLabelled);
  const reference = users.find((one) => labelledUidOf(one) === cronJob.metadata.uid);
  if (reference === undefined)
    return isWanted && users.length === 0 ? creation(cronJob) : undefined;
  if (reference.metadata.deletionTimestamp !== undefined) return undefined;
  if (isGoingBack(reference)) {
    const { reason, observedGeneration } = conditionOf(reference, ConditionType.CronJobTaken) ?? {};
    const isFree = reason === Reason.CronJobGivenBack || reason === Reason.CronJobInUse;
    const isOver = isFree && observedGeneration === reference.metadata.generation;
    return isOver ? { do: "delete", reference } : undefined;
  }
  if (hasOutdatedRetry(reference, cronJob)) return { do: "removeRetry", reference };
  // The CronJob would start the runs that a person has suspended.
  if (!isWanted)
    return pausesOf(reference, now).length > 0 ? undefined : { do: "giveBack", reference };
  const [from = {}, to = {}] = [cronJob.metadata.labels, reference.metadata.labels];
  // No manifest has the reference, so it gets the labels of its alerts from the CronJob, unless a person has set them.
  const { ownLabels = [] } = deploysOf(reference);
  const changed = ALERT_LABELS.filter(
    (name) => from[name] !== to[name] && !ownLabels.includes(name),
  );
  const labels = Object.fromEntries(changed.map((name) => [name, from[name] ?? null]));
  return changed.length > 0 ? { do: "relabel", reference, labels } : undefined;
}

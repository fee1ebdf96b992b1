/** An operator that is older than this program may ignore or cancel what it writes. So the commands and the page change none of its jobs. */
import { Reason } from "../../api/reasons.ts";
import type { Lease, LockedCronJob } from "../../api/types.ts";
import { isOutdated, type Ledger } from "../../domain/formats/ledger.ts";
import { healthOf } from "../../domain/objects/conditions.ts";
import { holdsBack } from "../../domain/replicas/format.ts";
import { Refusal } from "../../domain/requests/change.ts";

/**
 * A ledger is rewritten once all replicas of its operator write today's format, so the stored format tells.
 * @param ledger undefined if the job has none, or the person may not read it
 * @throws Refusal
 */
export function refuseOlderOperator(object: LockedCronJob, ledger: Ledger | undefined): void {
  if (ledger === undefined) return;
  // After a rollback, the operator cannot read the ledger that this program has just read.
  if (isOutdated(ledger) || healthOf(object)?.reason === Reason.LedgerUnreadable)
    throw refusal(`${object.metadata.name}: its operator`);
}

/**
 * The same for a change that may have no LockedCronJob yet.
 * @param working the Leases of the replicas that are at work; undefined if the person may not list them
 * @param namespace of the change; undefined: all
 * @throws Refusal
 */
export function refuseOlderReplicas(
  working: readonly Lease[] | undefined,
  namespace: string | undefined,
): void {
  const namespaces = namespace === undefined ? [] : [namespace];
  if (working?.some((lease) => holdsBack(lease, namespaces))) throw refusal("the operator");
}

const refusal = (who: string): Refusal =>
  new Refusal(
    `${who} is older than this program, so nothing was changed. Upgrade the operator and wait for the end of its rollout, or use the lockedcron of the operator's release`,
  );

/** Which runs wait, and why. The operator says why in status.waiting. */
import { decisionsOf } from "../../api/decisions.ts";
import { Reason } from "../../api/reasons.ts";
import type { WaitingStatus } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { sourceOf } from "../../domain/gates/candidates.ts";
import { openTriggers } from "../../domain/requests/taken.ts";
import { kindOfRun, triggeredJob } from "../../domain/ledger/run-kind.ts";
import { triggersOf, type Trigger } from "../../domain/requests/annotations.ts";
import { conditionOf, healthOf } from "../../domain/objects/conditions.ts";
import { activeIn } from "../advice/fleet.ts";
import type { Seen } from "../facts/records.ts";
import { actionsText, type Cause } from "../advice/actions.ts";
import { actionsFor } from "../advice/table.ts";

/** The triggers whose runs have not begun, in their order. */
export function waitingTriggers({ object, ledger }: Seen): Trigger[] {
  const asked = ledger
    ? openTriggers(object, ledger)
    : triggersOf(object).flatMap((one) => (one.ok ? [one.value] : []));
  return asked.filter(({ id }) => !wasTaken(object, id));
}

/** Whether the status shows that the operator has taken this trigger. It has only the last runs. */
export function wasTaken({ metadata, status }: LockedCronJob, id: string): boolean {
  const name = triggeredJob(metadata.name, id);
  return (
    id === status?.lastTrigger ||
    status?.active?.some((run) => run.name === name) === true ||
    decisionsOf(status).some(({ job }) => job === name)
  );
}

/**
 * The wait of a run. Runs of one source stand in line, so one that is not listed has the wait of the run before it.
 * @param job the name of its Job. Default: the scheduled time that is due
 */
export function waitOf(
  { metadata, status }: LockedCronJob,
  job?: string,
): WaitingStatus | undefined {
  const source = sourceOf(kindOfRun({ job }, metadata.name));
  const waits = status?.waiting?.filter((one) => one.source === source) ?? [];
  return waits.find((one) => one.job === job) ?? waits.at(-1);
}

type Wait = Pick<WaitingStatus, "reason" | "message"> & Partial<WaitingStatus>;

/** As waitOf. What stops all runs is in the conditions. */
export function whyWaiting(object: LockedCronJob, job?: string): Wait | undefined {
  const told = [conditionOf(object, "MutexesAvailable"), healthOf(object)].find(
    (one) => one?.status === "False" || one?.reason === Reason.ClusterPaused,
  );
  const other = activeIn(object);
  const elsewhere =
    other === undefined
      ? undefined
      : { reason: Reason.OtherCluster, message: `cluster ${other} has an active run` };
  return waitOf(object, job) ?? told ?? elsewhere;
}

export const causeOfWait = ({ reason, on, lacks, scheduledTime }: Wait): Cause => ({
  reason,
  on,
  lacks,
  tick: scheduledTime === undefined ? undefined : Date.parse(scheduledTime),
});

/** For the terminal: the message of a wait, and what to do about it. */
export function waitText(object: LockedCronJob, wait: Wait | undefined) {
  return wait && wait.message + actionsText(object, actionsFor(object, causeOfWait(wait)));
}

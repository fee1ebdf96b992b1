/** When a run last succeeded or was missed, for the status, the metrics, the reports and the command line. */
import { decisionsOf } from "../../api/deprecated.ts";
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { conditionOf, statusSince } from "./condition-of.ts";
import type { RunFacts } from "./overdue.ts";
import { parseTime } from "../../base/text.ts";
import { isLostInRestore } from "../restore/review.ts";

type Facts = Pick<RunFacts, "owner" | "ledger" | "jobs">;

/** As a CronJob, it counts Jobs that a person created. When they are gone, only the old status knows of them. 0: never. */
export function lastSuccessOf({ owner, ledger, jobs }: Facts): number {
  const its = jobs.filter(
    ({ ownerUid, outcome }) => ownerUid === owner.metadata.uid && outcome === "Complete",
  );
  const told = parseTime(owner.status?.lastSuccessfulTime);
  return Math.max(ledger?.lastSuccess ?? 0, told, ...its.map((job) => job.finishedAt ?? 0));
}

/**
 * In a fleet: the newest run started in another cluster, and how it ended is not known here. An operator that writes
 * `status.fleet` knows the results of all clusters.
 */
export function endsElsewhere({ spec, status = {} }: LockedCronJob): boolean {
  if (status.fleet !== undefined) return false;
  const { lastScheduleTime, lastFailureTime } = status;
  const isHere = decisionsOf(status).some(
    ({ decision, scheduledTime }) => decision === "Launched" && scheduledTime === lastScheduleTime,
  );
  const isOpen = parseTime(lastFailureTime) < parseTime(lastScheduleTime);
  return spec.fleet !== undefined && isOpen && !isHere;
}

/** People wanted these runs to be skipped. */
const WANTED: readonly string[] = [
  Reason.JobAlreadyActive,
  Reason.Backfill,
  Reason.ScheduleChanged,
  Reason.StopRequested,
];

/** When a run was missed that a person wanted; undefined when a later run has started, or any has succeeded since. */
export function missedAt(owner: LockedCronJob): number | undefined {
  // A later run is in another cluster.
  if (conditionOf(owner, ConditionType.Ready)?.reason === Reason.OtherCluster) return undefined;
  const { lastScheduleTime, lastSuccessfulTime } = owner.status ?? {};
  const missed = decisionsOf(owner.status).findLast(
    ({ decision, reason }) =>
      decision === "Missed" && !WANTED.includes(reason) && !isLostInRestore(reason),
  );
  if (missed === undefined) return undefined;
  const at = Date.parse(missed.time);
  const from = Math.max(parseTime(lastScheduleTime), resumedAt(owner));
  const isOpen = Date.parse(missed.scheduledTime) > from;
  return isOpen && at > parseTime(lastSuccessfulTime) ? at : undefined;
}

/** When it was created or last resumed. Earlier runs were not wanted. Infinity while it is suspended. */
export const resumedAt = (owner: LockedCronJob): number =>
  statusSince(owner, ConditionType.Suspended, "False") ?? Infinity;

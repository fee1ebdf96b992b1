/**
 * What the commands and the page say of the other clusters of a fleet. They see one cluster, so each speaks for the fleet, or names
 * the cluster to ask. Outside a fleet, there is nothing to say.
 */
import { isUnlimited } from "../../domain/ledger/ledger.ts";
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { Condition, LockedCronJob } from "../../api/types.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { fleetCommand } from "../text/reader.ts";
import { actionsText } from "./actions.ts";
import { actionsFor } from "./table.ts";

/** Why no run ever starts, if it has `spec.fleet` in a cluster that is in no fleet. */
export function noFleet(object: LockedCronJob): string | undefined {
  const ready = conditionOf(object, ConditionType.Ready);
  return object.spec.fleet !== undefined && ready?.reason === Reason.NoFleet
    ? ready.message
    : undefined;
}

export const isInFleet = (object: LockedCronJob): boolean =>
  object.spec.fleet !== undefined && noFleet(object) === undefined;

const fleetOf = (object: LockedCronJob) => (isInFleet(object) ? object.status?.fleet : undefined);

/** In what the clusters differ, or what is wrong with their names. */
export function disagreement(object: LockedCronJob): Condition | undefined {
  const condition = conditionOf(object, ConditionType.FleetInSync);
  return isInFleet(object) && condition?.status === "False" ? condition : undefined;
}

/** The cluster that runs it without `spec.fleet`, in place of the fleet. It has the turn all the time. */
export function outsider(object: LockedCronJob): string | undefined {
  const { standsBack: why, turn } = fleetOf(object) ?? {};
  return why === Reason.RunsOutsideFleet ? turn : undefined;
}

/** The other cluster that starts a run now, or has an active one. */
export const activeIn = (object: LockedCronJob): string | undefined =>
  outsider(object) === undefined ? fleetOf(object)?.turn : undefined;

/** The cluster that has the turn gives no sign of life. The message has the way out. */
export function silence(object: LockedCronJob): string | undefined {
  const ready = conditionOf(object, ConditionType.Ready);
  return ready?.reason === Reason.ClusterSilent ? ready.message : undefined;
}

/** The other cluster in which the newest scheduled run started. */
export function lastIn(object: LockedCronJob): string | undefined {
  const [fleet, last] = [fleetOf(object), object.status?.lastCluster];
  return fleet !== undefined && fleet.cluster !== last ? last : undefined;
}

/** The cluster that runs this trigger in place of this one. */
export function passedTo(object: LockedCronJob, id: string | undefined): string | undefined {
  const { trigger, cluster } = fleetOf(object)?.passedOn ?? {};
  return trigger === id ? cluster : undefined;
}

/** The other clusters that are known to start its runs. */
export function runners(object: LockedCronJob): string[] {
  return [
    ...new Set([...(fleetOf(object)?.active ?? []), outsider(object) ?? []].flat()),
  ].toSorted();
}

/** Other clusters start its runs, or it is not known whether they do. */
export const goesOnElsewhere = (object: LockedCronJob): boolean =>
  isInFleet(object) && (fleetOf(object) === undefined || runners(object).length > 0);

export const isDrained = (object: LockedCronJob): boolean => fleetOf(object)?.drained === true;

/** Why the times of this cluster start no runs here, although it is not suspended. */
export function standsBack(object: LockedCronJob): string | undefined {
  const other = outsider(object);
  if (other !== undefined) return `cluster ${other} runs it without spec.fleet`;
  if (isDrained(object)) return "it is drained";
  return fleetOf(object)?.standsBack === Reason.ScheduleDiffers
    ? "another cluster has the schedule that counts"
    : undefined;
}

/** `cluster a`, or `clusters a, b and c`. */
export function clustersText(names: readonly string[]): string {
  if (names.length === 1) return `cluster ${names.join()}`;
  return `clusters ${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}

/** Stands behind "no run" and the like. */
export const here = (object: LockedCronJob): string =>
  isInFleet(object) ? " in this cluster" : "";

/** A context of the kubeconfig may have another name than its cluster. */
export const askThere = (cluster: string): string =>
  `Repeat the command with --context for cluster ${cluster}`;

/** What happens to its runs while this cluster starts none. */
export function withoutUs(object: LockedCronJob): string | undefined {
  if (!isInFleet(object)) return undefined;
  const others = runners(object);
  if (others.length > 0) {
    return `${clustersText(others)} of the fleet still ${others.length === 1 ? "runs" : "run"} it`;
  }
  return fleetOf(object) === undefined
    ? "other clusters of the fleet may still run it"
    : "no other cluster of the fleet is known to run it";
}

/** After people have stopped these in one cluster; undefined when no other cluster goes on. */
export function stillRunning(objects: readonly LockedCronJob[]): string | undefined {
  const going = objects.filter(goesOnElsewhere);
  if (going.length === 0) return undefined;
  const names = [...new Set(going.flatMap(runners))].toSorted();
  const where = names.length === 0 ? "other clusters" : clustersText(names);
  const which =
    objects.length === 1
      ? `LockedCronJob ${going[0]?.metadata.name} continues`
      : `${going.length} of ${objects.length} LockedCronJobs ${going.length === 1 ? "continues" : "continue"}`;
  return `Only this cluster stops. ${which} in ${where} of the fleet.`;
}

/** The other clusters that have it, and start no scheduled runs. */
export function offIn(object: LockedCronJob): string | undefined {
  const inactive = fleetOf(object)?.inactive?.filter((name) => name !== outsider(object)) ?? [];
  return inactive.length === 0 ? undefined : `no scheduled run starts in ${clustersText(inactive)}`;
}

/** Which clusters have it. */
export function membersText(object: LockedCronJob): string | undefined {
  const fleet = fleetOf(object);
  if (fleet === undefined) return undefined;
  const others = runners(object);
  const on = others.length === 0 ? undefined : `runs may start in ${clustersText(others)}`;
  const known = [on, offIn(object)].filter(Boolean).join("; ");
  return `this is cluster ${fleet.cluster}${isDrained(object) ? ", which is drained" : ""}; ${known || "no other cluster is known to have it"}`;
}

/** Where the newest run is, if another cluster has it. */
export function newestRun(object: LockedCronJob): { cluster: string; text: string } | undefined {
  const [outside, active, last] = [outsider(object), activeIn(object), lastIn(object)];
  if (outside !== undefined) {
    return { cluster: outside, text: `Cluster ${outside} runs it without spec.fleet` };
  }
  const does = silence(object) === undefined ? "runs it now" : "has the newest run, and is silent";
  if (active !== undefined) return { cluster: active, text: `Cluster ${active} ${does}` };
  return last === undefined
    ? undefined
    : { cluster: last, text: `The newest scheduled run started in cluster ${last}` };
}

/** For a list of runs, or a run that is not in it. */
export function otherRuns(object: LockedCronJob): string | undefined {
  if (!isInFleet(object)) return undefined;
  const newest = newestRun(object);
  return newest === undefined
    ? "Each cluster of the fleet has only its own runs. For another one, add --context"
    : `Each cluster of the fleet has only its own runs. ${newest.text}. ${askThere(newest.cluster)}`;
}

/** Why a run that people ask for does not start here yet. */
export function waitsForTurn(object: LockedCronJob): string | undefined {
  const [outside, active] = [outsider(object), activeIn(object)];
  if (isDrained(object)) {
    return `It waits, because this cluster is drained. To end that: ${fleetCommand("undrain", fleetOf(object)?.cluster ?? "")}`;
  }
  if (silence(object) !== undefined) {
    const actions = actionsFor(object, { reason: Reason.ClusterSilent });
    return `It waits: ${silence(object)}${actionsText(object, actions)}`;
  }
  if (outside !== undefined) {
    return `It waits while cluster ${outside} runs this LockedCronJob without spec.fleet.`;
  }
  // With Allow, a turn takes only a moment.
  return active === undefined || isUnlimited(object.spec)
    ? undefined
    : `It starts when the run in cluster ${active} has ended.`;
}

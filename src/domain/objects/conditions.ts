/** These functions read the conditions in the status of an object. */
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { Condition, LockedCronJob } from "../../api/types.ts";

/** The condition of this type in the status of an object. */
export function conditionOf<C extends { type: string }>(
  { status }: { status?: { conditions?: readonly C[] } },
  type: string,
): C | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}

type WithConditions = { status?: { conditions?: readonly Condition[] } };

/** The condition Degraded, if it says that Redis refuses the checkpoint. That holds up no run, so Ready does not repeat it. */
export function checkpointRefusalOf(object: WithConditions): Condition | undefined {
  const degraded = conditionOf(object, ConditionType.Degraded);
  return degraded?.reason === Reason.CheckpointRefused ? degraded : undefined;
}

/** Whether runs start as they should, and why not: the condition Ready, but false during any trouble of the runs. */
export function healthOf(object: WithConditions = {}): Condition | undefined {
  const ready = conditionOf(object, ConditionType.Ready);
  const degraded = conditionOf(object, ConditionType.Degraded);
  const isInTrouble = degraded !== undefined && checkpointRefusalOf(object) === undefined;
  return isInTrouble && ready !== undefined
    ? { ...ready, status: "False", lastTransitionTime: degraded.lastTransitionTime }
    : ready;
}

/** Since when a condition has this status, ms; undefined when it has another one. */
export function statusSince(
  owner: LockedCronJob,
  type: string,
  status: "True" | "False",
): number | undefined {
  const condition = conditionOf(owner, type);
  return condition?.status === status ? Date.parse(condition.lastTransitionTime) : undefined;
}

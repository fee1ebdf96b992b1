/**
 * The kubelet sends SIGTERM without deleting the pod when a probe or a hook fails, or the pod's sandbox dies. If the program then
 * exits with 0, its pod has succeeded. This file finds the traces of such a stop. Pure.
 */
import type { DetailedPod } from "../../api/pod.ts";
import type { ContainerStatus, Event } from "../../api/types.ts";
import { valueAt } from "../../base/is-record.ts";
import { parseTime } from "../../base/text.ts";
import { conditionOf } from "../objects/conditions.ts";

const STOPPING_FIELDS = ["livenessProbe", "startupProbe", "lifecycle.postStart"];

export const isStoppable = (container: object): boolean =>
  STOPPING_FIELDS.some((field) => valueAt(container, field) !== undefined);

/** The time in which a stop of this container may have cut the work short. Like an event, it has whole seconds by the node's clock, ms. */
export interface LastStart {
  container: string;
  from: number;
  to: number;
  /** The start before it has ended in the second `from`. */
  followsAtOnce: boolean;
}

/** A probe that ends a proxy as soon as the program has left a file cuts nothing short. So only a stop before that second counts. */
export function lastStartsOf(
  statuses: readonly (ContainerStatus | undefined)[],
  main: ContainerStatus | undefined,
): LastStart[] {
  const endedAt = parseTime(main?.state?.terminated?.finishedAt) || Infinity;
  return statuses
    .filter((status) => status !== undefined)
    .map((status) => {
      const from = parseTime(status.state?.terminated?.startedAt);
      const before = status.lastState?.terminated;
      return {
        container: status.name,
        from,
        to: status === main ? endedAt : endedAt - 1,
        followsAtOnce: before !== undefined && parseTime(before.finishedAt) === from,
      };
    });
}

/** @param event a `Killing` event of the pod. Its words differ by cause and by version */
export function isStopOf(start: LastStart, event: Event): boolean {
  const { involvedObject, lastTimestamp, count = 1 } = event;
  if (involvedObject.fieldPath !== `spec.containers{${start.container}}`) return false;
  if (!lastTimestamp) return true;
  const at = Date.parse(lastTimestamp);
  // With OnFailure, a stop at 02:00:10.2 is followed by a start at 02:00:10.9, which then does the work.
  const isOfStartBefore = start.followsAtOnce && at === start.from && count === 1;
  return start.from <= at && at <= start.to && !isOfStartBefore;
}

export type Sandbox = "ready" | "dead";

/**
 * `dead`: it has ended before the program. undefined: this version does not tell, because each sandbox ends after its containers, and
 * the times have whole seconds.
 */
export function sandboxOf(
  { status = {} }: DetailedPod,
  main: ContainerStatus | undefined,
): Sandbox | undefined {
  const condition = conditionOf({ status }, "PodReadyToStartContainers");
  if (condition === undefined) return undefined;
  if (condition.status === "True") return "ready";
  const { running, terminated } = main?.state ?? {};
  const at = parseTime(condition.lastTransitionTime);
  const isBeforeEnd =
    parseTime(terminated?.startedAt) < at && at < parseTime(terminated?.finishedAt);
  return running !== undefined || isBeforeEnd ? "dead" : undefined;
}

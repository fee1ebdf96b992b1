/** The objects of other schedulers, which people hand to `convert` and `lint`. */
import { KIND } from "../../api/names.ts";
import { valueAt } from "../../base/is-record.ts";

/** The kind of an object that has a schedule, and is neither a CronJob nor a LockedCronJob. */
export function otherScheduledKind(object: Record<string, unknown>): string | undefined {
  const { kind } = object;
  if (typeof kind !== "string" || kind === "CronJob" || kind === KIND) return undefined;
  return (valueAt(object, "spec.schedule") ?? valueAt(object, "spec.schedules")) ? kind : undefined;
}

export const REWRITE = `To move it, write a ${KIND} with its schedule, and its work as the jobTemplate`;

/** Whether people have ended a job's schedule on purpose. Pure. */
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { conditionOf } from "./conditions.ts";

/**
 * By the status: spec.notAfter leaves no further run, of this job or of the one that it has its times from.
 * Ready may have more important news, such as a suspension, so ScheduleValid counts too.
 */
export const isRetired = (object: Pick<LockedCronJob, "spec" | "status">): boolean =>
  [ConditionType.ScheduleValid, ConditionType.Ready].some((type) => {
    const reason = conditionOf(object, type)?.reason;
    const hasEnded = reason === Reason.NeverFires && object.spec.notAfter !== undefined;
    return hasEnded || reason === Reason.UpstreamRetired;
  });

/** When the run of a scheduled time is due, as far as a client can know it. */
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import type { Schedule } from "../../domain/schedule/index.ts";
import { hasHiddenMoves, movedTimeOf } from "./moved.ts";
import { hasHiddenTimes, writtenTimes } from "./schedule.ts";

/** Only the operator knows each of its times, and when it is due. */
export const isHidden = (object: LockedCronJob): boolean =>
  hasHiddenTimes(object) || hasHiddenMoves(object);

/** undefined if the schedule is not valid, or only the operator knows each time. */
export const exactTimes = (object: LockedCronJob): Schedule | undefined =>
  isHidden(object) ? undefined : writtenTimes(object);

/** spec.businessDays and spec.jitterSeconds may move it. */
export const dueAtOf = (object: LockedCronJob, tick: number): number =>
  exactTimes(object)?.dueAt(tick) ?? (parseTime(movedTimeOf(object, tick)) || tick);

/** What a move from or to CronJob leaves behind: its direction, and the time that it has handed over. */
import { DONE_UNTIL_ANNOTATION, MOVED_BACK_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { isManual } from "../schedule/spec.ts";
import { markIn, UNMARKED, type Marked } from "../objects/move-mark.ts";

/** What the way back leaves on a copy. */
export const MOVED_BACK = { ...UNMARKED, [MOVED_BACK_ANNOTATION]: "true" };

/** A copy whose last move went back to its CronJob, or is on that way. A later move to it has the other mark. */
export function isMovedBack({ metadata, spec }: LockedCronJob): boolean {
  const { [DONE_UNTIL_ANNOTATION]: mark, [MOVED_BACK_ANNOTATION]: back } =
    metadata.annotations ?? {};
  if (spec.cronJobRef !== undefined) return false;
  return mark === undefined ? back !== undefined : mark === "back";
}

/**
 * Whether it leaves the runs to an active CronJob of its name: it was moved back, or it has started no scheduled run yet, and no move
 * has handed the runs over. The runs of a predecessor do not count, because that may be a takeover that was given back.
 */
export function givesWay(object: LockedCronJob): boolean {
  const { metadata, spec, status } = object;
  if (isMovedBack(object)) return true;
  if (spec.cronJobRef !== undefined || isManual(spec) || doneUntilOf(object) > 0) return false;
  // Both are in UTC, and this is asked at each read of a job.
  const last = status?.lastScheduleTime;
  return last === undefined || last < (metadata.creationTimestamp ?? "");
}

/** A takeover that is given back, or a copy that is moved back. */
export const isOnWayBack = (object: LockedCronJob): boolean =>
  markIn(object) === "back" || isMovedBack(object);

/** The last time of the CronJob that a move has handed over, ms; 0 unless a move to it has ended, and none back has begun. */
export const doneUntilOf = ({ metadata }: Marked): number =>
  parseTime(metadata.annotations?.[DONE_UNTIL_ANNOTATION]);

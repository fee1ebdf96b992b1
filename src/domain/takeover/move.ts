/** What a move from or to CronJob leaves behind: its direction, and the time that it has handed over. */
import { DONE_UNTIL_ANNOTATION, MOVED_BACK_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { markIn, type Marked } from "../objects/move-mark.ts";

/** A copy whose last move went back to its CronJob, or is on that way. A later move to it has the other mark. */
export function isMovedBack({ metadata, spec }: LockedCronJob): boolean {
  const { [DONE_UNTIL_ANNOTATION]: mark, [MOVED_BACK_ANNOTATION]: back } =
    metadata.annotations ?? {};
  if (spec.cronJobRef !== undefined) return false;
  return mark === undefined ? back !== undefined : mark === "back";
}

/** A takeover that is given back, or a copy that is moved back. */
export const isOnWayBack = (object: LockedCronJob): boolean =>
  markIn(object) === "back" || isMovedBack(object);

/** The last time of the CronJob that a move has handed over, ms; 0 unless a move to it has ended, and none back has begun. */
export const doneUntilOf = ({ metadata }: Marked): number =>
  parseTime(metadata.annotations?.[DONE_UNTIL_ANNOTATION]);

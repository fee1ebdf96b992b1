/** The mark of a move from or to CronJob: its direction while it is under way, and then the time that it has handed over. */
import { DONE_UNTIL_ANNOTATION, MOVED_BACK_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob, ObjectMeta } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";

interface Marked {
  metadata: Partial<ObjectMeta>;
}

export type Direction = "over" | "back";

/** Both objects have this mark during a move: neither of them starts runs, though the job was not suspended before. */
export const markOf = (direction: Direction) => ({ [DONE_UNTIL_ANNOTATION]: direction });

export function markIn(object: Marked | undefined): Direction | undefined {
  const mark = object?.metadata.annotations?.[DONE_UNTIL_ANNOTATION];
  return mark === "over" || mark === "back" ? mark : undefined;
}

export const isUnderWay = (object: Marked | undefined): boolean => markIn(object) !== undefined;

/** A copy whose last move went back to its CronJob, or is on that way. A later move to it has the other mark. */
export function isMovedBack({ metadata, spec }: LockedCronJob): boolean {
  const { [DONE_UNTIL_ANNOTATION]: mark, [MOVED_BACK_ANNOTATION]: back } =
    metadata.annotations ?? {};
  if (spec.cronJobRef !== undefined) return false;
  return mark === undefined ? back !== undefined : mark === "back";
}

/** The last time of the CronJob that a move has handed over, ms; 0 unless a move to it has ended, and none back has begun. */
export const doneUntilOf = ({ metadata }: Marked): number =>
  parseTime(metadata.annotations?.[DONE_UNTIL_ANNOTATION]);

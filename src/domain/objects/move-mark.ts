/** The mark of a move from or to CronJob, while that is under way. */
import { DONE_UNTIL_ANNOTATION } from "../../api/names.ts";
import type { ObjectMeta } from "../../api/types.ts";

export interface Marked {
  metadata: Partial<ObjectMeta>;
}

export type Direction = "over" | "back";

/** Both objects have this mark during a move: neither of them starts runs, though the job was not suspended before. */
export const markOf = (direction: Direction) => ({ [DONE_UNTIL_ANNOTATION]: direction });

/** The merge patch of annotations that removes the mark. */
export const UNMARKED = { [DONE_UNTIL_ANNOTATION]: null };

export function markIn(object: Marked | undefined): Direction | undefined {
  const mark = object?.metadata.annotations?.[DONE_UNTIL_ANNOTATION];
  return mark === "over" || mark === "back" ? mark : undefined;
}

export const isUnderWay = (object: Marked | undefined): boolean => markIn(object) !== undefined;

/** The mark of a move from or to CronJob that has begun and not ended. */
import { commandFor } from "../../api/commands.ts";
import { DONE_UNTIL_ANNOTATION, TAKEOVER_LABEL } from "../../api/names.ts";
import type { ObjectMeta } from "../../api/types.ts";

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

/** What to say of such an object. */
export function underWay({ metadata }: Marked): string {
  if (metadata.ownerReferences?.some(({ kind }) => kind === "CronJob") === true) {
    return `the label ${TAKEOVER_LABEL} no longer applies, so the operator starts no run. It gives the CronJob back, and deletes this reference. To stop the runs, suspend the CronJob`;
  }
  const { name = "NAME", namespace = "NAMESPACE" } = metadata;
  const back = markIn({ metadata }) === "back" ? ["--back"] : [];
  return `a move has begun and not ended, so the operator starts no run. Repeat: ${commandFor({ namespace, name }, "migrate", ...back)}`;
}

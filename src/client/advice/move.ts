/** What to say of a LockedCronJob whose move from or to a CronJob is under way. */
import { TAKEOVER_LABEL } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { markIn } from "../../domain/objects/move-mark.ts";
import { actionsText, type Action } from "./actions.ts";

export function unfinishedMove(object: LockedCronJob): { text: string; actions: Action[] } {
  if (object.metadata.ownerReferences?.some(({ kind }) => kind === "CronJob") === true) {
    const text = `the label ${TAKEOVER_LABEL} no longer applies, so the operator starts no run. It gives the CronJob back, and deletes this LockedCronJob. To stop the runs, suspend the CronJob`;
    return { text, actions: [] };
  }
  const words = markIn(object) === "back" ? ["--back"] : [];
  return {
    text: "a move has begun and not ended, so the operator starts no run",
    actions: [{ purpose: "end the move", verb: "migrate", words }],
  };
}

export function underWay(object: LockedCronJob): string {
  const { text, actions } = unfinishedMove(object);
  return text + actionsText(object, actions);
}

/**
 * A bound request has the uid of its LockedCronJob, and the name of its user as the last field. The chart's policy `requester` refuses
 * to write one with another user's name. No creator knows the uid, so a copy or a restored object has no bound request. Pure.
 */
import type { LockedCronJob } from "../../api/types.ts";
import { fieldsOf, queuedTriggers } from "./annotations.ts";
import type { Manual } from "../formats/run.ts";
import { queuedWithId } from "./queued-request.ts";

/** Ends the name of the annotation of a queued request. */
export const boundSuffix = (uid: string): string => `.${uid.slice(0, 18)}`;

/** The user that a bound request names; undefined if the request is not bound. The name is true if the policy is in force. */
export function boundUser(owner: LockedCronJob, { kind, id }: Manual): string | undefined {
  if (kind === "retry") return undefined;
  const text = kind === "trigger" ? triggerText(owner, id) : backfillText(owner, id);
  const fields = fieldsOf(text ?? "");
  return fields?.id === id && typeof fields.user === "string" ? fields.user : undefined;
}

function triggerText(owner: LockedCronJob, id: string): string | undefined {
  const { uid, annotations = {} } = owner.metadata;
  const texts = queuedTriggers(owner)
    .filter(({ trigger }) => trigger.ok && trigger.value.id === id)
    .map(({ annotation }) =>
      annotation.endsWith(boundSuffix(uid)) ? annotations[annotation] : undefined,
    );
  // Of several requests with one id, any may be the one that runs.
  return new Set(texts).size === 1 ? texts[0] : undefined;
}

function backfillText(owner: LockedCronJob, id: string): string | undefined {
  const { uid, annotations = {} } = owner.metadata;
  const { annotation } = queuedWithId(owner, id) ?? {};
  return annotation?.endsWith(boundSuffix(uid)) ? annotations[annotation] : undefined;
}

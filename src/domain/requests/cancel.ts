/** This file tells whether a request has to be cancelled, and why. runs/cancel.ts changes the ledger. Pure. */
import { Reason } from "../../api/reasons.ts";
import { clipped } from "../../base/text.ts";
import { backfillOf } from "./annotations.ts";
import type { Annotated } from "../objects/annotations.ts";
import { cancellationOf } from "./queued-request.ts";
import { namedBackfill } from "./open.ts";
import { findRequest } from "../ledger/request-queue.ts";
import type { RunRequest } from "../formats/request.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Ledger } from "../formats/ledger.ts";

export interface CancelCause {
  reason: Reason;
  /** The part of the message behind "because". */
  cause: string;
}

const because = (cause: string): CancelCause => ({ reason: Reason.BackfillCancelled, cause });

/**
 * Why the request has to be cancelled now; undefined when it goes on.
 * @param earlier the jobs that come before this one, through all steps
 */
export function whyCancelled(
  owner: Annotated,
  { id, source, state, isNamed }: Pick<RunRequest, "id" | "source" | "state" | "isNamed">,
  earlier: readonly { owner: LockedCronJob; ledger: Ledger | undefined }[] = [],
): CancelCause | undefined {
  const asked = cancellationOf(owner, id);
  if (asked !== undefined)
    return because(`${clipped(asked.user ?? "a person", 128)} asked for that`);
  if (source === "Upstream") {
    const job = earlier.findLast(({ ledger }) => findRequest(ledger, id)?.downstream?.isCancelled);
    return job && because(`it was cancelled in ${job.owner.metadata.name}`);
  }
  if (!isNamed) return undefined;
  if (backfillOf(owner) === undefined)
    return because("a person or a deploy removed its annotation");
  const isReplaced = state === "Open" && namedBackfill(owner)?.id !== id;
  return isReplaced
    ? { reason: Reason.Superseded, cause: "another request replaced it in the annotation" }
    : undefined;
}

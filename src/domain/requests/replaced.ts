/**
 * The annotations `trigger` and `backfill` hold one request each. If a person writes trigger A at 09:00 and trigger B at 09:01 while A
 * still waits, A is gone from the object. Only a replica that has seen both versions of the LockedCronJob knows of A. So its copy of the
 * object keeps the newest of such requests. decide/ records a trigger among them as Superseded and a backfill as cancelled, unless the
 * ledger has it already. Pure.
 */
import type { LockedCronJob } from "../../api/types.ts";
import { requestsOf } from "./taken.ts";
import { asManual } from "../ledger/request-queue.ts";
import { specText } from "../schedule/index.ts";
import { backfillOf, triggerOf } from "./annotations.ts";
import type { Backfill } from "../formats/request.ts";
import type { Manual } from "../formats/run.ts";

export interface Replaced {
  request: Manual;
  /** Only of a backfill. */
  backfill?: Backfill;
}

type CopyWithReplaced = LockedCronJob & { replaced?: readonly Replaced[] };

/** The ledger has room for the two digests of each, so none is recorded twice. */
const MAX_REPLACED = 100;

/** The replaced requests that this replica's copy of the object keeps. */
export const replacedIn = ({ replaced = [] }: CopyWithReplaced): readonly Replaced[] => replaced;

/**
 * The new version of the object, with the requests that earlier versions had and that it lacks.
 * @param known the replica's copy of the version before
 */
export function withReplaced(
  object: LockedCronJob,
  known: LockedCronJob | undefined,
): CopyWithReplaced {
  if (known?.metadata.uid !== object.metadata.uid) return object;
  const trigger = triggerOf(known);
  const backfill = backfillOf(known);
  // After an edit of the schedule, a backfill that was complete would seem to have times left.
  const candidates = replacedIn(known).filter(
    (one) => !one.backfill || specText(known.spec) === specText(object.spec),
  );
  // To remove the annotation cancels a trigger, and a person who does so needs no record.
  if (trigger?.ok === true && triggerOf(object) && trigger.value.id !== known.status?.lastTrigger) {
    candidates.push({ request: { kind: "trigger", id: trigger.value.id } });
  }
  // A backfill may have begun, so it also gets a record if its annotation is removed.
  if (backfill?.ok === true && mayHaveRunsLeft(backfill.value, object, known)) {
    candidates.push({ request: asManual(backfill.value), backfill: backfill.value });
  }
  if (candidates.length === 0) return object;
  const asked = requestsOf(object);
  const replaced = candidates.filter(
    ({ request }) => !asked.some(({ kind, id }) => kind === request.kind && id === request.id),
  );
  return replaced.length === 0 ? object : { ...object, replaced: replaced.slice(-MAX_REPLACED) };
}

/**
 * Whether the backfill may have times that it has not started. The ledger tells later how many. If the same write has changed the schedule,
 * only the status from before knows whether there were any.
 */
const mayHaveRunsLeft = ({ id }: Backfill, object: LockedCronJob, known: LockedCronJob): boolean =>
  specText(known.spec) === specText(object.spec) ||
  known.status?.waiting?.some(({ request }) => request === id) === true;

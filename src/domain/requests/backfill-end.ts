/**
 * This file ends a backfill that is only in the annotation, and not in `requests` of the ledger: a release up to 0.2.0 has run it, or it
 * has no time. The end is stored, because another schedule may have further times in its range (docs/design/launch.md#requests). Without
 * it, a daily backfill of January that is over would go on when the job becomes hourly in March. Pure.
 */
import type { LockedCronJob } from "../../api/types.ts";
import { hasInheritedTimes } from "../schedule/spec.ts";
import type { Backfill } from "../formats/request.ts";
import { askedBackfills, namedBackfill, pendingOfAsked, scheduleFor } from "./open.ts";
import { findRequest } from "../ledger/request-queue.ts";
import { specOfText, type Schedule } from "../schedule/index.ts";
import { hasTime } from "../ledger/backlog.ts";
import type { Ledger } from "../formats/ledger.ts";
import {
  backfillCursorOf,
  hasEnded,
  isFinal,
  progressOf,
  withEnd,
  withRequestTaken,
} from "./taken.ts";

/**
 * The backfill of the annotation, if it has no time left and the ledger does not have its end yet.
 * @param schedule gives the schedule of the ledger, or undefined when that is not known
 */
export function exhaustedBackfill(
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: () => Schedule | undefined,
): Backfill | undefined {
  const asked = backfillOutsideQueue(owner, ledger);
  if (asked === undefined || isFinal(progressOf(ledger, asked.id))) return undefined;
  if (hasEnded(owner, ledger, asked)) return asked;
  const times = schedule();
  if (times === undefined || !hasAllTimes(ledger, times)) return undefined;
  return pendingOfAsked(asked, backfillCursorOf(ledger, asked.id), times) ? undefined : asked;
}

const backfillOutsideQueue = (owner: LockedCronJob, ledger: Ledger): Backfill | undefined =>
  namedBackfill(owner) &&
  askedBackfills(owner).find(({ id, uid }) => {
    const isOfCommand = uid !== undefined;
    return !isOfCommand && findRequest(ledger, id) === undefined;
  });

/**
 * Whether all times of the schedule are known. Inherited times are incomplete while an earlier job is missing or not valid, or its records
 * are being read.
 */
export const hasAllTimes = (
  ledger: Pick<Ledger, "schedule">,
  { origin, isIncomplete }: Schedule,
): boolean =>
  !hasInheritedTimes(specOfText(ledger.schedule) ?? {}) ||
  (origin !== undefined && isIncomplete !== true);

/**
 * The backfill of the annotation, if a release up to 0.2.0 has run it and has applied an edit since. Its cursor stands at Wednesday 02:00,
 * and the job now runs at 04:00. Nothing shows any more whether the backfill had finished, and to go on could run Wednesday again.
 */
export function outdatedBackfill(
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: () => Schedule | undefined,
): Backfill | undefined {
  const found = backfillWithoutState(owner, ledger);
  const times = found && schedule();
  if (found === undefined || times === undefined || !hasAllTimes(ledger, times)) return undefined;
  // After a restore, the cursor may stand a millisecond before the next time.
  const tick = Math.ceil(found.cursor / 1000) * 1000;
  return hasTime(scheduleFor(found, times), tick) ? undefined : found;
}

/**
 * Call this before an edit is applied. A backfill that a release up to 0.2.0 has begun, and that has times left, gets the state `Open`. So
 * it goes on, and `outdatedBackfill` does not end it after the edit.
 */
export function withOpenState(owner: LockedCronJob, ledger: Ledger): Ledger {
  const found = backfillWithoutState(owner, ledger);
  return found
    ? withRequestTaken(ledger, { kind: "backfill", id: found.id }, found.cursor)
    : ledger;
}

/** The backfill of the annotation, if its cursor has no state: a release up to 0.2.0 has written it, or the ledger was rebuilt. */
function backfillWithoutState(
  owner: LockedCronJob,
  ledger: Ledger,
): (Backfill & { cursor: number }) | undefined {
  const asked = backfillOutsideQueue(owner, ledger);
  if (asked === undefined) return undefined;
  const progress = progressOf(ledger, asked.id);
  return progress && progress.state === undefined ? { ...asked, ...progress } : undefined;
}

/** Ends a backfill that has begun, and has no time left in this schedule. */
export function withEndIfExhausted(
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: Schedule | undefined,
): Ledger {
  const backfill = exhaustedBackfill(owner, ledger, () => schedule);
  return backfill && progressOf(ledger, backfill.id) ? withEnd(ledger, backfill) : ledger;
}

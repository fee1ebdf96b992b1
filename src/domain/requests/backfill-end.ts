/**
 * The end of a backfill that is only in the annotation: an older release has run it, or it has no time. It is stored, because another
 * schedule may have further times in its range (docs/design/launch.md#requests). Pure.
 */
import type { LockedCronJob } from "../../api/types.ts";
import { timesFrom } from "../schedule/spec.ts";
import type { Backfill } from "../formats/request.ts";
import { askedBackfills, namedBackfill, pendingOfAsked } from "./open.ts";
import { findRequest } from "../ledger/request-queue.ts";
import { specOfText, type Schedule } from "../schedule/index.ts";
import { hasTime } from "../ledger/backlog.ts";
import type { Ledger } from "../formats/ledger.ts";
import {
  cursorOf,
  hasEnded,
  isFinal,
  progressOf,
  scheduleFor,
  withEnd,
  withRequest,
} from "./taken.ts";

/**
 * The backfill of the annotation, if it has no time left and the ledger does not have its end yet.
 * @param schedule that of the ledger; undefined when it is not known
 */
export function exhaustedBackfill(
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: () => Schedule | undefined,
): Backfill | undefined {
  const asked = outsideQueue(owner, ledger);
  if (asked === undefined || isFinal(progressOf(ledger, asked.id))) return undefined;
  if (hasEnded(owner, ledger, asked)) return asked;
  const times = schedule();
  if (times === undefined || !hasAllTimes(ledger, times)) return undefined;
  return pendingOfAsked(asked, cursorOf(ledger, asked.id), times) ? undefined : asked;
}

const outsideQueue = (owner: LockedCronJob, ledger: Ledger): Backfill | undefined =>
  namedBackfill(owner) &&
  askedBackfills(owner).find(({ id, uid }) => (uid ?? findRequest(ledger, id)) === undefined);

/** Inherited times are incomplete while an earlier job is missing or not valid, or its records are being read. */
export const hasAllTimes = (
  ledger: Pick<Ledger, "schedule">,
  { origin, isIncomplete }: Schedule,
): boolean =>
  timesFrom(specOfText(ledger.schedule) ?? {}) === undefined ||
  (origin !== undefined && isIncomplete !== true);

/**
 * The backfill of the annotation, if an older release ran it and has applied an edit since. Nothing shows any more whether it had
 * finished.
 */
export function outdatedBackfill(
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: () => Schedule | undefined,
): Backfill | undefined {
  const found = withoutState(owner, ledger);
  const times = found && schedule();
  if (found === undefined || times === undefined || !hasAllTimes(ledger, times)) return undefined;
  // After a restore, the cursor may stand a millisecond before the next time.
  const tick = Math.ceil(found.cursor / 1000) * 1000;
  return hasTime(scheduleFor(found, times), tick) ? undefined : found;
}

/** Before an edit: a backfill that an older release has begun, and that has times left, goes on. */
export function withOpenState(owner: LockedCronJob, ledger: Ledger): Ledger {
  const found = withoutState(owner, ledger);
  return found ? withRequest(ledger, { kind: "backfill", id: found.id }, found.cursor) : ledger;
}

function withoutState(
  owner: LockedCronJob,
  ledger: Ledger,
): (Backfill & { cursor: number }) | undefined {
  const asked = outsideQueue(owner, ledger);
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

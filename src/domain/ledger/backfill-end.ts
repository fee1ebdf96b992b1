/**
 * The end of a backfill is stored, because another schedule may have further times in its range
 * (docs/design/launch.md#the-end-of-a-backfill). Pure.
 */
import type { LockedCronJob } from "../../api/types.ts";
import { timesFrom } from "../after/graph.ts";
import { backfillOf, type Backfill } from "../manual/manual.ts";
import { specOfText, type Schedule } from "../schedule/index.ts";
import { hasTime } from "./backlog.ts";
import type { Ledger } from "./ledger.ts";
import {
  hasEnded,
  isFinal,
  nextBackfill,
  progressOf,
  scheduleFor,
  withProgress,
  withRequest,
} from "./requests-done.ts";

/**
 * The backfill of the annotation, if it has no time left and the ledger does not have its end yet.
 * @param schedule that of the ledger; undefined when it is not known
 */
export function exhaustedBackfill(
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: () => Schedule | undefined,
): Backfill | undefined {
  const asked = backfillOf(owner);
  if (asked?.ok !== true || isFinal(progressOf(ledger, asked.value.id))) return undefined;
  if (hasEnded(owner, ledger, asked.value)) return asked.value;
  const times = schedule();
  if (times === undefined || !hasAllTimes(ledger, times)) return undefined;
  return nextBackfill(owner, ledger, times) === undefined ? asked.value : undefined;
}

/** Inherited times are incomplete while an earlier job is missing or not valid, or its records are being read. */
const hasAllTimes = (ledger: Ledger, { origin, isIncomplete }: Schedule): boolean =>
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
  const asked = backfillOf(owner);
  if (asked?.ok !== true) return undefined;
  const progress = progressOf(ledger, asked.value.id);
  return progress && progress.state === undefined ? { ...asked.value, ...progress } : undefined;
}

/** The cursor moves to the end of the range, because it is all that older replicas, checkpoints and fleets know. */
export function withEnd(ledger: Ledger, { id, to }: Pick<Backfill, "id" | "to">): Ledger {
  const { cursor = to } = progressOf(ledger, id) ?? {};
  const rest = cursor < to ? { cursor: to, last: cursor } : { cursor };
  return withProgress(ledger, { id, ...rest, state: "Done" });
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

/**
 * The rules of the step `noteMoves`, which applies spec.businessDays to the creation of a job and to a restore. Those are instants,
 * but a ledger counts in unmoved times. A job is created on Sunday, and its time of Saturday is moved to Monday. Counted from Sunday,
 * Saturday would look past, and Monday would have no run.
 *
 * Only the calendars tell which times were due by an instant. A calendar, or the job in spec.after, may come later than the ledger, so
 * this is a step of its own. Pure.
 */
import { leastAnchor, dueIn, hasAllTimes } from "../ledger/backlog.ts";
import { ticksFrom, restoredAt } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { withMovedTimesStored } from "../periods/moved-periods.ts";
import { type Schedule, NO_TIMES } from "../schedule/index.ts";
import { holdDue } from "./held.ts";
import type { RestoreFacts } from "./facts.ts";
import type { Results } from "../after/results.ts";
import { hasInheritedTimes } from "../schedule/spec.ts";
import { heldRanges, lastOf } from "../ledger/open-times.ts";

/** Whether the ledger needs the step `noteMoves`, and the schedule is known well enough for it. */
export function lacksMoves(ledger: Ledger, schedule: Schedule): boolean {
  const { moved, unknownUntil } = ledger;
  if (unknownUntil === undefined) return schedule.isMoved && moved !== true;
  // While the job before it has no valid schedule, a follower gets only the times that this job has recorded.
  return hasAllTimes(ledger, schedule) || dueIn(ledger, schedule, unknownUntil) !== undefined;
}

/**
 * The newest time that the job in spec.after had decided by an instant. Its schedule cannot tell, because an edit may have moved
 * its times since.
 */
const decidedBy = ({ scheduled, times }: Results, instant: number): number =>
  Math.max(
    0,
    ...[...scheduled.values()]
      .filter(({ tick, startedAt }) => (startedAt ?? times.movedAt(tick)) <= instant)
      .map(({ tick }) => tick),
  );

/**
 * The anchor as an unmoved time.
 * @param source the job that this one has its times from
 */
export function unmovedAnchor(ledger: Ledger, schedule: Schedule, source?: Results): number {
  const { anchor, moved } = ledger;
  if (moved) return anchor;
  const inherited = source === undefined ? Infinity : Math.max(anchor, decidedBy(source, anchor));
  return Math.max(Math.min(schedule.unmovedAt(anchor), inherited), leastAnchor(ledger));
}

/**
 * The earlier anchor that a follower needs when an edit of its source has moved a time from before the follower's creation or
 * resumption into the future. The follower counts from Monday 05:00, and the source now runs Monday 04:00 on Tuesday. Unless the
 * anchor goes back, as that of the source has in `carryOver`, the follower has no run for 04:00.
 *
 * After a restore the anchor stays, because it may stand for runs that have lost their record.
 * @returns undefined when there is no such time
 */
export function reopenedAnchor(ledger: Ledger, source: Results, now: number): number | undefined {
  const { anchor, lastTick, moved } = ledger;
  if (!moved || lastTick >= anchor || restoredAt(ledger) > 0 || !source.ledger) return undefined;
  const { times } = source;
  const least = Math.max(
    lastTick,
    leastAnchor(ledger),
    ticksFrom(source.ledger),
    times.unmovedAt(now),
  );
  return (times.next(least) ?? Infinity) <= anchor ? least : undefined;
}

/**
 * When the newest time was due that these jobs hold back; 0 if they hold none. A follower is restored at 01:59, and the job before it
 * at 02:01. What is unknown of 02:00 there is unknown in the follower too.
 */
export const heldBy = (jobs: readonly Results[]): number =>
  Math.max(
    0,
    ...jobs.flatMap(({ ledger, times }) =>
      (ledger ? heldRanges(ledger) : []).map((range) => times.dueAt(lastOf(range))),
    ),
  );

/**
 * The ledger with this unmoved anchor. If a restore has left `unknownUntil`, the times that were due by then are held back.
 * @param heldUntil the result of `heldBy` for the jobs before this one
 */
export function withMoves(
  before: Ledger,
  scene: RestoreFacts,
  anchor: number,
  heldUntil: number,
): Ledger {
  const { unknownUntil, ...rest } = before;
  const { schedule = NO_TIMES } = scene;
  const isMoved = schedule.isMoved || !hasInheritedTimes(scene.owner.spec);
  const ledger: Ledger = { ...rest, anchor, ...(isMoved && { moved: true }) };
  if (unknownUntil === undefined) return ledger;
  const held = holdDue(ledger, Math.max(unknownUntil, heldUntil), scene);
  if (!hasAllTimes(ledger, schedule)) return { ...held, unknownUntil };
  // The restored calendar is the nearest to the one that the lost runs have had.
  return schedule.isMoved ? withMovedTimesStored(held, schedule, scene.now) : held;
}

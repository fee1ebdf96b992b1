/**
 * The creation of a job and a restore are instants, and a ledger has unmoved times. Only the calendars of spec.businessDays tell which
 * of them were due by then, and a calendar or the job in spec.after may come later. So this is a step of its own. Pure.
 */
import { leastAnchor } from "../ledger/backlog.ts";
import { ticksFrom, restoredAt } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { withFixedMoves } from "../periods/moved-periods.ts";
import type { Schedule } from "../schedule/index.ts";
import { holdDue, type Scene } from "./restore.ts";
import type { Results } from "../after/results.ts";

export const lacksMoves = ({ moved, unknownUntil }: Ledger, schedule: Schedule): boolean =>
  // A job that has its times from another one has no expression while that one is missing or not valid.
  unknownUntil === undefined ? schedule.isMoved && moved !== true : schedule.resolved.length > 0;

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
 * An edit of the source has moved a time from before this job's creation or resumption into the future. The anchor then goes back,
 * as that of the source has in `carryOver`. After a restore it stays, because it may stand for runs that have lost their record.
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

export function withMoves(before: Ledger, scene: Scene, anchor: number): Ledger {
  const { unknownUntil, ...rest } = before;
  const ledger: Ledger = { ...rest, anchor, moved: true };
  if (unknownUntil === undefined) return ledger;
  const held = holdDue(ledger, unknownUntil, scene);
  // The restored calendar is the nearest to the one that the lost runs have had.
  return scene.schedule?.isMoved ? withFixedMoves(held, scene.schedule, scene.now) : held;
}

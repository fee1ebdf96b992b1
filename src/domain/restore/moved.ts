/**
 * The creation of a job and a restore are instants, and a ledger has unmoved times. Only the calendars of spec.businessDays tell which
 * of them were due by then, and a calendar or the job in spec.after may come later. So this is a step of its own. Pure.
 */
import { leastAnchor } from "../ledger/backlog.ts";
import type { Ledger } from "../ledger/ledger.ts";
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
export const decidedBy = ({ scheduled, times }: Results, instant: number): number =>
  Math.max(
    0,
    ...[...scheduled.values()]
      .filter(({ tick, startedAt }) => (startedAt ?? times.movedAt(tick)) <= instant)
      .map(({ tick }) => tick),
  );

/** @param inherited see `decidedBy`; only for a job that has its times from another one */
export function withMoves(
  before: Ledger,
  scene: Scene & { schedule: Schedule },
  inherited = Infinity,
): Ledger {
  const { unknownUntil, ...rest } = before;
  const { unmovedAt } = scene.schedule;
  const converted = Math.min(unmovedAt(rest.anchor), Math.max(rest.anchor, inherited));
  const anchor = rest.moved ? rest.anchor : Math.max(converted, leastAnchor(rest));
  const ledger: Ledger = { ...rest, anchor, moved: true };
  return unknownUntil === undefined ? ledger : holdDue(ledger, unknownUntil, scene);
}

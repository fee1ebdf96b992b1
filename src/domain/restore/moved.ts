/**
 * The creation of a job and a restore are instants, and a ledger has unmoved times. Only the calendars of spec.businessDays tell which
 * of them were due by then, and a calendar or the job in spec.after may come later. So this is a step of its own. Pure.
 */
import { leastAnchor } from "../ledger/backlog.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { Schedule } from "../schedule/index.ts";
import { holdDue, type Scene } from "./restore.ts";

export const lacksMoves = ({ moved, unknownUntil }: Ledger, schedule: Schedule): boolean =>
  // A job that has its times from another one has no expression while that one is missing or not valid.
  unknownUntil === undefined ? schedule.isMoved && moved !== true : schedule.resolved.length > 0;

export function withMoves(before: Ledger, scene: Scene & { schedule: Schedule }): Ledger {
  const { unknownUntil, ...rest } = before;
  const { unmovedAt } = scene.schedule;
  const anchor = rest.moved ? rest.anchor : Math.max(unmovedAt(rest.anchor), leastAnchor(rest));
  const ledger: Ledger = { ...rest, anchor, moved: true };
  return unknownUntil === undefined ? ledger : holdDue(ledger, unknownUntil, scene);
}

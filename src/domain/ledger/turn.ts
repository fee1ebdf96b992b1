/** These functions change what a ledger knows of its cluster's turn, which is the ownership of the job in a fleet. Pure. */
import type { Turn, FleetPart } from "../formats/turn.ts";

const NO_TURN: Turn = { n: 0, is: "over" };

export const turnOf = ({ turn = NO_TURN }: FleetPart): Turn => turn;

/** The ledger at the next step of the same turn, or at the first step of the next turn. */
export function withTurn<L extends FleetPart>(ledger: L, next: Pick<Turn, "n" | "is">): L {
  const { endedAt: _, ...turn } = turnOf(ledger);
  return { ...ledger, turn: { ...turn, ...next } };
}

/** For so long after it could not start a run, a cluster goes last in the fleet, ms. */
const LAST_FOR_MS = 3_600_000;

/** Until when this cluster goes last in the fleet, ms; undefined when it has not failed to start a run. */
export const lastUntil = ({ handedOver }: FleetPart): number | undefined =>
  handedOver && handedOver.at + LAST_FOR_MS;

/**
 * Records that this cluster could not start a run, so that it goes last for a while. Outside a fleet, the ledger stays as it is.
 * @param left the scheduled time that is open again
 */
export function recordFailureToStart<L extends FleetPart>(ledger: L, at: number, left?: number): L {
  if (ledger.turn === undefined) return ledger;
  const handedOver = { at, count: (ledger.handedOver?.count ?? 0) + 1 };
  const isLeft = left !== undefined && ledger.turn.is === "ours";
  return { ...ledger, handedOver, turn: { ...ledger.turn, ...(isLeft && { left }) } };
}

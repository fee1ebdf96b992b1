import type { Turn, FleetPart } from "../formats/turn.ts";

const NO_TURN: Turn = { n: 0, is: "over" };

export const turnOf = ({ turn = NO_TURN }: FleetPart): Turn => turn;

/** The next step of the same turn, or the first one of the next. */
export function withTurn<L extends FleetPart>(ledger: L, next: Pick<Turn, "n" | "is">): L {
  const { endedAt: _, ...turn } = turnOf(ledger);
  return { ...ledger, turn: { ...turn, ...next } };
}

/** For so long after it could not start a run, a cluster goes last in the fleet, ms. */
const LAST_FOR_MS = 3_600_000;

export const lastUntil = ({ handedOver }: FleetPart): number | undefined =>
  handedOver && handedOver.at + LAST_FOR_MS;

/** This cluster could not start a run, and goes last for a while. @param left the time that is open again */
export function hasFailedToStart<L extends FleetPart>(ledger: L, at: number, left?: number): L {
  if (ledger.turn === undefined) return ledger;
  const handedOver = { at, count: (ledger.handedOver?.count ?? 0) + 1 };
  const isLeft = left !== undefined && ledger.turn.is === "ours";
  return { ...ledger, handedOver, turn: { ...ledger.turn, ...(isLeft && { left }) } };
}

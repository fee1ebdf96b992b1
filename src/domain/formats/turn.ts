/** A ledger has these fields only in a fleet. A turn is one ownership of the job by a cluster: see fleet/state.ts. */

/**
 * fleet/learn.ts writes what the register says, and controller/fleet/turn.ts and runs/end.ts take the steps of a turn with
 * ledger/turn.ts. fleet/request-order.ts writes `unserved`.
 */
export interface FleetPart {
  /** The name of the cluster that started the newest run. */
  lastCluster?: string;
  /** When this cluster last could not start a run, ms, and how often that happened since a run of it last began. */
  handedOver?: { at: number; count: number };
  turn?: Turn;
  /** The kinds of request that have waited since this cluster last released the job. */
  unserved?: string[];
}

/** How far this cluster is with a turn. */
export interface Turn {
  /** The number of the turn in the job's register. */
  n: number;
  /**
   *   over   the turn has ended, and this ledger knows what it has decided
   *   asked  this cluster may get it
   *   ours   this cluster has it
   *   ended  this cluster decides nothing more in it, but the register may not know
   */
  is: "over" | "asked" | "ours" | "ended";
  /** The newest token when this cluster got it. */
  from?: number;
  /** The schedule of the ledger is not the one that counts in the fleet. */
  behind?: true;
  /** The scheduled time that this cluster has left to the others in it. */
  left?: number;
  /** When it ended, if it was a turn of this cluster, ms. */
  endedAt?: number;
}

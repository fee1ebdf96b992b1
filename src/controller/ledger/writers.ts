/** When each replica was last seen to write a ledger. It tells one that is behind with its work from one that has stopped. */
import type { Clock } from "../../base/clock.ts";
import { createRecent } from "../../base/recent.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { replicaOf } from "../membership/lease.ts";

export interface Writers {
  /** This version is new. */
  note(ledger: Ledger): void;
  /** Monotonic, ms. */
  wroteAt(process: string): number | undefined;
}

const MOST_REPLICAS = 100;

/** A ledger does not name its writer. Most versions add a claim or a decision, and a wrong guess only makes a standby wait. */
function writerOf({ runs, decisions }: Ledger): string | undefined {
  const [run, entry] = [runs.at(-1), decisions.at(-1)];
  const claim = run?.jobUID === undefined ? run?.attempts.at(-1) : undefined;
  return claim === undefined ? (entry?.recordedBy ?? entry?.replica) : replicaOf(claim.by);
}

export function createWriters(clock: Pick<Clock, "monotonic">): Writers {
  const times = createRecent<number>(MOST_REPLICAS);
  return {
    note(ledger) {
      const replica = writerOf(ledger);
      if (replica !== undefined) times.set(replica, clock.monotonic());
    },
    wroteAt: (process) => times.get(replicaOf(process)),
  };
}

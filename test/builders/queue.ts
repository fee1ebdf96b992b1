/** Decisions about the runs of a backfill come after the step that accepts it. */
import { decide, ledgerOf, type Decision, type Snapshot } from "../../src/domain/decide/index.ts";
import { withAccepted } from "../../src/domain/requests/accept.ts";
import { present } from "./snapshot.ts";

/** The snapshot after the operator has accepted what its annotations ask for. */
export function accepted(snapshot: Snapshot): Snapshot {
  const step = decide(snapshot);
  if (step.do !== "acceptRequest") return snapshot;
  const facts = { ...step, owner: snapshot.owner!, ledger: ledgerOf(snapshot)!, now: snapshot.now };
  return accepted({
    ...snapshot,
    ledger: present(withAccepted({ ...facts, past: [], followers: [] }, step.asked)),
  });
}

export const decideAccepted = (snapshot: Snapshot): Decision => decide(accepted(snapshot));

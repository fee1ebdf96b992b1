/** A scheduled run passes the waiting requests of all clusters: see requests/order.ts. Pure. */
import { orNone, present } from "../../base/present.ts";
import { backfilledRun, triggeredRun, type Sources } from "../gates/candidates.ts";
import type { Ledger } from "../formats/ledger.ts";
import { hasYielded, withYielded } from "../requests/order.ts";
import { GOES_FIRST, nameOf, type Cluster, type FleetState } from "./state.ts";

/** @param ledger the ledger of `before`, after it has followed the register */
export function withPassedElsewhere(
  ledger: Ledger,
  before: Sources,
  { shared }: FleetState,
  cluster: Cluster,
): Ledger {
  const { parts = [], lastCluster, lastLaunched = 0 } = shared;
  const starter = parts.findIndex((part) => nameOf(part.cluster) === lastCluster);
  // A cluster that began to wait during that run is behind the one that started it.
  const own = parts.find((part, place) => part.cluster === cluster && place < starter);
  const hasLaunched = lastLaunched > (before.ledger.lastLaunched ?? 0);
  const kinds = [triggeredRun, backfilledRun].flatMap((nextOf) => {
    const run = nextOf({ ...before, ledger }, 0);
    // Another cluster may have got the same request, and started its run.
    const isSame = JSON.stringify(run) === JSON.stringify(nextOf(before, 0));
    return isSame ? (run?.request?.kind ?? []) : [];
  });
  // A suspended cluster gives up its place after each run, so the register does not show that its next request waits already.
  const { unserved: old = [], ...rest } = ledger;
  const isReleased = before.ledger.turn?.is === "ended";
  const unserved = kinds.filter((kind) => isReleased || old.includes(kind));
  const passed = kinds.filter(
    (kind) =>
      hasYielded(ledger, kind) ||
      (hasLaunched && (own?.lastUntil === GOES_FIRST || old.includes(kind))),
  );
  return withYielded({ ...rest, ...present({ unserved: orNone(unserved) }) }, passed);
}

/** When a cluster tells the fleet what has changed here. */
import { Reason } from "../../api/reasons.ts";
import { isAlive, ledgerOf, type Snapshot } from "../decide/types.ts";
import { isOurTurn, unlessPaused } from "../decide/timing.ts";
import type { Decision } from "../decide/steps.ts";
import { withNews, withoutCluster } from "./news.ts";
import { turnOf } from "../ledger/turn.ts";
import { isClockWrong } from "../replicas/clock.ts";
import type { InSight } from "./sight.ts";
import type { FleetInput } from "./hand-over.ts";

/** Since when this cluster surely starts no run of a LockedCronJob that is gone, ms. Without a ledger, nothing can be claimed. */
export const goneAt = ({ ledger, now, fleet, askedForMs }: Snapshot & InSight): number =>
  ledger.state === "absent" ? Math.ceil(now - askedForMs(`gone ${fleet?.seen?.version}`)) : now;

/** When no run needs a step: the register gets what it lacks of this cluster. */
export function decideNews(input: FleetInput): Decision | undefined {
  const { fleet: sight, owner } = input;
  if (sight?.seen === undefined || !sight.clusters.isConnected() || isClockWrong(input))
    return undefined;
  if (sight.clusters.hasTwin()) return undefined;
  const { state, version } = sight.seen;
  const ledger = ledgerOf(input);
  let step: "tellFleet" | "leaveFleet" | undefined;
  if (isAlive(owner)) {
    const next = ledger && withNews(state, sight, { ...input, owner, ledger });
    if (ledger !== undefined && next !== state) step = "tellFleet";
  } else if (state !== undefined && turnOf(ledger ?? {}).is === "over") {
    if (withoutCluster(state, sight.clusters.cluster, goneAt(input)) !== state) step = "leaveFleet";
  }
  if (step === undefined || !isOurTurn(input, `${step} ${version}`)) return undefined;
  const message = "the fleet has old news of this cluster";
  return unlessPaused(input, { do: step, reason: Reason.OtherCluster, message });
}

import type { Clusters, Sight } from "../../src/domain/fleet/sight.ts";
import type { Standing } from "../../src/domain/fleet/standing.ts";
import { NEW, type FleetState, type Shared } from "../../src/domain/fleet/state.ts";
import { sharingBy } from "../../src/domain/fleet/status.ts";

export const [EU, US, AS] = ["eu-1.a", "us-1.b", "as-1.c"];

/** Three clusters that live, as `cluster` sees them. */
export function someClusters(more: Partial<Clusters> = {}): Clusters {
  const all = () => [EU, US, AS];
  return {
    cluster: EU,
    isConnected: () => true,
    hasHeard: () => true,
    hasTwin: () => false,
    known: all,
    live: all,
    ready: all,
    isDrained: () => false,
    isGone: () => false,
    silentMs: () => 0,
    isLost: () => false,
    ...more,
  };
}

export const aState = (
  state: Partial<Omit<FleetState, "shared">> = {},
  shared: Partial<Shared> = {},
): FleetState => ({ ...NEW, ...state, shared: { ...NEW.shared, ...shared } });

/** @param state undefined: the votes have not told of the register */
export const aSight = (clusters: Partial<Clusters> = {}, state?: FleetState): Sight => ({
  key: "team/report",
  clusters: someClusters(clusters),
  seen: state && { state, version: 1, isSure: false },
});

export const aStanding = (cluster: string, elsewhere?: Standing["elsewhere"]): Standing => ({
  status: { cluster },
  sync: { ok: true, reason: "InSync", message: "" },
  ...sharingBy({ cluster }, elsewhere),
  lastTick: 0,
  patience: (dueAt) => dueAt,
  left: undefined,
  overdue: "",
});

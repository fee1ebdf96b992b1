/** Finds the master of a Sentinel group: the one that a majority of the whole group names (docs/design/lock.md#sentinel). */
import type { Clock } from "../../base/clock.ts";
import { openGroup, reachable } from "./sentinels/group.ts";
import { askGroup } from "./sentinels/round.ts";
import type { Master } from "./sentinels/view.ts";
import type { Limit } from "./within.ts";
import type { SentinelTarget } from "../options/node-config.ts";

export { TRUST_MS } from "./sentinels/connect.ts";
export { isSame } from "./sentinels/members.ts";
export type { Master };

/** Finds the master of one node, again and again. */
export interface Locator {
  /**
   * @throws NodeError NOMASTER when the sentinels do not know the name, MINORITY when the list leads to too few of them,
   * SENTINEL when they are away or do not agree
   */
  locate(limit: Limit): Promise<Master>;
  close(): void;
}

export function connectSentinels(target: SentinelTarget, clock: Clock): Locator {
  const group = openGroup(target, clock);
  const { listed, found } = group;
  return {
    async locate(limit) {
      // An old answer of DNS may have led two names to one sentinel, and so none to another.
      const remotes = listed.map((sentinel) => sentinel.remote());
      for (const [i, remote] of remotes.entries()) {
        if (remotes.indexOf(remote) !== remotes.lastIndexOf(remote)) listed[i]?.disconnect();
      }
      return reachable(await askGroup(group, limit, clock.monotonic()), target.natMap);
    },
    close: () => [...listed, ...found.keys()].forEach((sentinel) => sentinel.close()),
  };
}

/** A cluster that has the turn and cannot go on holds up all others. It tells them, so that they are Degraded, too. */
import type { Key } from "../../api/names.ts";
import type { Reason } from "../../api/reasons.ts";
import { withStuck } from "../../domain/fleet/turns.ts";
import type { FleetContext } from "./turn.ts";

/** Most troubles end sooner, or end the turn, ms. */
const STUCK_AFTER_MS = 60_000;
const RETRY_MS = 5_000;

/**
 * Never rejects.
 * @param why undefined: all is well
 * @returns when to call it again; Infinity: only after a change
 */
export type ReportStuck = (key: Key, why: Reason | undefined) => Promise<number>;

export function createStuckReports({
  fleet,
  correctedClock,
}: Pick<FleetContext, "fleet" | "correctedClock">): ReportStuck {
  /** Since when the register lacks a trouble of this turn. */
  const untold = new Map<Key, { turn: number; since: number }>();

  return async (key, why) => {
    const { seen, clusters } = fleet?.sightOf(key) ?? {};
    const { holder, turn = 0, stuck } = seen?.state ?? {};
    if (holder === undefined || holder !== clusters?.cluster || stuck === why) {
      untold.delete(key);
      return Infinity;
    }
    const now = correctedClock.now();
    const before = untold.get(key);
    const since = before?.turn === turn ? before.since : now;
    untold.set(key, { turn, since });
    if (why !== undefined && now < since + STUCK_AFTER_MS) return since + STUCK_AFTER_MS;
    if (clusters.isConnected()) {
      await fleet
        ?.change(key, (old) => old && withStuck(old, turn, holder, why))
        .catch(() => undefined);
    }
    return correctedClock.now() + RETRY_MS;
  };
}

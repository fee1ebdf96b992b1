import type { NodeConfig } from "../options/node-config.ts";
import type { ReadyClient } from "./client.ts";
import type { NodeContext } from "./context.ts";
import type { Seat } from "./node-list.ts";
import { askSeat } from "./seating.ts";

const NONE: Seat = { name: "", list: "", evicted: "", waitMs: 0 };

/** Our seat on one connected server. */
export interface SeatKeeper {
  /** Asks the server for its seat, and takes one where that is allowed. */
  look(): Promise<void>;
  /** Another node has news. Looks again if we may do more now. @returns whether the answer is final for the moment */
  recheck(): boolean;
}

/** @param learned called with each answer, but not when the connection has ended */
export function keepSeat(
  ready: ReadyClient,
  config: NodeConfig,
  context: NodeContext,
  learned: (seat: Seat) => void,
): SeatKeeper {
  const { client, explain } = ready;
  const { name } = config;
  const { nodeList, onNews } = context;
  let asking = false;
  /** What we were allowed to do at the last look. */
  let stage = -1;
  const keeper: SeatKeeper = {
    async look() {
      if (asking) return;
      asking = true;
      stage = nodeList.stage();
      const seat = await askSeat({ ready, config, context, stage }).catch((error: unknown) => ({
        ...NONE,
        failure: explain(error),
      }));
      asking = false;
      if (client.status !== "ready") return;
      nodeList.saw(name, seat);
      learned(seat);
      onNews();
    },
    recheck() {
      const isWaiting = nodeList.trouble(name) !== undefined;
      if (isWaiting && nodeList.stage() > stage) void keeper.look();
      return !asking && (!isWaiting || nodeList.isComplete());
    },
  };
  return keeper;
}

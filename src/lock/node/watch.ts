import { stampOf } from "../../base/clock.ts";
import type { NodeConfig } from "../options/node-config.ts";
import type { ReadyClient } from "./client.ts";
import type { Connection } from "./connection.ts";
import type { NodeContext } from "./context.ts";
import { clockOffset, parseInfo } from "./facts.ts";
import { NodeError } from "../reasons.ts";
import { isSame, type Master } from "./sentinel.ts";
import type { NodeState } from "./state.ts";

export type Watch = ReturnType<typeof watchServer>;

/**
 * Looks at a connected server again and again, and closes the connection when it is not the master any more.
 * @param lookAtSeat asks the server for its seat
 */
export function watchServer(
  connection: Connection,
  { master, hasMoved }: ReadyClient,
  state: NodeState,
  config: NodeConfig,
  { clock, every, factsMs, heartbeatMs, isAnyUnsafe }: NodeContext,
  locate: () => Promise<Master>,
  lookAtSeat: () => void,
) {
  let isStopped = false;

  /** Reads INFO and TIME: memory, policy and clock. */
  function readFacts(): void {
    connection.call(["info"], (reply) => {
      try {
        const facts = parseInfo(String(reply));
        const known = state.health().facts;
        connection.call(["time"], (time, rttMs) => {
          const clockOffsetMs = clockOffset(time, clock.now(), rttMs) ?? known?.clockOffsetMs;
          state.learn({ ...facts, ...(clockOffsetMs !== undefined && { clockOffsetMs }) });
          // With a limit, each vote must look for evicted keys.
          if (facts.maxMemoryBytes !== known?.maxMemoryBytes) lookAtSeat();
        });
      } catch (error) {
        const { code, message } = error as NodeError;
        connection.close({ reason: code, message });
      }
    });
  }

  /** Leaves a master that Sentinel has replaced, even if it still answers: its votes will be lost. */
  async function checkMaster(): Promise<void> {
    const asked = stampOf(clock);
    const found = await locate().catch((error: unknown) => error as NodeError);
    if (isStopped) return;
    if (found instanceof NodeError) {
      state.unconfirmed({ reason: found.code, message: found.message });
    } else if (isSame(found, master)) state.confirmed(asked);
    else {
      const message = `Sentinel has replaced it by ${found.host}:${found.port}`;
      connection.close({ reason: "FAILOVER", message });
    }
  }

  /** A wrong server can make another node unsafe in its place. Not always, because some names have ever new addresses. */
  async function checkName(): Promise<void> {
    if (!isAnyUnsafe() || !(await hasMoved())) return;
    connection.close({ reason: "CONNECTING", message: `${master.host} has another address now` });
  }

  const askSentinel = (): void => void checkMaster();
  const lookIfNotUp = () => {
    if (state.health().state !== "up") lookAtSeat();
  };
  const watches = [
    every(factsMs, readFacts),
    every(factsMs, lookAtSeat),
    every(factsMs, () => void checkName()),
    every(heartbeatMs, lookIfNotUp),
    ...(config.sentinel === undefined ? [] : [every(heartbeatMs, askSentinel)]),
  ];
  readFacts();
  // Slow look-ups may have used up the time for which the sentinels' last answer counts.
  if (config.sentinel !== undefined) askSentinel();
  return {
    /** Asks the server, and its sentinels, now. Resolves when they have answered; never if the connection ends first. */
    async refresh(): Promise<void> {
      if (config.sentinel !== undefined) await checkMaster();
      await new Promise((resolve) => connection.call(["ping"], resolve));
    },
    stop(): void {
      isStopped = true;
      for (const end of watches) end();
    },
  };
}

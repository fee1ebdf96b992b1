import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { NodeConfig } from "../options/node-config.ts";
import { connectClient, locatorOf, type ReadyClient } from "./client.ts";
import { Connection } from "./connection.ts";
import type { NodeContext } from "./context.ts";
import { discard } from "./dial.ts";
import type { PendingDeletes } from "./pending-deletes.ts";
import { CLOSED, type NodeError, type NodeFailure } from "../reasons.ts";
import { keepSeat, type SeatKeeper } from "./seat.ts";
import type { Locator } from "./sentinel.ts";
import type { NodeState } from "./state.ts";
import { type Watch, watchServer } from "./watch.ts";

/** The connection to one node. It is opened again whenever it ends. */
export interface Link {
  /** Undefined while the node is not connected. */
  readonly connection: Connection | undefined;
  /** The first attempt to connect has failed, or the server has answered about our seat. */
  readonly tried: Promise<void>;
  /** Resolves when the server has answered once more, or the next attempt to connect is over. */
  refresh(): Promise<void>;
  /** Another node has news. Asks for our seat again if we may get it now. */
  recheck(): void;
  close(): Promise<void>;
}

/** What changes with each connection. */
interface Current {
  connection?: Connection | undefined;
  seat?: SeatKeeper | undefined;
  watch?: Watch | undefined;
  /** Of the last call of `refresh`. The next attempt to connect ends it, if the server has not answered before. */
  refresh?: PromiseWithResolvers<void>;
  /** The server process that was connected last. */
  runId?: string;
  /** It does not vote before this time, monotonic, ms. */
  notBefore: number;
}

/** What stays the same for all connections to a node. */
interface Parts {
  readonly config: NodeConfig;
  readonly context: NodeContext;
  readonly state: NodeState;
  readonly deletes: PendingDeletes;
  readonly locator: Locator;
  readonly signal: AbortSignal;
}

const FIRST_DELAY_MS = 50;
/**
 * Time to connect, log in and check, in node time-outs. It doubles after each attempt that was too short, up to the
 * maximum. Otherwise a slow node would never vote.
 */
const CONNECT_TIMEOUTS = 2;
const MAX_CONNECT_TIMEOUTS = 8;

export function keepConnected(
  config: NodeConfig,
  context: NodeContext,
  state: NodeState,
  deletes: PendingDeletes,
): Link {
  const { nodeTimeoutMs, reconnectMaxMs, random, nodeList, onNews } = context;
  const closing = new AbortController();
  const { signal } = closing;
  // Each open question to a sentinel listens.
  setMaxListeners(0, signal);
  const locator = locatorOf(config, context.clock);
  const tried = Promise.withResolvers<void>();
  const current: Current = { notBefore: 0 };

  async function connectAgainAndAgain(): Promise<void> {
    let delayMs = FIRST_DELAY_MS;
    let timeouts = CONNECT_TIMEOUTS;
    let last: ReadyClient | undefined;
    while (!signal.aborted) {
      let why: NodeFailure;
      try {
        const limit = { timeoutMs: nodeTimeoutMs * timeouts, signal };
        last = await connectClient(config, context, locator, limit, last);
        // close() may have come too early to find the connection.
        if (signal.aborted) discard(last.client);
        delayMs = FIRST_DELAY_MS;
        timeouts = CONNECT_TIMEOUTS;
        why = signal.aborted
          ? CLOSED
          : await serve(last, current, { config, context, state, deletes, locator, signal });
      } catch (error) {
        const { code, message } = error as NodeError;
        why = { reason: code, message };
        last = undefined;
        current.refresh?.resolve();
      }
      if (signal.aborted) return;
      if (why.reason === "TIMEOUT") timeouts = Math.min(timeouts * 2, MAX_CONNECT_TIMEOUTS);
      nodeList.saw(config.name, undefined);
      state.disconnected(why);
      onNews();
      tried.resolve();
      const jitteredMs = Math.min(reconnectMaxMs, delayMs) * (0.5 + random() / 2);
      delayMs *= 2;
      await sleep(jitteredMs, undefined, { signal }).catch(() => undefined);
    }
  }

  const running = connectAgainAndAgain();
  return {
    get connection() {
      return current.connection;
    },
    tried: tried.promise,
    refresh: () => (signal.aborted ? Promise.resolve() : refresh(current)),
    recheck() {
      if (current.seat?.recheck() === true) tried.resolve();
    },
    async close() {
      closing.abort();
      const closed = current.connection?.closeAfterDeletes();
      locator.close();
      await Promise.all([closed, running]);
      current.refresh?.resolve();
      tried.resolve();
    },
  };
}

function refresh(current: Current): Promise<void> {
  const fresh = Promise.withResolvers<void>();
  current.refresh?.resolve(fresh.promise);
  current.refresh = fresh;
  void current.watch?.refresh().then(fresh.resolve);
  return fresh.promise;
}

/** Uses one connection until it ends. @returns why it ended */
async function serve(
  ready: ReadyClient,
  current: Current,
  { config, context, state, deletes, locator, signal }: Parts,
): Promise<NodeFailure> {
  const { clock, waitMs, nodeTimeoutMs } = context;
  const { runId } = ready.facts;
  const isSame = current.runId === runId;
  if (!isSame && current.runId !== undefined) {
    // The address leads to another server now. What that one knows may be old, even if it has a seat.
    current.notBefore = clock.monotonic() + waitMs;
  }
  let isKnown = false;
  const seat = keepSeat(ready, config, context, (found) => {
    connection.useSeat(found);
    state.seated(found, current.notBefore);
    if (!isKnown) state.connected(ready);
    isKnown = true;
  });
  const look = () => void seat.look();
  const connection = new Connection(config.name, ready, context, state, look);
  Object.assign(current, { connection, seat, runId });
  deletes.connected(isSame);
  await seat.look();
  const locate = () => locator.locate({ timeoutMs: nodeTimeoutMs * CONNECT_TIMEOUTS, signal });
  const watch = watchServer(connection, ready, state, config, context, locate, look);
  current.watch = watch;
  current.refresh?.resolve();
  const end = await connection.ended;
  watch.stop();
  Object.assign(current, { connection: undefined, seat: undefined, watch: undefined });
  deletes.orphaned(end.orphans);
  return end;
}

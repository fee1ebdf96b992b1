import { SocksClient } from "socks";
import { buildConnector, type Dispatcher, Pool, ProxyAgent } from "undici";

import { createSecureContext, type ConnectionOptions } from "node:tls";

import { messageOf } from "../../base/text.ts";
import type { Credentials } from "../auth/credentials.ts";
import { noAnswer } from "../errors.ts";
import { bareHost } from "./proxy.ts";

/**
 * The connections to the API server, in lanes, so that a burst of events never delays a write.
 *
 * Calls use HTTP/1.1, one at a time on each of a few dozen open connections. A broken connection costs one call, and nothing
 * below us sends a call twice. Watches share one HTTP/2 connection, whose pings find a path that drops all data. Each log of a
 * container has its connection. It has no pings, because the process cannot answer them while a pager does not read its output.
 * docs/design/operator.md#transport has the reasons, and the defect of node:http2 behind this.
 */
export type Lane = "calls" | "watches" | "logs";

export interface Connections {
  lane(credentials: Credentials, lane: Lane): Dispatcher;
  /** A call got no answer on one of these. The next calls get new connections, and running calls may finish. */
  suspect(calls: Dispatcher): void;
  /** Ends every connection, even those with running calls. One that got a GOAWAY ends only with its last stream. */
  destroy(): Promise<void>;
}

/**
 * When a ping has no answer by the next one, the connection ends. So a dead connection is found within two intervals. TCP
 * alone would never notice, because a watch sends nothing.
 */
const PING_INTERVAL_MS = 5000;

/**
 * TCP tests an idle connection after this time. Without an answer, it closes the connection ten seconds later (on Linux). The
 * tests also keep load balancers from closing the connection.
 */
const TCP_KEEP_ALIVE_MS = 5000;

/**
 * Longer than a minute, so that the runs of the next minute find the connections of the last one. Shorter than 90 s, after
 * which the API server closes a connection, perhaps while we are writing to it.
 */
const IDLE_CALLS_MS = 80_000;
const IDLE_WATCHES_MS = 600_000;

type Lanes = Record<Lane, Dispatcher>;

/**
 * @param connectMs the time limit for opening a connection
 * @param onGoAway the server takes no further watch on these connections, and `lane` already returns others
 */
export function createConnections(
  maxCalls: number,
  connectMs: number,
  onGoAway: (watches: Dispatcher) => void,
): Connections {
  let current: { credentials: Credentials; lanes: Lanes } | undefined;
  const retired = new Set<Dispatcher>();

  const openCalls = (credentials: Credentials): Dispatcher =>
    openLane(credentials, connectMs, {
      connections: maxCalls,
      allowH2: false,
      keepAliveTimeout: IDLE_CALLS_MS,
    });

  function openWatches(credentials: Credentials): Dispatcher {
    const options: Pool.Options = {
      // Without HTTP/2, each watch needs a connection. With it, they share one.
      connections: null,
      allowH2: true,
      keepAliveTimeout: IDLE_WATCHES_MS,
      h2Options: { pingInterval: PING_INTERVAL_MS, maxConcurrentStreams: 100 },
    };
    // After a GOAWAY, undici queues the next request until all open watches of that connection have ended.
    const watches = openLane(credentials, connectMs, options, () => {
      replace("watches", watches, openWatches);
      onGoAway(watches);
    });
    return watches;
  }

  const openLogs = (credentials: Credentials): Dispatcher =>
    openLane(credentials, connectMs, { connections: null, allowH2: false });

  function retire(dispatcher: Dispatcher): void {
    retired.add(dispatcher);
    // close() lets running calls finish.
    void dispatcher.close().finally(() => retired.delete(dispatcher));
  }

  function replace(lane: Lane, old: Dispatcher, open: typeof openCalls): void {
    if (current?.lanes[lane] !== old) return;
    current.lanes[lane] = open(current.credentials);
    retire(old);
  }

  return {
    lane(given, lane) {
      if (current?.credentials.identity !== given.identity) {
        const credentials = withSecureContext(given);
        if (current !== undefined) Object.values(current.lanes).forEach(retire);
        current = {
          credentials,
          lanes: {
            calls: openCalls(credentials),
            watches: openWatches(credentials),
            logs: openLogs(credentials),
          },
        };
      }
      return current.lanes[lane];
    },
    suspect: (calls) => replace("calls", calls, openCalls),
    async destroy() {
      const all = [...retired, ...Object.values(current?.lanes ?? {})];
      current = undefined;
      await Promise.all(all.map((dispatcher) => dispatcher.destroy()));
    },
  };
}

/** Without one, each connection would parse the certificates and the key again. */
function withSecureContext({ tls, ...rest }: Credentials): Credentials {
  try {
    return { ...rest, tls: { ...tls, secureContext: createSecureContext(tls) } };
  } catch (cause) {
    const message = `the client certificate or its key in the kubeconfig is not valid: ${messageOf(cause)}`;
    throw noAnswer("CredentialsFailure", message, "rejected", cause);
  }
}

function openLane(
  { origin, tls, proxy }: Credentials,
  connectMs: number,
  options: Pool.Options,
  onGoAway?: () => void,
): Dispatcher {
  const poolOf = (to: string | URL, how: Pool.Options): Dispatcher =>
    new Pool(to, how).on("disconnect", (_origin, _targets, error) => {
      // undici has no error code for a GOAWAY.
      if (error.message.includes("GOAWAY")) onGoAway?.();
    });
  // A pipelined write would wait behind the answer to another call, and be lost with it.
  const lane = { ...options, pipelining: 1 };
  const server = connectOptions({ ...tls, preferH2: options.allowH2 === true }, connectMs);
  if (proxy === undefined) return poolOf(origin, { ...lane, connect: server });
  if (proxy.startsWith("socks"))
    return poolOf(origin, {
      ...lane,
      connect: throughSocks(new URL(proxy), server, lane, connectMs),
    });
  return new ProxyAgent({
    ...lane,
    uri: proxy,
    factory: poolOf,
    requestTls: server,
    connect: connectOptions({}, connectMs),
  });
}

/** The SOCKS agent of undici takes none of the options of a lane. */
function throughSocks(
  url: URL,
  server: buildConnector.BuildOptions,
  { allowH2 = false }: Pool.Options,
  timeout: number,
): buildConnector.connector {
  const secure = buildConnector({ ...server, allowH2 });
  const proxy = {
    type: 5,
    host: bareHost(url.hostname),
    port: Number(url.port || 1080),
    userId: decodeURIComponent(url.username),
    password: decodeURIComponent(url.password),
  } as const;
  async function open(to: buildConnector.Options, done: buildConnector.Callback): Promise<void> {
    const isSecure = to.protocol === "https:";
    const destination = {
      host: bareHost(to.hostname),
      port: Number(to.port || (isSecure ? 443 : 80)),
    };
    try {
      const { socket } = await SocksClient.createConnection({
        command: "connect",
        proxy,
        destination,
        timeout,
      });
      socket.setKeepAlive(true, TCP_KEEP_ALIVE_MS);
      if (isSecure) secure({ ...to, httpSocket: socket }, done);
      else done(null, socket);
    } catch (error) {
      // SECURITY: the error of the library carries the password.
      done(new Error(`SOCKS proxy ${url.host}: ${messageOf(error)}`), null);
    }
  }
  return (to, done) => void open(to, done);
}

/** The cast is needed because undici's type forbids undefined where Node's TLS options allow it. */
function connectOptions(
  tls: ConnectionOptions & { preferH2?: boolean },
  timeout: number,
): buildConnector.BuildOptions {
  return {
    ...tls,
    timeout,
    keepAlive: true,
    keepAliveInitialDelay: TCP_KEEP_ALIVE_MS,
  } as buildConnector.BuildOptions;
}

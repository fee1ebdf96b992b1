import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { messageOf } from "../base/text.ts";
import { createRedactor, type Redactor } from "./redact.ts";
import type { Health, NamedCheck, Probe } from "./health.ts";
import type { Metrics } from "./metrics.ts";

export interface TelemetryServerOptions {
  /** Port 0 takes any free port. No host means every address of the machine. */
  address: { host?: string; port: number };
  metrics: Pick<Metrics, "text" | "contentType">;
  health: Pick<Health, "report">;
  redact?: Redactor;
  /** The time limit for the head of a request, ms. Default 5,000. */
  headersTimeoutMs?: number;
  /** Called when one request or connection fails. The server continues. */
  onError?: (error: unknown) => void;
}

export interface TelemetryServer extends AsyncDisposable {
  readonly port: number;
}

// Probes and scrapes are tiny requests from the same network. A slower client is probably an attack.
const HEADERS_TIMEOUT_MS = 5_000;
const BODY_TIMEOUT_MS = 5_000;
const IDLE_TIMEOUT_MS = 30_000;
const CLOSE_GRACE_MS = 1_000;
// Some container runtimes allow 1,024 open files. The controller needs some of them.
const MAX_CONNECTIONS = 256;
// Connections that the kernel keeps until we accept them. When this queue is full, the kernel refuses probes.
const BACKLOG = 4_096;

interface Answer {
  status: number;
  body: string | Buffer;
  type?: string;
}

const TEXT = "text/plain; charset=utf-8";

/** The format of the health endpoints of Kubernetes, with reasons. */
function probeAnswer(
  probe: Probe,
  checks: NamedCheck[],
  query: URLSearchParams,
  redact: Redactor,
): Answer {
  const excluded = new Set(query.getAll("exclude"));
  const counted = checks.filter((check) => !excluded.has(check.name));
  const passed = counted.every((check) => check.ok);
  if (passed && !query.has("verbose")) return { status: 200, body: "ok" };

  const lines = checks.map(({ name, ok, reason }) => {
    if (excluded.has(name)) return `[+]${name} excluded: ok`;
    const why = reason === undefined ? undefined : redact.text(reason).replaceAll(/\s+/g, " ");
    if (ok) return `[+]${name} ok${why === undefined ? "" : `: ${why}`}`;
    return `[-]${name} failed: ${why ?? "no reason given"}`;
  });
  const verdict = `${probe} check ${passed ? "passed" : "failed"}`;
  return { status: passed ? 200 : 503, body: [...lines, verdict, ""].join("\n") };
}

function send(request: IncomingMessage, response: ServerResponse, { status, body, type }: Answer) {
  response.writeHead(status, {
    "content-type": type ?? TEXT,
    "content-length": Buffer.byteLength(body),
    "cache-control": "no-store",
    "x-content-type-options": "nosniff",
    connection: "close",
  });
  response.end(request.method === "HEAD" ? undefined : body);
}

/** Serves /metrics, /livez and /readyz, one request per connection. Rejects when it cannot listen on the address. */
export async function startServer(options: TelemetryServerOptions): Promise<TelemetryServer> {
  const { metrics, health, redact = createRedactor(), onError = () => {} } = options;
  const { headersTimeoutMs = HEADERS_TIMEOUT_MS } = options;

  let text: Promise<Buffer> | undefined;
  /** Requests that arrive while the text is made share it. It may have some megabytes. */
  function metricsText(): Promise<Buffer> {
    return (text ??= metrics
      .text()
      .then(Buffer.from)
      .finally(() => setImmediate(() => (text = undefined))));
  }

  async function answer(request: IncomingMessage): Promise<Answer> {
    const [path = "", query = ""] = (request.url ?? "").split("?", 2);
    switch (path) {
      case "/metrics":
        return { status: 200, body: await metricsText(), type: metrics.contentType };
      case "/livez":
      case "/readyz": {
        const probe = path === "/livez" ? "livez" : "readyz";
        return probeAnswer(probe, health.report(probe), new URLSearchParams(query), redact);
      }
      default:
        return { status: 404, body: "not found; use /livez, /metrics or /readyz\n" };
    }
  }

  const asked = new WeakSet<Socket>();

  function handle(request: IncomingMessage, response: ServerResponse): void {
    // One packet can carry a thousand requests. Their answers would fill the memory.
    if (asked.has(request.socket)) {
      request.socket.destroy();
      return;
    }
    asked.add(request.socket);
    if (request.method !== "GET" && request.method !== "HEAD") {
      response.setHeader("allow", "GET, HEAD");
      send(request, response, { status: 405, body: "method not allowed; use GET or HEAD\n" });
      return;
    }
    answer(request).then(
      (found) => send(request, response, found),
      (error: unknown) => {
        onError(error);
        send(request, response, { status: 500, body: "internal error; see the log\n" });
      },
    );
  }

  const server = createServer(
    {
      headersTimeout: headersTimeoutMs,
      requestTimeout: headersTimeoutMs + BODY_TIMEOUT_MS,
      connectionsCheckingInterval: 1_000,
      maxHeaderSize: 8_192,
    },
    handle,
  );
  closeOldest(server);
  // Closes a connection without traffic, even in the middle of an answer.
  server.setTimeout(IDLE_TIMEOUT_MS, (socket) => socket.resetAndDestroy());

  await listen(server, options.address);
  server.on("error", onError);
  return {
    port: (server.address() as AddressInfo).port,
    /** Closes idle connections at once. Running answers have one second to end. */
    async [Symbol.asyncDispose]() {
      if (!server.listening) return;
      const force = setTimeout(() => server.closeAllConnections(), CLOSE_GRACE_MS);
      await server[Symbol.asyncDispose]();
      clearTimeout(force);
    },
  };
}

/**
 * Makes room for each new connection, because it may be a probe. A probe sends its request at once, so it gets its answer
 * long before it is the oldest connection.
 */
function closeOldest(server: Server): void {
  const open = new Set<Socket>();
  server.on("connection", (socket) => {
    open.add(socket);
    socket.once("close", () => open.delete(socket));
    const [oldest] = open;
    if (oldest === undefined || open.size <= MAX_CONNECTIONS) return;
    open.delete(oldest);
    // With a reset, the kernel also forgets what the client has not read.
    oldest.resetAndDestroy();
  });
}

async function listen(server: Server, wanted: TelemetryServerOptions["address"]): Promise<void> {
  server.listen({ ...wanted, backlog: BACKLOG });
  try {
    await once(server, "listening");
  } catch (cause) {
    const why = messageOf(cause);
    throw new Error(
      `cannot serve metrics and health on ${wanted.host ?? ""}:${wanted.port} (${why}); ` +
        "choose another --bind-address, such as 127.0.0.1:8081",
      { cause },
    );
  }
}

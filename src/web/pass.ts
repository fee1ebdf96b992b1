/** Passes a call of the page to the API server, and the answer back. */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { WebSocket } from "ws";
import { PATCH_TYPE } from "../kube/client.ts";
import { hasReason, type Transport } from "../kube/index.ts";
import { NO_LIMIT_MS } from "../kube/log.ts";
import { strangeFieldIn } from "./allowed.ts";
import { HEADERS, refusal, statusOf } from "./answers.ts";
import type { StreamReader } from "../kube/transport/stream-reader.ts";

/** A change that the page sends has a few fields. */
const MAX_BODY = 100_000;
const BATCH_BYTES = 65_536;
const BATCH_MS = 5;
const PING_MS = 25_000;

/** A long list goes through as it comes, and as fast as the browser reads it. */
export async function passAnswer(
  response: ServerResponse,
  path: string,
  transport: Transport,
): Promise<void> {
  const ended = new AbortController();
  response.on("close", () => ended.abort());
  const pass = (): Promise<void> =>
    transport.stream({ method: "GET", path, signal: ended.signal }, "calls", {
      open: () => void response.writeHead(200, { ...HEADERS, "content-type": "application/json" }),
      data: (chunk) => new Promise((resolve) => response.write(chunk, () => resolve())),
    });
  await pass().catch((error: unknown) => {
    // The login or the connection was too old. The next try gets a new one.
    if (response.headersSent || !hasReason(error, "Unauthorized", "ConnectionLost")) throw error;
    return pass();
  });
  response.end();
}

/**
 * A watch, or the log of a container. What the API server sends is binary. Texts are ours: an empty one says that it has accepted, another
 * one is its error.
 */
export async function passStream(
  socket: WebSocket,
  path: string,
  transport: Transport,
): Promise<void> {
  const ended = new AbortController();
  socket.on("close", () => ended.abort());
  socket.on("error", () => ended.abort());
  const isLog = path.split("?", 1)[0]?.endsWith("/log") === true;
  const request = {
    method: "GET",
    path,
    signal: ended.signal,
    ...(isLog && { accept: "*/*", timeoutMs: NO_LIMIT_MS }),
  };
  const { data, flush } = batchesFor(socket);
  const failure = await transport
    .stream(request, isLog ? "logs" : "watches", { open: () => socket.send(""), data })
    .then(() => undefined, statusOf);
  void flush();
  if (failure !== undefined) socket.send(JSON.stringify(failure));
  socket.close();
}

/** A watch begins with thousands of small chunks. Each message costs the browser a task, and each proxy a write. */
function batchesFor(socket: WebSocket): { data: StreamReader["data"]; flush: () => Promise<void> } {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  let timer: NodeJS.Timeout | undefined;
  function flush(): Promise<void> {
    clearTimeout(timer);
    [timer, bytes] = [undefined, 0];
    if (chunks.length === 0) return Promise.resolve();
    return new Promise((resolve) => socket.send(Buffer.concat(chunks.splice(0)), () => resolve()));
  }
  return {
    flush,
    data(chunk) {
      chunks.push(chunk);
      bytes += chunk.length;
      // A log can be longer than our memory, so the next chunk waits for the reader.
      if (bytes + socket.bufferedAmount >= BATCH_BYTES) return flush();
      timer ??= setTimeout(() => void flush(), BATCH_MS);
      return undefined;
    },
  };
}

/** Proxies close a silent socket, often after a minute. A phone that has lost its network closes nothing. */
export function keepAlive(socket: WebSocket): void {
  let hasAnswered = true;
  const timer = setInterval(() => {
    if (!hasAnswered) return socket.terminate();
    hasAnswered = false;
    socket.ping();
  }, PING_MS);
  socket.on("pong", () => (hasAnswered = true));
  socket.on("close", () => clearInterval(timer));
}

export async function passChange(
  from: IncomingMessage,
  { method, path }: { method: string; path: string },
  transport: Transport,
): Promise<unknown> {
  const body = await bodyOf(from);
  if (method !== "PATCH") return transport.call({ method, path, body });
  const strange = strangeFieldIn(body);
  if (strange !== undefined) throw refusal(403, "Forbidden", `the page cannot change ${strange}`);
  // Other types could create an object.
  return transport.call({ method, path, body, contentType: PATCH_TYPE.merge });
}

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  let text = "";
  for await (const part of request.setEncoding("utf8")) {
    // The rest is read and forgotten. A browser shows no answer that comes before it has sent everything.
    if (text.length <= MAX_BODY) text += part as string;
  }
  if (text.length > MAX_BODY) {
    throw refusal(413, "RequestEntityTooLarge", "the change is too long");
  }
  return text === "" ? undefined : (JSON.parse(text) as unknown);
}

/** Serves the files of the page, and passes its calls to the API server: for `lockedcron ui` and for `lockedcron ui-server`. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { isIP, type AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { WebSocketServer } from "ws";
import type { About } from "../client/text/about.ts";
import type { Transport } from "../kube/index.ts";
import { isAllowed } from "./allowed.ts";
import { redirect, refusal, say, statusOf } from "./answers.ts";
import type { PageFile } from "./files.ts";
import { keepAlive, passAnswer, passChange, passStream } from "./pass.ts";

export interface Visitor {
  /** It has the rights of this person. */
  readonly transport: Transport;
  about(): Promise<About>;
}

export type Route = (request: IncomingMessage, response: ServerResponse) => Promise<void>;

/** Who may use the server, and with which rights. */
export interface Access {
  /** In front of each path, such as `/cron`. */
  readonly prefix: string;
  /** Whether sockets pass proxies and mobile networks. */
  readonly isRemote: boolean;
  /** Why a request comes from elsewhere; undefined for our page. */
  strangerIn(request: IncomingMessage): string | undefined;
  /** Rejects with a refusal. */
  admit(request: IncomingMessage): Promise<Visitor>;
  /** The routes that need no login, by method and path, such as `GET /login`. */
  readonly routes?: ReadonlyMap<string, Route>;
}

type Files = ReadonlyMap<string, PageFile>;

/** As long as the API server itself may take for an answer (its --request-timeout). */
export const TIMEOUT_MS = 60_000;
/** In front of the path of a call to the API server. */
const CLUSTER = "/cluster";
/** The page sends nothing through a socket. */
const MAX_MESSAGE = 1_000;

export function startServer(files: Files, access: Access): Server {
  const server = createServer((request, response) => {
    answer(request, response, files, access).catch((error: unknown) => {
      const status = statusOf(error);
      const code = status.code || 502;
      if (response.headersSent) response.destroy();
      else say(response, code, JSON.stringify({ ...status, code }));
    });
  });
  const sockets = new WebSocketServer({
    noServer: true,
    maxPayload: MAX_MESSAGE,
    handleProtocols: () => "lockedcron",
  });
  async function upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const { path, url } = callIn(request, access);
    const { transport } = await access.admit(request);
    if (url === undefined || !isAllowed("GET", path)) throw unknown("GET", path);
    sockets.handleUpgrade(request, socket, head, (opened) => {
      if (access.isRemote) keepAlive(opened);
      void passStream(opened, url, transport);
    });
  }
  server.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    // SECURITY: without this, each web page could end the process: it opens a socket and closes it at once.
    socket.on("error", () => socket.destroy());
    upgrade(request, socket, head).catch(() => {
      socket.end("HTTP/1.1 403 Forbidden\r\nconnection: close\r\n\r\n", () => socket.destroy());
    });
  });
  return server;
}

/** Listens for this machine only. @returns the port */
export async function listen(
  server: Server,
  port: number,
  { orAnother }: { orAnother: boolean },
): Promise<number> {
  try {
    server.listen(port, "127.0.0.1");
    await once(server, "listening");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw error;
    if (orAnother) return listen(server, 0, { orAnother: false });
    throw new Error(`port ${port} is in use. Choose another one with --port`, { cause: error });
  }
  return (server.address() as AddressInfo).port;
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  files: Files,
  access: Access,
): Promise<void> {
  if (access.isRemote && isHealthCheck(request, access))
    return say(response, 200, "ok", "text/plain");
  const { method = "" } = request;
  const { path, url } = callIn(request, access);
  if (url === undefined) {
    // The addresses in the page are relative.
    if (path === "") return redirect(response, `${access.prefix}/`);
    const file = files.get(path === "/" ? "/index.html" : path);
    if (file !== undefined) return say(response, 200, file.body, file.type);
    const route = access.routes?.get(`${method} ${path}`);
    if (route !== undefined) return route(request, response);
  }
  const visitor = await access.admit(request);
  if (path === "/about") return say(response, 200, JSON.stringify(await visitor.about()));
  if (url === undefined || !isAllowed(method, path)) throw unknown(method, path);
  if (method === "GET") return passAnswer(response, url, visitor.transport);
  const changed = await passChange(request, { method, path: url }, visitor.transport);
  say(response, 200, JSON.stringify(changed));
}

/** The kubelet asks for /healthz, and cloud load balancers ask for / at an IP address. DNS rebinding needs a name, which stays refused. */
function isHealthCheck(request: IncomingMessage, access: Access): boolean {
  const { method, url, headers } = request;
  if (url !== "/" || (method !== "GET" && method !== "HEAD")) return url === "/healthz";
  const { host = "" } = headers;
  const isAddress = [host, host.replaceAll(/:\d+$|[[\]]/g, "")].some((one) => isIP(one) !== 0);
  return isAddress && access.strangerIn(request) !== undefined;
}

const unknown = (method: string, path: string): Error =>
  refusal(404, "NotFound", `${method} ${path} is not for this page`);

/**
 * The path without the prefix and the query; and the address of a call to the API server.
 * @throws a refusal if the request comes from elsewhere
 */
function callIn(request: IncomingMessage, access: Access): { path: string; url?: string } {
  const stranger = access.strangerIn(request);
  if (stranger !== undefined) throw refusal(403, "Forbidden", stranger);
  const { url: whole = "/" } = request;
  if (!whole.startsWith(access.prefix)) {
    throw refusal(
      404,
      "NotFound",
      `the page is at ${access.prefix}/. A proxy must not remove that prefix`,
    );
  }
  const url = whole.slice(access.prefix.length);
  const own = url.startsWith(`${CLUSTER}/`) ? url.slice(CLUSTER.length) : undefined;
  const path = (own ?? url).split("?", 1)[0] ?? "";
  return own === undefined ? { path } : { path, url: own };
}

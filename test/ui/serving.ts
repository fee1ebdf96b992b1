/** The server of the page in this process, before a fake API server. */
import { once } from "node:events";
import { request, type IncomingMessage, type RequestOptions, type ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { WebSocket } from "ws";
import { listen, startServer } from "../../src/web/server.ts";
import { createKubeTransport } from "../../src/kube/index.ts";
import { startFakeApi } from "../kube/fake-api.ts";
import { PATIENCE_MS } from "../../tools/until.ts";
import { accessByToken } from "../../src/web/local/guard.ts";

/** Of the address that `lockedcron ui` prints. */
export const TOKEN = "token-of-the-page";
/** Of the kubeconfig. */
export const SECRET = "token-of-the-kubeconfig";
export const PODS = "/cluster/api/v1/pods";

export interface Site extends AsyncDisposable {
  /** `127.0.0.1:PORT`. */
  readonly host: string;
  /** What the API server was asked: "METHOD path?query". */
  readonly asked: readonly string[];
  /** As the page asks, changed by these options. */
  ask(options: RequestOptions, body?: string): Promise<{ status: number; said: string }>;
  /** As the page opens one, with other headers. */
  socket(path: string, headers?: Record<string, string>, token?: string): WebSocket;
}

export async function startSite(
  answer: (request: IncomingMessage, response: ServerResponse) => void,
  { timeoutMs = PATIENCE_MS } = {},
): Promise<Site> {
  const api = await startFakeApi(answer);
  const transport = createKubeTransport({
    config() {
      const config = api.config();
      config.users = [{ name: "nobody", token: SECRET }];
      return config;
    },
    timeoutMs,
  });
  const page = { type: "text/html", body: Buffer.from("<title>page</title>") };
  const files = new Map([["/index.html", page]]);
  const about = () => Promise.resolve({ where: "test", skewMs: 0, cluster: {} });
  const server = startServer(files, accessByToken(TOKEN, { transport, about }));
  const port = await listen(server, 0, { orAnother: false });
  const host = `127.0.0.1:${port}`;
  return {
    host,
    asked: api.requests,
    async ask({ headers, ...options }, body) {
      const asking = request({
        host: "127.0.0.1",
        port,
        headers: { authorization: `Bearer ${TOKEN}`, ...(headers as Record<string, string>) },
        ...options,
      });
      asking.end(body);
      const [response] = (await once(asking, "response")) as [IncomingMessage];
      return { status: response.statusCode ?? 0, said: await text(response) };
    },
    socket: (path, headers = {}, token = TOKEN) =>
      new WebSocket(`ws://${host}${path}`, ["lockedcron", token], {
        headers: { origin: `http://${host}`, ...headers },
      }),
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
      await transport[Symbol.asyncDispose]();
      await api[Symbol.asyncDispose]();
    },
  };
}

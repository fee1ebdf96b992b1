import { createServer, type IncomingMessage } from "node:http";
import { request, type RequestOptions } from "node:https";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream";
import { text } from "node:stream/consumers";
import { KubeConfig } from "@kubernetes/client-node";

/**
 * A proxy in front of the API server under which its clock can be set: by itself it changes nothing but the Date header of answers.
 * It speaks plain HTTP and has the credentials of its kubeconfig.
 */
export interface DateProxy extends AsyncDisposable {
  /** For replicas. */
  readonly kubeconfig: string;
  /** From now on the API server's clock seems so far ahead, ms; negative: behind. `isMeant`: only in some answers, as behind a load balancer. */
  shift(ms: number, isMeant?: (connection: number, path: string) => boolean): void;
}

/** @param change of the body of a request */
export async function startDateProxy(
  kubeconfigPath: string,
  change = (_path: string, body: string): string => body,
): Promise<DateProxy> {
  const config = new KubeConfig();
  config.loadFromFile(kubeconfigPath);
  const target = new URL(config.getCurrentCluster()?.server ?? "");
  const credentials: RequestOptions = {};
  await config.applyToHTTPSOptions(credentials);
  let shiftOf = (_connection: number, _path: string): number => 0;
  const connections = new WeakMap<object, number>();
  let opened = 0;

  const server = createServer((asked, response) => {
    const { host: _, "content-length": _length, ...headers } = asked.headers;
    const forwarded = request(
      {
        ...credentials,
        hostname: target.hostname,
        port: target.port,
        path: asked.url ?? "/",
        method: asked.method ?? "GET",
        headers: { ...headers, ...credentials.headers },
      },
      (answer: IncomingMessage) => {
        const shiftMs = shiftOf(connections.get(asked.socket) ?? 0, asked.url ?? "");
        const date = new Date(Date.parse(answer.headers.date ?? "") + shiftMs).toUTCString();
        response.writeHead(answer.statusCode ?? 502, { ...answer.headers, date });
        response.flushHeaders();
        pipeline(answer, response, () => undefined);
      },
    );
    forwarded.on("error", () => response.destroy());
    response.on("close", () => forwarded.destroy());
    text(asked).then(
      (body) => {
        const changed = change(asked.url ?? "", body);
        forwarded.setHeader("content-length", Buffer.byteLength(changed)).end(changed);
      },
      () => forwarded.destroy(),
    );
  });
  server.on("connection", (socket) => connections.set(socket, opened++));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const proxied = new KubeConfig();
  proxied.loadFromClusterAndUser(
    { name: "proxied", server: `http://127.0.0.1:${port}`, skipTLSVerify: true },
    { name: "nobody" },
  );

  return {
    kubeconfig: proxied.exportConfig(),
    shift: (ms, isMeant = () => true) =>
      void (shiftOf = (connection, path) => (isMeant(connection, path) ? ms : 0)),
    async [Symbol.asyncDispose]() {
      const closed = new Promise((resolve) => server.close(resolve));
      server.closeAllConnections();
      await closed;
    },
  };
}

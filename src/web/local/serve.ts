/** Connects to the cluster, starts the server, and prints its address. */
import { resolve as resolvePath } from "node:path";
import type { KubeConfig } from "@kubernetes/client-node";
import { API_VERSION } from "../../api/names.ts";
import { systemClock } from "../../base/clock.ts";
import { undefinedIfForbidden } from "../../kube/errors.ts";
import { createSkewMeter } from "../../kube/transport/clock-skew.ts";
import { createKubeTransport, loadKubeConfig, withProxies } from "../../kube/index.ts";
import { seesAll } from "../../client/cluster/ask.ts";
import { readFiles } from "../files.ts";
import { accessByToken, newToken } from "./guard.ts";
import { listen, startServer, TIMEOUT_MS } from "../server.ts";

/** Always the same one, so that the address of a view works again tomorrow, and for a colleague. */
const PORT = 7_700;

/** The flags of `lockedcron ui`. */
type Options = Partial<Record<"kubeconfig" | "context" | "namespace" | "port", string | undefined>>;

export async function serve(
  options: Options,
  print: (text: string) => Promise<unknown>,
): Promise<void> {
  const load = () =>
    withProxies(loadKubeConfig({ file: options.kubeconfig, context: options.context }));
  const config = load();
  const context = config.getCurrentContext();
  const files = await readFiles();
  const skew = createSkewMeter(systemClock);
  await using transport = createKubeTransport({
    config: load,
    isAttended: true,
    userAgent: "lockedcron-ui",
    timeoutMs: TIMEOUT_MS,
    onServerTime: skew.observe,
  });
  // A mistake in the kubeconfig is easier to understand here than in the page.
  await undefinedIfForbidden(transport.call({ method: "GET", path: `/apis/${API_VERSION}` }));
  const token = newToken();
  const isLimited = options.namespace === undefined && !(await seesAll(transport));
  const asked = options.namespace === undefined ? undefined : [options.namespace];
  const namespaces = isLimited ? namespacesIn(config) : asked;
  // The page stays open for long, and the current context may change meanwhile.
  const file = options.kubeconfig === undefined ? undefined : resolvePath(options.kubeconfig);
  const cluster = { context, kubeconfig: file };
  // Only now: while a laptop sleeps, its monotonic clock stands still.
  const skewMs = Math.round(skew.skewMs());
  const about = { where: context, namespace: namespaces?.[0], namespaces, cluster, skewMs };
  const visitor = { transport, about: () => Promise.resolve(about) };
  const server = startServer(files, accessByToken(token, visitor));
  const port = await listen(server, options.port === undefined ? PORT : Number(options.port), {
    orAnother: options.port === undefined,
  });
  await print(`Open this address in a browser on this machine:

  http://127.0.0.1:${port}/#token=${token}

It shows context ${context}. To end it, press Ctrl+C.
Keep the address secret. With it, other users of this machine can read logs, and start or stop runs, with your permissions.
`);
  const { promise: ended, resolve } = Promise.withResolvers<void>();
  server.on("close", resolve);
  await ended;
}

/** Kubernetes does not tell where a user has roles, but people keep a context for each of their namespaces. */
function namespacesIn(config: KubeConfig): string[] {
  const current = config.getContextObject(config.getCurrentContext());
  const others = config
    .getContexts()
    .filter(({ cluster, user }) => cluster === current?.cluster && user === current.user)
    .flatMap(({ namespace }) => namespace ?? []);
  return [...new Set([current?.namespace ?? "default", ...others])];
}

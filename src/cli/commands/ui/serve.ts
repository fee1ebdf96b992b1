/** Connects to the cluster, starts the server, and prints its address. */
import { resolve as resolvePath } from "node:path";
import { API_VERSION } from "../../../api/names.ts";
import { systemClock } from "../../../base/clock.ts";
import { undefinedIfForbidden } from "../../../kube/errors.ts";
import { createSkewMeter } from "../../../kube/transport/clock-skew.ts";
import { createKubeTransport, loadKubeConfig, withProxies } from "../../../kube/index.ts";
import { seesAll } from "../../../client/cluster.ts";
import type { Call, ExitCode, Io } from "../../framework/command.ts";
import { readFiles } from "./files.ts";
import { accessByToken, newToken } from "./guard.ts";
import { listen, startServer } from "./server.ts";

/** Always the same one, so that the address of a view works again tomorrow, and for a colleague. */
const PORT = 7_700;

/** As long as the API server itself may take for an answer (its --request-timeout). */
export const TIMEOUT_MS = 60_000;

export async function serve({ values }: Call, io: Io): Promise<ExitCode> {
  const load = () =>
    withProxies(loadKubeConfig({ file: values.kubeconfig, context: values.context }));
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
  const isLimited = values.namespace === undefined && !(await seesAll(transport));
  const own = config.getContextObject(context)?.namespace ?? "default";
  const namespace = isLimited ? own : values.namespace;
  const where = [
    context,
    ...(namespace === undefined ? [] : [`namespace ${namespace}`]),
    ...(isLimited ? ["you may not see the others"] : []),
  ];
  // The page stays open for long, and the current context may change meanwhile.
  const file = values.kubeconfig === undefined ? undefined : resolvePath(values.kubeconfig);
  const cluster = { context, kubeconfig: file };
  // Only now: while a laptop sleeps, its monotonic clock stands still.
  const about = { where: where.join(", "), namespace, cluster, skewMs: Math.round(skew.skewMs()) };
  const visitor = { transport, about: () => Promise.resolve(about) };
  const server = startServer(files, accessByToken(token, visitor));
  const port = await listen(server, values.port === undefined ? PORT : Number(values.port), {
    orAnother: values.port === undefined,
  });
  await io.out(`Open this address in a browser on this machine:

  http://127.0.0.1:${port}/#token=${token}

It shows context ${context}. To end it, press Ctrl+C.
Keep the address secret. With it, other users of this machine can read logs, and start or stop runs, with your rights.
`);
  const { promise: ended, resolve } = Promise.withResolvers<void>();
  server.on("close", resolve);
  await ended;
  return 0;
}

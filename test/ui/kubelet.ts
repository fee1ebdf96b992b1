/** A node whose kubelet serves one log. No pod is scheduled to it. */
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { resourceType, type KubeClient } from "../../src/kube/index.ts";
import { openCertificates } from "../../tools/cluster/certs.ts";
import type { ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import type { Manifest } from "../../tools/lab/fixture.ts";

const nodes = resourceType<Manifest>("v1", "Node", "nodes", false);

export interface Kubelet extends AsyncDisposable {
  /** For each request of the log. It goes on until it is ended. */
  readonly logs: readonly ServerResponse[];
}

export async function startKubelet(
  { dir }: ControlPlaneCluster,
  admin: KubeClient,
  name: string,
  /** Answers each request at once. */
  linesOf?: (pod: string) => string[],
): Promise<Kubelet> {
  const certificates = await openCertificates(path.join(dir, "pki"));
  const { cert, key } = await certificates.issue("kubelet", {
    user: name,
    hosts: ["127.0.0.1"],
  });
  const logs: ServerResponse[] = [];
  const server = createServer({ cert, key }, (request, response) => {
    logs.push(response);
    const { pathname, searchParams } = new URL(request.url ?? "", "https://node");
    const lines = linesOf?.(pathname.split("/")[3] ?? "").slice(
      -Number(searchParams.get("tailLines")),
    );
    if (lines !== undefined) response.end(`${lines.join("\n")}\n`);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port: Port } = server.address() as AddressInfo;
  const { apiVersion, kind } = nodes;
  await admin.create(nodes, {
    apiVersion,
    kind,
    metadata: { name },
    spec: { unschedulable: true },
  });
  const status = {
    addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
    daemonEndpoints: { kubeletEndpoint: { Port } },
  };
  const patch = { type: "merge", body: { status } } as const;
  await admin.patch(nodes, { name }, patch, { subresource: "status" });
  return {
    logs,
    async [Symbol.asyncDispose]() {
      await admin.delete(nodes, { name });
      server.closeAllConnections();
      server.close();
    },
  };
}

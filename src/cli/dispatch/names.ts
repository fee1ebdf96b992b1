/** Names for shell completion: fast, and none at all if the cluster does not answer. */
import { loadKubeConfig, namespaces } from "../../kube/index.ts";
import { lockedCronJobs, openCluster } from "../cluster/cluster.ts";
import type { Call, Suggestion } from "../framework/command.ts";

/** How long the TAB key may take, ms. */
const TIMEOUT_MS = 2_000;

export async function namesOf(
  kind: Exclude<Suggestion, "file" | "timezone">,
  values: Call["values"],
): Promise<string[]> {
  try {
    if (kind === "context") {
      return loadKubeConfig({ file: values.kubeconfig, context: undefined })
        .getContexts()
        .map(({ name }) => name);
    }
    await using cluster = await openCluster(values, TIMEOUT_MS, false);
    const { client, namespace } = cluster;
    const { items } = await (kind === "namespace"
      ? client.list(namespaces, { metadataOnly: true })
      : client.list(lockedCronJobs, { namespace, metadataOnly: true }));
    return items.map(({ metadata }) => metadata.name ?? "");
  } catch {
    return [];
  }
}

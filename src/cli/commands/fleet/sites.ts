/** The clusters that a person names to `lockedcron fleet join`, with the rights of that person. */
import { KubeConfig, type Cluster as Server } from "@kubernetes/client-node";
import { loadKubeConfig, namespaces, readSettings, undefinedIfGone } from "../../../kube/index.ts";
import { openCluster, type Cluster } from "../../cluster/cluster.ts";
import { quote, type Call } from "../../framework/command.ts";
import { atVote } from "./votes.ts";
import { readWord } from "./operands.ts";

export interface Site {
  name: string;
  context: string;
  client: Cluster["client"];
  /** As the kubeconfig of the person has it. */
  server: Server;
  /** Else it only votes. */
  hasOperator: boolean;
}

/** @param stack closes the clients */
export async function openSites(
  { operands, values: { kubeconfig } }: Call,
  namespace: string,
  stack: AsyncDisposableStack,
): Promise<Site[]> {
  const config = loadKubeConfig({ file: kubeconfig });
  const contexts = config.getContexts().map(({ name }) => name);
  const uids = new Map<string, string>();
  const sites: Site[] = [];
  for (const { name, context } of operands.map(readWord)) {
    const server = config.getCluster(config.getContextObject(context)?.cluster ?? "");
    if (server === null) {
      throw new Error(
        `${quote(context)} is not a context of your kubeconfig. It has ${contexts.join(", ")}. Write ${name}=CONTEXT`,
      );
    }
    const { client } = stack.use(await openCluster({ kubeconfig, context }));
    const [system, own] = await atVote(name, () =>
      Promise.all([
        client.get(namespaces, { name: "kube-system" }),
        undefinedIfGone(client.get(namespaces, { name: namespace })),
      ]),
    );
    const { uid = "" } = system.metadata;
    const other = uids.get(uid);
    if (other !== undefined) {
      throw new Error(`${other} and ${name} are the same cluster. Each voter needs its own`);
    }
    uids.set(uid, name);
    sites.push({ name, context, client, server, hasOperator: own !== undefined });
  }
  return sites;
}

/** @returns a kubeconfig in which each context is a vote */
export function kubeconfigOf(sites: readonly Site[], tokens: readonly string[]): string {
  const clusters = sites.map(({ name, server: { caFile, ...server } }) => {
    const ca = caFile === undefined ? {} : { caData: readSettings(caFile).toString("base64") };
    return { ...server, ...ca, name };
  });
  const names = sites.map(({ name }) => name);
  const config = new KubeConfig();
  config.loadFromOptions({
    clusters,
    users: names.map((name, i) => ({ name, token: tokens[i] })),
    contexts: names.map((name) => ({ name, cluster: name, user: name })),
    currentContext: names[0],
  });
  return config.exportConfig();
}

/** Addresses that only this machine can reach. */
export const isLoopback = ({ server: { server, proxyUrl = server } }: Site): boolean =>
  [server, proxyUrl].some((url) => /^(localhost|127\..*|\[::1\])$/.test(new URL(url).hostname));

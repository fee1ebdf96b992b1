/** Tells the fleet which LockedCronJobs this cluster has, and which spec they have. `lockedcron fleet status` compares them. */
import { isDeepStrictEqual } from "node:util";
import type { Key } from "../api/names.ts";
import type { ConfigMap } from "../api/types.ts";
import type { Cluster } from "../domain/fleet/state.ts";
import { resources, undefinedIfGone, type KubeClient } from "../kube/index.ts";
import { fieldOf, FLEET_NAMESPACE, specsNameOf } from "./names.ts";
import type { VotingServer } from "./membership/signs.ts";

export function createSpecs(o: {
  cluster: Cluster;
  /** That this installation watches; none: all. */
  watchNamespaces: readonly string[];
  votes: readonly VotingServer[];
}) {
  const metadata = { namespace: FLEET_NAMESPACE, name: specsNameOf(o.cluster, o.watchNamespaces) };

  async function write(client: KubeClient, data: Record<string, string>): Promise<void> {
    const old = await undefinedIfGone(client.get(resources.configMaps, metadata));
    if (isDeepStrictEqual(old?.data, data)) return;
    const object = { metadata: { ...old?.metadata, ...metadata }, data } as unknown as ConfigMap;
    await (old === undefined ? client.create : client.update)(resources.configMaps, object);
  }

  return {
    /** Rejects when a vote does not take them. */
    async publish(specs: ReadonlyMap<Key, string>): Promise<void> {
      const data = Object.fromEntries(Array.from(specs, ([key, hash]) => [fieldOf(key), hash]));
      await Promise.all(o.votes.map(({ client }) => write(client, data)));
    },
  };
}

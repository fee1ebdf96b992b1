import { afterAll, beforeAll, inject } from "vitest";
import type { KubeClient } from "../../src/kube/index.ts";
import { call } from "../../tools/lab/call.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { startReplica, type Replica } from "../../tools/lab/replica.ts";
import { clientOf } from "../../tools/lab/fixture.ts";

export interface Operated {
  admin: KubeClient;
  replica: Replica;
  /** Replaces the replica, and does `meanwhile` while none runs. */
  restart(meanwhile: () => Promise<void>): Promise<void>;
  /** Runs `lockedcron` for this cluster. */
  command(...argv: string[]): ReturnType<typeof call>;
}

/**
 * A replica that works in the namespace `team` of the cluster that suites share. Call it at the top of a test file. Its parts
 * are there when the first test begins.
 *
 * @param system the namespace of the operator
 * @param others further namespaces that it works in
 */
export function operatorIn(team: string, system = team, others: readonly string[] = []): Operated {
  const site = {} as Operated;
  beforeAll(async () => {
    const cluster = await openCluster(inject("cluster").name);
    const { kubeconfigPath: kubeconfig } = cluster;
    site.admin = clientOf(cluster.adminKubeconfig);
    site.command = (...argv) => call([...argv, "--kubeconfig", kubeconfig], "", Date.now);
    for (const name of new Set([system, team, ...others])) {
      await cluster.kubectl(["create", "namespace", name]);
    }
    site.restart = async (meanwhile) => {
      await site.replica.stop();
      await meanwhile();
      await start(kubeconfig);
    };
    await start(kubeconfig);
  });
  async function start(kubeconfig: string): Promise<void> {
    site.replica = await startReplica({
      name: `${team}-a`,
      kubeconfig,
      // One that is late with an answer would be told of in every status.
      redis: [],
      namespace: system,
      // The commands would warn of a Lease that is renewed late.
      flags: [`--watch-namespaces=${[team, ...others].join()}`, "--membership-lease-seconds=300"],
    });
    await site.replica.ready();
  }
  afterAll(async () => {
    await site.replica?.stop();
    await site.admin?.[Symbol.asyncDispose]();
  });
  return site;
}

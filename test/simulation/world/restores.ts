/** The ways in which a backup comes back. */
import { COMPONENT_LABEL, RESTORE_COMPONENT, RESTORE_LEASE } from "../../../src/api/names.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Stored } from "./api-server.ts";
import type { Simulated } from "./command-line.ts";
import { NAMESPACE } from "./replicas.ts";

type Cluster = Pick<Simulated, "stage" | "nodes" | "replicas">;
export type Backup = ReturnType<Cluster["stage"]["api"]["backUp"]>;

export function restoreEtcd({ stage, nodes }: Cluster, backup: Backup): void {
  stage.restores++;
  stage.api.restore(backup, true);
  nodes.restored();
}

/** Redis is lost too, so the administrator declares the restore. That replaces the Lease of an earlier one. */
export function restoreDeclared(cluster: Cluster, backup: Backup): void {
  restoreEtcd(cluster, backup);
  cluster.replicas.wipeRedis();
  const labels = { [COMPONENT_LABEL]: RESTORE_COMPONENT };
  const metadata = { namespace: NAMESPACE, name: RESTORE_LEASE, labels };
  if (cluster.stage.api.find("leases", metadata)) cluster.stage.api.delete("leases", metadata);
  cluster.stage.api.create(resources.leases, { metadata } as unknown as Stored);
}

/** Leaves a cluster that has nothing of this namespace, and no checkpoint. */
export function replaceCluster(cluster: Cluster, namespace: string): void {
  const empty = cluster.stage.api.backUp();
  for (const objects of empty.objects.values())
    for (const [key, { metadata }] of objects)
      if (metadata.namespace === namespace) objects.delete(key);
  restoreEtcd(cluster, empty);
  cluster.replicas.wipeRedis();
}

const OF_VELERO = [
  resources.cronJobs,
  resources.histories,
  resources.ledgers,
  resources.lockedCronJobs,
];

export interface Velero {
  namespace: string;
  /** The place of the next one among the objects of a kind that are left. */
  choose(count: number): number;
  /** Between two objects. */
  pause(): Promise<unknown>;
}

export async function restoreByVelero(
  { stage }: Cluster,
  backup: Backup,
  velero: Velero,
): Promise<void> {
  for (const type of OF_VELERO) {
    const objects = [...(backup.objects.get(type.plural)?.values() ?? [])].filter(
      ({ metadata }) => metadata.namespace === velero.namespace,
    );
    while (objects.length > 0) {
      const { status: _, metadata, ...rest } = objects.splice(velero.choose(objects.length), 1)[0]!;
      const { name, namespace, annotations, finalizers } = metadata;
      const labels = { ...metadata.labels, "velero.io/restore-name": "nightly" };
      const copy = { ...rest, metadata: { name, namespace, annotations, finalizers, labels } };
      stage.api.create(type, structuredClone(copy) as unknown as Stored);
      await velero.pause();
    }
  }
}

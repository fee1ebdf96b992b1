/** The cluster is restored from a backup that lacks the last night. That changes nothing in the books. */
import { COMPONENT_LABEL, RESTORE_COMPONENT, RESTORE_LEASE } from "../../../src/api/names.ts";
import type { Job } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Stored } from "../world/api-server.ts";
import { NAMESPACE } from "../world/replicas.ts";
import { hasOpenRequest } from "./books/books.ts";
import { afterNextTime, retryAll } from "./incidents.ts";
import { TEAM } from "./manifests.ts";
import { anyJob, type Scene } from "./people.ts";

type Backup = ReturnType<Scene["stage"]["api"]["backUp"]>;

const DOWN_MS = 60_000;

function etcd({ stage, cluster }: Scene, backup: Backup): void {
  stage.restores++;
  stage.api.restore(backup, true);
  cluster.nodes.restored();
}

/** Redis is lost too, so the administrator declares the restore. */
function declared(scene: Scene, backup: Backup): void {
  etcd(scene, backup);
  scene.cluster.replicas.wipeRedis();
  const labels = { [COMPONENT_LABEL]: RESTORE_COMPONENT };
  const metadata = { namespace: NAMESPACE, name: RESTORE_LEASE, labels };
  scene.stage.api.create(resources.leases, { metadata } as unknown as Stored);
}

const OF_VELERO = [
  resources.cronJobs,
  resources.histories,
  resources.ledgers,
  resources.lockedCronJobs,
];

/** Velero fills a new cluster, in which the operator runs already. The objects of one kind come in any order. */
async function velero(scene: Scene, backup: Backup): Promise<void> {
  const { stage, cluster, operator, between, pick } = scene;
  const isOfTeam = ({ metadata }: Stored): boolean => metadata.namespace === TEAM;
  const empty = stage.api.backUp();
  for (const objects of empty.objects.values())
    for (const [key, object] of objects) if (isOfTeam(object)) objects.delete(key);
  etcd(scene, empty);
  cluster.replicas.wipeRedis();
  await operator.rest();
  for (const type of OF_VELERO) {
    const objects = [...(backup.objects.get(type.plural)?.values() ?? [])].filter(isOfTeam);
    while (objects.length > 0) {
      const {
        status: _,
        metadata,
        ...rest
      } = objects.splice(between(0, objects.length - 1), 1)[0]!;
      const { name, namespace, annotations, finalizers } = metadata;
      const labels = { ...metadata.labels, "velero.io/restore-name": "quarter" };
      const copy = { ...rest, metadata: { name, namespace, annotations, finalizers, labels } };
      stage.api.create(type, structuredClone(copy) as unknown as Stored);
      await operator.wait(pick(20, 20, 2_000));
    }
  }
}

const WAYS = { etcd, declared, velero };

/** Waits until each active Job has a pod. A restored Job without one would get it from Kubernetes, whatever the operator does. */
async function untilRunning({ stage, operator }: Scene): Promise<void> {
  await operator.wait(2_000);
  const lacksPod = ({ status }: Job): boolean =>
    status?.conditions === undefined && status?.ready !== 1;
  while (([...stage.api.table("jobs").objects.values()] as Job[]).some(lacksPod))
    await operator.wait(100);
}

/** The backup is from before the night, or from the middle of a run. The team may repair the night before the cluster is lost. */
function restore(scene: Scene): Promise<void> {
  const { stage, books, operator, chance, pick } = scene;
  afterNextTime(scene, anyJob(scene), async () => {
    const way = pick(...(Object.keys(WAYS) as (keyof typeof WAYS)[]));
    // A request of the backup is cancelled by its restore, which other scenarios judge.
    if (books.jobs.some(hasOpenRequest)) return;
    if (chance(0.4)) await untilRunning(scene);
    const [since, backup] = [stage.time.now, stage.api.backUp()];
    stage.say?.("BACKUP");
    await operator.rest();
    if (chance(0.5)) await retryAll(scene);
    await operator.rest();
    if (books.jobs.some(hasOpenRequest)) return;
    operator.kill();
    await operator.wait(DOWN_MS);
    stage.say?.(`RESTORE ${way}`);
    await WAYS[way](scene, backup);
    books.restores.push({ way, since, at: stage.time.now });
    await operator.rest();
  });
  return Promise.resolve();
}

export const RESTORES = { restore };

/** The cluster is restored from a backup that lacks the last night. That changes nothing in the books. */
import type { Job } from "../../../src/api/types.ts";
import {
  replaceCluster,
  restoreByVelero,
  restoreDeclared,
  restoreEtcd,
  type Backup,
} from "../world/restores.ts";
import { hasOpenRequest } from "./books/books.ts";
import { afterNextTime, retryAll } from "./incidents.ts";
import { TEAM } from "./manifests.ts";
import { anyJob, type Scene } from "./people.ts";
import { repairOpenDates } from "./dates/incidents.ts";
import { readHistory } from "./witness.ts";

const DOWN_MS = 60_000;

/** Velero fills a new cluster, in which the operator runs already. The objects of one kind come in any order. */
async function velero(scene: Scene, backup: Backup): Promise<void> {
  const { cluster, operator, between, pick } = scene;
  replaceCluster(cluster, TEAM);
  await operator.rest();
  await restoreByVelero(cluster, backup, {
    namespace: TEAM,
    choose: (count) => between(0, count - 1),
    pause: () => operator.wait(pick(20, 20, 2_000)),
  });
}

const WAYS = {
  etcd: (scene: Scene, backup: Backup) => restoreEtcd(scene.cluster, backup),
  declared: (scene: Scene, backup: Backup) => restoreDeclared(scene.cluster, backup),
  velero,
};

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
    if (chance(0.5)) await (scene.jobs[0]!.dates ? repairOpenDates(scene) : retryAll(scene));
    await operator.rest();
    if (books.jobs.some(hasOpenRequest)) return;
    for (const job of books.jobs)
      if (stage.api.find("lockedcronjobs", { namespace: TEAM, name: job.name }))
        await readHistory(scene.cluster, job);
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

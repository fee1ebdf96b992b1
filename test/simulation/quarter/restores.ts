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
import { placeOfJob, TEAM } from "./manifests.ts";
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

type Way = keyof typeof WAYS;

interface Taken {
  since: number;
  backup: Backup;
}

/** Waits until each active Job has a pod. A restored Job without one would get it from Kubernetes, whatever the operator does. */
async function untilRunning({ stage, operator }: Scene): Promise<void> {
  await operator.wait(2_000);
  const lacksPod = ({ status }: Job): boolean =>
    status?.conditions === undefined && status?.ready !== 1;
  while (([...stage.api.table("jobs").objects.values()] as Job[]).some(lacksPod))
    await operator.wait(100);
}

export function backUp({ stage }: Scene): Taken {
  stage.say?.("BACKUP");
  return { since: stage.time.now, backup: stage.api.backUp() };
}

/** @param onLoss books what the restore takes back */
export async function loseCluster(
  scene: Scene,
  way: Way,
  { since, backup }: Taken,
  onLoss?: () => unknown,
): Promise<void> {
  const { stage, books, operator } = scene;
  for (const job of books.jobs)
    if (stage.api.find("lockedcronjobs", placeOfJob(job))) await readHistory(scene.cluster, job);
  operator.kill();
  await operator.wait(DOWN_MS);
  stage.say?.(`RESTORE ${way}`);
  onLoss?.();
  await WAYS[way](scene, backup);
  books.restores.push({ way, since, at: stage.time.now });
  await operator.rest();
}

/** The backup is from before the night, or from the middle of a run. The team may repair the night before the cluster is lost. */
function restore(scene: Scene): Promise<void> {
  const { books, operator, chance, pick } = scene;
  afterNextTime(scene, anyJob(scene), async () => {
    const way = pick(...(Object.keys(WAYS) as Way[]));
    // A request of the backup is cancelled by its restore, which other scenarios judge.
    if (books.jobs.some(hasOpenRequest)) return;
    if (chance(0.4)) await untilRunning(scene);
    const backup = backUp(scene);
    await operator.rest();
    if (chance(0.5)) await (scene.jobs[0]!.dates ? repairOpenDates(scene) : retryAll(scene));
    await operator.rest();
    if (!books.jobs.some(hasOpenRequest)) await loseCluster(scene, way, backup);
  });
  return Promise.resolve();
}

export const RESTORES = { restore };

/** Incidents that cost the product what it has in memory, or its objects. They change nothing in the books. */
import type { LockedCronJob } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Stored } from "../world/api-server.ts";
import { hasOpenRequest } from "./books/books.ts";
import { placeOfJob } from "./manifests.ts";
import { anyJob, type Scene } from "./people.ts";

/** The replica dies around the write that ends a run, before or after the History has its line. */
function killsAtEnds({ operator, between }: Scene): Promise<void> {
  const crash = () => ({ afterMs: between(1, 40), awayMs: between(100, 5_000) });
  operator.crashAtEnds(Array.from({ length: between(2, 12) }, crash));
  return Promise.resolve();
}

/** A deploy deletes the job and creates it again, with or without a replica. The team lets its requests end first. */
async function recreation(scene: Scene): Promise<void> {
  const { stage, operator, chance, between } = scene;
  const job = anyJob(scene);
  await operator.rest();
  if (scene.jobs.some(hasOpenRequest)) return;
  const isUnseen = chance(0.5);
  if (isUnseen) operator.kill();
  const place = placeOfJob(job);
  const { spec } = stage.api.get("lockedcronjobs", place) as LockedCronJob;
  stage.say?.(`DELETE ${job.name}`);
  job.recreations.push({ at: stage.time.now, isUnseen });
  stage.api.delete("lockedcronjobs", place);
  await operator.wait(between(1_000, 8_000));
  stage.api.create(resources.lockedCronJobs, { metadata: place, spec } as Stored);
  await operator.rest();
}

export const LOSSES = { killsAtEnds, recreation };

/** A deploy that renames jobs, and its rollback. As Helm does, it creates the new objects before it deletes the old ones. */
import type { LockedCronJob } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Stored } from "../world/api-server.ts";
import { jobOf, type BookedJob } from "./books/books.ts";
import { bookEdit, editJob, placeOfJob, scheduleOf } from "./manifests.ts";
import { deployedName } from "./names.ts";
import type { Scene } from "./people.ts";

const PATIENCE_MS = 15 * 60_000;

/** The manual tells people to wait for that. It takes minutes if a replica has died while it created a Job of the old name. */
async function untilContinued({ stage, operator }: Scene, jobs: BookedJob[]): Promise<void> {
  const waits = (job: BookedJob): boolean => {
    const { status } = stage.api.get("lockedcronjobs", placeOfJob(job)) as LockedCronJob;
    return status?.token === undefined;
  };
  const end = stage.time.now + PATIENCE_MS;
  do {
    if (stage.time.now > end) throw new Error("a renamed job does not go on");
    await operator.rest();
  } while (jobs.some(waits));
}

/**
 * Gives each of these jobs its other name. Only the new name has the annotation, so a rollback has none.
 * @param hour the same deploy moves the first job of the pipeline to it
 */
export async function rename(scene: Scene, renamed: BookedJob[], hour?: number): Promise<void> {
  const { stage, books, jobs, operator, between } = scene;
  const { api } = stage;
  const former = new Map(renamed.map((job) => [job, placeOfJob(job)]));
  for (const job of renamed) job.isRenamed = !job.isRenamed;
  stage.say?.(`RENAME to ${renamed.map(deployedName).join(", ")}`);
  for (const job of jobs) {
    const after = job.after.map((one) => ({ ...one, name: deployedName(jobOf(books, one.name)) }));
    const changed = after.length > 0 ? { after } : {};
    const old = former.get(job);
    if (hour !== undefined && job === jobs[0]) {
      if (old === undefined || job.isReference) editJob(stage, job, { hour });
      else Object.assign(changed, scheduleOf(bookEdit(stage, job, { hour })));
    }
    if (old === undefined) api.patch("lockedcronjobs", placeOfJob(job), { spec: changed });
    else {
      const { suspend: _, ...spec } = (api.get("lockedcronjobs", old) as LockedCronJob).spec;
      const annotations = job.isRenamed ? { "lockedcron.io/formerly": job.name } : {};
      const metadata = { ...placeOfJob(job), annotations };
      api.create(resources.lockedCronJobs, { metadata, spec: { ...spec, ...changed } } as Stored);
    }
  }
  for (const old of former.values()) {
    await operator.wait(between(20, 1_000));
    api.delete("lockedcronjobs", old);
  }
  await untilContinued(scene, renamed);
}

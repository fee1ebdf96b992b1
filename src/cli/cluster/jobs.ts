/** Reads the Jobs of a LockedCronJob's runs. */
import { NAME_LABEL } from "../../api/names.ts";
import type { Job, LockedCronJob } from "../../api/types.ts";
import { find } from "../../client/facts/find.ts";
import { externalJobsOf } from "../../client/facts/external.ts";
import { isRun } from "../../client/facts/runs.ts";
import type { KubeClient } from "../../kube/index.ts";
import { resources } from "../../kube/kinds.ts";

/** The operator's own, and the newest ones that others have created from its CronJob. */
export async function jobsOf(client: KubeClient, object: LockedCronJob): Promise<Job[]> {
  const { namespace, name } = object.metadata;
  const [own, ...external] = await Promise.all([
    client.list(resources.jobs, { namespace, labelSelector: `${NAME_LABEL}=${name}` }),
    ...externalJobsOf(object).map((job) => find({ client, namespace, name: job }, resources.jobs)),
  ]);
  // The name may since have gone to a Job of another CronJob.
  const isOfCronJob = (job: Job | undefined): job is Job =>
    job?.metadata.ownerReferences?.some((one) => one.name === object.spec.cronJobRef?.name) ===
    true;
  return [...own.items.filter(isRun), ...external.filter(isOfCronJob)];
}

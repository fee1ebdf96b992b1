import type { JobTemplate, LockedCronJob } from "../../api/types.ts";
import { resources } from "../../kube/kinds.ts";
import type { KubeClient } from "../../kube/verbs.ts";

/** The Job template, for advice. That of a reference is in its CronJob, and is undefined if the person cannot read that. */
export async function readTemplate(
  client: KubeClient,
  { metadata: { namespace }, spec }: LockedCronJob,
): Promise<JobTemplate | undefined> {
  if (spec.cronJobRef === undefined) return spec.jobTemplate;
  const key = { namespace, name: spec.cronJobRef.name };
  return (await client.get(resources.cronJobs, key).catch(() => undefined))?.spec.jobTemplate;
}

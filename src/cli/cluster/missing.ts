/** What to do about a name that the cluster does not have. */
import { valueAt } from "../../base/is-record.ts";
import { messageOf } from "../../base/text.ts";
import { commandFor } from "../../client/text/reader.ts";
import { PLURAL } from "../../api/names.ts";
import { resources } from "../../kube/kinds.ts";
import type { Cluster } from "../framework/command.ts";

/** @param error the 404 of an object */
export async function missingText(cluster: Cluster, error: unknown): Promise<string> {
  const advice =
    valueAt(error, "details.kind") === PLURAL
      ? await cronJobAdvice(cluster, String(valueAt(error, "details.name"))).catch(() => undefined)
      : undefined;
  return `${messageOf(error)} in namespace ${cluster.namespace}. ${advice ?? "For another one, add -n NAMESPACE"}`;
}

/** @throws unless the person can see a CronJob of this name */
async function cronJobAdvice({ client, namespace }: Cluster, name: string): Promise<string> {
  const { metadata } = await client.get(resources.cronJobs, { namespace, name });
  const { items } = await client.list(resources.lockedCronJobs, { namespace });
  const reference = items.find(({ spec }) => spec.cronJobRef?.name === name);
  return reference === undefined
    ? `${name} is a plain CronJob. To see how it would be taken over: ${commandFor(metadata, "migrate", "--dry-run")}`
    : `CronJob ${name} belongs to LockedCronJob ${reference.metadata.name}, so use that name`;
}

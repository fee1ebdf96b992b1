/** The deleted jobs of a selection that have left something undone. Only their Histories tell of them. */
import { API_VERSION, GROUP, KIND, REMAINS_LABEL } from "../../api/names.ts";
import type { LockedCronJob, ObjectMeta } from "../../api/types.ts";
import { find } from "../../client/facts/find.ts";
import { kubectlIn } from "../../client/text/reader.ts";
import { remainsIn, type Remains } from "../../domain/formats/remains.ts";
import { resources } from "../../kube/kinds.ts";
import { objectKey } from "../../kube/resources.ts";
import type { Call } from "../framework/command.ts";
import type { Cluster } from "./cluster.ts";
import { matchesSelector } from "./label-selector.ts";

export interface Left {
  /** It has only the name of the job. */
  object: LockedCronJob;
  remains: Remains;
}

/** @param metadata of its History */
export function standInFor({ name, namespace, creationTimestamp }: ObjectMeta): LockedCronJob {
  const metadata = { name, namespace, creationTimestamp };
  return { apiVersion: API_VERSION, kind: KIND, metadata, spec: {} } as LockedCronJob;
}

/**
 * @param living the selected jobs, which were listed before
 * @param labelSelector of the Histories
 */
export async function listDeleted(
  { client, namespace }: Cluster,
  { values: { selector = "" }, switches }: Call,
  living: readonly LockedCronJob[],
  isMeant: (remains: Remains) => boolean,
  labelSelector: string = REMAINS_LABEL,
): Promise<Left[]> {
  const within = switches.has("all-namespaces") ? undefined : namespace;
  const where = { namespace: within, labelSelector, metadataOnly: true };
  const keys = new Set(living.map(objectKey));
  const found: Left[] = [];
  for (const { metadata } of (await client.list(resources.histories, where)).items) {
    const object = standInFor(metadata);
    const remains = keys.has(objectKey(object)) ? undefined : remainsIn(metadata);
    if (remains === undefined || !isMeant(remains)) continue;
    if (remains.lacksLabels !== true && !matchesSelector(selector, remains.labels)) continue;
    // A job of this name may have other labels.
    if ((await find({ client, ...metadata }, resources.lockedCronJobs)) === undefined)
      found.push({ object, remains });
  }
  return found;
}

export const toDeleteHistory = ({ metadata: { namespace, name } }: LockedCronJob): string =>
  kubectlIn(namespace, "delete", `histories.${GROUP}`, name);

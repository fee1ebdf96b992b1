/** Reads the pods of runs, and the events about them. */
import { LIVE_PODS, NAME_LABEL } from "../../api/names.ts";
import type { Event, Job, LockedCronJob, Pod } from "../../api/types.ts";
import { externalPodsOf } from "../../client/facts/external.ts";
import { JOB_LABEL, podTrouble, type Found } from "../../domain/job/pods.ts";
import { undefinedIfForbidden } from "../../kube/errors.ts";
import type { KubeClient } from "../../kube/index.ts";
import { resources } from "../../kube/kinds.ts";

/** Pods of this LockedCronJob. */
export async function podsOf(client: KubeClient, object: LockedCronJob): Promise<Pod[]> {
  const { namespace, name } = object.metadata;
  const selectors = [`${NAME_LABEL}=${name}`, externalPodsOf(object) ?? []].flat();
  const lists = selectors.map((labelSelector) =>
    allowed(client.list(resources.pods, { namespace, labelSelector })),
  );
  return (await Promise.all(lists)).flat();
}

/** False for a person who may not list pods. */
export async function hasNoPods(
  client: KubeClient,
  { metadata: { namespace } }: LockedCronJob,
  job: string,
): Promise<boolean> {
  const selection = { namespace, labelSelector: `${JOB_LABEL}=${job}` };
  return (await undefinedIfForbidden(client.list(resources.pods, selection)))?.items.length === 0;
}

/** Warnings about Jobs and pods, for example that a pod could not be created. */
export function warningsIn(client: KubeClient, namespace: string): Promise<Event[]> {
  return allowed(client.list(resources.events, { namespace, fieldSelector: "type=Warning" }));
}

/** Pods that have not ended, and events that say why a pod does not start; undefined means all namespaces. */
export async function findBlocks(
  client: KubeClient,
  namespace: string | undefined,
): Promise<Pick<Found, "pods" | "warnings">> {
  const events = (reason: string) => {
    const fieldSelector = `type=Warning,reason=${reason}`;
    return allowed(client.list(resources.events, { namespace, fieldSelector }));
  };
  const live = { namespace, labelSelector: NAME_LABEL, fieldSelector: LIVE_PODS };
  const [found, ...warnings] = await Promise.all([
    allowed(client.list(resources.pods, live)),
    events("FailedCreate"),
    events("FailedMount"),
  ]);
  return { pods: found, warnings: warnings.flat() };
}

/** For a command that waits for a Job: what is new of its pods at each look, as lines. It does not foretell another pod. */
export function newsOfPods(client: KubeClient): (job: Job | undefined) => Promise<string> {
  const told = new Set<string>();
  return async (job) => {
    if (job === undefined) return "";
    const { namespace, name } = job.metadata;
    const selection = { namespace, labelSelector: `${JOB_LABEL}=${name}` };
    const pods = await allowed(client.list(resources.pods, selection));
    const { failed = 0 } = job.status ?? {};
    const news = [
      // Without the present time, a text stays the same from look to look.
      podTrouble({ pods, warnings: [] }, name, 0),
      failed > 0 && (failed === 1 ? "a pod failed" : `${failed} pods failed`),
    ].filter((text): text is string => typeof text === "string" && !told.has(text));
    for (const text of news) told.add(text);
    return news.map((text) => `Job ${name}: ${text}.\n`).join("");
  };
}

/** None for users who may not read them. */
const allowed = async <T>(list: Promise<{ items: T[] }>): Promise<T[]> =>
  (await undefinedIfForbidden(list))?.items ?? [];

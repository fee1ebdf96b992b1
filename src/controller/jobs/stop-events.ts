/** The kubelet can stop a program without a trace in its pod. If the program then exits with 0, only an event tells that it was stopped. */
import type { Event } from "../../api/types.ts";
import type { PodReport } from "../../domain/job/pod-report.ts";
import { isStopOf } from "../../domain/job/stops.ts";
import { undefinedIfForbidden } from "../../kube/errors.ts";
import type { KubeClient } from "../../kube/index.ts";
import { resources } from "../../kube/kinds.ts";
import { keptOfEvent } from "../caches/kept.ts";
import { MOST_PODS } from "./seen-pods.ts";

/**
 * The uids of the pods that were stopped for their disk limit, a probe or a hook. The API server reads all events of the namespace for
 * each list, so only pods with such a field cause one.
 */
export async function readStopped(
  client: KubeClient,
  namespace: string,
  reports: readonly PodReport[],
): Promise<string[]> {
  const list = async (reason: string): Promise<Event[]> => {
    const fieldSelector = `reason=${reason}`;
    const selection = { namespace, fieldSelector, atMost: MOST_PODS, map: keptOfEvent };
    return (await undefinedIfForbidden(client.list(resources.events, selection)))?.items ?? [];
  };
  const [evicted, killed] = await Promise.all([
    reports.some(({ hasDiskLimit }) => hasDiskLimit) ? list("Evicted") : [],
    reports.some(({ lastStarts }) => lastStarts.length > 0) ? list("Killing") : [],
  ]);
  const startsOf = new Map(reports.map(({ uid, lastStarts }) => [uid, lastStarts]));
  const unhealthy = killed.filter((event) =>
    startsOf.get(event.involvedObject.uid ?? "")?.some((start) => isStopOf(start, event)),
  );
  return [...evicted, ...unhealthy].flatMap(({ involvedObject }) => involvedObject.uid ?? []);
}

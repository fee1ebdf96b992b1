/** Where the pods of a run are, and whether they have started. Pure. */
import type { DetailedPod } from "../../api/pod.ts";
import { escapeOf } from "../../base/text.ts";
import { sourcesIn } from "../../domain/history/container-log.ts";
import { podsOfJob, podTrouble, terminationMessageOf, type Found } from "../../domain/job/pods.ts";
import { codeFact, type Fact } from "./facts.ts";

/** No container of the Job has started. Without pods, only a warning proves that, because the user may not see them. */
export function isPending(
  found: Pick<Found, "pods" | "warnings">,
  job: string,
  now: number,
): boolean {
  const pods = podsOfJob(found, job);
  return pods.length === 0
    ? podTrouble(found, job, now) !== undefined
    : pods.every((pod) => pod.status?.phase === "Pending" && sourcesIn(pod).length === 0);
}

/** They would show as boxes, or reverse the rest of the line. */
const INVISIBLE = /[\p{Cc}\p{Bidi_Control}]/gu;

export function podFacts(pod: DetailedPod): Fact[] {
  const { metadata, spec } = pod;
  const images = new Set(spec?.containers?.flatMap(({ image }) => image ?? []));
  return [
    ...codeFact("Pod", metadata.name),
    ...(spec?.nodeName === undefined
      ? [{ name: "Node", value: "none" }]
      : codeFact("Node", spec.nodeName)),
    ...codeFact(images.size > 1 ? "Images" : "Image", [...images].join("\n")),
    ...codeFact("Termination message", terminationMessageOf(pod)?.replaceAll(INVISIBLE, escapeOf)),
  ];
}

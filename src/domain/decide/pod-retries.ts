/** Keeps Kubernetes from repeating a program that may have finished (docs/design/launch.md#the-pod-watch). */
import { Reason } from "../../api/reasons.ts";
import type { Run } from "../formats/run.ts";
import { forbidsRepeat } from "../job/pod-end.ts";
import { byMainContainer } from "../job/pod-report.ts";
import { mainContainerDecides } from "../runs/result.ts";
import type { Decision } from "./steps.ts";
import { unlessPaused } from "./timing.ts";
import type { DecisionInput } from "./types.ts";

/**
 * Each rank takes this step at once. The Job controller counts its back-off from when the pod was last ready. So if a node is lost at
 * 02:10 and its pod is failed at 02:12:00, the next pod comes at 02:12:01.
 */
export function endPodRetries(input: DecisionInput, run: Run): Decision | undefined {
  const job = input.jobsByName.get(run.jobName);
  if (job?.guardsRetries !== true || job.runId !== run.runId || job.deleting) return undefined;
  const when = mainContainerDecides(run, input.owner);
  const pods = (input.podsOf?.(job) ?? []).map((pod) => byMainContainer(pod, when));
  if (!pods.some(forbidsRepeat)) return undefined;
  const message = `Job ${job.name} gets no further pod, because its program may have finished`;
  return unlessPaused(input, { do: "endPodRetries", job, reason: Reason.MayHaveFinished, message });
}

/** Takes its pod retries from a Job. Unlike a deletion, that leaves the pod and its log for the person who has to decide. */
import type { Needs } from "../context/context.ts";
import { decideAgain, type DecisionTo, type StepResult } from "../context/step.ts";

export async function endPodRetries(
  context: Needs<"jobs">,
  { job }: DecisionTo<"endPodRetries">,
): Promise<StepResult> {
  try {
    await context.jobs.endPodRetries(job);
  } catch (error) {
    return { next: "pause", error, outcome: "it still has its pod retries" };
  }
  return decideAgain("its backoffLimit is 0");
}

/** How often the program has failed inside one Job, where Kubernetes starts it again by itself. Pure. */
import type { JobView } from "./job.ts";
import type { PodReport } from "./pod-report.ts";

/**
 * The failed pods of a finished Job, plus the restarts of the program's containers.
 *
 * A failure that is known always counts, but 0 needs a proof. With restartPolicy OnFailure, a pod may bill three times, succeed and be
 * cleaned up, and its Job still shows no failure.
 *
 * @param pods those of the Job that this replica has seen
 * @returns undefined if no failure is known, and one may be hidden
 */
export function podFailuresOf(job: JobView, pods: readonly PodReport[]): number | undefined {
  const { succeededPods = 0, failedPods = 0 } = job;
  // The Job does not count a pod that podFailurePolicy ignores, or that a suspension has deleted.
  const surplusPods = pods.length - succeededPods;
  const restarts = pods.reduce((sum, pod) => sum + pod.restarts, 0);
  const failures = Math.max(failedPods, surplusPods) + restarts;
  if (failures > 0) return failures;
  const isEachEndSeen = pods.filter(({ isFinal }) => isFinal).length >= succeededPods;
  const mayHideRestarts = job.restartsInPlace === true && !isEachEndSeen;
  return job.mayOmitPods === true || mayHideRestarts ? undefined : 0;
}

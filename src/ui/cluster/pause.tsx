/** The pause of the whole cluster. Only the operator may read it, and copies it into the status of each job. */
import { clusterPauseOf } from "../../client/facts/pauses.ts";
import { shownTime } from "../../client/text/reader.ts";
import { untilAndWhy, type JobPause } from "../../domain/suspend/suspension.ts";
import { useCluster, useSlowNow } from "./cluster.ts";

export function useClusterPause(): JobPause | undefined {
  const { jobs } = useCluster();
  const now = useSlowNow();
  for (const object of jobs.found.value.objects.values()) {
    const pause = clusterPauseOf(object, now);
    if (pause !== undefined) return pause;
  }
  return undefined;
}

export function ClusterPause() {
  const pause = useClusterPause();
  if (pause === undefined) return null;
  return (
    <p class="notice" role="status">
      An administrator has paused the whole cluster{untilAndWhy(pause, shownTime)}. No new run
      starts, not even a manual one. Active runs continue.
    </p>
  );
}

import type { LockedCronJob } from "../../api/types.ts";
import { useCluster, useSlowNow } from "../cluster/cluster.ts";
import type { Run } from "../runs/runs.ts";
import { addressInLogSystem } from "./sources.ts";

/** Leads to the run in the company's log system, if the administrator has named one. */
export function LogSystemLink({ object, run }: { object: LockedCronJob; run: Run }) {
  const { logsUrl } = useCluster();
  const now = useSlowNow();
  const address = logsUrl && addressInLogSystem(logsUrl, object, run, now);
  if (!address) return null;
  return (
    <a href={address} target="_blank" rel="noreferrer">
      Open in the log system
    </a>
  );
}

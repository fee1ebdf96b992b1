/** The newest runs of a job, without its History: from the ledger, or else from the decisions in the status. */
import { parseTime } from "../../base/text.ts";
import { withConfirmation } from "../../domain/history/doubt.ts";
import { type PastRun, resultsIn } from "../../domain/formats/past-run.ts";
import { launchOf } from "../../domain/status/last-runs.ts";
import { isExternal } from "../../domain/ledger/run-kind.ts";
import { openRuns, type OpenRun } from "./runs.ts";
import type { Seen } from "./records.ts";
import { runsInStatus } from "../../domain/history/status-runs.ts";

/** Those that are over, in the order of their ends. */
export function recentRuns({ object, ledger }: Seen): PastRun[] {
  if (!ledger?.past) return runsInStatus(object);
  return resultsIn(ledger.past).map((run) => withConfirmation(object, run));
}

export interface StartedRun extends OpenRun {
  startedAt?: number;
}

/** The active runs that have their Job. */
export function startedRuns(seen: Seen): StartedRun[] {
  const { object, ledger } = seen;
  const hasJob = ({ job }: OpenRun): boolean | undefined =>
    ledger?.runs.some(({ jobName, jobUID }) => jobName === job && jobUID !== undefined) ??
    object.status?.active?.some(({ name, uid }) => name === job && uid !== undefined);
  return openRuns(seen)
    .filter((run) => isExternal(run) || hasJob(run))
    .map((run) => {
      const launch = launchOf(object, run.job);
      return launch
        ? { tick: parseTime(launch.scheduledTime), startedAt: parseTime(launch.time), ...run }
        : run;
    });
}

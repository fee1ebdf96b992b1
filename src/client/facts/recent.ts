/** The newest runs of a job, without its History: from the ledger, or else from the decisions in the status. */
import { decisionsOf, type Decided } from "../../api/decisions.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { parseTime } from "../../base/text.ts";
import { withConfirmation } from "../../domain/history/doubt.ts";
import { type PastRun, resultsIn } from "../../domain/formats/past-run.ts";
import { isExternal } from "../../domain/ledger/run-kind.ts";
import { openRuns, type OpenRun } from "./runs.ts";
import type { Seen } from "./records.ts";
import { missedRun } from "../../domain/ledger/results.ts";

/** Those that are over, in the order of their ends. */
export function recentRuns({ object, ledger }: Seen): PastRun[] {
  const runs = ledger?.past ? resultsIn(ledger?.past) : decisionsOf(object.status).flatMap(runOf);
  return runs.map((run) => withConfirmation(object, run));
}

function runOf(told: Decided): PastRun[] {
  const { scheduledTime, decision, outcome, reason, replica, job } = told;
  const exitReason = reason === Reason.MayHaveFinished ? reason : undefined;
  // A decision has only the end of a run, and `endOf` gives that for a start without a duration.
  const startedAt = job === undefined ? undefined : parseTime(told.time);
  const tick = parseTime(scheduledTime);
  const mayHaveDone = parseTime(told.mayHaveDone) || undefined;
  const run = { tick, reason, replica, ...present({ job, exitReason, startedAt, mayHaveDone }) };
  if (reason === Reason.Confirmed) return [{ ...run, outcome: "Succeeded" }];
  if (decision === "Missed") return [{ ...run, ...missedRun(run) }];
  return outcome === undefined ? [] : [{ ...run, outcome }];
}

export const launchOf = ({ status }: LockedCronJob, job: string | undefined): Decided | undefined =>
  decisionsOf(status).findLast((one) => one.decision === "Launched" && one.job === job);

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

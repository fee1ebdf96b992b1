/** The newest runs of a job, by the decisions in its status. Pure. */
import { decisionsOf, type Decided } from "../../api/decisions.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { parseTime } from "../../base/text.ts";
import type { PastRun } from "../formats/past-run.ts";
import { missedRun } from "../ledger/results.ts";
import { withConfirmation } from "./doubt.ts";

/** Those that are over, in the order of their ends. */
export const runsInStatus = (object: LockedCronJob): PastRun[] =>
  decisionsOf(object.status)
    .flatMap(runOf)
    .map((run) => withConfirmation(object, run));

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

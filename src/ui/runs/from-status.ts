/** Runs as the status of a LockedCronJob tells them. It has the newest ten decisions, and needs no other right. */
import { decisionsOf } from "../../api/decisions.ts";
import { Reason } from "../../api/reasons.ts";
import type { DecisionRecord, LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { isExternal } from "../../domain/ledger/run-kind.ts";
import type { Run, State } from "./run.ts";
import { missedRun } from "../../domain/ledger/results.ts";

/** @param known what the history has already */
export function runsOfStatus({ status }: LockedCronJob, known: readonly Run[]): Run[] {
  const runs = new Map<string, Run>();
  for (const told of decisionsOf(status)) {
    const { scheduledTime, reason, message, replica, time, decision, job } = told;
    const id = job ?? scheduledTime;
    const { startedAt, replica: by = replica } = runs.get(id) ?? {};
    // It has waited until now.
    runs.delete(scheduledTime);
    runs.set(id, {
      tick: Date.parse(scheduledTime),
      state: stateOf(told),
      reason,
      message,
      replica: by,
      ...(isExternal(told) && { manual: "trigger" }),
      ...present({ job, startedAt: decision === "Launched" ? Date.parse(time) : startedAt }),
    });
  }
  return [...runs.values()].filter(
    ({ tick, job }) => !known.some((run) => run.tick === tick && run.job === job),
  );
}

function stateOf({ decision, reason, outcome }: DecisionRecord): State {
  if (outcome !== undefined) return outcome;
  if (decision === "Launched") return "Running";
  if (decision === "Waiting") return "Waiting";
  if (reason === Reason.Restored) return "Skipped";
  return missedRun({ tick: 0, reason, replica: "" }).outcome;
}

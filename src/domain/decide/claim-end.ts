/** How a claim without a Job ends after a deletion or in a suspension, whether it waits for mutexes or has attempts. */
import { type DecisionInput, isOfDeletedJob, ledgerOf } from "./types.ts";
import type { Run } from "../formats/run.ts";
import { type Decision, abandon } from "./steps.ts";
import { Reason } from "../../api/reasons.ts";
import { isSameWork } from "../ledger/retries.ts";

/** How a run ends that gets no Job any more; undefined when it may get one. */
export function endWithoutJob(input: DecisionInput, run: Run): Decision | undefined {
  if (!isOfDeletedJob(input, run)) return input.extensions.handOver(input, run).overruled;
  return abandon(run, Reason.Deleted, "the LockedCronJob was deleted before its Job was created");
}

/**
 * The step `end`, changed so that the time of a deleted LockedCronJob stays open for its successor. 02:00 waits for a mutex, and a
 * deploy deletes and creates the job at 02:01: the new job starts 02:00. If a later time has started, or the successor has a run of
 * its own, `end` stays as it is. The step may be taken only when no POST can arrive.
 */
export function reopenForSuccessor(input: DecisionInput, run: Run, end: Decision): Decision {
  const { lastLaunched = 0, runs = [] } = ledgerOf(input) ?? {};
  if (end.do !== "abandon" || end.reason !== Reason.Deleted) return end;
  const hasGoneOn =
    lastLaunched > run.tick ||
    runs.some(({ formerOwner }) => formerOwner === undefined && run.formerOwner !== undefined);
  const isOpen =
    run.manual === undefined && input.extensions.handOver(input, run).mayPutBack && !hasGoneOn;
  return isOpen ? { ...end, missed: false, later: true } : end;
}

/** Whether a suspension ends this run's wait for its mutexes. Triggers and backfills also start in a suspended job. During a pause of the cluster, each claim stays. */
export function endsBySuspension(input: DecisionInput, run: Run): boolean {
  const isRequest = run.manual !== undefined && run.manual.kind !== "retry";
  return ledgerOf(input)?.suspended === true && !isRequest && input.clusterPause === undefined;
}

/**
 * The step that ends a claim without a Job in a suspension. If the claim of Monday 02:00 stayed until the resume on Friday, it would
 * block manual runs and mutexes all week. Unless onResume is FromNow, its time is still due afterwards.
 */
export function whileSuspended(input: DecisionInput, run: Run, message: string): Decision {
  const { runsElsewhere, mayPutBack } = input.extensions.handOver(input, run);
  // Any other run of its time takes the place of a try.
  const isWanted =
    run.manual?.kind === "retry"
      ? ledgerOf(input)?.runs.every(
          (other) => other.runId === run.runId || !isSameWork(other, run),
        ) === true
      : (input.owner?.spec.onResume !== "FromNow" || runsElsewhere) && mayPutBack;
  return isWanted
    ? { do: "abandon", run, missed: false, later: true, reason: Reason.Suspended, message }
    : abandon(run, Reason.Suspended, message);
}

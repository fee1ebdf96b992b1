/** Jobs that the operator deletes: of runs that it stops, placeholders, and Jobs beyond the history limits. */
import { EventReason, Reason } from "../../api/reasons.ts";
import type { JobView } from "../../domain/job/job.ts";
import { stopRun } from "../../domain/ledger/ledger.ts";
import { messageOf } from "../../base/text.ts";
import {
  againIn,
  decideAgain,
  recordEvent,
  type Context,
  type DecisionTo,
  type StepResult,
  type StepInput,
} from "../context.ts";
import { writeLedger } from "../ledger/cas.ts";

/**
 * Stops a run before its end. It counts as active until its pods are gone. A foreground deletion makes the watch report
 * that.
 */
export async function stop(
  c: Context,
  s: StepInput,
  { run, job, reason, message }: DecisionTo<"stop">,
): Promise<StepResult> {
  // ORDER: the ledger says why before the Job is deleted, so that each replica knows why it is gone.
  if (run.stop === undefined) {
    const { lost } = await writeLedger(c, s, stopRun(s.ledger, run.runId, { reason, message }));
    if (lost !== undefined) return lost;
    if (reason === Reason.NeverStarted)
      recordEvent(c, s, "Warning", EventReason.NeverStarted, message);
  }
  if (run.mayRetry === true && reason === Reason.NeverStarted) await c.jobs.podEnds.expect(job);
  // CRASH WINDOW marked -> deleted: the mark makes any replica delete it.
  const failed = await remove(c, s, job, "Foreground");
  return failed === undefined ? decideAgain("stopped") : { ...failed, next: "pause" };
}

export async function discard(
  c: Context,
  s: Pick<StepInput, "owner">,
  { job }: { job: JobView },
): Promise<StepResult> {
  const failed = await remove(c, s, job, "Background");
  return failed === undefined ? decideAgain("discarded") : { ...failed, next: "pause" };
}

/** The Job belongs to the CronJob. With a foreground deletion it stays until its pods are gone. */
export async function replaceJob(
  c: Context,
  s: Pick<StepInput, "owner">,
  { job }: DecisionTo<"replaceJob">,
): Promise<StepResult> {
  const failed = await remove(c, s, job, "Foreground");
  return failed === undefined ? againIn(c, 1_000, "deleted") : { ...failed, next: "retry" };
}

/** Other keys have their turn before the next ones. */
const PRUNED_AT_ONCE = 10;

export async function prune(
  c: Context,
  s: StepInput,
  { jobs }: DecisionTo<"prune">,
): Promise<StepResult> {
  for (const job of jobs.slice(0, PRUNED_AT_ONCE)) {
    const failed = await remove(c, s, job, "Background");
    if (failed !== undefined) return { ...failed, next: "retry" };
  }
  if (jobs.length > PRUNED_AT_ONCE) return { next: "followUp", outcome: "pruned the first ones" };
  return decideAgain("pruned");
}

async function remove(
  c: Context,
  s: Pick<StepInput, "owner">,
  job: JobView,
  propagation: "Background" | "Foreground",
): Promise<{ error: unknown; outcome: string } | undefined> {
  try {
    await c.jobs.delete(job, propagation);
  } catch (error) {
    recordEvent(c, s, "Warning", EventReason.FailedDelete, `Deleted job: ${messageOf(error)}`);
    return { error, outcome: "not deleted" };
  }
  recordEvent(c, s, "Normal", EventReason.SuccessfulDelete, `Deleted job ${job.name}`);
  return undefined;
}

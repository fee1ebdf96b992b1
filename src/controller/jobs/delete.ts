/** Jobs that the operator deletes: of runs that it stops, placeholders, and Jobs beyond the history limits. */
import { EventReason, Reason } from "../../api/reasons.ts";
import type { JobView } from "../../domain/job/job.ts";
import { stopRun } from "../../domain/ledger/ledger.ts";
import { present } from "../../base/present.ts";
import { messageOf } from "../../base/text.ts";
import type { Needs, Step, Writes } from "../context/context.ts";
import { recordEvent, warn } from "../context/events.ts";
import { againIn, decideAgain, type StepInput, type StepResult } from "../context/step.ts";
import { writeLedger } from "../ledger/cas.ts";

/**
 * Stops a run before its end. It counts as active until its pods are gone. A foreground deletion makes the watch report
 * that.
 */
export const stop: Step<"stop", Writes | "jobs"> = async (
  context,
  input,
  { run, job, reason, message, isOutdated },
) => {
  // ORDER: the ledger says why before the Job is deleted, so that each replica knows why it is gone.
  if (run.stop === undefined) {
    const marked = stopRun(input.ledger, run.runId, {
      reason,
      message,
      ...present({ isOutdated }),
    });
    const { lost } = await writeLedger(context, input, marked);
    if (lost !== undefined) return lost;
    // The end of an outdated run tells whether it is a failure.
    if (reason === Reason.NeverStarted && isOutdated !== true)
      warn(context, input, EventReason.NeverStarted, message);
  }
  if (reason === Reason.NeverStarted) await context.jobs.podEnds.expect(job);
  // CRASH WINDOW marked -> deleted: the mark makes any replica delete it.
  const failed = await remove(context, input, job, "Foreground");
  return failed === undefined ? decideAgain("stopped") : { ...failed, next: "pause" };
};

export async function discard(
  context: Needs<"jobs">,
  input: Pick<StepInput, "owner">,
  { job }: { job: JobView },
): Promise<StepResult> {
  const failed = await remove(context, input, job, "Background");
  return failed === undefined ? decideAgain("discarded") : { ...failed, next: "pause" };
}

/** The Job belongs to the CronJob. With a foreground deletion it stays until its pods are gone. */
export const replaceJob: Step<"replaceJob", "jobs", Pick<StepInput, "owner">> = async (
  context,
  input,
  { job },
) => {
  const failed = await remove(context, input, job, "Foreground");
  return failed === undefined ? againIn(context, 1_000, "deleted") : { ...failed, next: "retry" };
};

/** Other keys have their turn before the next ones. */
const PRUNED_AT_ONCE = 10;

export const prune: Step<"prune", "jobs"> = async (context, input, { jobs }) => {
  for (const job of jobs.slice(0, PRUNED_AT_ONCE)) {
    const failed = await remove(context, input, job, "Background");
    if (failed !== undefined) return { ...failed, next: "retry" };
  }
  if (jobs.length > PRUNED_AT_ONCE) return { next: "followUp", outcome: "pruned the first ones" };
  return decideAgain("pruned");
};

export async function remove(
  context: Needs<"jobs">,
  input: Pick<StepInput, "owner">,
  job: JobView,
  propagation: "Background" | "Foreground",
): Promise<{ error: unknown; outcome: string } | undefined> {
  try {
    await context.jobs.delete(job, propagation);
  } catch (error) {
    warn(context, input, EventReason.FailedDelete, `Deleted job: ${messageOf(error)}`);
    return { error, outcome: "not deleted" };
  }
  recordEvent(context, input, "Normal", EventReason.SuccessfulDelete, `Deleted job ${job.name}`);
  return undefined;
}

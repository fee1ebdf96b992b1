/** Ends a run that has no Job. */
import { splitKey } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import { attemptsToSettle } from "../../domain/decide/types.ts";
import { nameTaken } from "../../domain/runs/end.ts";
import { settle } from "../../domain/ledger/ledger.ts";
import { present } from "../../base/present.ts";
import type { Ends, Schedules, Step } from "../context/context.ts";
import { warn } from "../context/events.ts";
import { againIn, decideAgain } from "../context/step.ts";
import { holdBack } from "../restore/index.ts";
import { runEnded } from "./end.ts";
import { isStillThere, STILL_THERE } from "../jobs/take-name.ts";
import { missedRun } from "../../domain/ledger/results.ts";

/** Ends a claim that has no Job and never will have one: no POST can arrive, or a placeholder has the name. */
export const abandon: Step<"abandon", Ends | Schedules | "owners" | "attempts"> = async (
  context,
  input,
  step,
) => {
  const { run, missed, again, later, reason, message } = step;
  const { namespace } = splitKey(input.key);
  if (await isStillThere(context, input, run, reason)) return againIn(context, 1_000, STILL_THERE);
  // ORDER: look after the ledger was read. The answer to an attempt may have been "created".
  const job = await context.jobs.read(namespace, run.jobName);
  if (job?.runId === run.runId && job.placeholder === undefined)
    return decideAgain("the Job exists");
  const heldBack = job?.runId === run.runId ? holdBack(context, input, step, job) : undefined;
  if (heldBack !== undefined) return heldBack;
  const isOwn =
    job !== undefined && (job.runId === run.runId || reason === Reason.StartedByCronJob);
  const over = attemptsToSettle(run, context.attempts.fateOf);
  const ledger = settle(input.ledger, run.runId, over);
  // ORDER: its open attempts stay in the ledger. They keep the finalizer on the placeholder.
  const settled = { ...input, ledger: isOwn ? nameTaken(ledger, run.runId, job.uid) : ledger };
  const isOpen = run.attempts.some(({ n, settled: isOver }) => !isOver && !over.includes(n));
  if (!isOwn && isOpen && reason === Reason.StartedByCronJob) {
    return againIn(context, 1_000, "the Job of the CronJob is gone, and the cache is behind");
  }
  if (isOwn ? (again ?? later) === true : isOpen) return decideAgain("the placeholder has changed");
  // A manual run belongs to no scheduled time, so none is missed. But a person waits for it.
  const isAwaited = run.manual !== undefined && reason !== Reason.Deleted && later !== true;
  const past = {
    ...missedRun({ tick: run.tick, reason, replica: context.replica }),
    job: run.jobName,
  };
  const ended = {
    reason,
    message,
    missed,
    ...present({ again, later }),
    ...(isAwaited && { past }),
  };
  const lost = await runEnded(context, settled, run, ended);
  if (lost !== undefined) return lost;
  if (isAwaited) {
    warn(context, input, EventReason.MissSchedule, `Job ${run.jobName} did not start: ${message}`);
  }
  return decideAgain("abandoned");
};

/**
 * Ends a run that has no Job. While a POST of it may still arrive, a placeholder takes its name first
 * (docs/design/launch.md#placeholders).
 */
import { splitKey } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import { buildPlaceholder } from "../../domain/job/build.ts";
import { isAlive, overAttempts } from "../../domain/decide/index.ts";
import type { JobView } from "../../domain/job/job.ts";
import { nameTaken } from "../../domain/ledger/end.ts";
import { settle, type Run } from "../../domain/ledger/ledger.ts";
import { missedRun } from "../../domain/history/past-run.ts";
import { present } from "../../base/present.ts";
import { isKubeError } from "../../kube/errors.ts";
import {
  againIn,
  decideAgain,
  recordEvent,
  type Context,
  type DecisionTo,
  type StepResult,
  type StepInput,
} from "../context.ts";
import { hasChanged } from "../ledger/cas.ts";
import { discard } from "./delete.ts";
import { runEnded } from "./end.ts";
import { putLabel } from "./record.ts";

const STILL_THERE = "our copy lacks the LockedCronJob, which exists";

/** A watch that is behind may have told of the deletion of a namesake, and not yet of the LockedCronJob that has this run. */
async function isStillThere(c: Context, s: StepInput, run: Run, reason: Reason): Promise<boolean> {
  if (reason !== Reason.Deleted || run.formerOwner !== undefined) return false;
  const owner = await c.owners.read(s.key);
  return isAlive(owner) && owner.metadata.uid === s.ledger.owner;
}

/** Ends a claim that has no Job and never will have one: no POST can arrive, or a placeholder has the name. */
export async function abandon(
  c: Context,
  s: StepInput,
  { run, missed, again, later, reason, message }: DecisionTo<"abandon">,
): Promise<StepResult> {
  const { namespace } = splitKey(s.key);
  if (await isStillThere(c, s, run, reason)) return againIn(c, 1_000, STILL_THERE);
  // ORDER: look after the ledger was read. The answer to an attempt may have been "created".
  const job = await c.jobs.read(namespace, run.jobName);
  if (job?.runId === run.runId && job.placeholder === undefined)
    return decideAgain("the Job exists");
  const isOwn =
    job !== undefined && (job.runId === run.runId || reason === Reason.StartedByCronJob);
  const over = overAttempts(run, c.attempts.fateOf);
  const ledger = settle(s.ledger, run.runId, over);
  // ORDER: its open attempts stay in the ledger. They keep the finalizer on the placeholder.
  const settled = { ...s, ledger: isOwn ? nameTaken(ledger, run.runId, job.uid) : ledger };
  const isOpen = run.attempts.some(({ n, settled: isOver }) => !isOver && !over.includes(n));
  if (!isOwn && isOpen && reason === Reason.StartedByCronJob) {
    return againIn(c, 1_000, "the Job of the CronJob is gone, and the cache is behind");
  }
  if (isOwn ? (again ?? later) === true : isOpen) return decideAgain("the placeholder has changed");
  // A manual run belongs to no scheduled time, so none is missed. But a person waits for it.
  const isAwaited = run.manual !== undefined && reason !== Reason.Deleted;
  const past = {
    ...missedRun({ tick: run.tick, reason, replica: c.replica }, 1),
    job: run.jobName,
  };
  const ended = {
    reason,
    message,
    missed,
    ...present({ again, later }),
    ...(isAwaited && { past }),
  };
  const lost = await runEnded(c, settled, run, ended);
  if (lost !== undefined) return lost;
  if (isAwaited) {
    recordEvent(
      c,
      s,
      "Warning",
      EventReason.MissSchedule,
      `Job ${run.jobName} did not start: ${message}`,
    );
  }
  return decideAgain("abandoned");
}

/** Later runs wait until the name is taken, so it is tried again soon, ms. */
const RETRY_MS = 5_000;

/**
 * Its POST needs no attempt in the ledger: whenever it arrives, it starts no pod. If the POST of the run is faster, the run has
 * started after all.
 */
export async function takeName(
  c: Context,
  s: StepInput,
  { run, reason }: DecisionTo<"takeName">,
): Promise<StepResult> {
  if (await isStillThere(c, s, run, reason)) return againIn(c, 1_000, STILL_THERE);
  // ORDER: by our copy of the ledger, a run that is long over may still be open.
  if (await hasChanged(c, s)) return decideAgain("the ledger has changed");
  let placeholder: JobView;
  try {
    placeholder = await c.jobs.create(buildPlaceholder(s.key, s.owner, run, reason));
  } catch (error) {
    if (!isKubeError(error)) throw error;
    const job = await c.jobs.read(splitKey(s.key).namespace, run.jobName);
    if (job?.runId === run.runId) {
      return job.labelled ? decideAgain("the Job exists") : putLabel(c, s, job);
    }
    if (error.status > 0) {
      recordEvent(
        c,
        s,
        "Warning",
        EventReason.FailedCreate,
        `Error creating job: ${error.message}`,
      );
    }
    return { next: "pause", ms: RETRY_MS, error, outcome: "its name could not be taken" };
  }
  // ORDER: at once. A replica of an older release takes it for the Job of the run, and would wait for its end.
  // CRASH WINDOW name taken -> given up: any replica finds the placeholder, and the reason in it.
  await discard(c, s, { job: placeholder });
  return decideAgain("its name is taken");
}

/** What the controller does for each decision. */
import {
  hasTrait,
  isOfExtension,
  type Decision,
  type ExtensionAction,
} from "../../domain/decide/steps.ts";
import { ledgerOf } from "../../domain/decide/types.ts";
import type { Snapshot } from "../../domain/wiring/decide.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { localStamp } from "../ports/clocks.ts";
import type { Context } from "../context/context.ts";
import {
  acceptRequest,
  adoptRequest,
  cancelRequest,
  endRequest,
  extendRequest,
} from "../ledger/queue.ts";
import { resolve } from "../ledger/resolve.ts";
import {
  againIn,
  decideAgain,
  type DecisionTo,
  type LaunchInput,
  type ReconcileInput,
  type StepInput,
  type StepResult,
} from "../context/step.ts";
import { noteSuspend, recordMiss, releaseLedger, resetFailures, resume } from "../ledger/change.ts";
import { notePause } from "../ledger/pauses.ts";
import { rebase } from "../ledger/edit.ts";
import { initLedger } from "../ledger/make.ts";
import { migrate } from "../ledger/migrate.ts";
import { dropRequest, passRequest, skipRun } from "../ledger/requests.ts";
import { inheritJob, mayBeRestored, restore, noteMoves } from "../restore/index.ts";
import { lockMutexes } from "../mutexes/take.ts";
import { discard, prune, replaceJob, stop } from "../jobs/delete.ts";
import { endPodRetries } from "../jobs/pod-retries.ts";
import { abandon } from "../runs/abandon.ts";
import { takeName } from "../jobs/take-name.ts";
import { close, finish, lookForJob, neverBegan, releaseLock } from "../runs/end.ts";
import { launch, sendClaimed, takeOver } from "../runs/launch.ts";
import { lookAtPods } from "../runs/pending.ts";
import { addCopy, dropFinalizer, recordJob, settleAttempts } from "../jobs/record.ts";

/** Only a failed Job leads to a restart, so the usual end of a run without spec.retry asks no checkpoint. */
function mayGetTry(step: DecisionTo<"finish" | "lookForJob">): boolean {
  const isComplete = step.do === "finish" && step.job.outcome === "Complete";
  return step.run.mayRetry === true || (step.run.restarts !== undefined && !isComplete);
}

/** The scheduled time that a mark may know better. Infinity: none in particular. undefined: the step needs no mark. */
function timeInDoubt(step: Decision, ledger: Ledger): number | undefined {
  if (step.do === "restore" || step.do === "launch") return undefined;
  // ORDER: before each step while a claim has no Job. A write raises the generation, which may be all that shows the Job of a restored claim.
  const recorded = step.do === "recordStarted" ? step.run.runId : undefined;
  const claim = ledger.runs.find((run) => run.jobUID === undefined && run.runId !== recorded);
  // ORDER: before a failure stores the next try. The run may have succeeded in a version that a restore has lost.
  const mayRetry = (step.do === "finish" || step.do === "lookForJob") && mayGetTry(step);
  if (claim === undefined && !mayRetry && !hasTrait(step, "misses")) return undefined;
  return Math.min(
    claim?.tick ?? Infinity,
    step.do === "miss" ? step.tick : mayRetry ? step.run.tick : Infinity,
  );
}

export async function carryOut(
  context: Context,
  seen: ReconcileInput,
  step: Decision,
): Promise<StepResult> {
  const { key, owner, record, snapshot } = seen;
  if (step.do === "initLedger") return initLedger(context, key);
  if (step.do === "dropFinalizer") return dropFinalizer(context, seen, step);
  if (step.do === "discard") return discard(context, seen, step);
  if (step.do === "endPodRetries") return endPodRetries(context, step);
  if (step.do === "replaceJob") return replaceJob(context, seen, step);
  const ledger = ledgerOf(snapshot);
  if (record === undefined || ledger === undefined) {
    if (isOfExtension(step)) return context.extensions.carryOut(seen, undefined, step);
    return decideAgain("the ledger is gone");
  }
  const { schedule: calendar, askedForMs } = snapshot;
  const begunAt = localStamp(context.localClock);
  const input = { key, owner, record, ledger, calendar, begunAt, askedForMs };
  const dueAt = owner === undefined ? undefined : timeInDoubt(step, ledger);
  if (dueAt !== undefined) {
    await context.marks.recall(key);
    const wait = mayBeRestored(context, input, dueAt);
    if (wait !== undefined) return wait;
  }
  if (isOfExtension(step)) return context.extensions.carryOut(seen, input, step);
  return (EFFECTS[step.do] as Effect<typeof step.do>)(context, input, step, snapshot);
}

type Effect<K extends Decision["do"]> = (
  context: Context,
  input: StepInput,
  step: DecisionTo<K>,
  snapshot: Snapshot,
) => Promise<StepResult> | StepResult;

type WithoutLedger = "initLedger" | "dropFinalizer" | "discard" | "replaceJob" | "endPodRetries";

const EFFECTS: {
  [K in Exclude<Decision["do"], WithoutLedger | ExtensionAction["do"]>]: Effect<K>;
} = {
  nothing: () => decideAgain("nothing"),
  launch: creating(launch),
  lockMutexes: creating(lockMutexes),
  send: creating(sendClaimed),
  takeOver: creating(takeOver),
  recordStarted: recordJob,
  settle: settleAttempts,
  takeName,
  abandon,
  lookAtPods,
  lookForJob,
  stop,
  finish: (context, input, step) =>
    (step.again === true ? neverBegan : finish)(context, input, step),
  releaseLock,
  close,
  prune,
  miss: recordMiss,
  skipRun,
  dropRequest,
  passRequest,
  acceptRequest,
  adoptRequest,
  extendRequest,
  cancelRequest,
  endRequest,
  resolve,
  rebase,
  notePause,
  noteSuspend,
  resume,
  resetFailures,
  noteMoves,
  migrate,
  restore,
  inherit: inheritJob,
  addCopy,
  releaseLedger,
};

/** The steps that create a Job. They need the LockedCronJob and a valid schedule. */
function creating<K extends Decision["do"]>(
  effect: (context: Context, input: LaunchInput, step: DecisionTo<K>) => Promise<StepResult>,
): Effect<K> {
  return async (context, input, step, { schedule, rank, ledger }) => {
    const { owner } = input;
    if (owner === undefined || schedule?.ok !== true) {
      return againIn(context, 1_000, "the LockedCronJob is gone, or its schedule is not valid");
    }
    // ORDER: with an old copy this replica would start a time that a new LockedCronJob of this name starts, too.
    const isDeleted = ledger.state === "present" && ledger.heldInDeletion === true;
    if (isDeleted && (await context.owners.read(input.key))?.metadata.uid !== owner.metadata.uid) {
      return againIn(context, 1_000, "the LockedCronJob is gone");
    }
    return effect(context, { ...input, owner, schedule: schedule.schedule, rank }, step);
  };
}

/** What the controller does for each decision. */
import type { Key } from "../api/names.ts";
import type { LockedCronJob } from "../api/types.ts";
import { hasTrait, ledgerOf, type Decision, type Snapshot } from "../domain/decide/index.ts";
import type { FleetStep } from "../domain/decide/steps.ts";
import { withClaims, type Ledger } from "../domain/ledger/ledger.ts";
import { localStamp } from "./clocks.ts";
import { againIn, decideAgain, type Context, type StepResult, type StepInput } from "./context.ts";
import { fleetStep } from "./fleet/index.ts";
import {
  follow,
  noteCoordinated,
  noteSuspend,
  rebase,
  recordMiss,
  releaseLedger,
  resetFailures,
  resume,
} from "./ledger/change.ts";
import { initLedger } from "./ledger/make.ts";
import { dropRequest, skipRun } from "./ledger/requests.ts";
import { inheritJob, mayBeRestored, passRequest, restore } from "./ledger/restore.ts";
import { lockMutexes } from "./mutexes/take.ts";
import type { LedgerRecord } from "./interfaces.ts";
import { discard, prune, replaceJob, stop } from "./runs/delete.ts";
import { abandon } from "./runs/abandon.ts";
import { takeName } from "./runs/take-name.ts";
import { close, finish, lookForJob, neverBegan, recordOfCronJob, releaseLock } from "./runs/end.ts";
import { launch, sendClaimed, takeOver } from "./runs/launch.ts";
import { lookAtPods } from "./runs/pending.ts";
import { adoptClaim, dropFinalizer, recordJob, settleAttempts } from "./runs/record.ts";

/** One LockedCronJob as a decision saw it. */
export interface ReconcileInput {
  key: Key;
  owner: LockedCronJob | undefined;
  record: LedgerRecord | undefined;
  snapshot: Snapshot;
}

// oxfmt-ignore
const isFleetStep = (step: Decision): step is Decision & { do: FleetStep } => ["takeTurn", "endTurn", "dropTurn", "learn", "takeSchedule", "noteResume", "tellFleet", "leaveFleet"].includes(step.do);

/** The scheduled time that a mark may know better. Infinity: none in particular. undefined: the step needs no mark. */
function timeInDoubt(d: Decision, ledger: Ledger): number | undefined {
  if (d.do === "restore" || d.do === "launch") return undefined;
  // ORDER: before each step while a claim has no Job. A write raises the generation, which may be all that shows the Job of a restored claim.
  const recorded = d.do === "recordStarted" ? d.run.runId : undefined;
  const claim = withClaims(ledger).find(
    (run) => run.jobUID === undefined && run.runId !== recorded,
  );
  // ORDER: before a failure stores the next try. The run may have succeeded in a version that a restore has lost.
  const mayRetry = (d.do === "finish" || d.do === "lookForJob") && d.run.mayRetry === true;
  if (claim === undefined && !mayRetry && !hasTrait(d, "misses")) return undefined;
  return Math.min(
    claim?.tick ?? Infinity,
    d.do === "miss" ? d.tick : mayRetry ? d.run.tick : Infinity,
  );
}

export async function carryOut(
  c: Context,
  input: ReconcileInput,
  d: Decision,
): Promise<StepResult> {
  const { key, owner, record, snapshot } = input;
  if (d.do === "initLedger") return initLedger(c, key);
  if (d.do === "dropFinalizer") return dropFinalizer(c, input, d);
  if (d.do === "discard") return discard(c, input, d);
  if (d.do === "replaceJob") return replaceJob(c, input, d);
  const ledger = ledgerOf(snapshot);
  if (record === undefined || ledger === undefined) {
    return isFleetStep(d)
      ? fleetStep(c, input, undefined, d.do)
      : decideAgain("the ledger is gone");
  }
  const s: StepInput = {
    key,
    owner,
    record,
    ledger,
    calendar: snapshot.schedule,
    begunAt: localStamp(c.localClock),
    askedForMs: snapshot.askedForMs,
  };
  const dueAt = owner === undefined ? undefined : timeInDoubt(d, ledger);
  if (dueAt !== undefined) {
    await c.marks.recall(key);
    const wait = mayBeRestored(c, s, dueAt);
    if (wait !== undefined) return wait;
  }
  return isFleetStep(d) ? fleetStep(c, input, s, d.do) : withLedger(c, s, snapshot, d);
}

type LedgerStep = Exclude<
  Decision,
  { do: FleetStep | "initLedger" | "dropFinalizer" | "discard" | "replaceJob" }
>;

function withLedger(
  c: Context,
  s: StepInput,
  snapshot: Snapshot,
  d: LedgerStep,
): Promise<StepResult> | StepResult {
  switch (d.do) {
    case "nothing":
      return decideAgain("nothing");
    case "restore":
      return restore(c, s, d);
    case "inherit":
      return inheritJob(c, s, d);
    case "passRequest":
      return passRequest(c, s, d);
    case "dropRequest":
      return dropRequest(c, s, d);
    case "skipRun":
      return skipRun(c, s, d);
    case "noteCoordinated":
      return noteCoordinated(c, s);
    case "launch":
    case "send":
    case "takeOver":
    case "lockMutexes":
      return start(c, s, snapshot, d);
    case "recordStarted":
      return recordJob(c, s, d);
    case "settle":
      return settleAttempts(c, s, d);
    case "stop":
      return stop(c, s, d);
    case "lookForJob":
      return lookForJob(c, s, d);
    case "finish":
      return (d.again === true ? neverBegan : finish)(c, s, d);
    case "close":
      return close(c, s, d);
    case "releaseLock":
      return releaseLock(c, s, d);
    case "abandon":
      return abandon(c, s, d);
    case "takeName": // By a placeholder.
      return takeName(c, s, d);
    case "lookAtPods":
      return lookAtPods(c, s, d);
    case "adopt":
      return adoptClaim(c, s, d);
    case "miss":
      return recordMiss(c, s, d);
    case "prune":
      return prune(c, s, d);
    case "rebase":
      return rebase(c, s, d, snapshot.schedule);
    case "follow":
      return follow(c, s, d);
    case "recordOfCronJob":
      return recordOfCronJob(c, s, d);
    case "noteSuspend":
      return noteSuspend(c, s, d);
    case "resume":
      return resume(c, s, snapshot.schedule, d);
    case "resetFailures":
      return resetFailures(c, s, d);
    case "releaseLedger":
      return releaseLedger(c, s);
  }
}

/** The steps that create a Job. They need the LockedCronJob and a valid schedule. */
async function start(
  c: Context,
  s: StepInput,
  { schedule, rank, ledger }: Snapshot,
  d: Extract<Decision, { do: "launch" | "send" | "takeOver" | "lockMutexes" }>,
): Promise<StepResult> {
  const { owner } = s;
  if (owner === undefined || schedule?.ok !== true) {
    return againIn(c, 1_000, "the LockedCronJob is gone, or its schedule is not valid");
  }
  // ORDER: with an old copy this replica would start a time that a new LockedCronJob of this name starts, too.
  const isDeleted = ledger.state === "present" && ledger.heldInDeletion === true;
  if (isDeleted && (await c.owners.read(s.key))?.metadata.uid !== owner.metadata.uid) {
    return againIn(c, 1_000, "the LockedCronJob is gone");
  }
  const launchInput = { ...s, owner, schedule: schedule.schedule, rank };
  switch (d.do) {
    case "launch":
      return launch(c, launchInput, d);
    case "send":
      return sendClaimed(c, launchInput, d);
    case "takeOver":
      return takeOver(c, launchInput, d);
    case "lockMutexes":
      return lockMutexes(c, launchInput, d);
  }
}

/**
 * Decides about a run that is claimed and waits for its mutexes (docs/design/launch.md#mutexes). The file also says how any claim
 * without a Job ends after a deletion or in a suspension, which jobless.ts needs too.
 */
import { keyOf } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import { outdatedClaims, type OutdatedClaim } from "../gates/outdated.ts";
import type { Run, Waiting } from "../formats/run.ts";
import { queuesOf } from "../ledger/lock-terms.ts";
import { isSameWork } from "../ledger/retries.ts";
import { lockText } from "../ledger/slots.ts";
import { blockerOf } from "../ledger/mutex-queue.ts";
import { isClockWrong } from "../replicas/clock.ts";
import { stopOf } from "./rescue.ts";
import { isOfDeletedJob, ledgerOf, type DecisionInput } from "./types.ts";
import { checkClaim, gateInput } from "./gate-input.ts";
import { isTime, lookSoon } from "./timing.ts";
import { abandon, type Decision } from "./steps.ts";

/** A run at the front of a queue that could take its mutexes, and has not for so long, holds up no other run, ms. */
const IDLE_MS = 15_000;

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
export function leftToSuccessor(input: DecisionInput, run: Run, end: Decision): Decision {
  const { lastLaunched = 0, runs = [] } = ledgerOf(input) ?? {};
  if (end.do !== "abandon" || end.reason !== Reason.Deleted) return end;
  const hasGoneOn =
    lastLaunched > run.tick ||
    runs.some(({ formerOwner }) => formerOwner === undefined && run.formerOwner !== undefined);
  const isOpen =
    run.manual === undefined && input.extensions.handOver(input, run).mayPutBack && !hasGoneOn;
  return isOpen ? { ...end, missed: false, later: true } : end;
}

/** Whether a suspension ends this run's wait for its mutexes. Triggers and backfills also start in a suspended job. */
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

function outdatedIn(input: DecisionInput): OutdatedClaim[] {
  const { owner } = input;
  const ledger = ledgerOf(input);
  return owner && ledger ? outdatedClaims(gateInput({ input, owner, ledger })) : [];
}

/**
 * The claim of 02:00 still waits when 03:00 is due. The write that claims 03:00 ends it, so the job keeps its place in the queue for
 * the mutex. Only if no such claim comes within IDLE_MS does this step end the outdated claim alone, and the job loses its place.
 */
function giveWay(
  input: DecisionInput,
  { run, reason, message, hasSuccessor }: OutdatedClaim,
): Decision | undefined {
  const { token, lastTick } = ledgerOf(input) ?? {};
  const { isDrained } = input.extensions.handOver(input, run);
  const patienceMs = hasSuccessor && !isDrained ? IDLE_MS : 0;
  const endsAt = input.now + patienceMs - input.askedForMs(`outdated ${token} ${lastTick}`);
  return isTime(input, Math.max(endsAt, input.oursAt(run)))
    ? abandon(run, reason, message)
    : undefined;
}

/**
 * The next step of a run that waits for its mutexes; undefined while there is none. The run has no attempt, so no POST can arrive. To
 * give it up needs one compare-and-set, and no proof that a process is dead.
 */
export function decideWaiting(
  input: DecisionInput,
  run: Run,
  { until, on }: Waiting,
): Decision | undefined {
  const { awaitsLater, leaves } = input.extensions.handOver(input, run);
  if (awaitsLater) return lookSoon(input);
  const end = endWithoutJob(input, run) ?? leaves;
  if (end !== undefined) return leftToSuccessor(input, run, end);
  const stop = stopOf(input, run);
  if (stop !== undefined) return abandon(run, stop.reason, stop.message);
  // A wrong clock cannot tell whether lock.waitSeconds are over.
  if (isClockWrong(input)) return lookSoon(input);
  if (endsBySuspension(input, run)) {
    return whileSuspended(
      input,
      run,
      "the LockedCronJob was suspended while its run waited for mutexes",
    );
  }
  const answer = checkClaim(input, run);
  if (answer.is === "wait" && answer.isRetried !== true) return lookSoon(input);
  const outdated = outdatedIn(input).find((claim) => claim.run.runId === run.runId);
  if (outdated !== undefined) return giveWay(input, outdated);
  const { namespace = "", name = "" } = input.owner?.metadata ?? {};
  const blocker = blockerOf(keyOf(namespace, name), run, input.mutexQueues, input.now);
  const idleMs =
    blocker?.idle === undefined ? -Infinity : input.askedForMs(`queue ${blocker.idle}`);
  const mayOvertakeIdleWaiter = isTime(input, input.now + IDLE_MS - idleMs);
  const queue = mayOvertakeIdleWaiter ? undefined : blocker?.queue;
  const isBlocked = blocker !== undefined && (blocker.isHeld || queue?.mutex === blocker.mutex);
  // The ledger has the wait, and the caches show when it is over. So there is nothing to ask now.
  const isWaitRecorded =
    isBlocked && answer.is !== "skip" && blocker.mutex === on?.mutex && input.now <= until;
  // lock.waitSeconds of a run that has waited longer may end without a write, so no watch reports it.
  if (isWaitRecorded) input.wait(blocker.shortensAt);
  if (!isTime(input, Math.max(input.oursAt(run), isWaitRecorded ? until + 1 : 0))) return undefined;
  if (input.schedule?.ok !== true) {
    // No Job can be built. The run still gives up in time, so that others get its mutexes.
    if (!isTime(input, until + 1)) return lookSoon(input);
    const message =
      "the schedule became invalid while it waited for mutexes, and lock.waitSeconds are over";
    return abandon(run, Reason.TooLate, message);
  }
  // If lock.waitSeconds are over too, the step `lockMutexes` gives the run up, so that its reason names the busy mutex.
  const isMutexLate = blocker !== undefined && input.now >= until;
  if (answer.is === "skip" && !isMutexLate) return abandon(run, answer.reason, answer.message);
  const reason = blocker === undefined ? Reason.Due : Reason.MutexBusy;
  const message =
    blocker === undefined
      ? `Job ${run.jobName} needs ${queuesOf(run.lock).join(", ")}`
      : `Job ${run.jobName} finds ${lockText(blocker.mutex)} busy`;
  return { do: "lockMutexes", run, ...(queue && { queue }), reason, message };
}

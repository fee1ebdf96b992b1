/**
 * Decides about a run that is claimed and waits for its mutexes (docs/design/launch.md#mutexes).
 */
import { keyOf } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import { outdatedClaims, type OutdatedClaim } from "../gates/outdated.ts";
import type { Run, Waiting } from "../formats/run.ts";
import { queuesOf } from "../ledger/lock-terms.ts";
import { lockText } from "../ledger/slots.ts";
import { blockerOf } from "../ledger/mutex-queue.ts";
import { isClockWrong } from "../replicas/clock.ts";
import { stopOf } from "./rescue.ts";
import { ledgerOf, type DecisionInput } from "./types.ts";
import { checkClaim, gateInput } from "./gate-input.ts";
import { hasWaited, isTime, lookSoon } from "./timing.ts";
import { abandon, type Decision } from "./steps.ts";
import {
  endWithoutJob,
  reopenForSuccessor,
  endsBySuspension,
  whileSuspended,
} from "./claim-end.ts";

/** A run at the front of a queue that could take its mutexes, and has not for so long, holds up no other run, ms. */
const IDLE_MS = 15_000;
/** How long an outdated claim waits for the claim that takes its place, ms. */
const SUCCESSOR_PATIENCE_MS = 15_000;

function outdatedIn(input: DecisionInput): OutdatedClaim[] {
  const { owner } = input;
  const ledger = ledgerOf(input);
  return owner && ledger ? outdatedClaims(gateInput({ input, owner, ledger })) : [];
}

/**
 * The claim of 02:00 still waits when 03:00 is due. The write that claims 03:00 ends it, so the job keeps its place in the queue for
 * the mutex. Only if no such claim comes in time does this step end the outdated claim alone, and the job loses its place.
 */
function giveWay(
  input: DecisionInput,
  { run, reason, message, hasSuccessor }: OutdatedClaim,
): Decision | undefined {
  const { token, lastTick } = ledgerOf(input) ?? {};
  const { isDrained } = input.extensions.handOver(input, run);
  const patienceMs = hasSuccessor && !isDrained ? SUCCESSOR_PATIENCE_MS : 0;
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
  if (end !== undefined) return reopenForSuccessor(input, run, end);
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
  if (answer.is === "wait" && answer.needsAttempt !== true) return lookSoon(input);
  const outdated = outdatedIn(input).find((claim) => claim.run.runId === run.runId);
  if (outdated !== undefined) return giveWay(input, outdated);
  const { namespace = "", name = "" } = input.owner?.metadata ?? {};
  const blocker = blockerOf(keyOf(namespace, name), run, input.mutexQueues, input.now);
  const mayOvertakeIdleWaiter =
    blocker?.idle !== undefined && hasWaited(input, `queue ${blocker.idle}`, IDLE_MS);
  const queue = mayOvertakeIdleWaiter ? undefined : blocker?.queue;
  const isBlocked = blocker !== undefined && (blocker.isHeld || queue?.mutex === blocker.mutex);
  // The ledger has the wait, and the caches show when it is over. So there is nothing to ask now.
  const isWaitRecorded =
    isBlocked && answer.is !== "skip" && blocker.mutex === on?.mutex && input.now <= until;
  // A run ahead in the queue may reach its lock.waitSeconds without a write, so no watch reports that.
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

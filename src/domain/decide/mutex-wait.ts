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
import { isOrphan, ledgerOf, type DecisionInput } from "./types.ts";
import { checkClaim, gateInput } from "./gate-input.ts";
import { isTime, lookSoon } from "./timing.ts";
import { abandon, type Decision } from "./steps.ts";

/** An older waiter that could take its mutexes, and has not for so long, holds up no other run, ms. */
const IDLE_MS = 15_000;

/** How a run ends that gets no Job any more; undefined when it may get one. */
export function endWithoutJob(input: DecisionInput, run: Run): Decision | undefined {
  if (!isOrphan(input, run)) return input.extensions.handOver(input, run).overruled;
  return abandon(run, Reason.Deleted, "the LockedCronJob was deleted before its Job was created");
}

/** When no POST can arrive: the time of a deleted LockedCronJob stays open for its successor, unless that has gone on. */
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

/** A run without a Job must not block manual runs and mutexes during a suspension. With onResume CatchUp, its time is still due afterwards. */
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
  const [{ owner }, ledger] = [input, ledgerOf(input)];
  return owner && ledger ? outdatedClaims(gateInput({ input, owner, ledger })) : [];
}

/** The claim of the next time ends an outdated one. If none comes, the outdated claim ends alone, and the job loses its place. */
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
 * A run that is claimed and waits for its mutexes. It has no attempt, so no POST can arrive. To give up needs one
 * compare-and-set, and no proof that a process is dead.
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
  const busy = blockerOf(keyOf(namespace, name), run, input.mutexQueues, input.now);
  const idleMs = busy?.idle === undefined ? -Infinity : input.askedForMs(`queue ${busy.idle}`);
  const isPassing = isTime(input, input.now + IDLE_MS - idleMs);
  const queue = isPassing ? undefined : busy?.queue;
  // The ledger has the wait, and the caches show when it is over. So there is nothing to ask now.
  const isBlocked = busy !== undefined && (busy.isHeld || queue?.mutex === busy.mutex);
  const isKnown =
    isBlocked && answer.is !== "skip" && busy.mutex === on?.mutex && input.now <= until;
  // The time of an older waiter may end without a write.
  if (isKnown) input.wait(busy.shortensAt);
  if (!isTime(input, Math.max(input.oursAt(run), isKnown ? until + 1 : 0))) return undefined;
  if (input.schedule?.ok !== true) {
    // No Job can be built. The run still gives up in time, so that others get its mutexes.
    if (!isTime(input, until + 1)) return lookSoon(input);
    const message =
      "the schedule became invalid while it waited for mutexes, and lock.waitSeconds are over";
    return abandon(run, Reason.TooLate, message);
  }
  // If the mutex is the cause, the next step says so.
  const isMutexLate = busy !== undefined && input.now >= until;
  if (answer.is === "skip" && !isMutexLate) return abandon(run, answer.reason, answer.message);
  const [reason, message] =
    busy === undefined
      ? [Reason.Due, `Job ${run.jobName} needs ${queuesOf(run.lock).join(", ")}`]
      : [Reason.MutexBusy, `Job ${run.jobName} finds ${lockText(busy.mutex)} busy`];
  return { do: "lockMutexes", run, ...(queue && { queue }), reason, message };
}

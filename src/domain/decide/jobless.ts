/**
 * Decides about a run that is claimed and has no Job: it gets another attempt, or is given up. A run that still waits for its mutexes
 * has no attempt, and is decided in mutex-wait.ts.
 */
import { Reason } from "../../api/reasons.ts";
import { backoffMs } from "../../base/backoff.ts";
import type { Run } from "../formats/run.ts";
import { isClockWrong } from "../replicas/clock.ts";
import { whyJobless } from "../gates/texts.ts";
import { endWithoutJob, reopenForSuccessor, whileSuspended } from "./claim-end.ts";
import { stopOf } from "./rescue.ts";
import {
  ledgerOf,
  mayArrive,
  decideSettle,
  type AttemptFate,
  type DecisionInput,
} from "./types.ts";
import { checkClaim } from "./gate-input.ts";
import { isTime, lookSoon, unlessPaused } from "./timing.ts";
import { abandon, type Decision } from "./steps.ts";

/** The next step for the claim; undefined while it has to wait. */
export function decideJobless(input: DecisionInput, run: Run): Decision | undefined {
  const fates = run.attempts.map((a) => (a.settled ? "past" : input.fateOf(run, a)));
  const noneInFlight = !fates.some(mayArrive);
  const handOver = input.extensions.handOver(input, run);
  const end = endWithoutJob(input, run);
  if (end !== undefined) {
    // The run gets no further attempt. Its open attempts only have to be settled.
    const left = reopenForSuccessor(input, run, end);
    if (noneInFlight) return left;
    const isAwaited = hasMutexes(run) || handOver.isAwaited;
    // A predecessor's POST for 02:00 may still arrive, and its Job would run beside the successor's run of 03:00. That is no reason
    // for a placeholder if the time is left to the successor, which needs the name.
    const mayOverlapSuccessor = run.formerOwner !== undefined && left === end;
    const isInTheWay = isAwaited || mayOverlapSuccessor;
    if (end.reason === Reason.Deleted && isInTheWay) return giveUp(input, run, end, noneInFlight);
    lookSoon(input);
    return decideSettle(input, run);
  }
  const stop = stopOf(input, run);
  if (stop !== undefined)
    return giveUp(input, run, abandon(run, stop.reason, stop.message), noneInFlight);
  const { awaitsLater, leaves, whenRefused, isNameTaken } = handOver;
  if (awaitsLater) return lookSoon(input);
  if (noneInFlight && leaves !== undefined) return leaves;
  // A wrong clock cannot tell whether the run is too late.
  if (isClockWrong(input)) return lookSoon(input);
  const answer = checkClaim(input, run);
  if (answer.is === "wait" && answer.needsAttempt !== true) {
    return SUSPENSIONS.includes(answer.reason)
      ? decideSuspended(input, run, noneInFlight)
      : lookSoon(input);
  }
  if (answer.is !== "skip") return createJob(input, run, fates, answer.until);
  const missed = abandon(run, answer.reason, answer.message);
  // The CronJob's Job has the name, so it refuses a late POST for as long as it exists.
  if (isNameTaken && answer.reason === Reason.StartedByCronJob)
    return isTime(input, input.oursAt(run)) ? missed : undefined;
  const left = noneInFlight && missed.reason === Reason.CreateRefused ? whenRefused : undefined;
  return left ?? giveUp(input, run, missed, noneInFlight);
}

/**
 * ORDER: a run counts as missed only when no POST of it can create a Job any more. While one may still arrive, a placeholder
 * takes the name of the Job first: a Job without pods, whose finalizer stays until the attempts are settled. Otherwise 02:00 is
 * recorded as missed at 02:01, a person backfills it, and the POST of a paused replica starts it again at 02:03.
 */
function giveUp(
  input: DecisionInput,
  run: Run,
  end: Decision,
  noneInFlight: boolean,
): Decision | undefined {
  // A refused run is in the way of a newer one, so no replica waits for another to give it up.
  if (noneInFlight)
    return run.refusal !== undefined || isTime(input, input.oursAt(run)) ? end : undefined;
  lookSoon(input);
  if (!isTime(input, input.oursAt(run))) return undefined;
  return unlessPaused(input, { do: "takeName", run, reason: end.reason, message: end.message });
}

/** Other LockedCronJobs may wait for the mutexes of such a run. */
const hasMutexes = ({ lock }: Run): boolean => lock?.mutexes !== undefined;

const SUSPENSIONS: readonly Reason[] = [Reason.Suspended, Reason.PausedAfterFailures];

/** A suspension ends the claim, and may leave its time open. */
function decideSuspended(
  input: DecisionInput,
  run: Run,
  noneInFlight: boolean,
): Decision | undefined {
  // ORDER: after the ledger has the flag `suspended`. Our copy of the LockedCronJob may be old.
  if (ledgerOf(input)?.suspended !== true) return undefined;
  const end = whileSuspended(input, run, `${whyJobless(run)}, and the LockedCronJob was suspended`);
  // The run of 02:00 is to start after the resume, and a placeholder would take its name for good. So the claim waits until no POST
  // can arrive, unless other jobs need its mutexes.
  const isKept = "later" in end && !noneInFlight && !hasMutexes(run);
  return isKept ? lookSoon(input) : giveUp(input, run, end, noneInFlight);
}

/** Each attempt without a known result waits longer than the one before: the API server may fail for every one, ms. */
const ATTEMPT_PAUSE = { baseMs: 500, maxMs: 60_000 };

/** In a fleet, each attempt without an answer delays the hand-over. So a run gets at most so many, also if dry runs work. */
const MOST_PROBED = 6;

/** The pause before the next attempt, ms. The second attempt has none, so a single lost answer costs no time. */
function attemptPauseMs({ attempts }: Run): number {
  const failed = attempts.length - 1;
  return failed < 1 ? 0 : backoffMs(failed, ATTEMPT_PAUSE.baseMs, ATTEMPT_PAUSE.maxMs);
}

/**
 * The next POST of a claimed run, when there may be one.
 * @param endsAt when the gates give the run up, ms
 */
function createJob(
  input: DecisionInput,
  run: Run,
  fates: readonly AttemptFate[],
  endsAt = Infinity,
): Decision | undefined {
  // Without a valid schedule no Job can be built. The condition ScheduleValid says what is wrong.
  if (input.schedule?.ok !== true) return lookSoon(input);
  const unsent = run.attempts.find((_, i) => fates[i] === "unsent");
  if (unsent !== undefined) {
    const message = `attempt ${unsent.n} is claimed and not sent yet`;
    return { do: "send", run, n: unsent.n, reason: Reason.Due, message };
  }
  // A ledger that is being deleted takes no new attempt.
  if (input.ledger.state === "present" && input.ledger.leaving !== undefined)
    return lookSoon(input);
  if (run.refusal !== undefined)
    return retryRefused(input, run, run.refusal, !fates.some(mayArrive), endsAt);
  // Its last attempts are in doubt. When none of them can arrive any more, another cluster starts the run.
  const probes = input.extensions.handOver(input, run).leaves !== undefined;
  const { n = 0, by } = run.attempts.at(-1) ?? {};
  if (probes) lookSoon(input);
  if (probes && n >= MOST_PROBED) return undefined;
  if (!isTime(input, input.oursAt(run, attemptPauseMs(run)))) return undefined;
  const message = `attempt ${n} by ${by} did not create the Job in time`;
  const step = { do: "takeOver", run, reason: Reason.TakeOver, message } as const;
  return probes ? unlessPaused(input, { ...step, probes }) : step;
}

/** A refused run is tried once more so long before it would be given up, ms. */
const LAST_TRY_MS = 1_500;

/**
 * The next attempt after the API server has refused one; undefined until it is due. If a full quota refuses the Job, the back-off
 * ends at 02:06 and the deadline is 02:05, the run gets a last attempt just before 02:05. The quota may have room by then.
 */
function retryRefused(
  input: DecisionInput,
  run: Run,
  { retryAt, reason, at: refusedAt = Infinity }: NonNullable<Run["refusal"]>,
  noneInFlight: boolean,
  endsAt: number,
): Decision | undefined {
  const lastTry = endsAt - LAST_TRY_MS;
  const at = refusedAt < lastTry ? Math.min(retryAt, lastTry) : retryAt;
  const oursAt = noneInFlight ? 0 : input.oursAt(run, attemptPauseMs(run));
  if (!isTime(input, Math.max(at + input.standByMs, oursAt))) {
    return noneInFlight ? undefined : lookSoon(input);
  }
  const message = `retrying: the API server refused attempt ${run.attempts.at(-1)?.n} (${reason})`;
  return { do: "takeOver", run, reason: Reason.RetryAfterRefusal, message };
}

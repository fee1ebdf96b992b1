/**
 * What to do next for one LockedCronJob: a pure function from everything that is known to one step with its reason. The order
 * of the questions follows CronJob's syncCronJob (kubernetes, pkg/controller/cronjob).
 */
import { EventReason, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { decideAhead } from "./ahead.ts";
import { clockSkewMessage, isClockWrong } from "./clock.ts";
import { decideNextRun } from "./next-run.ts";
import { inTurn, giveUpTurn, overtaken } from "../fleet/decide.ts";
import { decidePastTime } from "./past-time.ts";
import { decidePause } from "./pause.ts";
import { decideFollow } from "../takeover/follow.ts";
import { decideInherit, decideRestore } from "./restore.ts";
import { afterTimeLimit } from "./rescue.ts";
import { decideRun } from "./runs.ts";
import { decideStrays } from "./strays.ts";
import { coordinatedOf, isPruned } from "../ledger/coordinated.ts";
import { isFromVelero } from "../ledger/first.ts";
import type { Ledger } from "../ledger/ledger.ts";
import { specText } from "../schedule/index.ts";
import {
  isGone,
  isTime,
  ledgerOf,
  lookSoon,
  nothing,
  warning,
  type Decision,
  type PolicyInput,
  type LedgerState,
  type DecisionInput,
  type Snapshot,
} from "./types.ts";
import { upkeepOf } from "./upkeep.ts";

export { missedRuns } from "./missed.ts";
export { goneAt } from "./upkeep.ts";
export { clockSkewMessage, isClockWrong, MAX_CLOCK_SKEW_MS } from "./clock.ts";
export { isAlive, isFleetStep, ledgerOf, overAttempts, stepId } from "./types.ts";
export type { AttemptFate, Decision, FleetStep, LedgerState, Snapshot } from "./types.ts";

/** As long as a request may take by default, ms. */
const HANGS_MS = 10_000;

/** A step that has failed may hang again, at a webhook. So it comes after all others, and not right before a run. */
export function decide(snapshot: Snapshot): Decision {
  const { pausedUntil, now } = snapshot;
  if (pausedUntil === undefined) return decideStep(snapshot);
  const fresh = decideStep({
    ...snapshot,
    pausedUntil: (id) => (pausedUntil(id) > 0 ? Infinity : 0),
  });
  if (fresh.do !== "nothing") return fresh;
  const again = decideStep(snapshot);
  const isNear = (fresh.nextRunAt ?? Infinity) - now < HANGS_MS;
  return again.do === "dropFinalizer" && isNear ? fresh : again;
}

function decideStep(snapshot: Snapshot): Decision {
  let at = Infinity;
  const wait = (when: number): void => {
    at = Math.min(at, when);
  };
  const s = { ...snapshot, wait, jobsByName: new Map(snapshot.jobs.map((job) => [job.name, job])) };
  const now = decideNow(s);
  const upkeep = now.do === "nothing" ? upkeepOf(s) : undefined;
  const decision = upkeep === undefined ? now : { ...upkeep, nextRunAt: now.nextRunAt };
  return at === Infinity ? decision : { ...decision, at };
}

function decideNow(s: DecisionInput): Decision {
  const ledger = ledgerOf(s);
  if (s.ledger.state === "newer") {
    return nothing(Reason.LedgerUnreadable, s.ledger.message);
  }
  // ORDER: first. A restored ledger has claims whose runs are long over.
  const restore = decideRestore(s) ?? overtaken(s, ledger);
  if (restore !== undefined) return restore;
  for (const run of ledger?.runs ?? []) {
    if (s.passOver?.has(run.runId) === true) continue;
    const step = decideRun(s, run) ?? afterTimeLimit(s, run);
    if (step !== undefined) return step;
  }
  const owner = isGone(s) ? undefined : s.owner;
  // ORDER: a lost ledger is rebuilt before any finalizer is judged. Until then the Job may be the only record of its run, and
  // without the finalizer it may disappear.
  if (ledger === undefined && owner !== undefined) return initLedger(s, owner);
  const step = decideStrays(s, ledger?.runs ?? []);
  if (step !== undefined) return step;
  if (ledger?.ahead !== undefined) return decideAhead(s, ledger.ahead);
  const { schedule } = s;
  if (owner === undefined && ledger !== undefined) {
    const turn = giveUpTurn(s, ledger);
    if (turn !== undefined) return turn;
  }
  if (owner === undefined || ledger === undefined || schedule === undefined) {
    return nothing(Reason.Deleted, "the LockedCronJob is being deleted");
  }
  const trouble = ledgerTroubleOf(s.ledger);
  if (trouble !== undefined) {
    const { reason, message } = trouble;
    return giveUpTurn(s, ledger) ?? warning(s, reason, EventReason.LedgerBlocked, message);
  }
  const inherited = decideCoordinated(owner, ledger) ?? decideInherit(s, ledger);
  if (inherited !== undefined) return inherited;
  if (!schedule.ok) {
    const { reason, message } = schedule;
    const once = owner.spec.cronJobRef ? message : `generation ${owner.metadata.generation ?? 0}`;
    return giveUpTurn(s, ledger) ?? warning(s, reason, reason, message, once);
  }
  const known = { s, owner, ledger, schedule: schedule.schedule };
  return inTurn(known, decideTick);
}

/** No rank waits for another, because a replica of an older release may rank first. */
function decideCoordinated(owner: LockedCronJob, ledger: Ledger): Decision | undefined {
  if (coordinatedOf(owner) === ledger.coordinated || isPruned(owner, ledger)) return undefined;
  const message = "the ledger has to show whether replicas of an older release may start runs";
  return { do: "noteCoordinated", reason: Reason.LedgerVersion, message };
}

/** What is wrong with a ledger that only a person can fix, and what to do. */
export function ledgerTroubleOf(
  state: LedgerState,
): { reason: Reason; message: string } | undefined {
  if (state.state === "present" && state.leaving !== undefined) {
    const message =
      "no run can start: its Ledger was deleted, and finalizers of other programs keep it. " +
      `Remove them from the Ledger: ${state.leaving.join(", ")}`;
    return { reason: Reason.LedgerBlocked, message };
  }
  if (state.state === "newer") return { reason: Reason.LedgerUnreadable, message: state.message };
  if (state.state !== "orphan" || state.why === "namesake" || !state.held) return undefined;
  const message =
    "no run can start: the ledger is corrupt, and a Job creation may still be in flight. Restore spec.contents of " +
    "its Ledger. Or restart all replicas, and then remove the finalizer lockedcron.io/launch from it";
  return { reason: Reason.LedgerUnreadable, message: withProblem(message, state) };
}

/** Adds what is wrong with a corrupt ledger. */
export const withProblem = (message: string, state: LedgerState): string =>
  "problem" in state ? `${message}. The cause: ${state.problem}` : message;

/** What each rank leaves to the one before it, ms. */
const LEDGER_HEAD_START_MS = 10_000;
/** Velero does not replace what exists. So it gets this time for the Ledger, the History and the Jobs, ms. */
const AWAIT_VELERO_MS = 20_000;

function initLedger(s: DecisionInput, owner: LockedCronJob): Decision {
  // Any replica may do it. Each rank waits longer, because the next one would only meet AlreadyExists. Thousands may be new.
  const createdAt = Date.parse(owner.metadata.creationTimestamp);
  if (isFromVelero(owner) && !isTime(s, createdAt + AWAIT_VELERO_MS)) {
    return nothing(Reason.Restored, "Velero may still restore its records");
  }
  // A predecessor may have left a time that is due already.
  const isSuccessor =
    s.mark !== undefined || (s.ledger.state === "orphan" && s.ledger.why === "namesake");
  const next = s.schedule?.ok === true ? s.schedule.schedule.next(createdAt) : null;
  const first = isSuccessor ? createdAt : next;
  // The first run must not wait for a replica that is dead.
  const headStartMs = Math.min(
    LEDGER_HEAD_START_MS * s.rank,
    (first ?? Infinity) - createdAt + s.standByMs,
  );
  if (s.rank > 0 && !isTime(s, createdAt + headStartMs)) {
    return nothing(Reason.StandBy, "another replica creates the ledger");
  }
  const why = s.ledger.state === "orphan" ? s.ledger.why : "empty";
  if (why === "namesake") {
    const message = "the ledger belongs to a deleted LockedCronJob";
    return { do: "initLedger", reason: Reason.LedgerOfNamesake, message };
  }
  const message = why === "corrupt" ? "the ledger is corrupt" : "there is no ledger";
  return { do: "initLedger", reason: Reason.LedgerMissing, message };
}

function decideTick(known: PolicyInput): Decision {
  const { s, owner, ledger } = known;
  // ORDER: before anything that our clock measures is written. A claimed run of the future, or an anchor in the future, would
  // stop all runs until then.
  if (isClockWrong(s)) {
    lookSoon(s);
    return nothing(Reason.ClockSkew, clockSkewMessage(s.clockSkewMs));
  }
  const follow = decideFollow(known);
  if (follow !== undefined) return follow;
  const schedule = specText(owner.spec);
  if (ledger.schedule !== schedule && known.standsBack === undefined) {
    const then =
      owner.spec.onScheduleChange === "CatchUp"
        ? "missed runs of the new one start late"
        : "runs count from now on";
    const message = `the schedule was edited: ${then}`;
    return { do: "rebase", schedule, reason: Reason.ScheduleChanged, message };
  }
  return decidePause(known) ?? decidePastTime(known) ?? decideNextRun(known);
}

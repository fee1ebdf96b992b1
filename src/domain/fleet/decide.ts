/** In a fleet, a cluster acts only while it has the turn: see fleet/state.ts. */
import { DONE_UNTIL_ANNOTATION } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import { backlogOf, dueIn } from "../ledger/backlog.ts";
import { backoffMs } from "../../base/backoff.ts";
import { hasToLearn } from "./learn.ts";
import { lacksOpenTimes } from "./open-times.ts";
import { keepersOf, passedTrigger, runsAlone, type Here } from "./own-part.ts";
import { lacksSpansOfFleet } from "./periods.ts";
import { ableIn, askingIn, HEAD_START_MS, placeOf, resumedIn } from "./place.ts";
import { isLostFor, otherHolder, type Sight } from "./sight.ts";
import { HAS_TWIN, standingBehind, TELL_AFTER_MS, VOTES_LOST } from "./standing.ts";
import { NO_FLEET_TEXT } from "./status.ts";
import { NEW } from "./state.ts";
import { turnOf } from "../ledger/turn.ts";
import { hasUsedTurn, needsTurn } from "./turns.ts";
import { activeRuns } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { specText } from "../schedule/index.ts";
import { isClockWrong, MAX_CLOCK_SKEW_MS } from "../replicas/clock.ts";
import { awaitsPod, goesLast, type FleetInput } from "./hand-over.ts";
import { dueAtOf } from "../gates/lateness.ts";
import { warning, type PolicyInput } from "../decide/types.ts";
import { hasWaited, isOurTurn, isTime, lookSoon } from "../decide/timing.ts";
import { hasTrait, nothing, type Decision, type FleetStep } from "../decide/steps.ts";
import { isPaused } from "../suspend/pause.ts";
import { waitingRequest } from "../requests/open.ts";
import { scheduledRun } from "../gates/candidates.ts";
import { decideCandidate } from "../decide/next-run.ts";

/** In a cluster that waits, each replica leaves the step to the replicas before it for so long, ms. */
const REPLICA_HEAD_START_MS = 3_000;
/** What each rank leaves to the one before it to tell of the end of a turn, ms. */
const END_HEAD_START_MS = 500;
/** How long a replica with a wrong clock leaves the end of a turn to the others, ms. */
const WRONG_CLOCK_MS = 60_000;
/** A cluster that left a run to the others tries again later and later, up to this time, ms. */
const LONGEST_PAUSE_MS = 300_000;
/** A namesake without spec.fleet has so long to take a free turn. So has the holder of a register that was deleted, ms. */
const ANSWER_MS = 5_000;

const stepOf = (step: FleetStep, message: string): Decision => ({
  do: step,
  reason: Reason.OtherCluster,
  message,
});

const DROP_TURN = stepOf(
  "dropTurn",
  "this LockedCronJob, or this cluster, is in no fleet any more",
);

/** @param alone what this cluster would do if it was alone */
export function inTurn(known: PolicyInput, alone: (known: PolicyInput) => Decision): Decision {
  const { input, owner, ledger } = known;
  const { fleet, maxActiveRuns } = owner.spec;
  // Only the cluster that has the turn can count the active runs.
  const concurrencyPolicy = maxActiveRuns === undefined ? owner.spec.concurrencyPolicy : undefined;
  if (fleet === undefined && ledger.turn === undefined) return alone(known);
  const { fleet: sight }: FleetInput = input;
  if (sight === undefined) {
    return fleet ? warning(input, Reason.NoFleet, EventReason.NoFleet, NO_FLEET_TEXT) : DROP_TURN;
  }
  // Without the votes, to remove spec.fleet is the way out.
  if (fleet === undefined && !sight.clusters.isConnected()) return DROP_TURN;
  const here = { ...input, owner, ledger };
  const step = asMember(known, sight, alone);
  if (turnOf(ledger).is !== "over") {
    // With Allow, one run after the other could keep the turn for ever.
    const isLeaving =
      step.do === "launch" &&
      (step.manual === undefined || step.manual.id !== passedTrigger(sight, here)?.id) &&
      hasUsedTurn(ledger) &&
      sight.clusters.isDrained(sight.clusters.cluster);
    const next = isLeaving ? nothing(Reason.OtherCluster, "this cluster is drained") : step;
    // The others learn of each run before the next one starts.
    const rests = step.do === "nothing" && step.reason !== Reason.StandBy;
    const isNeeded = needsTurn(ledger, concurrencyPolicy) || (rests && awaitsPod(input, ledger));
    return goOn(input, ledger, (hasUsedTurn(ledger) || rests) && !isNeeded) ?? next;
  }
  const later = (decision: Decision): Decision => ({ ...decision, nextRunAt: step.nextRunAt });
  if (fleet === undefined) return later(leave(input, sight, here));
  if (sight.clusters.hasTwin()) return later(nothing(Reason.DuplicateCluster, HAS_TWIN));
  if (ledger.turn === undefined)
    return later(byRank(input, "takeTurn", "this cluster joins the fleet"));
  const caughtUp = decideFollow(input, sight, here);
  if (caughtUp !== undefined) return later(caughtUp);
  const offer = turnOnOffer(sight);
  // ORDER: also without an offer. Else the wait would not begin again after a deletion.
  const sinceMs = input.askedForMs(`register ${offer ?? "used"}`);
  const isAnswered = offer === undefined || isTime(input, input.now + ANSWER_MS - sinceMs);
  if (needsTurn(ledger, concurrencyPolicy)) {
    const message = "the fleet has to know of the runs in this cluster";
    return later(behindHolder(input, sight) ?? byRank(input, "takeTurn", message));
  }
  if (step.do === "nothing" || isLocal(known, step)) return step;
  if (step.do === "resume" && (ledger.suspendedUntil ?? Infinity) > input.now + MAX_CLOCK_SKEW_MS) {
    return stepOf("noteResume", "it is resumed, and may have to wait for ownership");
  }
  if (!isAnswered) return later(nothing(Reason.OtherCluster, "another cluster may run it"));
  return later(behindHolder(input, sight) ?? afterOthers(known, sight, step));
}

/**
 * The last turn, if a namesake without spec.fleet may want the next one: the register is new, or such a namesake has begun to run
 * while a silent cluster had the turn. It does not wait for the votes, so the members wait for it.
 */
function turnOnOffer({ seen, clusters }: Sight): number | undefined {
  if (seen === undefined) return undefined;
  const { turn, holder, shared } = seen.state ?? NEW;
  const hasOutsider = shared.parts?.some(
    ({ cluster, outside }) => outside === true && cluster !== clusters.cluster,
  );
  return turn === 0 || (holder === undefined && hasOutsider === true) ? turn : undefined;
}

/** It changes nothing that belongs to the fleet. */
function isLocal({ input, owner, ledger, schedule }: PolicyInput, step: Decision): boolean {
  if (step.do === "skipRun") return step.request.kind === "retry";
  if (step.do !== "resume") return step.do === "noteSuspend" || step.do === "passRequest";
  const isMoved = owner.metadata.annotations?.[DONE_UNTIL_ANNOTATION] !== undefined;
  if (owner.spec.onResume !== "FromNow" && !isMoved) return true;
  return (
    step.keepsTimes === true ||
    turnOf(ledger).behind === true ||
    dueIn(ledger, schedule, input.now) === undefined
  );
}

function byRank(input: FleetInput, step: FleetStep, message: string): Decision {
  const isOurs = isOurTurn(input, `${step} ${input.fleet?.seen?.version}`);
  return isOurs ? stepOf(step, message) : nothing(Reason.StandBy, message);
}

const takeHeldTurn = (input: FleetInput, turn: number): Decision =>
  byRank(input, "takeTurn", `the voters say that this cluster has ownership term ${turn}`);

/** The ledger, which has no turn, follows the register. */
function decideFollow(
  input: FleetInput,
  { seen, clusters }: Sight,
  { owner, ledger }: Here,
): Decision | undefined {
  const state = seen?.state;
  if (state === undefined) return undefined;
  if (state.holder === clusters.cluster) {
    // Mostly the watch has still to tell of the end of the turn.
    const isKnown = state.turn <= turnOf(ledger).n;
    if (isKnown && !hasWaited(input, `held ${state.turn}`, ANSWER_MS)) {
      return nothing(Reason.StandBy, `ownership term ${state.turn} has ended`);
    }
    return takeHeldTurn(input, state.turn);
  }
  return hasToLearn(ledger, state, specText(owner.spec)) ||
    lacksSpansOfFleet(ledger, state, clusters.cluster)
    ? byRank(input, "learn", "the fleet has gone on")
    : undefined;
}

/** Another cluster has the turn, and is not lost. The watch of the registers ends the wait. */
function behindHolder(input: FleetInput, sight: Sight): Decision | undefined {
  if (!sight.clusters.isConnected()) return nothing(Reason.VotesLost, VOTES_LOST);
  const holder = otherHolder(sight);
  if (holder === undefined || isLostFor(sight, input.owner?.spec, holder)) return undefined;
  // No watch reports for how long it is silent.
  input.wait(input.now + Math.max(HEAD_START_MS, TELL_AFTER_MS - sight.clusters.silentMs(holder)));
  const { reason, message } = standingBehind(sight, holder, input.owner);
  return reason === Reason.ClusterSilent
    ? warning(input, reason, EventReason.ClusterSilent, message)
    : nothing(reason, message);
}

/** Between looks whether most votes have answered, ms. */
const FIRST_ANSWERS_MS = 250;

/** Asks for the turn, once the clusters before this one had time for the step. */
function afterOthers(known: PolicyInput, sight: Sight, step: Decision): Decision {
  const { input, ledger } = known;
  // A replica that has just started does not know yet whether its cluster is drained, or which others go first.
  if (!sight.clusters.hasHeard()) {
    input.wait(input.now + FIRST_ANSWERS_MS);
    return nothing(Reason.OtherCluster, "the voters have not answered yet");
  }
  // Each run in the fleet restarts the wait. A ledger that has had no run may have a higher token than the fleet.
  const { token } = sight.seen?.state?.shared ?? ledger;
  const wait = `turn ${step.do} ${ledger.lastTick} ${token}`;
  if (hasWaited(input, wait, headStartMs(known, sight, step)))
    return stepOf("takeTurn", step.message);
  return nothing(Reason.OtherCluster, `another cluster of the fleet goes first: ${step.message}`);
}

/** How long this replica leaves the step to the clusters before this one, and to the replicas before it, ms. */
function headStartMs(known: PolicyInput, sight: Sight, step: Decision): number {
  const { input, owner, ledger, schedule } = known;
  const forReplicas = input.rank * REPLICA_HEAD_START_MS;
  // A cluster carries out an edit even while it is drained.
  if (hasTrait(step, "isEdit")) return forReplicas;
  const isLast = goesLast(input, ledger);
  const { rank, others } = placeOf(sight, owner, isLast ? Infinity : input.now);
  if (rank === Infinity) return Infinity;
  if (step.do === "launch" && step.manual !== undefined) return 0;
  if (isLast) {
    const pauseMs = backoffMs(ledger.handedOver?.count ?? 0, HEAD_START_MS, LONGEST_PAUSE_MS);
    return Math.max((rank + others + 1) * HEAD_START_MS, pauseMs) + forReplicas;
  }
  // Two clusters have got the same trigger, and the other one has run it. The register still says that this one waits.
  const hasRequest = waitingRequest(owner, ledger, schedule, input.now) !== undefined;
  const asking = askingIn(sight).filter((one) => hasRequest || one !== sight.clusters.cluster);
  if (asking[0] === sight.clusters.cluster) return forReplicas;
  if (asking.length > 0) return Math.max(rank, 1) * HEAD_START_MS + forReplicas;
  // The clusters before it have not taken the run before this one.
  const { endedAt = 0 } = turnOf(ledger);
  const isBacklog = step.do === "launch" && dueAtOf(input, step.tick) <= endedAt;
  return rank === 0 || isBacklog ? 0 : rank * (HEAD_START_MS + (input.burstMs ?? 0)) + forReplicas;
}

/** spec.fleet was removed. It waits for the run of another cluster, unless that cluster is silent. */
function leave(input: FleetInput, sight: Sight, here: Here): Decision {
  const holder = otherHolder(sight);
  const { clusters, seen } = sight;
  const isRunning = holder !== undefined && seen?.state?.outside !== true;
  if (!isRunning || !runsAlone(here)) return DROP_TURN;
  return clusters.live().includes(holder) ? (behindHolder(input, sight) ?? DROP_TURN) : DROP_TURN;
}

/** Another cluster has taken over, or has changed the open times. The ledger has to know before its runs go on. */
export function overtaken(input: FleetInput, ledger: Ledger | undefined): Decision | undefined {
  const { turn = 0, holder } = input.fleet?.seen?.state ?? {};
  const isOver = ledger?.turn?.is === "ours" && turn > ledger.turn.n;
  if (isOver && holder !== input.fleet?.clusters.cluster)
    return stepOf("learn", "another cluster has taken over");
  return ledger?.turn !== undefined && lacksOpenTimes(ledger, input.fleet?.seen?.state)
    ? stepOf("learnOpenTimes", "another cluster has changed the open runs")
    : undefined;
}

/** It can start nothing now. So a turn that it still has must end. */
export function giveUpTurn(input: FleetInput, ledger: Ledger): Decision | undefined {
  const { n, is } = turnOf(ledger);
  if (is !== "over") {
    return input.fleet === undefined
      ? DROP_TURN
      : goOn(input, ledger, !needsTurn(ledger, undefined));
  }
  const { holder, turn = 0 } = input.fleet?.seen?.state ?? {};
  const isHeld = ledger.turn !== undefined && holder === input.fleet?.clusters.cluster && turn > n;
  return isHeld ? takeHeldTurn(input, turn) : undefined;
}

/** The next step of a turn that has begun; undefined while it lasts. */
function goOn(input: FleetInput, ledger: Ledger, isIdle: boolean): Decision | undefined {
  const { n, is } = turnOf(ledger);
  if (is === "asked") {
    const message = `ownership term ${n} is requested`;
    return isOurTurn(input, `ask ${n}`)
      ? stepOf("takeTurn", message)
      : nothing(Reason.StandBy, message);
  }
  if (is === "ours" && !isIdle) return undefined;
  const message = `ownership term ${n} has no run left`;
  // A replica with a right clock may be about to start a run.
  const patienceMs = isClockWrong(input) ? WRONG_CLOCK_MS : 0;
  const isTimeToEnd = hasWaited(input, `idle ${n}`, patienceMs);
  // Mostly the replica that has ended the last run goes on at once. Two that tell the votes do no harm.
  const isOurs =
    is === "ended"
      ? hasWaited(input, `ended ${n}`, input.rank * END_HEAD_START_MS + input.standByMs)
      : isOurTurn(input, `end ${n}`);
  if (isTimeToEnd && isOurs) return stepOf("endTurn", message);
  return is === "ours" ? undefined : nothing(Reason.StandBy, message);
}

const STANDS_BACK: readonly Reason[] = [Reason.Suspended, Reason.ClusterPaused];

/** What a cluster of a fleet would do with the turn: the step of one cluster, with what the others add to it. */
function asMember(
  known: PolicyInput,
  sight: Sight,
  alone: (known: PolicyInput) => Decision,
): Decision {
  const { input, owner, ledger } = known;
  const here = { ...input, owner, ledger };
  // A process that has just started would take itself for the only one.
  const isBlind = sight.seen === undefined || !sight.clusters.hasHeard();
  const isBehind = turnOf(ledger).behind === true;
  const isKept = keepersOf(sight, here).length > 0;
  if (isBehind && !isKept && !isBlind && !isClockWrong(input)) {
    const message = "no other cluster has the schedule that counts in the fleet";
    return { do: "takeSchedule", reason: Reason.OtherCluster, message };
  }
  // No watch reports when a silent cluster is lost.
  if (isKept || isBehind) lookSoon(input);
  const standsBack = nothing(Reason.ScheduleDiffers, "another schedule counts in the fleet");
  const trigger = passedTrigger(sight, here);
  const step = alone({ ...known, trigger, ...((isKept || isBehind) && { standsBack }) });
  if (step.do === "nothing")
    return (STANDS_BACK.includes(step.reason) ? forOthers(known, sight) : undefined) ?? step;
  if (step.do !== "resume" && step.do !== "rebase") return step;
  if (isBlind) {
    lookSoon(input);
    return nothing(Reason.StandBy, "the voters have not yet reported the other clusters");
  }
  if (step.do === "rebase") return step;
  // The fleet is suspended only while all its clusters are. A pause counts for all, also for one that has not heard of it.
  return ableIn(sight).length > 0 && !isPaused(owner.spec, sight.seen?.state?.shared)
    ? { ...step, keepsTimes: true }
    : { ...step, since: resumedIn(sight) };
}

/** This cluster starts no more runs, and its last one is active. It still applies the policy to the times of the others. */
function forOthers(known: PolicyInput, sight: Sight): Decision | undefined {
  const { input, owner, ledger } = known;
  const isActive = turnOf(ledger).is === "ours" && activeRuns(ledger).length > 0;
  const counts = turnOf(ledger).behind !== true && ledger.schedule === specText(owner.spec);
  if (!isActive || !counts || isClockWrong(input)) return undefined;
  const isWanted = ableIn(sight).length > 0;
  const since = isWanted ? 0 : resumedIn(sight);
  const run = scheduledRun(known, input.now);
  const { from, schedule } = backlogOf(ledger, known.schedule);
  const next = schedule.next(run?.due?.latest ?? from);
  if (since < Infinity && next !== null) input.wait(schedule.dueAt(next));
  if (run?.due === undefined || run.due.latest < since) return undefined;
  const step = decideCandidate(known, run, input.extensions.gates.policy);
  return step.do === "stop" || (step.do === "miss" && isWanted) ? step : undefined;
}

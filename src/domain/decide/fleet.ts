/** In a fleet, a cluster acts only while it has the turn: see domain/fleet.ts. */
import { EventReason, Reason } from "../../api/reasons.ts";
import { hasUsedTurn, LONGEST_PAUSE_MS, needsTurn, NO_FLEET_TEXT, turnOf } from "../fleet.ts";
import type { Ledger } from "../ledger.ts";
import { backoffMs } from "../backoff.ts";
import { present } from "../present.ts";
import { isClockWrong } from "./clock.ts";
import { goesLast } from "./hand-over.ts";
import {
  isOurTurn,
  isTime,
  nothing,
  warning,
  type Decision,
  type Known,
  type Look,
} from "./types.ts";

/** Each cluster leaves a step to the clusters before it for so long, ms. */
const HEAD_START_MS = 5_000;
/** In a cluster that waits, each replica leaves the look at the votes to the replicas before it for so long, ms. */
const REPLICA_HEAD_START_MS = 3_000;
/** How long a replica with a wrong clock leaves the end of a turn to the others, ms. */
const WRONG_CLOCK_MS = 60_000;

/** @param step what this cluster would do if it was alone */
export function inTurn({ s, owner, ledger }: Known, step: Decision): Decision {
  const { spec } = owner;
  const isMember = spec.fleet !== undefined;
  if (!isMember && ledger.turn === undefined) return step;
  if (s.fleet === undefined) {
    return isMember ? warning(s, Reason.NoFleet, EventReason.NoFleet, NO_FLEET_TEXT) : DROP_TURN;
  }
  if (turnOf(ledger).is !== "over") {
    // The others learn of each run before the next one starts.
    const isIdle = hasUsedTurn(ledger) || (step.do === "nothing" && step.reason !== Reason.StandBy);
    return goOn(s, ledger, isIdle && !needsTurn(ledger, spec.concurrencyPolicy)) ?? step;
  }
  if (!isMember) return DROP_TURN;
  if (ledger.turn === undefined || needsTurn(ledger, spec.concurrencyPolicy)) {
    const message = "the fleet has to know of the runs in this cluster";
    return isOurTurn(s, "join fleet") ? ask({ message }, 0) : nothing(Reason.StandBy, message);
  }
  return step.do === "nothing" ? step : afterOthers(s, ledger, step);
}

/** Asks for the turn, once the clusters before this one had time for the step. */
function afterOthers(s: Look, ledger: Ledger, step: Decision): Decision {
  const waitedMs = s.askedForMs(`turn ${step.do} ${ledger.lastTick} ${ledger.token}`);
  const rank = rankOf(s, ledger);
  const lateMs = step.do === "launch" ? Math.max(waitedMs, s.now - step.tick) : waitedMs;
  const headStart = headStartMs(s, rank, ledger, step);
  if (isTime(s, s.now + headStart - waitedMs)) {
    return ask(isManual(step) ? { message: step.message } : step, lateMs);
  }
  const message = `another cluster of the fleet goes first: ${step.message}`;
  return { ...nothing(Reason.OtherCluster, message), nextRunAt: step.nextRunAt };
}

/** How many clusters go before this one. */
function rankOf(s: Look, ledger: Ledger): number {
  const { rank, others } = s.fleet ?? { rank: 0, others: 0 };
  return goesLast(s, ledger) ? rank + others + 1 : rank;
}

/** How long this replica leaves the step to the clusters before this one, and to the replicas before it, ms. */
function headStartMs(s: Look, rank: number, ledger: Ledger, step: Decision): number {
  if (rank === 0 || (isManual(step) && rank < Infinity)) return 0;
  const { count = 0 } = goesLast(s, ledger) ? (ledger.handedOver ?? {}) : {};
  const forClusters = Math.max(
    rank * HEAD_START_MS,
    backoffMs(count, HEAD_START_MS, LONGEST_PAUSE_MS),
  );
  return forClusters + s.rank * REPLICA_HEAD_START_MS;
}

/** Mostly a person has asked only this cluster. */
const isManual = (step: Decision): boolean => step.do === "launch" && step.manual !== undefined;

/** It can start nothing now. So a turn that it still has must end. */
export function leaveFleet(s: Look, ledger: Ledger): Decision | undefined {
  if (turnOf(ledger).is === "over") return undefined;
  return s.fleet === undefined ? DROP_TURN : goOn(s, ledger, !needsTurn(ledger, undefined));
}

const DROP_TURN: Decision = {
  do: "dropTurn",
  reason: Reason.OtherCluster,
  message: "this LockedCronJob, or this cluster, is in no fleet any more",
};

/** The next step of a turn that has begun; undefined while it lasts. */
function goOn(s: Look, ledger: Ledger, isIdle: boolean): Decision | undefined {
  const { n, is } = turnOf(ledger);
  if (is === "asked") {
    const message = `turn ${n} is asked for`;
    return isOurTurn(s, `ask ${n}`)
      ? ask({ message }, s.askedForMs(`turn ${n}`))
      : nothing(Reason.StandBy, message);
  }
  if (is === "ours" && !isIdle) return undefined;
  const message = `turn ${n} has no run left`;
  // A replica with a right clock may be about to start a run.
  const patienceMs = isClockWrong(s) ? WRONG_CLOCK_MS : 0;
  const isTimeToEnd = isTime(s, s.now + patienceMs - s.askedForMs(`idle ${n}`));
  if (isTimeToEnd && isOurTurn(s, `end ${n}`))
    return { do: "endTurn", reason: Reason.OtherCluster, message };
  return is === "ours" ? undefined : nothing(Reason.StandBy, message);
}

/** @param step for which it needs the turn */
function ask(step: { message: string; tick?: number }, waitedMs: number): Decision {
  const { message, tick } = step;
  return { do: "takeTurn", waitedMs, ...present({ tick }), reason: Reason.OtherCluster, message };
}

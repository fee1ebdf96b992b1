/** All that the register lacks of this cluster, outside its turns. Pure. */
import type { JobView } from "../job/job.ts";
import { activeRuns } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { ownPart, runsAlone, type Here } from "./own-part.ts";
import { withSpansTold } from "./periods.ts";
import { mergeRequests, requestsToTell } from "./requests.ts";
import type { Sight } from "./sight.ts";
import { NEW, type FleetState } from "./state.ts";
import { join, withPart, withResults, withRunBegun } from "./tell.ts";
import { turnOf } from "../ledger/turn.ts";
import { outsideTaken, turnEnded, turnLost } from "./turns.ts";

export interface Teller extends Here {
  jobs: readonly JobView[];
}

/** @returns the state that it got when there is no news */
export function withNews(
  old: FleetState | undefined,
  sight: Sight,
  here: Teller,
): FleetState | undefined {
  const { owner, ledger, now } = here;
  const { cluster } = sight.clusters;
  const isMember = owner.spec.fleet !== undefined;
  // It is about to join, or to leave.
  if (isMember === (ledger.turn === undefined) || (old === undefined && !isMember)) return old;
  const state = isMember
    ? withMemberNews(withTurnKept(old ?? NEW, cluster, ledger), cluster, here)
    : withOutsiderNews(old ?? NEW, cluster, here);
  const current = { ...sight, seen: { state, version: 0, isSure: false } };
  const next = withPart(state, cluster, ownPart(current, here), now);
  return isMember ? withSpansTold(next, cluster, ledger) : next;
}

/** The votes have lost the register. The others wait a moment for a new one, so that each ledger can say how far the fleet was. */
function withTurnKept(state: FleetState, cluster: string, ledger: Ledger): FleetState {
  const { is, n } = turnOf(ledger);
  if (state.turn > 0 || n === 0) return state;
  if (is === "ours") return { turn: n, holder: cluster, shared: state.shared };
  return is === "over" ? join(state, ledger) : state;
}

function withMemberNews(
  state: FleetState,
  cluster: string,
  { ledger, jobs, now }: Teller,
): FleetState {
  const { is, n } = turnOf(ledger);
  if (is === "over") return withResults(state, ledger);
  const hasBegun = ledger.runs.some(
    ({ jobUID, tick, manual, waiting }) =>
      tick >= (state.shared.left?.tick ?? Infinity) &&
      manual === undefined &&
      (waiting?.on !== undefined || jobs.some((job) => job.uid === jobUID && !job.podless)),
  );
  if (state.turn !== n || state.holder !== cluster) return state;
  const next = withEndedRuns(state, ledger);
  const stuck = activeRuns(ledger).find(isStuck);
  if (stuck === undefined) return hasBegun ? withRunBegun(next, cluster) : next;
  const { shared } = next;
  return shared.left
    ? next
    : { ...next, shared: { ...shared, left: { tick: stuck.tick, at: now } } };
}

/** It has met trouble, and has no Job. */
const isStuck = ({ manual, jobUID, refusal, attempts }: Run): boolean =>
  (manual ?? jobUID) === undefined && (refusal !== undefined || (attempts.at(-1)?.n ?? 0) > 1);

/** With Allow, a turn may have one run after the other. A take-over must not start those again that have ended. */
function withEndedRuns(state: FleetState, ledger: Ledger): FleetState {
  const open = activeRuns(ledger).filter(({ manual }) => manual === undefined);
  const before = Math.min(...open.map(({ tick }) => tick));
  const { tick = 0 } =
    ledger.decisions.findLast((one) => one.decision === "Finished" && one.tick < before) ?? {};
  if (open.length === 0 || tick <= state.shared.lastTick) return state;
  const { shared } = withResults(state, ledger);
  // Another cluster may have got the same request, and must not report it as kept out. One without a Job may still be given up.
  const isSure = activeRuns(ledger).every(({ manual, jobUID }) => !manual || jobUID !== undefined);
  const requests = isSure ? mergeRequests(shared, requestsToTell(ledger, shared)) : {};
  return { ...state, shared: { ...shared, ...requests, lastTick: tick } };
}

/**
 * A rollout has given spec.fleet to other clusters, and not yet to this one. It runs as before, and the others stand back.
 * One that is added beside a fleet that runs already is another job.
 */
function withOutsiderNews(state: FleetState, cluster: string, here: Here): FleetState {
  const isRunning = runsAlone(here);
  if (state.holder === cluster) {
    // A new ledger under a turn that the fleet had given.
    if (state.outside !== true) return { ...state, outside: true };
    return isRunning ? state : turnEnded(state, state.turn, cluster, here.ledger);
  }
  const { since = 0, wasOutside = false } = state.shared;
  const isOlder = Date.parse(here.owner.metadata.creationTimestamp) < since;
  if (state.turn > 0 && !wasOutside && !isOlder) return state;
  return isRunning ? outsideTaken(state, cluster) : join(state, here.ledger);
}

/** This cluster has neither the LockedCronJob nor a pod of it. */
export function withoutCluster(state: FleetState, cluster: string, now: number): FleetState {
  return withPart(turnLost(state, cluster, now), cluster, undefined, now);
}

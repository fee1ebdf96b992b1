/** What a cluster tells the fleet of itself. It needs no turn for that. Each function returns the state that it got when there is no news. Pure. */
import type { Ledger } from "../formats/ledger.ts";
import { present } from "../../base/present.ts";
import { LONGEST_GAP_MS } from "../restore/succession.ts";
import { withPeriodsKept } from "./periods.ts";
import { mergeRequests, requestsToTell } from "./requests.ts";
import {
  endedTurn,
  hasLaterResult,
  LATEST,
  latestOf,
  NEW,
  type Cluster,
  type FleetState,
  type Part,
  type Shared,
} from "./state.ts";
import { turnOf } from "../ledger/turn.ts";

/** What it has decided when it was alone. */
export function join(state: FleetState = NEW, ledger: Ledger): FleetState {
  const old = state.shared;
  // A time that was put back may be older than one that has started.
  const lastTick = Math.max(ledger.lastTick, ledger.lastLaunched ?? 0);
  const latest = latestOf(old, { ...ledger, lastTick });
  // Each new ledger has another token. It is of no interest before a run has had one.
  const isUsed = ledger.decisions.length + ledger.runs.length > 0 || lastTick > 0;
  if (!isUsed || LATEST.every((field) => latest[field] === old[field])) return state;
  const { shared } = withResults(state, ledger);
  return {
    ...state,
    shared: { ...shared, ...latest, ...mergeRequests(requestsToTell(ledger, old), old) },
  };
}

/** With concurrencyPolicy Allow, a run ends after its turn. */
export function withResults(state: FleetState, ledger: Ledger): FleetState {
  const { shared } = state;
  const isSameTurn = ledger.turn?.is === "over" && turnOf(ledger).n === endedTurn(state);
  if (!hasLaterResult(ledger, shared, isSameTurn)) return state;
  const { lastSuccess, lastFailure } = latestOf(shared, ledger);
  const { consecutiveFailures = 0 } = ledger;
  const results = present({ lastSuccess, lastFailure, consecutiveFailures });
  return { ...state, shared: { ...shared, ...results } };
}

export const partOf = (state: FleetState | undefined, cluster: Cluster): Part | undefined =>
  state?.shared.parts?.find((part) => part.cluster === cluster);

/** @param part undefined: the cluster has no such LockedCronJob */
export function withPart(
  state: FleetState,
  cluster: Cluster,
  part: Part | undefined,
  now: number,
): FleetState {
  if (JSON.stringify(partOf(state, cluster)) === JSON.stringify(part)) return state;
  const { goneAt = now, parts: old = [], ...rest } = state.shared;
  const isBehindOwner = (state.holder ?? cluster) !== cluster;
  const place = isBehindOwner ? -1 : old.findIndex((one) => one.cluster === cluster);
  const parts = old.filter((one) => one.cluster !== cluster);
  if (part !== undefined) parts.splice(place < 0 ? parts.length : place, 0, part);
  const shared: Shared = { ...rest, parts, ...(parts.length === 0 && { goneAt }) };
  // As in one cluster: after a long gap it is a new job, which catches nothing up.
  if (now - goneAt > LONGEST_GAP_MS) delete shared.calendar;
  if (parts.length === 0) delete shared.left;
  return withPeriodsKept({ ...state, shared }, state);
}

/** The run that others had left has begun in the cluster that has the turn, or waits there for a mutex. */
export function withRunBegun(state: FleetState, cluster: Cluster): FleetState {
  const { left, ...shared } = state.shared;
  return left === undefined || state.holder !== cluster ? state : { ...state, shared };
}

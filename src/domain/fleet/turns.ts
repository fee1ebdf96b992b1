/**
 * How a turn begins and ends in the register. Pure.
 * ORDER: the ledger changes before the register. So after a crash, any replica can go on.
 */
import { Reason } from "../../api/reasons.ts";
import { carriedTimes, lastResult, activeRuns } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { present } from "../../base/present.ts";
import { withCursorTold } from "./periods.ts";
import { mergeRequests, requestsToTell } from "./requests.ts";
import {
  latestOf,
  nameOf,
  NEW,
  scheduleId,
  type Calendar,
  type Cluster,
  type FleetState,
  type Part,
  type Shared,
} from "./state.ts";
import { turnOf } from "../ledger/turn.ts";

/** No cluster starts so many runs in one turn. So the runs after a lost cluster have higher tokens than all of its runs. */
const TOKENS_OF_A_TURN = 1_000_000;

/** A ledger that is made again takes the clock as its token. */
export const tokenAfterLoss = (token: number, now: number): number =>
  Math.max(token + TOKENS_OF_A_TURN, Math.floor(now));

/** The cluster takes turn `n`, if no other cluster was faster, or has it and still lives. */
export function turnTaken(
  state: FleetState = NEW,
  n: number,
  cluster: Cluster,
  isLost: (holder: Cluster) => boolean,
  now = 0,
): FleetState {
  const { holder } = state;
  // It is smaller than n - 1 when the votes have lost the register.
  if (state.turn >= n) return state;
  const isOwn = (part: Part): number => Number(part.cluster === cluster);
  const parts = state.shared.parts?.toSorted((a, b) => isOwn(a) - isOwn(b));
  const shared = present({ ...state.shared, parts });
  if (holder === undefined) return { turn: n, holder: cluster, shared };
  if (holder === cluster || !isLost(holder)) return state;
  const token = tokenAfterLoss(shared.token, now);
  return { turn: n, holder: cluster, shared: { ...shared, token } };
}

/** The cluster runs it without spec.fleet, and the others have to stand back. */
export const outsideTaken = (state: FleetState, cluster: Cluster): FleetState =>
  state.holder === undefined
    ? { turn: state.turn + 1, holder: cluster, outside: true, shared: state.shared }
    : state;

/** The cluster tells why it cannot go on with turn `n`, or that it can again. */
export function withStuck(
  state: FleetState,
  n: number,
  cluster: Cluster,
  why: string | undefined,
): FleetState {
  const isNews = state.turn === n && state.holder === cluster && state.stuck !== why;
  return isNews ? present({ ...state, stuck: why }) : state;
}

/** The cluster ends turn `n`. */
export function turnEnded(
  state: FleetState = NEW,
  n: number,
  cluster: Cluster,
  ledger: Ledger,
): FleetState {
  // Its turn is smaller when the votes have lost the register.
  if (state.turn > n || (state.turn === n && state.holder !== cluster)) return state;
  const old = state.shared;
  const { lastLaunched = 0, lastTick, decisions } = ledger;
  // A time that was handed over is launched, and not decided.
  const hasRun = lastLaunched > old.lastTick && lastLaunched <= lastTick;
  const decided = decisions.findLast(({ decision }) => decision !== "Waiting");
  const left = leftIn(old, ledger);
  const shared = {
    ...old,
    ...latestOf(old, ledger),
    ...mergeRequests(old, requestsToTell(ledger, old)),
    lastCluster: hasRun ? nameOf(cluster) : old.lastCluster,
    consecutiveFailures: (lastResult(old) > lastResult(ledger) ? old : ledger).consecutiveFailures,
    calendar: turnOf(ledger).behind === true ? old.calendar : calendarOf(ledger),
    decidedAt: Math.max(old.decidedAt ?? 0, decided?.at ?? 0),
    left,
    wasOutside: ledger.turn === undefined ? (true as const) : undefined,
  };
  return withCursorTold({ turn: n, shared: present(shared) }, ledger);
}

function leftIn({ left, lastTick }: Shared, ledger: Ledger): Shared["left"] {
  if (ledger.turn === undefined) return undefined;
  const tick = ledger.turn.left ?? 0;
  if (tick > ledger.lastTick) return left ?? { tick, at: ledger.handedOver?.at ?? 0 };
  // The next run takes the place of a refused one, and goes on with its wait.
  if (ledger.decisions.at(-1)?.reason === Reason.CreateRefused) return left;
  return ledger.lastTick > lastTick || ledger.anchor > (left?.tick ?? 0) ? undefined : left;
}

/** The first turn may never end. Then a cluster that takes over has to know from where the times count. */
export function withCalendarOf(state: FleetState, cluster: Cluster, ledger: Ledger): FleetState {
  const isFirst = state.holder === cluster && state.shared.calendar === undefined;
  return isFirst ? { ...state, shared: { ...state.shared, calendar: calendarOf(ledger) } } : state;
}

export function calendarOf(ledger: Ledger): Calendar {
  const { schedule, anchor } = ledger;
  const open = carriedTimes(ledger);
  return { schedule: scheduleId(schedule), anchor, ...(open.length > 0 && { carried: open }) };
}

/** The cluster has the turn, and no ledger that tells what it did with it. So each time until now may have run. */
export function turnLost(state: FleetState, cluster: Cluster, now: number): FleetState {
  if (state.holder !== cluster) return state;
  const { shared } = state;
  const lastTick = Math.max(shared.lastTick, now);
  const token = tokenAfterLoss(shared.token, now);
  // `@every` counts from the last time.
  return { turn: state.turn, shared: { ...shared, lastTick, token } };
}

/** Where the newest run started. The others hear of a run when its turn ends, and only then is it in `lastCluster`. */
export function lastClusterOf(ledger: Ledger, own: string | undefined): string | undefined {
  const isNewest = ({ tick, jobUID, manual }: Run): boolean =>
    tick === ledger.lastLaunched && jobUID !== undefined && manual === undefined;
  return own !== undefined && ledger.runs.some(isNewest) ? own : ledger.lastCluster;
}

/** This cluster has started something in its turn. */
export const hasUsedTurn = ({ token, turn }: Ledger): boolean => token > (turn?.from ?? Infinity);

/** The turn cannot end yet: a run has no Job, or excludes other runs. */
export function needsTurn(ledger: Ledger, policy: string | undefined): boolean {
  const isOpen = ({ jobUID, lock }: Run): boolean =>
    policy !== "Allow" || jobUID === undefined || lock?.mutexes !== undefined;
  return activeRuns(ledger).some(isOpen);
}

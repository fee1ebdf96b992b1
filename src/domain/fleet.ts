/**
 * Several clusters have the same LockedCronJob, and form a fleet. One cluster at a time has the turn. Only it decides about runs,
 * as if it was alone. When its turn ends, it tells the others what it has decided.
 *
 * This state is a register that a majority of the votes keeps (fleet/registers.ts). The ledger of each cluster has its own part.
 * ORDER: the ledger changes before the register. So after a crash, any replica can go on. Pure.
 */
import type { Reason } from "../api/reasons.ts";
import { activeRuns, MAX_REQUESTS, type Ledger, type Run } from "./ledger.ts";
import { present } from "./present.ts";
import type { Turn } from "./turn.ts";

/**
 * A cluster as the fleet knows it: its name, a dot, and a part that follows from its id. So a cluster that was built again under
 * the same name is another one.
 */
export type Cluster = string;
export const nameOf = (cluster: Cluster): string => cluster.split(".")[0] ?? "";

/** Where a cluster stands for a LockedCronJob. */
export interface Place {
  /** How many clusters go before it; Infinity: it is drained. */
  rank: number;
  /** How many others may get runs. */
  others: number;
}

/** What a cluster tells people of its fleet. */
export interface Standing {
  /** Its name. */
  cluster: string;
  /** Why a run that is due does not start in it; undefined: it may start. */
  elsewhere(): Elsewhere | undefined;
}

export interface Elsewhere {
  /** No person has to do anything. */
  ok: boolean;
  reason: Reason;
  message: string;
}

/** A cluster that left a run to the others tries again later and later, up to this time, ms. */
export const LONGEST_PAUSE_MS = 300_000;

export const NO_FLEET_TEXT =
  "no run starts: spec.fleet is set, but this cluster is in no fleet. Set fleet.cluster in the chart, or remove spec.fleet";

export interface FleetState {
  /** Counts the turns. */
  turn: number;
  /** The cluster that has the turn; absent: none. */
  holder?: Cluster;
  /** What the turns before have decided. */
  shared: Shared;
}

interface Shared extends Pick<Ledger, Latest | "lastCluster" | "consecutiveFailures"> {
  triggers: string[];
  /** The newest one comes last. */
  backfills: { id: string; cursor: number }[];
}

/** Fields of a ledger that only grow. */
const LATEST = ["lastTick", "token", "lastLaunched", "lastSuccess", "lastFailure"] as const;
type Latest = (typeof LATEST)[number];

export const NEW: FleetState = {
  turn: 0,
  shared: { lastTick: 0, token: 0, triggers: [], backfills: [] },
};
const NO_TURN: Turn = { n: 0, is: "over" };

export const turnOf = ({ turn = NO_TURN }: Pick<Ledger, "turn">): Turn => turn;

/** No cluster starts so many runs in one turn. So the runs after a lost cluster have higher tokens than all of its runs. */
const TOKENS_OF_A_TURN = 1_000_000;

/** The cluster takes turn `n`, if no other cluster was faster, or has it and still lives. */
export function turnTaken(
  state: FleetState = NEW,
  n: number,
  cluster: Cluster,
  isLost: (holder: Cluster) => boolean,
): FleetState {
  const { holder, shared } = state;
  // It is smaller than n - 1 when the votes have lost the register.
  if (state.turn >= n) return state;
  if (holder === undefined) return { ...state, turn: n, holder: cluster };
  if (!isLost(holder)) return state;
  return {
    turn: n,
    holder: cluster,
    shared: { ...shared, token: shared.token + TOKENS_OF_A_TURN },
  };
}

/**
 * A cluster joins the fleet: the others learn what it has decided when it was alone.
 */
export function join(state: FleetState = NEW, ledger: Ledger): FleetState {
  // A time that was put back may be older than one that has started.
  const lastTick = Math.max(ledger.lastTick, ledger.lastLaunched ?? 0);
  const shared = { ...state.shared, ...latestOf(state.shared, { ...ledger, lastTick }) };
  const isNews = LATEST.some((field) => shared[field] !== state.shared[field]);
  return isNews ? { ...state, shared } : state;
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
  const hasRun = (ledger.lastLaunched ?? 0) > (state.shared.lastLaunched ?? 0);
  const shared = {
    ...latestOf(state.shared, ledger),
    lastCluster: hasRun ? nameOf(cluster) : state.shared.lastCluster,
    consecutiveFailures: ledger.consecutiveFailures,
    triggers: ledger.triggers ?? [],
    backfills: backfillsOf(ledger),
  };
  return { turn: n, shared: present(shared) };
}

/** The ledger of this cluster, with what the others have decided, and with the part that it has now. */
export function learn(ledger: Ledger, state: FleetState, cluster: Cluster): Ledger {
  const { turn, holder, shared } = state;
  const latest = latestOf(ledger, shared);
  const triggers = [...new Set([...(ledger.triggers ?? []), ...shared.triggers])];
  const othersHaveRun = shared.token > ledger.token;
  return {
    ...ledger,
    ...latest,
    ...present({ lastCluster: shared.lastCluster }),
    ...(othersHaveRun && present({ consecutiveFailures: shared.consecutiveFailures })),
    ...(triggers.length > 0 && { triggers: triggers.slice(-MAX_REQUESTS) }),
    ...newestOf([...backfillsOf(ledger), ...shared.backfills]),
    ...(holder === cluster
      ? { turn: { from: latest.token, ...turnOf(ledger), n: turn, is: "ours" } }
      : withoutTurn(ledger, state)),
  };
}

/** The largest value that any of them has. */
function latestOf(...all: readonly Pick<Ledger, Latest>[]): Pick<Ledger, Latest> {
  const latest = (field: Latest): number => Math.max(...all.map((one) => one[field] ?? 0));
  const others = LATEST.map((field) => [field, latest(field)] as const);
  return {
    lastTick: latest("lastTick"),
    token: latest("token"),
    ...Object.fromEntries(others.filter(([, value]) => value > 0)),
  };
}

function withoutTurn(ledger: Ledger, { turn, holder }: FleetState): Pick<Ledger, "turn" | "runs"> {
  const known = turnOf(ledger);
  const { runs } = ledger;
  if (known.is === "asked" && known.n > turn) return { turn: known, runs };
  const over: Turn = { n: holder === undefined ? turn : turn - 1, is: "over" };
  // The register can only be older when the votes have lost it.
  if (known.is !== "ours" || turn <= known.n) return { turn: over, runs };
  // Another cluster has taken over. What has no Job yet starts there.
  const overruled = (run: Run): Run =>
    run.jobUID === undefined ? { ...run, overruled: true } : run;
  return { turn: over, runs: runs.map(overruled) };
}

/** The newest one comes last. */
const backfillsOf = ({ backfill, backfills = [] }: Ledger): Shared["backfills"] =>
  backfill === undefined ? backfills : [...backfills, backfill];

/** Each backfill as far as any cluster has started it. */
function newestOf(all: Shared["backfills"]): Pick<Ledger, "backfill" | "backfills"> {
  const cursors = new Map<string, number>();
  for (const { id, cursor } of all) cursors.set(id, Math.max(cursor, cursors.get(id) ?? cursor));
  const list = Array.from(cursors, ([id, cursor]) => ({ id, cursor }));
  const backfill = list.pop();
  if (backfill === undefined) return {};
  return { backfill, ...(list.length > 0 && { backfills: list.slice(-MAX_REQUESTS) }) };
}

/** Where the newest run started. The others hear of a run when its turn ends, and only then is it in `lastCluster`. */
export function lastClusterOf(ledger: Ledger, own: string | undefined): string | undefined {
  const isNewest = ({ tick, jobUID, manual }: Run): boolean =>
    tick === ledger.lastLaunched && jobUID !== undefined && manual === undefined;
  return own !== undefined && ledger.runs.some(isNewest) ? own : ledger.lastCluster;
}

/** This cluster has started something in its turn. */
export const hasUsedTurn = ({ token, turn }: Ledger): boolean => token > (turn?.from ?? Infinity);

/** The turn cannot end yet: a run has no Job, or excludes the next run. */
export function needsTurn(ledger: Ledger, policy: string | undefined): boolean {
  if (ledger.ahead !== undefined) return true;
  const isOpen = policy === "Allow" ? (run: Run) => run.jobUID === undefined : () => true;
  return activeRuns(ledger).some(isOpen);
}

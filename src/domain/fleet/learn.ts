/** The ledger of a cluster follows the register. Pure. */
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { present } from "../../base/present.ts";
import { mergedCursor } from "../ledger/cursor.ts";
import { withOpenTimesOfFleet } from "./open-times.ts";
import { cursorIn, withSpansOfFleet } from "./periods.ts";
import { withRequests } from "./requests.ts";
import {
  endedTurn,
  hasLaterResult,
  LATEST,
  latestOf,
  scheduleId,
  type Calendar,
  type Cluster,
  type FleetState,
} from "./state.ts";
import { turnOf } from "../ledger/turn.ts";
import type { Turn } from "../formats/turn.ts";

/**
 * The ledger with what the others have decided, and with the part that this cluster has now.
 * @param wanted the schedule of the spec, as a ledger has it
 */
export function learn(
  ledger: Ledger,
  state: FleetState,
  cluster: Cluster,
  wanted = ledger.schedule,
): Ledger {
  const { turn: n, holder, shared } = state;
  const known = turnOf(ledger);
  // It has decided things in this turn, or has lost the versions that did.
  const leads = holder === cluster && !(known.is === "asked" && known.n === n);
  const isSameTurn = leads || known.n === endedTurn(state);
  const keepsCount = leads
    ? !hasLaterResult(shared, ledger, false)
    : hasLaterResult(ledger, shared, isSameTurn && known.is === "over");
  const { consecutiveFailures } = keepsCount ? ledger : shared;
  const told = cursorIn(state);
  const cursor = told && mergedCursor(told, ledger.cursor);
  const next = {
    ...withRequests(leads ? ledger : withCalendar(ledger, shared.calendar, wanted), shared),
    ...latestOf(ledger, shared),
    ...present({ lastCluster: shared.lastCluster, consecutiveFailures, cursor }),
  };
  const isBehind =
    leads && known.n === n
      ? known.behind === true
      : (shared.calendar?.schedule ?? scheduleId(next.schedule)) !== scheduleId(next.schedule);
  const { turn, runs } =
    holder === cluster
      ? { turn: ours(known, n, next.token), runs: ledger.runs }
      : afterTurn(ledger, state);
  const { behind: _, ...rest } = turn;
  return {
    ...withSpansOfFleet(withOpenTimesOfFleet(next, state), state, cluster),
    runs,
    turn: { ...rest, ...(isBehind && { behind: true }) },
  };
}

const ours = (known: Turn, n: number, from: number): Turn =>
  known.n === n && known.is !== "over" ? { from, ...known, is: "ours" } : { from, n, is: "ours" };

/** A cluster that has the schedule of the fleet counts from where the fleet does, whenever it got that schedule. */
function withCalendar(ledger: Ledger, calendar: Calendar | undefined, wanted: string): Ledger {
  const schedule = [wanted, ledger.schedule].find((one) => scheduleId(one) === calendar?.schedule);
  if (calendar === undefined || schedule === undefined) return ledger;
  const { carried: _, ...rest } = ledger;
  return { ...rest, schedule, anchor: calendar.anchor, ...present({ carried: calendar.carried }) };
}

function afterTurn(ledger: Ledger, state: FleetState): { turn: Turn; runs: Run[] } {
  const known = turnOf(ledger);
  const { runs } = ledger;
  if (known.is === "asked" && known.n > state.turn) return { turn: known, runs };
  const n = endedTurn(state);
  const over: Turn = { n, is: "over", ...(n === known.n && present({ endedAt: known.endedAt })) };
  // The register can only be older when the votes have lost it.
  if (known.is !== "ours" || state.turn <= known.n) return { turn: over, runs };
  // Another cluster has taken over. What has no Job yet starts there.
  const overruled = (run: Run): Run =>
    run.jobUID === undefined ? { ...run, overruled: true } : run;
  return { turn: over, runs: runs.map(overruled) };
}

/** The register has something that this ledger, which has no turn, lacks. */
export function hasToLearn(ledger: Ledger, state: FleetState, wanted: string): boolean {
  const { shared } = state;
  const { n, behind } = turnOf(ledger);
  // The watch may be behind the ledger.
  if (endedTurn(state) !== n) return endedTurn(state) > n;
  const isAdopted =
    (wanted !== ledger.schedule || behind === true) &&
    scheduleId(wanted) === shared.calendar?.schedule;
  return (
    isAdopted ||
    hasLaterResult(shared, ledger, true) ||
    LATEST.some((field) => (shared[field] ?? 0) > (ledger[field] ?? 0))
  );
}

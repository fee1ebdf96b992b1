/** All that the rest of the controller needs of a fleet. In a cluster that is in none, each function does nothing. */
import type { Key } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { ledgerOf, type LedgerState } from "../../domain/decide/types.ts";
import type { Snapshot } from "../../domain/wiring/decide.ts";
import type { FleetStep } from "../../domain/decide/steps.ts";
import { goneAt } from "../../domain/fleet/decide-news.ts";
import { withoutCluster } from "../../domain/fleet/news.ts";
import { withOpenTimesOfFleet } from "../../domain/fleet/open-times.ts";
import { withSpansOfFleet } from "../../domain/fleet/periods.ts";
import type { Sight } from "../../domain/fleet/sight.ts";
import type { FleetState } from "../../domain/fleet/state.ts";
import { partOf } from "../../domain/fleet/tell.ts";
import { turnOf } from "../../domain/ledger/turn.ts";
import type { Basics } from "../context/context.ts";
import { againIn, decideAgain, type StepInput, type StepResult } from "../context/step.ts";
import type { Fleet } from "../../domain/fleet/interfaces.ts";
import { commit, hasChanged } from "../ledger/cas.ts";
import {
  dropTurn,
  endTurn,
  follow,
  learned,
  noteResume,
  takeSchedule,
  takeTurn,
  told,
  unchanged,
  type FleetContext,
  type FleetStepInput,
} from "./turn.ts";

export { attachFleet } from "./host.ts";
export { takeFleetMutexes } from "./mutexes.ts";
export { fleetSpecs } from "./specs.ts";
export { createStuckReports } from "./stuck.ts";

/** Between looks at what no watch reports, ms. */
const POLL_MS = 5_000;

/** What a decision needs to know of the fleet. */
export function inSight(
  { fleet }: Pick<FleetContext, "fleet">,
  key: Key,
  owner: LockedCronJob | undefined,
  ledger: LedgerState,
): Pick<Snapshot, "fleet" | "ledger"> {
  const sight = fleet?.sightOf(key);
  const isOfInterest = owner?.spec.fleet ?? ledgerOf({ ledger })?.turn ?? sight?.seen?.state;
  if (sight === undefined || isOfInterest === undefined) return { ledger };
  return { fleet: sight, ledger: withTurnGiven(ledger, owner, sight) };
}

/**
 * This cluster owns the job as soon as a majority of the voters has granted its request, although the stored ledger still says
 * `asked`. The ledger is updated only in memory here, and the next claim stores it, which saves one write before each run.
 */
function withTurnGiven(
  stored: LedgerState,
  owner: LockedCronJob | undefined,
  { seen, clusters }: Sight,
): LedgerState {
  if (stored.state !== "present" || seen?.isSure !== true) return stored;
  const { n, is } = turnOf(stored.ledger);
  // Runs that overlap can keep a turn for ever, and the ledger would collect the changes that it has told.
  if (is === "ours" && seen.state !== undefined && stored.ledger.openTimes?.done?.learned?.own)
    return { ...stored, ledger: withSpansOfFleet(stored.ledger, seen.state, clusters.cluster) };
  if (is !== "asked" || seen.state?.turn !== n) return stored;
  return { ...stored, ledger: learned({ ...stored, owner }, seen.state, clusters.cluster) };
}

export async function fleetStep(
  context: FleetContext,
  { key, snapshot }: { key: Key; snapshot: Snapshot },
  stepInput: StepInput | undefined,
  step: FleetStep,
): Promise<StepResult> {
  const { fleet } = context;
  const sight = snapshot.fleet;
  if (step === "leaveFleet" && fleet !== undefined)
    return asChore(leaveFleet(context, fleet, key, goneAt(snapshot)));
  if (stepInput === undefined) return decideAgain("the ledger is gone");
  const input = fleet && sight && { ...stepInput, fleet, sight, snapshot };
  if (step === "dropTurn" || input === undefined) return dropTurn(context, stepInput, input);
  if (step === "learn") return follow(context, input, input.sight.seen?.state);
  if (step === "learnOpenTimes")
    return commit(
      context,
      input,
      withOpenTimesOfFleet(input.ledger, input.sight.seen?.state),
      "learned",
    );
  if (step === "takeSchedule") return takeSchedule(context, input);
  if (step === "noteResume") return noteResume(context, input);
  if (step === "tellFleet") return asChore(tellFleet(context, input));
  if (!input.sight.clusters.isConnected()) return disconnected(context);
  return step === "takeTurn" ? takeTurn(context, input) : endTurn(context, input);
}

/** If it fails, only this step waits. */
const asChore = (step: Promise<StepResult>): Promise<StepResult> =>
  step.catch((error: unknown) => ({ next: "pause", error, outcome: "the fleet was not told" }));

async function tellFleet(context: FleetContext, input: FleetStepInput): Promise<StepResult> {
  // ORDER: without spec.fleet, a turn ends with the ledger as it is. Our copy may lack a run.
  const isOutside = input.ledger.turn === undefined;
  if (isOutside && (await hasChanged(context, input))) return decideAgain("the ledger has changed");
  const { turn } = input.sight.seen?.state ?? {};
  await input.fleet.change(input.key, (old) =>
    isOutside && old?.turn !== turn ? old : told(old, input),
  );
  return decideAgain("told");
}

/** The LockedCronJob is gone. ORDER: the register is read first. A new LockedCronJob of this name may have the turn by now. */
async function leaveFleet(
  context: FleetContext,
  fleet: Fleet,
  key: Key,
  since: number,
): Promise<StepResult> {
  const { cluster } = fleet.sightOf(key).clusters;
  const before = await fleet.change(key, unchanged);
  const owner = await context.owners.read(key);
  if (owner !== undefined && owner.metadata.deletionTimestamp === undefined) {
    return { next: "pause", ms: POLL_MS, outcome: "our copy lacks the LockedCronJob" };
  }
  if (before?.holder === cluster) {
    const { turn } =
      ledgerOf({ ledger: (await context.ledgers.read(key))?.contents ?? ABSENT }) ?? {};
    if ((turn?.is ?? "over") !== "over" || (await context.jobs.livePods(key)).length > 0) {
      return { next: "pause", ms: POLL_MS, outcome: "its last run is not over" };
    }
  }
  const isSame = (old: FleetState): boolean =>
    old.turn === before?.turn && partOf(old, cluster)?.owner === partOf(before, cluster)?.owner;
  await fleet.change(key, (old) =>
    old !== undefined && isSame(old) ? withoutCluster(old, cluster, since) : old,
  );
  return decideAgain("told");
}

const ABSENT: LedgerState = { state: "absent" };

const disconnected = (context: FleetContext): StepResult =>
  againIn(context, POLL_MS * (1 + context.random()), "most voters of the fleet do not answer");

/** Whether this cluster may start a run. */
function hasTurn({ fleet }: FleetContext, { key, owner, ledger }: StepInput): boolean {
  if (owner?.spec.fleet === undefined && ledger.turn === undefined) return true;
  const { n, is } = turnOf(ledger);
  const seen = fleet?.sightOf(key).seen;
  return is === "ours" && seen?.isSure === true && seen.state?.turn === n;
}

/** After a gap in the connection, the votes have to confirm the turn. @returns how the step ends when they cannot be asked */
export async function confirmTurn(
  context: FleetContext,
  input: StepInput,
): Promise<StepResult | undefined> {
  const { fleet } = context;
  if (fleet === undefined || hasTurn(context, input)) return undefined;
  const sight = fleet.sightOf(input.key);
  if (!sight.clusters.isConnected()) return disconnected(context);
  const state = await fleet.change(input.key, unchanged);
  return hasTurn(context, input)
    ? undefined
    : follow(context, { ...input, sight }, state).then(() => noTurn(context));
}

export const checkTurn = (context: FleetContext, input: StepInput): StepResult | undefined =>
  hasTurn(context, input) ? undefined : noTurn(context);

const noTurn = (context: Basics): StepResult =>
  againIn(context, POLL_MS, "this cluster does not own the job");

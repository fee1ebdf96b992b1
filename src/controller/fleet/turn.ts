/** The turn of this cluster in a fleet: how it begins and ends. Each step goes on after a crash. */
import { EventReason } from "../../api/reasons.ts";
import { backlogOf } from "../../domain/ledger/backlog.ts";
import { learn } from "../../domain/fleet/learn.ts";
import { withNews } from "../../domain/fleet/news.ts";
import { runsAlone } from "../../domain/fleet/own-part.ts";
import { isLostFor, type Sight } from "../../domain/fleet/sight.ts";
import { nameOf, NEW, type FleetState } from "../../domain/fleet/state.ts";
import { join } from "../../domain/fleet/tell.ts";
import { turnOf, withTurn } from "../../domain/ledger/turn.ts";
import { outsideTaken, turnEnded, turnTaken, withCalendarOf } from "../../domain/fleet/turns.ts";
import { ledgerOf, type Snapshot } from "../../domain/decide/index.ts";
import { activeRuns, skipTo, type Ledger } from "../../domain/ledger/ledger.ts";
import { serializeLedger } from "../../domain/ledger/json.ts";
import { specText } from "../../domain/schedule/index.ts";
import { rfc3339 } from "../../base/text.ts";
import { versionOf } from "../../domain/job/provider.ts";
import {
  againIn,
  decideAgain,
  recordEvent,
  type Context,
  type StepResult,
  type StepInput,
} from "../context.ts";
import type { Fleet } from "../../domain/fleet/interfaces.ts";
import { writeLedger } from "../ledger/cas.ts";
import { STALE } from "../ledger/change.ts";

/** A step of a cluster that is in a fleet. */
export interface FleetStepInput extends StepInput {
  fleet: Fleet;
  sight: Sight;
  snapshot: Snapshot;
}

export const unchanged = (state: FleetState | undefined): FleetState | undefined => state;

/** The ledger as it has to be by this state. */
export const learned = (
  { owner, ledger }: Pick<StepInput, "owner" | "ledger">,
  state: FleetState,
  cluster: string,
): Ledger => learn(ledger, state, cluster, owner && specText(owner.spec));

export async function takeTurn(c: Context, s: FleetStepInput): Promise<StepResult> {
  const { fleet, sight } = s;
  const { cluster } = sight.clusters;
  if (s.ledger.turn === undefined) return joinFleet(c, s);
  const { turn = 0, holder } = sight.seen?.state ?? {};
  let stepInput = s;
  if (turnOf(s.ledger).is !== "asked") {
    if (holder === cluster) return follow(c, s, await fleet.change(s.key, unchanged));
    // ORDER: first. It also shows that the API server works. Else this cluster would take a turn that it cannot use.
    const n = Math.max(turn, turnOf(s.ledger).n) + 1;
    const { written, lost } = await writeLedger(c, s, withTurn(s.ledger, { n, is: "asked" }));
    if (written === undefined) return lost;
    stepInput = written;
  }
  const { n } = turnOf(stepInput.ledger);
  const isLost = (other: string): boolean => isLostFor(sight, s.owner?.spec, other);
  const state = await fleet.change(s.key, (old) =>
    withCalendarOf(
      turnTaken(old, n, cluster, isLost, c.correctedClock.now()),
      cluster,
      stepInput.ledger,
    ),
  );
  const isOurs = state?.holder === cluster && state.turn === n;
  if (isOurs && holder !== undefined && holder !== cluster && isLost(holder))
    recordTakeOver(c, s, holder);
  // The next write of the ledger has it: see withTurnGiven.
  if (isOurs && fleet.sightOf(s.key).seen?.isSure === true)
    return decideAgain("this cluster owns the job");
  return follow(c, stepInput, state);
}

/** The records of this cluster will call that run missed, or start it again. */
function recordTakeOver(c: Context, s: FleetStepInput, lost: string): void {
  const { schedule } = s.snapshot;
  const backlog = schedule?.ok === true ? backlogOf(s.ledger, schedule.schedule) : undefined;
  const tick = backlog?.schedule.next(backlog.from) ?? Infinity;
  const run = tick > c.correctedClock.now() ? "Its last run" : `Run ${rfc3339(tick)}`;
  const message = `Took over from cluster ${nameOf(lost)}, which is silent. ${run} may have run there, also if it is recorded as missed here`;
  recordEvent(c, s, "Warning", EventReason.ClusterSilent, message);
}

/** A LockedCronJob that is as young as this has not run in any cluster, ms. */
const NEW_MS = 60_000;

/**
 * Another cluster may have run the scheduled times until now, or this one, if the LockedCronJob was created again. So it does not
 * catch up on them.
 *
 * ORDER: the fleet knows the newest token before this cluster may have a turn.
 */
async function joinFleet(c: Context, s: FleetStepInput): Promise<StepResult> {
  const { cluster } = s.sight.clusters;
  const now = c.correctedClock.now();
  const first = { ...NEW, shared: { ...NEW.shared, since: now } };
  const member = { ...s, ledger: withTurn(s.ledger, { n: 0, is: "over" }) };
  const state =
    (await s.fleet.change(s.key, (old = first) => told(join(old, s.ledger), member))) ?? NEW;
  const created = Date.parse(s.owner?.metadata.creationTimestamp ?? "");
  const wasPassive = s.ledger.suspended === true || s.ledger.lastLaunched === undefined;
  const isNews = state.turn === 0 && wasPassive && now - created > NEW_MS;
  const hasLostTurn = state.holder === cluster && state.outside !== true;
  const mayHaveRun = activeRuns(s.ledger).length === 0 && (isNews || hasLostTurn);
  const ledger = mayHaveRun ? skipTo(s.ledger, now, created) : s.ledger;
  const { lost } = await writeLedger(c, s, learned({ ...s, ledger }, state, cluster));
  return lost ?? decideAgain("this cluster has joined the fleet");
}

/** With what the register lacks of this cluster. */
export function told(
  state: FleetState | undefined,
  { owner, ledger, sight, snapshot }: FleetStepInput,
): FleetState | undefined {
  return owner === undefined ? state : withNews(state, sight, { ...snapshot, owner, ledger });
}

export async function endTurn(c: Context, s: FleetStepInput): Promise<StepResult> {
  const { cluster } = s.sight.clusters;
  const { n, is } = turnOf(s.ledger);
  const { written, lost } =
    is === "ended"
      ? { written: s }
      : await writeLedger(c, s, withTurn(s.ledger, { n, is: "ended" }));
  if (written === undefined) return lost;
  const state = await s.fleet.change(s.key, (old) =>
    told(turnEnded(old, n, cluster, written.ledger), written),
  );
  const turn = { ...turnOf(written.ledger), endedAt: c.correctedClock.now() };
  return follow(c, { ...written, ledger: { ...written.ledger, turn } }, state);
}

/** Writes what the register says into the ledger. */
export async function follow(
  c: Context,
  s: StepInput & Pick<FleetStepInput, "sight">,
  state: FleetState = NEW,
): Promise<StepResult> {
  const next = learned(s, state, s.sight.clusters.cluster);
  const stored = ledgerOf({ ledger: s.record.contents }) ?? s.ledger;
  if (serializeLedger(next) === serializeLedger(stored))
    return decideAgain("the ownership is known");
  return (await writeLedger(c, s, next)).lost ?? decideAgain("the ledger follows the fleet");
}

async function isOldCopy(c: Context, { key, owner }: StepInput): Promise<boolean> {
  return versionOf(await c.owners.read(key)) !== versionOf(owner);
}

/** From now on the schedule of this cluster counts, as after an edit. */
export async function takeSchedule(c: Context, s: FleetStepInput): Promise<StepResult> {
  const { owner } = s;
  if (owner === undefined || (await isOldCopy(c, s))) return againIn(c, 1_000, STALE);
  const { carried: _, ...rest } = s.ledger;
  const { behind: __, ...turn } = turnOf(s.ledger);
  const anchor = Math.max(c.correctedClock.now(), rest.anchor);
  const next = { ...rest, turn, anchor, schedule: specText(owner.spec) };
  return (await writeLedger(c, s, next)).lost ?? decideAgain("runs count from now on");
}

/** With onResume FromNow, runs count from this moment, whenever the cluster gets the turn. */
export async function noteResume(c: Context, s: StepInput): Promise<StepResult> {
  if (await isOldCopy(c, s)) return againIn(c, 1_000, STALE);
  const noted = { ...s.ledger, suspendedUntil: c.correctedClock.now() };
  return (await writeLedger(c, s, noted)).lost ?? decideAgain("noted");
}

/** ORDER: while others have spec.fleet, this cluster runs alone only after it has told them. */
export async function dropTurn(
  c: Context,
  s: StepInput,
  inFleet: FleetStepInput | undefined,
): Promise<StepResult> {
  // ORDER: with a copy from before spec.fleet, this replica would take the job out of the fleet.
  if (inFleet !== undefined && (await isOldCopy(c, s))) return againIn(c, 1_000, STALE);
  let { ledger } = s;
  if (inFleet?.sight.clusters.isConnected() === true && s.owner !== undefined) {
    const { cluster, live } = inFleet.sight.clusters;
    const isRunning = runsAlone({ ...inFleet.snapshot, owner: s.owner, ledger });
    const state = await inFleet.fleet.change(s.key, (old) =>
      old !== undefined && isRunning ? outsideTaken(old, cluster) : old,
    );
    const { holder = cluster, outside } = state ?? {};
    if (isRunning && holder !== cluster && outside !== true && live().includes(holder)) {
      return decideAgain("another cluster owns the job");
    }
    // As a cluster without the turn: its ledger has decided nothing in this one.
    ledger = learned(s, state ?? NEW, "");
  }
  const { turn: _, lastCluster: __, handedOver: ___, ...alone } = ledger;
  return (await writeLedger(c, s, alone)).lost ?? decideAgain("the ownership is released");
}

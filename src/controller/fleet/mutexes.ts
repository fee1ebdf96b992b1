/**
 * A mutex in a fleet. Its register names one cluster, and the turns of that cluster that may use it. Among those, the Mutex
 * object of the cluster decides. Nothing frees the register: another cluster takes it when all these turns have ended.
 */
import { Reason } from "../../api/reasons.ts";
import { isLostFor } from "../../domain/fleet/sight.ts";
import {
  mutexKey,
  nameOf,
  NEW,
  type FleetState,
  type MutexUser,
} from "../../domain/fleet/state.ts";
import { turnOf } from "../../domain/ledger/turn.ts";
import { tokenAfterLoss } from "../../domain/fleet/turns.ts";
import type { Run } from "../../domain/formats/run.ts";
import type { Busy } from "../../domain/ledger/lock-terms.ts";
import type { StepInput } from "../context/step.ts";
import type { Fleet } from "../../domain/fleet/interfaces.ts";
import { unchanged, type FleetContext } from "./turn.ts";

/**
 * ORDER: in the order that all runs obey. A turn keeps the first mutex while it waits for the second.
 * @returns the highest token that another cluster has used with them, or why the run has to wait
 */
export async function takeFleetMutexes(
  context: FleetContext,
  input: StepInput,
  { lock }: Run,
): Promise<{ busy?: Busy; token: number }> {
  const { fleet } = context;
  let token = 0;
  if (fleet === undefined || input.owner?.spec.fleet === undefined) return { token };
  for (const mutex of lock?.mutexes ?? []) {
    const taken = await take(context, fleet, input, mutex);
    if (typeof taken === "string") {
      const message = `mutex ${mutex} ${taken}`;
      return { busy: { mutex, reason: Reason.MutexBusy, message }, token };
    }
    token = Math.max(token, taken);
  }
  return { token };
}

const isSame = (a: MutexUser, b: MutexUser): boolean => a.key === b.key && a.turn === b.turn;

/** @returns its token, or why it is busy */
async function take(
  context: FleetContext,
  fleet: Fleet,
  input: StepInput,
  mutex: string,
): Promise<number | string> {
  const key = mutexKey(mutex);
  const sight = fleet.sightOf(key);
  const { cluster, isConnected } = sight.clusters;
  if (!isConnected()) return "cannot be taken: most voters of the fleet do not answer";
  const own = { key: input.key, turn: turnOf(input.ledger).n };
  let state = sight.seen?.state;
  for (;;) {
    const { holder = cluster, users = [] } = state ?? {};
    const isLost = holder !== cluster && isLostFor(sight, input.owner?.spec, holder);
    const ends = await Promise.all(users.map((user) => tokenAtEnd(fleet, holder, user)));
    const inUse = isLost ? [] : users.filter((_, i) => ends[i] === undefined);
    const [first] = inUse;
    if (holder !== cluster && first !== undefined) {
      return `is held by ${first.key} in cluster ${nameOf(holder)}`;
    }
    const used = Math.max(state?.shared.token ?? 0, ...ends.map((end) => end ?? 0));
    const token = isLost ? tokenAfterLoss(used, context.correctedClock.now()) : used;
    const next: FleetState = {
      turn: (state?.turn ?? 0) + 1,
      holder: cluster,
      users: [...inUse, own],
      shared: { ...NEW.shared, token },
    };
    const has = (one: FleetState | undefined): boolean =>
      one?.holder === cluster && one.users?.some((user) => isSame(user, own)) === true;
    const judged = state?.turn;
    state = await fleet.change(key, (old) => (has(old) || old?.turn !== judged ? old : next));
    if (has(state)) return state?.shared.token ?? token;
  }
}

/** The newest token of the LockedCronJob; undefined while the turn lasts. */
async function tokenAtEnd(
  fleet: Fleet,
  holder: string,
  { key, turn }: MutexUser,
): Promise<number | undefined> {
  const seen = fleet.sightOf(key).seen?.state;
  // An end is final. But the watch may have still to tell of the beginning.
  const state = (seen?.turn ?? 0) >= turn ? seen : await fleet.change(key, unchanged);
  return state?.turn === turn && state.holder === holder ? undefined : (state?.shared.token ?? 0);
}

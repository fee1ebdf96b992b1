/** The part of one replica in its fleet: signs of life, registers and reports, wired together. */
import type { Clock, Timers } from "../base/clock.ts";
import type { Fleet, FleetHost } from "../domain/fleet/interfaces.ts";
import { repeat } from "../base/repeat.ts";
import { REQUEST_BOUND_MS } from "../domain/replicas/request-bound.ts";
import type { Clusters } from "../domain/fleet/sight.ts";
import { MUTEX_KEY, nameOf, type Cluster, type FleetState } from "../domain/fleet/state.ts";
import { messageOf } from "../base/text.ts";
import { createRegisters, type Registers } from "./paxos/registers.ts";
import { createRoster, SIGN_MS, TRUST_MS, type Roster } from "./membership/roster.ts";
import { createSeen } from "./paxos/seen.ts";
import { createSigns, type Signs, type VotingServer } from "./membership/signs.ts";
import { createSpecs } from "./specs.ts";
import { sweepRegisters } from "./paxos/sweep.ts";
import { createTwins } from "./twins.ts";
import { createVote } from "./paxos/vote.ts";
import { watchRegisters } from "./paxos/watch.ts";
import { createRecent } from "../base/recent.ts";
import { MOST_REMEMBERED } from "./paxos/copies.ts";

/** How long to wait for a vote, ms. */
export const VOTE_MS = 5_000;
/** Between two reports of the LockedCronJobs that are here, ms. */
const REPORT_MS = 60_000;
/** Between two looks for registers that no cluster needs, ms. */
const SWEEP_MS = 3_600_000;
/**
 * After so much silence a cluster starts nothing more, and none of its requests can still arrive, ms. It takes up to 15 seconds for
 * a last look at its own Lease.
 */
export const SURELY_SILENT_MS = TRUST_MS + 15_000 + REQUEST_BOUND_MS;

const TERMS = {
  timeoutMs: VOTE_MS,
  // A cluster that reaches only its own vote would get a turn that it cannot use.
  isBetterDropped: (state: FleetState | undefined): boolean => state?.holder !== undefined,
};

export interface FleetOptions {
  cluster: Cluster;
  /** Unique. */
  process: string;
  /** Their clients wait for VOTE_MS. */
  votes: readonly VotingServer[];
  watchNamespaces: readonly string[];
  clock: Clock;
  timers: Timers;
  /** In [0, 1), as Math.random. */
  random: () => number;
  /** For each LockedCronJob a hash of its spec; undefined when another replica reports them. */
  specs(): ReadonlyMap<string, string> | undefined;
  /** After each sign. @param problem undefined: the vote counts */
  onVote(vote: string, problem: string | undefined): void;
  /** For how long each cluster is silent, by name, seconds. */
  onSilence(seconds: ReadonlyMap<string, number>): void;
  /** It is tried again. */
  onReportFailed(error: unknown): void;
}

const isJob = (key: string): boolean => !key.startsWith(MUTEX_KEY);

export function createFleet(o: FleetOptions): Fleet & AsyncDisposable {
  const { cluster, process, watchNamespaces, votes, clock, timers, random } = o;
  let host: FleetHost | undefined;
  const roster = createRoster({ cluster, clock, votes: votes.map(({ name }) => name) });
  const onVote = (vote: string, error: unknown): void =>
    o.onVote(vote, error === undefined ? roster.problemWith(vote) : messageOf(error));
  const signs = createSigns({ cluster, process, watchNamespaces, votes, roster, clock, onVote });
  const voters = votes.map((server) => createVote(server, signs));
  const seen = createSeen<FleetState>(votes.length, (key) => isJob(key) && host?.changed(key));
  const terms = { ...TERMS, ownVote: nameOf(cluster) };
  const registers = createRegisters({ ...terms, clock, timers, random, votes: voters, seen });
  const isHere = async (other: string): Promise<boolean> => (await host?.isHere(other)) ?? true;
  const twins = createTwins({ clock, isHere });
  const clusters = { ...clustersOf(cluster, roster, signs), hasTwin: twins.exists };
  /** The turns of this cluster that the votes have confirmed, and in which session that was. */
  const turns = createRecent<{ n: number; session: number }>(MOST_REMEMBERED);
  const wake = (): void => host?.allChanged([...seen.keys()].filter(isJob));
  let last = "";

  async function round(): Promise<void> {
    // A cluster that cannot act has to count as silent.
    if ((await host?.canAct()) === true) {
      await signs.round();
      await twins.look(signs.ofPeers());
      for (const key of seen.inDoubt()) {
        change(key, (state) => state).then(() => seen.settled(key), o.onReportFailed);
      }
    }
    o.onSilence(roster.silence());
    const now = summaryOf(clusters);
    if (now !== last) wake();
    last = now;
  }

  const change: Fleet["change"] = async (key, to) => {
    // A request to a vote may begin with a sign of life.
    if ((await host?.canAct()) !== true) throw new Error("this replica cannot renew its Lease");
    // ORDER: before the look at the register.
    const session = roster.session();
    const state = await registers.change(key, to);
    const isOurs = state?.holder === cluster && session !== undefined;
    if (isOurs) turns.set(key, { n: state.turn, session });
    else turns.delete(key);
    return state;
  };

  const stops: (() => unknown)[] = [];
  function start(): void {
    const watches = watchAll(o, { seen, registers, onSynced: wake });
    stops.push(
      repeat(timers, SIGN_MS, round),
      repeat(timers, REPORT_MS, createReports(o, registers)),
      ...watches.map((watch) => () => watch[Symbol.asyncDispose]()),
    );
  }

  return {
    change,
    sightOf(key) {
      const { value: state, version } = seen.of(key) ?? {};
      const { n, session } = turns.get(key) ?? {};
      const isSure = state?.holder === cluster && n === state.turn && session === roster.session();
      return {
        key,
        clusters,
        seen: version === undefined ? undefined : { state, version, isSure },
      };
    },
    attach(next) {
      const isFirst = host === undefined;
      host = next;
      if (isFirst) start();
      else wake();
    },
    [Symbol.asyncDispose]: async () => void (await Promise.all(stops.map((stop) => stop()))),
  };
}

/** When it changes, a LockedCronJob may stop waiting, or have another status. */
function summaryOf({ isConnected, hasTwin, known, live, isDrained, isGone }: Clusters): string {
  const orders = known().map((one) => [one, isDrained(one), isGone(one)]);
  return JSON.stringify([isConnected(), hasTwin(), live(), orders]);
}

function clustersOf(
  cluster: Cluster,
  roster: Roster,
  { isConnected }: Signs,
): Omit<Clusters, "hasTwin"> {
  const { known, live, ready, silentMs } = roster;
  const isGone = (other: Cluster): boolean =>
    roster.orderFor(other) === "lost" || roster.isReplaced(other);
  return {
    cluster,
    isConnected,
    known,
    live,
    ready,
    silentMs,
    isGone,
    hasHeard: () => roster.session() !== undefined,
    isDrained: (other) => roster.orderFor(other) !== undefined,
    isLost(other, afterMs = Infinity) {
      const neededMs = isGone(other) ? SURELY_SILENT_MS : afterMs;
      return neededMs < Infinity && silentMs(other) >= neededMs;
    },
  };
}

function watchAll(
  o: FleetOptions,
  to: {
    seen: ReturnType<typeof createSeen<FleetState>>;
    registers: Registers<FleetState>;
    /** Most votes have told of all registers. */
    onSynced(): void;
  },
): AsyncDisposable[] {
  return o.votes.map(({ client }, vote) =>
    watchRegisters(
      { clock: o.clock, timers: o.timers, random: o.random, client },
      {
        stored(key, stored) {
          to.registers.hint(vote, key, stored);
          to.seen.stored(vote, key, stored.cell);
        },
        removed(key) {
          to.registers.hint(vote, key, undefined);
          to.seen.removed(vote, key);
        },
        synced: () => (to.seen.synced(vote) ? to.onSynced() : undefined),
      },
    ),
  );
}

/** Tells the fleet which LockedCronJobs this cluster has, and removes registers that no cluster needs. */
function createReports(o: FleetOptions, registers: Registers<FleetState>) {
  const { clock } = o;
  const { publish } = createSpecs(o);
  let sweptAt = clock.monotonic();
  return async (): Promise<void> => {
    const current = o.specs();
    if (current === undefined) return;
    try {
      await publish(current);
      if (clock.monotonic() - sweptAt < SWEEP_MS) return;
      sweptAt = clock.monotonic();
      await sweepRegisters(o.votes, registers, clock.now());
    } catch (error) {
      o.onReportFailed(error);
    }
  };
}

/** The part of one replica in its fleet: signs of life, registers and reports, wired together. */
import type { Clock, Timers } from "../../clock.ts";
import type { Fleet } from "../../controller/interfaces.ts";
import { repeat } from "../../controller/repeat.ts";
import { REQUEST_BOUND_MS } from "../../controller/runs/attempts.ts";
import type { Cluster, FleetState } from "../../domain/fleet.ts";
import { messageOf } from "../../domain/text.ts";
import { placeIn } from "../../fleet/place.ts";
import { createRegisters, type Registers } from "../../fleet/registers.ts";
import { createRoster, SIGN_MS, TRUST_MS } from "../../fleet/roster.ts";
import { createSigns, type VotingServer } from "../../fleet/signs.ts";
import { createSpecs } from "../../fleet/specs.ts";
import { sweepRegisters } from "../../fleet/sweep.ts";
import { createVote } from "../../fleet/vote.ts";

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

export function createFleet(o: FleetOptions): Fleet & AsyncDisposable {
  const { cluster, timers } = o;
  const roster = createRoster({ ...o, votes: o.votes.map(({ name }) => name) });
  const onVote = (vote: string, error: unknown): void =>
    o.onVote(vote, error === undefined ? roster.problemWith(vote) : messageOf(error));
  const signs = createSigns({ ...o, roster, onVote });
  const registers = createRegisters<FleetState>({
    ...o,
    votes: o.votes.map((server) => createVote(server, signs)),
    timeoutMs: VOTE_MS,
  });
  /** Who has the turn, as the register last said, and in which session that was. */
  const turns = new Map<string, { holder: Cluster; n: number; session: number }>();
  const holderOf = (key: string): Cluster | undefined => {
    const turn = turns.get(key);
    return turn?.session === roster.session() ? turn?.holder : undefined;
  };
  const round = async (): Promise<void> => {
    await signs.round();
    o.onSilence(roster.silence());
  };
  const report = createReports(o, registers);
  const stops = [repeat(timers, SIGN_MS, round), repeat(timers, REPORT_MS, report)];
  return {
    cluster,
    place: (key, prefer) => placeIn(roster.ready(), { cluster, key, prefer }),
    isSure: (key, n) => holderOf(key) === cluster && turns.get(key)?.n === n,
    holderOf,
    isConnected: signs.isConnected,
    silentMs: roster.silentMs,
    isLost(other, afterMs = Infinity) {
      const isGone = roster.orderFor(other) === "lost" || roster.isReplaced(other);
      const neededMs = isGone ? SURELY_SILENT_MS : afterMs;
      return roster.silentMs(other) >= neededMs;
    },
    async change(key, to) {
      // ORDER: before the look at the register.
      const session = roster.session();
      const state = await registers.change(key, to);
      const { holder, turn: n = 0 } = state ?? {};
      if (holder !== undefined && session !== undefined) turns.set(key, { holder, n, session });
      else turns.delete(key);
      return state;
    },
    async [Symbol.asyncDispose]() {
      for (const stop of stops) stop();
    },
  };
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

/** Connects this cluster with its fleet. */
import { systemClock, systemTimers } from "../clock.ts";
import type { Fleet } from "../controller/interfaces.ts";
import { repeat } from "../controller/repeat.ts";
import { REQUEST_BOUND_MS } from "../controller/runs/attempts.ts";
import type { Cluster, FleetState } from "../domain/fleet.ts";
import { messageOf } from "../domain/text.ts";
import { clusterNamed } from "../fleet/names.ts";
import { placeIn } from "../fleet/place.ts";
import { createRegisters, type Registers } from "../fleet/registers.ts";
import { createRoster, SIGN_MS, TRUST_MS, type Roster } from "../fleet/roster.ts";
import { createSigns, type VotingServer } from "../fleet/signs.ts";
import { createSpecs } from "../fleet/specs.ts";
import { sweepRegisters } from "../fleet/sweep.ts";
import { createVote } from "../fleet/vote.ts";
import { createKubeClient, loadKubeConfig } from "../kube/index.ts";
import type { Logger, Metrics } from "../telemetry/index.ts";

/** How long to wait for a vote, ms. */
const VOTE_MS = 5_000;
/** Between two reports of the LockedCronJobs that are here, ms. */
const REPORT_MS = 60_000;
/** Between two looks for registers that no cluster needs, ms. */
const SWEEP_MS = 3_600_000;
/**
 * After so much silence a cluster starts nothing more, and none of its requests can still arrive, ms. It takes up to 15 seconds for
 * a last look at its own Lease.
 */
export const SURELY_SILENT_MS = TRUST_MS + 15_000 + REQUEST_BOUND_MS;

export type FleetConnection = Fleet & AsyncDisposable;

/**
 * @returns undefined when this cluster is in no fleet
 * @throws Error when the list of votes cannot be used
 */
export function connectFleet(o: {
  fleetCluster?: string;
  /** A kubeconfig. */
  fleetVotes?: string;
  clusterId: string;
  /** Unique. */
  process: string;
  watchNamespaces: readonly string[];
  log: Logger;
  metrics: Metrics;
  /** For each LockedCronJob a hash of its spec; undefined when another replica reports them. */
  specs(): ReadonlyMap<string, string> | undefined;
}): FleetConnection | undefined {
  if (o.fleetCluster === undefined || o.fleetVotes === undefined) return undefined;
  const cluster = clusterNamed(o.fleetCluster, o.clusterId);
  const servers = votesIn(o.fleetVotes);
  const votes = servers.map(({ name }) => name);
  const time = { clock: systemClock, timers: systemTimers };
  const roster = createRoster({ ...time, cluster, votes });
  const onVote = reportVotes(roster, o);
  const signs = createSigns({ ...time, ...o, cluster, roster, votes: servers, onVote });
  const registers = createRegisters<FleetState>({
    ...time,
    random: Math.random,
    votes: servers.map((server) => createVote(server, signs)),
    timeoutMs: VOTE_MS,
  });
  /** Who has the turn, as the register last said, and in which session that was. */
  const turns = new Map<string, { holder: Cluster; n: number; session: number }>();
  const holderOf = (key: string): Cluster | undefined => {
    const turn = turns.get(key);
    return turn?.session === roster.session() ? turn?.holder : undefined;
  };
  const { publish } = createSpecs({ ...o, cluster, votes: servers });
  const report = createReports(o, { publish, servers, registers });
  const round = async (): Promise<void> => {
    await signs.round();
    o.metrics.fleetSilence(roster.silence());
  };
  const stops = [repeat(time.timers, SIGN_MS, round), repeat(time.timers, REPORT_MS, report)];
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
      await Promise.all(servers.map(({ client }) => client[Symbol.asyncDispose]()));
    },
  };
}

/** Tells the fleet which LockedCronJobs this cluster has, and removes registers that no cluster needs. */
function createReports(
  { specs, log }: Pick<Parameters<typeof connectFleet>[0], "specs" | "log">,
  o: {
    publish: ReturnType<typeof createSpecs>["publish"];
    servers: readonly VotingServer[];
    registers: Registers<FleetState>;
  },
) {
  let sweptAt = systemClock.monotonic();
  return async (): Promise<void> => {
    const current = specs();
    if (current === undefined) return;
    try {
      await o.publish(current);
      if (systemClock.monotonic() - sweptAt < SWEEP_MS) return;
      sweptAt = systemClock.monotonic();
      await sweepRegisters(o.servers, o.registers, systemClock.now());
    } catch (error) {
      log.debug("the fleet does not know all LockedCronJobs of this cluster", {
        event: "FleetReport",
        error,
      });
    }
  };
}

/** Each context of the kubeconfig is a vote. */
function votesIn(file: string): VotingServer[] {
  const names = loadKubeConfig({ file })
    .getContexts()
    .map(({ name }) => name);
  if (names.length % 2 === 0) {
    throw new Error(
      `--fleet-votes "${file}" has ${names.length} contexts. Each context is a vote, and their number must be odd. Add or remove one`,
    );
  }
  return names.map((name) => ({
    name,
    client: createKubeClient({
      config: () => loadKubeConfig({ file, context: name }),
      userAgent: "lockedcron",
      timeoutMs: VOTE_MS,
    }),
  }));
}

/** Measures whether each vote counts. Logs when it stops to count, and when it counts again. */
function reportVotes(roster: Roster, { log, metrics }: { log: Logger; metrics: Metrics }) {
  const told = new Map<string, string>();
  return (vote: string, error: unknown): void => {
    const reason = error === undefined ? roster.problemWith(vote) : messageOf(error);
    metrics.fleetVoteUp({ vote, up: reason === undefined });
    if (told.get(vote) === reason) return;
    if (reason === undefined) {
      told.delete(vote);
      log.info("a vote of the fleet counts again", { event: "VoteBack", vote });
    } else {
      told.set(vote, reason);
      log.warn("a vote of the fleet does not count", { event: "VoteSilent", vote, reason });
    }
  };
}

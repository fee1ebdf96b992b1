/**
 * A fleet in memory: real reconcilers of several clusters, and one register for all. What happens between the votes is tested in
 * test/fleet.
 */
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import type { Fleet } from "../../../src/domain/fleet/interfaces.ts";
import type { Clusters } from "../../../src/domain/fleet/sight.ts";
import type { FleetState } from "../../../src/domain/fleet/state.ts";
import { TRUST_MS } from "../../../src/fleet/membership/roster.ts";
import { SURELY_SILENT_MS } from "../../../src/fleet/member.ts";
import { aLockedCronJob, at } from "../../../tools/samples/objects.ts";
import { createTestCluster, type Ran, type TestCluster } from "../outages/cluster.ts";
import { isUp, pass, type Up } from "../outages/world.ts";

export interface FleetRun extends Ran {
  cluster: string;
}

export interface FleetWorld {
  clusters: readonly TestCluster[];
  live(end: number): Promise<void>;
  runs(): FleetRun[];
  /** The votes lose the register. */
  forget(): void;
}

/** One cluster: when its replica is there, and when it has a connection to the votes. */
export interface Fate {
  up: Up;
  linked: Up;
  /** Default: never. */
  refuses?: Up;
  paused?: Up;
  drained?: Up;
  /** Its API server never creates the Job of this scheduled time. */
  loses?: number;
}

export const NAMES = ["eu-1", "us-1", "as-1"];

export function createFleetWorld(o: {
  spec: Partial<LockedCronJobSpec>;
  lasts(n: number): number;
  begin: number;
  fates: readonly Fate[];
  /** Some answers of the register are lost. */
  random?: () => number;
}): FleetWorld {
  const time = { now: o.begin };
  let state: FleetState | undefined;
  const signs = new Map(o.fates.map((fate, i) => [NAMES[i] ?? "", whileBoth(fate)]));

  const silentMs = (name: string): number => {
    const begun = (signs.get(name) ?? []).filter(([from]) => from <= time.now);
    return time.now - Math.min(time.now, begun.at(-1)?.[1] ?? o.begin);
  };
  /** When the newest gap ended after which it cannot be sure. */
  const sureFrom = (name: string): number => {
    const all = (signs.get(name) ?? []).filter(([from]) => from <= time.now);
    const after = all.findLast(([from], i) => from - (all[i - 1]?.[1] ?? -Infinity) > TRUST_MS);
    return after?.[0] ?? Infinity;
  };

  let version = 0;
  const all = [...signs.keys()];
  const isDrained = (name: string) => isUp(o.fates[NAMES.indexOf(name)]?.drained ?? [], time.now);

  const fleetOf = (name: string): Fleet => {
    let ours = { at: -Infinity, turn: 0 };
    let seen = { state, version };
    const live = () => all.filter((one) => one === name || silentMs(one) < 30_000);
    const clusters: Clusters = {
      cluster: name,
      isConnected: () => silentMs(name) === 0,
      hasHeard: () => silentMs(name) <= TRUST_MS,
      hasTwin: () => false,
      known: () => all,
      live,
      ready: () => live().filter((one) => !isDrained(one)),
      isDrained,
      isGone: () => false,
      silentMs,
      isLost: (other, afterMs = Infinity) => silentMs(other) >= Math.max(afterMs, SURELY_SILENT_MS),
    };
    return {
      attach: () => undefined,
      sightOf(key) {
        if (silentMs(name) === 0) seen = { state, version };
        const isTrusted = silentMs(name) <= TRUST_MS && ours.at >= sureFrom(name);
        const isSure = isTrusted && seen.state?.holder === name && ours.turn === seen.state.turn;
        return { key, clusters, seen: { ...seen, isSure } };
      },
      async change(_, to) {
        const fault = o.random?.() ?? 1;
        if (silentMs(name) > 0 || fault < 0.05) throw new Error("not sent");
        const next = to(state);
        if (next !== state) version++;
        state = next;
        if (fault < 0.1) throw new Error("the answer was lost");
        ours = { at: state?.holder === name ? time.now : -Infinity, turn: state?.turn ?? 0 };
        return state;
      },
    };
  };
  const owner = aLockedCronJob(
    {
      ...o.spec,
      fleet: "fleet" in o.spec && !o.spec.fleet ? o.spec.fleet : { prefer: NAMES, ...o.spec.fleet },
    },
    { creationTimestamp: at(o.begin) },
  );
  const clusters = o.fates.map(({ up, refuses = [], paused = [], loses }, i) => {
    const fleet = fleetOf(NAMES[i] ?? "");
    const world = {
      now: () => time.now,
      refuses: () => isUp(refuses, time.now),
      paused: () => isUp(paused, time.now),
      loses: (tick?: number) => tick !== undefined && tick === loses,
    };
    return { up, cluster: createTestCluster({ ...o, ...world, owner, fleet }) };
  });
  const moments = o.fates.flatMap(({ linked, drained = [], paused = [] }) =>
    [linked, drained, paused].flat(2),
  );
  return {
    clusters: clusters.map(({ cluster }) => cluster),
    live: (end) => pass(time, clusters, end, { version: () => version, moments }),
    runs: () =>
      clusters
        .flatMap(({ cluster }, i) =>
          cluster.runs.map((run) => ({ ...run, cluster: NAMES[i] ?? "" })),
        )
        .toSorted((a, b) => a.from - b.from || a.token - b.token),
    forget() {
      state = undefined;
      version++;
    },
  };
}

/** When it gives signs of life. */
function whileBoth({ up, linked }: Fate): Up {
  const parts = up.flatMap(([from, to]) =>
    linked.map(([begin, end]) => [Math.max(from, begin), Math.min(to, end)] as const),
  );
  return parts.filter(([from, to]) => from < to).toSorted(([a], [b]) => a - b);
}

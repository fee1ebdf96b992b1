import type { Cluster, Fault, Process, Scenario, World } from "./types.ts";

export interface Move {
  label: string;
  /** What comes of it: the cluster, and the process at the place `by`, if it makes or meets one. */
  cluster: Cluster;
  by?: number;
  process?: Process;
  /** What becomes of each process, if it meets all of them. */
  everyone?: (process: Process) => Process;
  /** Something went wrong. What is fair happens sooner or later; a fault need not. */
  fault: boolean;
  /** Time passes. */
  clock?: boolean;
  /** The process dies, which the last one never does. */
  dies?: boolean;
}

export function after(world: World, { cluster, by, process, everyone }: Move): World {
  if (everyone !== undefined) return { cluster, processes: world.processes.map(everyone) };
  if (process === undefined) return { cluster, processes: world.processes };
  return { cluster, processes: world.processes.map((p, i) => (i === by ? process : p)) };
}

/** Tokens leap to the clock, and count on the fact that it runs faster than they do. So some moves take a second. */
export const aSecondLater = (cluster: Cluster): Cluster => ({
  ...cluster,
  now: cluster.now + 1_000,
});

export function may(cluster: Cluster, scenario: Scenario, fault: Fault): boolean {
  return cluster.faults[fault] < (scenario.faults[fault] ?? 0);
}

export function blame(cluster: Cluster, fault: Fault): Cluster {
  return { ...cluster, faults: { ...cluster.faults, [fault]: cluster.faults[fault] + 1 } };
}

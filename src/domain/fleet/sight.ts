/** What a replica knows of the fleet for one LockedCronJob. Decisions and the status read nothing else of it. */
import type { Cluster, FleetState } from "./state.ts";

export interface Clusters {
  /** This one. */
  cluster: Cluster;
  /** Most votes answer. Without them it cannot change anything. */
  isConnected(): boolean;
  /** Most votes have told of the clusters a short time ago. */
  hasHeard(): boolean;
  /** Another cluster has the name and the id of this one. */
  hasTwin(): boolean;
  /** All that have given a sign of life in the last weeks. */
  known(): readonly Cluster[];
  live(): readonly Cluster[];
  /** Those that live, and that no person has drained. */
  ready(): readonly Cluster[];
  isDrained(cluster: Cluster): boolean;
  /** A person has said that it is lost, or a living cluster has its name. */
  isGone(cluster: Cluster): boolean;
  /** For how long most votes had no sign of the cluster, ms. */
  silentMs(cluster: Cluster): number;
  /** The cluster starts nothing more: a person has said so, or it was silent for `afterMs`. */
  isLost(cluster: Cluster, afterMs?: number): boolean;
}

/** A register as a majority of the votes had it, now or a moment ago. */
export interface Seen {
  /** undefined: there is none. */
  state: FleetState | undefined;
  /** Rises with each change. */
  version: number;
  /**
   * This cluster has the turn, and may rely on that. It is false after each gap in its connection with most votes: another
   * cluster may have taken over.
   */
  isSure: boolean;
}

export interface Sight {
  key: string;
  clusters: Clusters;
  /** undefined: most votes have not told of it yet. */
  seen: Seen | undefined;
}

/** Another cluster that has the turn. */
export function otherHolder({ seen, clusters }: Sight): Cluster | undefined {
  const holder = seen?.state?.holder;
  return holder === clusters.cluster ? undefined : holder;
}

export function isLostFor(
  { clusters }: Sight,
  spec: { fleet?: { takeOverAfterSeconds?: number } } | undefined,
  holder: Cluster,
): boolean {
  return clusters.isLost(holder, (spec?.fleet?.takeOverAfterSeconds ?? Infinity) * 1000);
}

/** What a fleet adds to the snapshot of a decision. */
export interface InSight {
  /** Only if this cluster is in a fleet. */
  fleet?: Sight | undefined;
}

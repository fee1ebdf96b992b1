/** Which cluster goes first. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { rankOf } from "../election.ts";
import type { Sight } from "./sight.ts";
import { nameOf, type Cluster, type Part } from "./state.ts";

/** Each cluster leaves a step to each cluster before it for so long, ms. */
export const HEAD_START_MS = 5_000;

/** Where a cluster stands for a LockedCronJob. */
export interface Place {
  /** How many clusters go before it; Infinity: it is drained. */
  rank: number;
  /** How many others may get runs. */
  others: number;
}

/**
 * The preferred clusters go first, then the others in an order that differs for each key.
 *
 * @param ready those that live and may get new runs
 */
export function placeIn(
  ready: readonly Cluster[],
  o: { cluster: Cluster; key: string; prefer?: readonly string[] | undefined },
): Place {
  const others = ready.filter((cluster) => cluster !== o.cluster).length;
  if (others === ready.length) return { rank: Infinity, others };
  const { prefer = [] } = o;
  const choiceOf = (cluster: Cluster): number => {
    const choice = prefer.indexOf(nameOf(cluster));
    return choice < 0 ? prefer.length : choice;
  };
  const own = choiceOf(o.cluster);
  const before = ready.filter((cluster) => choiceOf(cluster) < own).length;
  const beside = ready.filter((cluster) => choiceOf(cluster) === own);
  return { rank: before + rankOf(o.cluster, beside, o.key), others };
}

/** Clusters that say that they start no scheduled runs do not count. */
export function placeOf({ key, clusters, seen }: Sight, owner: LockedCronJob | undefined): Place {
  const { cluster } = clusters;
  const { parts = [], calendar } = seen?.state?.shared ?? {};
  const standsBack = ({ off, outside, schedule }: Part): boolean =>
    (off ?? outside) === true || schedule !== (calendar?.schedule ?? schedule);
  const isOut = (one: Cluster): boolean =>
    one !== cluster && parts.some((part) => part.cluster === one && standsBack(part));
  // Jobs that share a mutex go to the same cluster, and so do not wait for it at the votes.
  const [mutex] = owner?.spec.lock?.mutexes?.toSorted() ?? [];
  const shared = mutex?.includes("/") === false ? `${owner?.metadata.namespace}/${mutex}` : mutex;
  return placeIn(
    clusters.ready().filter((one) => !isOut(one)),
    { cluster, key: shared ?? key, prefer: owner?.spec.fleet?.prefer },
  );
}

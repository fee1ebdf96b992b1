/** Which cluster goes first. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { rankOf } from "../replicas/election.ts";
import { mutexNames } from "../ledger/lock-terms.ts";
import type { Sight } from "./sight.ts";
import { GOES_FIRST, nameOf, type Cluster, type Part } from "./state.ts";
import { partOf } from "./tell.ts";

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

/** The other clusters that live and start scheduled runs, as they have told. */
export function ableIn({ clusters, seen }: Sight): Part[] {
  const { parts = [], calendar } = seen?.state?.shared ?? {};
  return parts.filter(
    ({ cluster, off, outside, schedule }) =>
      cluster !== clusters.cluster &&
      (off ?? outside) !== true &&
      (schedule === (calendar?.schedule ?? schedule) || cluster === seen?.state?.holder) &&
      clusters.ready().includes(cluster),
  );
}

/** The fleet has started a scheduled run, or another cluster will start the next one. One that is silent now may come back. */
export function isRunByFleet({ clusters, seen }: Sight): boolean {
  const { parts = [], lastLaunched } = seen?.state?.shared ?? {};
  const starts = ({ cluster, off, outside }: Part): boolean =>
    cluster !== clusters.cluster && off !== true && outside !== true;
  return lastLaunched !== undefined || parts.some(starts);
}

/** Since when another cluster waits for the turn to end a suspension, ms; Infinity: none does. */
export function resumedIn({ clusters, seen }: Sight): number {
  const others = (seen?.state?.shared.parts ?? []).filter(
    ({ cluster }) => cluster !== clusters.cluster && clusters.ready().includes(cluster),
  );
  return Math.min(...others.map(({ resumedAt = Infinity }) => resumedAt));
}

/** The clusters in which a request waits for ownership, the one that has waited longest first. */
export const askingIn = ({ clusters, seen }: Sight): Cluster[] =>
  (seen?.state?.shared.parts ?? [])
    .filter(
      ({ cluster, lastUntil }) => lastUntil === GOES_FIRST && clusters.ready().includes(cluster),
    )
    .map(({ cluster }) => cluster);

/**
 * A cluster without a part does not have the LockedCronJob, unless the register is not known.
 * @param now with it, the clusters that go last are left out
 */
export function placeOf(sight: Sight, owner: LockedCronJob | undefined, now = Infinity): Place {
  const { cluster, ready } = sight.clusters;
  const able = ableIn(sight).filter(({ lastUntil = 0 }) => lastUntil <= now);
  const counts = (one: Cluster): boolean => {
    const part = partOf(sight.seen?.state, one);
    if (one === cluster || sight.seen === undefined) return true;
    return part !== undefined && able.includes(part);
  };
  // Jobs that share a mutex go to the same cluster, and so do not wait for it at the votes.
  const [key = sight.key] = owner === undefined ? [] : mutexNames(owner).toSorted();
  return placeIn(ready().filter(counts), { cluster, key, prefer: owner?.spec.fleet?.prefer });
}

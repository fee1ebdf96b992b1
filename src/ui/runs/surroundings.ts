/** The jobs and ledgers of the page, for a forecast. */
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { SeenNamed, Surroundings } from "../../client/forecast/forecast.ts";
import { upstreamNames } from "../../domain/after/graph.ts";
import { ledgerOf, type Cluster } from "../cluster/cluster.ts";

/** It subscribes to nothing: what shows a forecast is drawn again as time passes. */
export const namedIn =
  ({ jobs, ledgers }: Cluster, job: LockedCronJob): SeenNamed =>
  (name) => {
    const object = jobs.found.peek().objects.get(keyOf(job.metadata.namespace, name));
    return object && { object, ledger: ledgerOf(object, ledgers.found.peek().objects) };
  };

export const surroundingsIn = (cluster: Cluster, job: LockedCronJob): Surroundings => ({
  ledger: ledgerOf(job, cluster.ledgers.found.peek().objects),
  named: namedIn(cluster, job),
});

/** It changes with each job before this one, and then a stored forecast is old. */
export function versionsBefore(cluster: Cluster, job: LockedCronJob): string {
  const [names, named] = [new Set(upstreamNames(job.spec)), namedIn(cluster, job)];
  // A Set also visits what is added during the loop.
  for (const name of names)
    for (const next of upstreamNames(named(name)?.object.spec)) names.add(next);
  return Array.from(names, (name) => named(name)?.object.metadata.resourceVersion).join();
}

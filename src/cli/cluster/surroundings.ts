/** Reads what a forecast needs beside the job. A read that fails makes the forecast less exact, and stops no command. */
import type { LockedCronJob } from "../../api/types.ts";
import { readLedger } from "../../client/cluster/ask.ts";
import type { Surroundings } from "../../client/forecast/forecast.ts";
import type { Seen } from "../../client/facts/records.ts";
import { MAX_UPSTREAM, upstreamNames } from "../../domain/after/graph.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { resources } from "../../kube/kinds.ts";
import type { KubeClient } from "../../kube/verbs.ts";

export async function readSurroundings(
  client: KubeClient,
  job: LockedCronJob,
): Promise<Surroundings> {
  const { namespace } = job.metadata;
  const [names, before] = [new Set(upstreamNames(job.spec)), new Map<string, Seen>()];
  const ledgerOf = (one: LockedCronJob): Promise<Seen["ledger"]> =>
    readLedger(client, one).catch(() => undefined);
  // A Set also visits what is added during the loop.
  for (const name of names) {
    if (before.size >= MAX_UPSTREAM) break;
    const object = await client
      .get(resources.lockedCronJobs, { namespace, name })
      .catch(() => undefined);
    if (object !== undefined)
      before.set(name, { object: withReference(object), ledger: await ledgerOf(object) });
    for (const next of upstreamNames(object?.spec)) names.add(next);
  }
  return { ledger: await ledgerOf(job), named: (name) => before.get(name) };
}

/** Lists the jobs of each namespace once. */
export function namespaceReader(
  client: KubeClient,
): (namespace: string) => Promise<LockedCronJob[]> {
  const lists = new Map<string, Promise<LockedCronJob[]>>();
  const read = (namespace: string): Promise<LockedCronJob[]> =>
    client.list(resources.lockedCronJobs, { namespace }).then(
      ({ items }) => items.map((item) => withReference(item)),
      () => [],
    );
  return (namespace) => {
    const list = lists.get(namespace) ?? read(namespace);
    lists.set(namespace, list);
    return list;
  };
}

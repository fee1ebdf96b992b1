/**
 * Looks for CronJobs with the name of a LockedCronJob, or with the hold of a deleted one. It lists names now and then, and keeps only
 * their number. The watch of CronJobs begins when there is such a CronJob.
 */
import { isToCover } from "../../api/cron-job.ts";
import { scopesOf, HOLD_ANNOTATION, keyOf } from "../../api/names.ts";
import type { KubeObject } from "../../api/types.ts";
import { resources } from "../../kube/kinds.ts";
import { keptOfCronJobName } from "./kept.ts";
import type { SharedOptions } from "../context/options.ts";
import type { References } from "./references.ts";

export interface TwinSearch {
  /** A LockedCronJob is new. */
  soon(): void;
  /** Once a second. */
  beat(): void;
  /** How many CronJobs the namespaces had that are not watched. None of them is taken over. */
  uncovered(): number;
}

type TwinOptions = Pick<SharedOptions, "client" | "localClock" | "watchNamespaces" | "hooks">;

const EVERY_MS = 300_000;
/** One list for all LockedCronJobs of a deploy, ms. */
const SOON_MS = 10_000;

export function createTwinSearch(o: TwinOptions, references: References): TwinSearch {
  const scopes = scopesOf(o.watchNamespaces);
  let at = o.localClock.monotonic() + SOON_MS;

  const counts = new Map<string | undefined, number>();

  async function search(namespace: string | undefined): Promise<void> {
    const how = { namespace, metadataOnly: true, priority: "low" } as const;
    const { items } = await o.client.list<KubeObject>(resources.cronJobs, {
      ...how,
      map: keptOfCronJobName,
    });
    counts.set(namespace, items.filter(isToCover).length);
    for (const { metadata } of items) {
      const key = keyOf(metadata.namespace, metadata.name);
      const sign = references.unresolved.cached(key) ?? metadata.annotations?.[HOLD_ANNOTATION];
      if (sign !== undefined) references.watchTwin(key);
    }
  }

  return {
    uncovered: () =>
      [...counts].reduce(
        (sum, [scope, count]) => sum + (references.isWatched(scope) ? 0 : count),
        0,
      ),
    soon() {
      at = Math.min(at, o.localClock.monotonic() + SOON_MS);
    },
    beat() {
      if (o.localClock.monotonic() < at) return;
      at = o.localClock.monotonic() + EVERY_MS;
      for (const namespace of scopes.filter((one) => !references.isWatched(one))) {
        search(namespace).catch((error: unknown) => o.hooks.takeoverFailed?.("cronjobs", error));
      }
    },
  };
}

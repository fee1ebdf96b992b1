/** Whether an operator works for a LockedCronJob. */
import { signal, type ReadonlySignal } from "@preact/signals";
import type { Lease, LockedCronJob } from "../../api/types.ts";
import { systemTimers } from "../../base/clock.ts";
import { isAtWork, presenceOf, type Presence } from "../../client/view/presence.ts";
import type { Seen } from "../../client/facts/records.ts";
import { readReplicas } from "../../client/cluster/ask.ts";
import { isAllowed } from "../../kube/auth/rights.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { pause } from "../../kube/transport/waiting.ts";
import { askAgain } from "./ask-again.ts";

export interface Presences {
  /** The component that asks is drawn again when the replicas change. */
  of(seen: Seen, now: number): Presence;
  /** See Cluster. */
  readonly whyUnknown: ReadonlySignal<string | undefined>;
}

/** How often the Leases are read, ms. Not by a watch: one that has broken would look like replicas that are silent. */
const LOOK_MS = 10_000;

const LEASES = { namespace: "", verb: "list", group: "coordination.k8s.io", resource: "leases" };

/** @param skewMs see openCluster */
export function createPresence(
  client: KubeClient,
  now: ReadonlySignal<number>,
  skewMs: number | undefined,
  ended: AbortSignal,
): Presences {
  const working = signal<readonly Lease[]>();
  const whyUnknown = signal<string>();
  /** When the page first had this version. */
  const since = new WeakMap<LockedCronJob, number>();

  const mayList = async (): Promise<true | undefined> =>
    (await isAllowed(client, LEASES)) || undefined;

  async function untilAllowed(): Promise<void> {
    if (await mayList().catch(() => true)) return;
    whyUnknown.value = "you may not list Leases in all namespaces";
    await askAgain(mayList, ended);
  }

  async function keep(): Promise<void> {
    let before = new Set<string>();
    while (!ended.aborted) {
      if (working.peek() === undefined) await untilAllowed();
      if (ended.aborted) return;
      const askedAt = Date.now() - (skewMs ?? 0);
      const leases = await readReplicas(client);
      // Our clock may be wrong. Then only a Lease that stays the same is proof.
      const isNew = (lease: Lease) =>
        skewMs === undefined && !before.has(lease.metadata.resourceVersion);
      working.value = leases?.filter((lease) => isAtWork(lease, askedAt) || isNew(lease));
      whyUnknown.value = leases === undefined ? "its Leases cannot be read" : undefined;
      before = new Set(leases?.map(({ metadata }) => metadata.resourceVersion));
      await pause(LOOK_MS, systemTimers, ended);
    }
  }
  void keep();

  return {
    of(seen, at) {
      if (!since.has(seen.object)) since.set(seen.object, now.peek());
      return presenceOf(seen, working.value, at - (since.get(seen.object) ?? at));
    },
    whyUnknown,
  };
}

/** What the fleet asks of this replica, and tells it. */
import { splitKey, type Key } from "../../api/names.ts";
import { resources, undefinedIfGone } from "../../kube/index.ts";
import type { Watches } from "../caches/watches.ts";
import type { Members } from "../ports/interfaces.ts";
import { memberLeaseName, replicaOf } from "../membership/lease.ts";
import type { SharedOptions } from "../context/options.ts";

/** Each change in the fleet wakes the LockedCronJobs that may wait for it. */
export function attachFleet(
  {
    fleet,
    client,
    namespace,
    watchNamespaces,
  }: Pick<SharedOptions, "fleet" | "client" | "namespace" | "watchNamespaces">,
  { members, watches: { owners } }: { members: Members; watches: Watches },
  wake: (key: Key) => void,
): void {
  function changed(key: Key): void {
    const isWatched = watchNamespaces.includes(splitKey(key).namespace);
    if (isWatched || watchNamespaces.length === 0) wake(key);
  }
  fleet?.attach({
    canAct: members.confirm,
    async isHere(process) {
      const name = memberLeaseName(replicaOf(process));
      return (
        (await undefinedIfGone(client.get(resources.leases, { namespace, name }))) !== undefined
      );
    },
    changed,
    allChanged(keys) {
      const own = [...owners.keys()].filter((key) => owners.cached(key)?.spec.fleet !== undefined);
      new Set([...keys, ...own]).forEach(changed);
    },
  });
}

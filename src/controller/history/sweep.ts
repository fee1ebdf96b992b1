/**
 * A History owns itself as well, so the garbage collector leaves it when its LockedCronJob is deleted. One that is created again
 * continues it. This sweep deletes it when none has come for an hour, unless the job has left something undone (remains.ts). Each
 * replica sweeps: one list in an hour is cheap.
 */
import { scopesOf, GROUP, keyOf, splitKey, type Key } from "../../api/names.ts";
import type { ObjectMeta } from "../../api/types.ts";
import { remainsIn } from "../../domain/formats/remains.ts";
import { keepsHistory } from "../../domain/status/deleted.ts";
import { isOwnedBy } from "../../kube/history.ts";
import { hasReason, resources, undefinedIfGone } from "../../kube/index.ts";
import { isAllowed } from "../../kube/auth/rights.ts";
import type { Owners } from "../ports/interfaces.ts";
import type { SharedOptions } from "../context/options.ts";

export type SweepOptions = Pick<
  SharedOptions,
  "client" | "timers" | "correctedClock" | "watchNamespaces"
> & {
  hooks: Pick<SharedOptions["hooks"], "historyFailed">;
};

export interface HistorySweep {
  /** Whether this replica has the rights to sweep there; undefined when the API server does not say. */
  isPossible(namespace: string): Promise<boolean | undefined>;
  stop(): void;
}

export const KEEP_HISTORY_MS = 3_600_000;
/** How often it looks into the cache for a LockedCronJob that is back, ms. */
export const LOOK_MS = 300_000;
const LOW = { priority: "low" } as const;

/** @param adopt this History of a living LockedCronJob lacks an owner */
export function startHistorySweep(
  o: SweepOptions,
  owners: Owners,
  adopt: (key: Key) => void,
): HistorySweep {
  const rights = new Map<string, Promise<boolean | undefined>>();
  /** The resourceVersion of each History that had no LockedCronJob at the last round, and has had none since. */
  let suspects = new Map<Key, string>();
  let looks = 0;
  let isStopped = false;
  let cancel = o.timers.after(LOOK_MS, () => void look());

  function isPossible(namespace: string): Promise<boolean | undefined> {
    const scope = o.watchNamespaces.length === 0 ? "" : namespace;
    const answer = rights.get(scope) ?? maySweep(o, scope).catch(() => void rights.delete(scope));
    rights.set(scope, answer);
    return answer;
  }

  async function sweep(namespace: string, before: ReadonlyMap<Key, string>): Promise<void> {
    if ((await isPossible(namespace)) !== true) return;
    const where = { namespace: namespace || undefined, metadataOnly: true, ...LOW };
    for (const { metadata } of (await o.client.list(resources.histories, where)).items) {
      if (isStopped) return;
      const key = keyOf(metadata.namespace, metadata.name);
      const owner = owners.cached(key)?.metadata.uid;
      const ownsItself = isOwnedBy(metadata, metadata.uid);
      if (owner !== undefined && !(ownsItself && isOwnedBy(metadata, owner))) adopt(key);
      // Without that reference it comes from a backup, and its LockedCronJob may follow.
      if (owner !== undefined || !ownsItself) continue;
      if (keepsHistory(remainsIn(metadata), o.correctedClock.now())) continue;
      suspects.set(key, metadata.resourceVersion);
      if (before.get(key) === metadata.resourceVersion) await remove(o, owners, key, metadata);
    }
  }

  async function look(): Promise<void> {
    for (const key of suspects.keys()) if (owners.cached(key) !== undefined) suspects.delete(key);
    if (looks++ % (KEEP_HISTORY_MS / LOOK_MS) === 0) {
      const before = suspects;
      suspects = new Map();
      rights.clear();
      for (const scope of scopesOf(o.watchNamespaces)) {
        const namespace = scope ?? "";
        await sweep(namespace, before).catch((error: unknown) =>
          o.hooks.historyFailed(keyOf(namespace || "*", "*"), error),
        );
      }
    }
    if (!isStopped) cancel = o.timers.after(LOOK_MS, () => void look());
  }

  return {
    isPossible,
    stop() {
      isStopped = true;
      cancel();
    },
  };
}

export async function maySweep({ client }: SweepOptions, namespace: string): Promise<boolean> {
  const what = { namespace, group: GROUP, resource: resources.histories.plural };
  const verbs = ["list", "delete"].map((verb) => isAllowed(client, { ...what, verb }));
  return (await Promise.all(verbs)).every(Boolean);
}

async function remove(
  { client, hooks }: SweepOptions,
  owners: Owners,
  key: Key,
  { uid, resourceVersion }: ObjectMeta,
): Promise<void> {
  try {
    // A Ledger is still there after `kubectl delete --cascade=orphan`. That person wants to keep the records.
    const ledger = await undefinedIfGone(client.get(resources.ledgers, splitKey(key), LOW));
    if (ledger !== undefined || (await owners.read(key)) !== undefined) return;
    const preconditions = { uid, resourceVersion };
    await client.delete(resources.histories, splitKey(key), { preconditions, ...LOW });
  } catch (error) {
    if (!hasReason(error, "NotFound", "Conflict")) hooks.historyFailed(key, error);
  }
}

/** Keeps deploys from failing on what people have written (domain/requests/managers.ts). */
import { splitKey, type Key } from "../../api/names.ts";
import { deploysOf } from "../../domain/requests/deploys.ts";
import { disownPatch } from "../../domain/requests/managers.ts";
import { rankOf } from "../../domain/replicas/election.ts";
import { hasReason, resources } from "../../kube/index.ts";
import type { Context } from "../context/context.ts";
import type { SharedOptions } from "../context/options.ts";
import { createReports } from "../queue/reports.ts";
import { done, type Outcome } from "../queue/workqueue.ts";
import { largeSizeOf } from "../caches/size.ts";

/** How long a replica waits for each rank before it, ms. */
const STAND_BY_MS = 2_000;

/** After a conflict, the watch brings the newer version. A missing right or a policy refuses each further try. */
const FINAL = ["NotFound", "Conflict", "Forbidden", "Invalid", "BadRequest"] as const;

export interface Deploys {
  /** The LockedCronJob is new, different or gone. */
  ownerChanged(key: Key): void;
  stop(graceMs: number): Promise<unknown>;
}

/** @param busy runs are due and have to start first */
export function createDeploys(
  o: Pick<SharedOptions, "client" | "correctedClock" | "timers" | "random" | "hooks">,
  c: Pick<Context, "owners" | "members" | "replica">,
  busy: (namespace: string) => boolean,
): Deploys {
  async function release(key: Key): Promise<Outcome> {
    if (!deploysOf(c.owners.cached(key)).hasFieldsToDisown) return done();
    try {
      // The cache has no managedFields.
      const body = disownPatch(await o.client.get(resources.lockedCronJobs, splitKey(key)));
      if (body === undefined) return done();
      const how = { priority: "low", metadataOnly: true } as const;
      await o.client.patch(resources.lockedCronJobs, splitKey(key), { type: "merge", body }, how);
    } catch (error) {
      if (!hasReason(error, ...FINAL)) throw error;
    }
    return done();
  }

  const queue = createReports(o, {
    busy,
    largeSizeOf: (key) => largeSizeOf(c.owners.cached(key)),
    reconcile: release,
    failed: (key, error) => o.hooks.statusFailed(key, error),
  });

  function ownerChanged(key: Key): void {
    const owner = c.owners.cached(key);
    if (owner === undefined || !deploysOf(owner).hasFieldsToDisown) return;
    const rank = rankOf(c.replica, c.members.live(owner.metadata.namespace), key);
    queue.addAfter(key, rank * STAND_BY_MS);
  }

  return { ownerChanged, stop: (graceMs) => queue.drain(graceMs) };
}

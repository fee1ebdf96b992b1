/** A new process looks for a gap in the cluster's records before it writes anything, and records it (docs/design/extensions.md#gaps). */
import {
  COMPONENT_LABEL,
  GAP_LEASE,
  keyOf,
  PAUSE_LEASE,
  RESTORE_COMPONENT,
  type Key,
} from "../../api/names.ts";
import type { Lease } from "../../api/types.ts";
import { repeat } from "../../base/repeat.ts";
import { gapSign, heedsGaps, type GapSign } from "../../domain/restore/gap.ts";
import { hasReason, resources, undefinedIfGone } from "../../kube/index.ts";
import { isNewer } from "../caches/latest.ts";
import type { Watches } from "../caches/watches.ts";
import type { SharedOptions } from "../context/options.ts";
import { AWAIT_REDIS_MS } from "../marks/book.ts";
import type { Memory } from "../marks/memory.ts";
import { microTime } from "../membership/lease.ts";

type GapOptions = Pick<
  SharedOptions,
  "client" | "correctedClock" | "timers" | "namespace" | "membershipLeaseSeconds" | "hooks"
>;

interface GapParts {
  memory: Pick<Memory, "hasLookedForGap">;
  watches(): Pick<Watches, "synced" | "owners" | "knows">;
  hasCheckpoint(): Promise<boolean>;
}

export interface GapSearch {
  /** @param leases the store of the watch, which goes on changing */
  observeAll(leases: ReadonlyMap<Key, Lease>, version: string): void;
  /**
   * Resolves when no sign is left, a checkpoint has survived, or no job heeds gaps.
   * ORDER: before this process renews its Lease or writes a checkpoint. Both would pass for survivors, with the next
   * replica and after a crash.
   */
  over: Promise<void>;
  stop(): void;
}

const LOOK_MS = 1_000;

export function createGapSearch(o: GapOptions, parts: GapParts): GapSearch {
  const { memory } = parts;
  const key = { namespace: o.namespace, name: GAP_LEASE };
  /** A replica that has survived renews its Lease meanwhile, which ends the sign. */
  const waitMs = Math.max(AWAIT_REDIS_MS, o.membershipLeaseSeconds * 1000);
  const over = Promise.withResolvers<void>();
  let seen = { leases: new Map() as ReadonlyMap<Key, Lease>, version: "" };
  let stopLooks: (() => void) | undefined;
  let isOver = false;

  function stop(): void {
    isOver = true;
    stopLooks?.();
  }

  function end(): void {
    memory.hasLookedForGap = true;
    stop();
    over.resolve();
  }

  function signNow(): GapSign | undefined {
    const last = newestOf(seen.leases.values());
    return last && gapSign(last, seen.version, o.correctedClock.now());
  }

  const recorded = (): Lease | undefined => seen.leases.get(keyOf(key.namespace, key.name));

  /** ORDER: the checkpoint first. Another replica may have written it after its record of the gap, which our watch lacks so far. */
  async function hasSurvivor(): Promise<boolean> {
    if (!(await parts.hasCheckpoint())) return false;
    const live = await undefinedIfGone(o.client.get(resources.leases, key));
    return live?.metadata.resourceVersion === recorded()?.metadata.resourceVersion;
  }

  /** The search goes on after the record. It ends when the watch has brought that Lease, so the first decision knows of it. */
  async function look(recordAt: number): Promise<void> {
    if (!mayAffectJobs(parts.watches()) || (await hasSurvivor())) return end();
    const sign = signNow();
    if (sign === undefined) return end();
    if (isOver || o.correctedClock.monotonic() < recordAt) return;
    const old = recorded();
    const write = old === undefined ? o.client.create : o.client.update;
    await write(resources.leases, gapLease(o.namespace, old, o.correctedClock.now()));
    o.hooks.gapFound?.(sign);
  }

  function failed(error: unknown): void {
    if (hasReason(error, "AlreadyExists", "Conflict")) return;
    o.hooks.membershipTrouble("cannot record a gap in the cluster, and so starts no run", error);
  }

  async function search(): Promise<void> {
    const recordAt = o.correctedClock.monotonic() + waitMs;
    await parts.watches().synced();
    stopLooks = repeat(o.timers, LOOK_MS, async () => {
      if (!isOver) await look(recordAt).catch(failed);
    });
    if (isOver) stopLooks();
  }

  // This process has lived through the restore, and remembers what has run.
  if (memory.hasLookedForGap) end();
  return {
    over: over.promise,
    stop,
    observeAll(leases, version) {
      const isFirst = seen.version === "";
      seen = { leases, version };
      if (!isFirst || isOver) return;
      if (signNow() === undefined) end();
      else void search();
    },
  };
}

/** A takeover whose CronJob is still being read may turn out to need every run. */
function mayAffectJobs({ owners, knows }: Pick<Watches, "owners" | "knows">): boolean {
  return [...owners.keys()].some((key) => {
    const owner = owners.cached(key);
    return !knows(key) || (owner !== undefined && heedsGaps(owner));
  });
}

/** A person may pause the cluster right after a restore. That tells nothing of the time before. */
function newestOf(leases: Iterable<Lease>): Lease | undefined {
  let newest: Lease | undefined;
  for (const lease of leases) {
    const { name, resourceVersion } = lease.metadata;
    if (name !== PAUSE_LEASE && isNewer(resourceVersion, newest?.metadata.resourceVersion ?? ""))
      newest = lease;
  }
  return newest;
}

function gapLease(namespace: string, old: Lease | undefined, now: number): Lease {
  const labels = { [COMPONENT_LABEL]: RESTORE_COMPONENT };
  const metadata = { ...old?.metadata, namespace, name: GAP_LEASE, labels };
  return {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: metadata as Lease["metadata"],
    spec: { renewTime: microTime(now) },
  };
}

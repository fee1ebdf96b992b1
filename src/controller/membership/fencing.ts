/**
 * Finds out whether a silent process is dead, and fences it if it may be: takes its membership Lease away, without which it
 * sends nothing. A pod that is gone, or a long silence, is only the reason to do so. A pod that was deleted by force may still
 * run, and a silent process may be paused and continue later.
 */
import { processOf } from "../../domain/replicas/replica.ts";
import { hasReason, resources, undefinedIfGone } from "../../kube/index.ts";
import { fenceOf, leaseFor, memberLeaseName, replicaOf } from "./lease.ts";
import type { OwnLeaseOptions } from "./own-lease.ts";
import type { Member, Roster } from "./roster.ts";

type FencingOptions = Pick<
  OwnLeaseOptions,
  "client" | "localClock" | "namespace" | "process" | "leaseSeconds" | "onTrouble"
>;

/** How often a silent process is looked into, ms. */
const LOOK_MS = 10_000;
/**
 * A process that was silent for so long is fenced even if its pod seems to run, ms. By then the kernel has given up what a
 * paused process left in an open socket (tcp_retries2: 924.6 s with the defaults of Linux, less REQUEST_BOUND_MS).
 */
const LONG_SILENCE_MS = 900_000;

export interface Fencing {
  /** Called again and again while a run depends on the process. It looks only now and then. */
  suspect(process: string): void;
  /** The process is alive, or proven dead. */
  clear(process: string): void;
}

export function createFencing(o: FencingOptions, roster: Roster): Fencing {
  const { localClock } = o;
  /** Since when, and when they were last looked into, monotonic, ms. */
  const suspects = new Map<string, { since: number; lookedAt: number }>();

  /**
   * ORDER: the Lease as it is now. Our copy may be older than the ledger that names the process, and show the process before
   * it. That does not prove this one dead, because a process holds its Lease before any ledger names it.
   */
  async function lookInto(process: string): Promise<void> {
    const key = { namespace: o.namespace, name: memberLeaseName(replicaOf(process)) };
    const lease = await undefinedIfGone(o.client.get(resources.leases, key));
    if (lease !== undefined) roster.note(lease);
    const holder = lease === undefined ? undefined : processOf(lease);
    if (holder !== undefined && holder !== process) {
      roster.proveDead(process);
      return;
    }
    const member = roster.get(key.name);
    if (holder !== undefined && member !== undefined && roster.isAlive(member)) return;
    if (!isSilentForLong(process, member) && !(await isPodOver(process, member?.podName))) return;
    const fence = {
      leaseSeconds: o.leaseSeconds,
      process: fenceOf(process, o.process),
      podName: member?.podName,
      watchNamespaces: [],
    };
    const body = leaseFor(fence, o.namespace, localClock.now(), lease);
    // By compare-and-set: if the process renews its Lease meanwhile, it lives.
    roster.note(
      await (lease === undefined
        ? o.client.create(resources.leases, body)
        : o.client.update(resources.leases, body)),
    );
    roster.proveDead(process);
  }

  function isSilentForLong(process: string, member: Member | undefined): boolean {
    const known = member?.process === process && !member.deleted;
    const since = known ? member.changedAt : (suspects.get(process)?.since ?? Infinity);
    return localClock.monotonic() - since >= LONG_SILENCE_MS;
  }

  async function isPodOver(process: string, name: string | undefined): Promise<boolean> {
    if (name === undefined) return false;
    const key = { namespace: o.namespace, name };
    const pod = await undefinedIfGone(o.client.get(resources.pods, key));
    if (pod === undefined || pod.metadata.uid !== replicaOf(process)) return true;
    // All its containers have ended, and none starts again: an evicted pod stays like this for days.
    const { phase } = (pod as { status?: { phase?: string } }).status ?? {};
    return phase === "Failed" || phase === "Succeeded";
  }

  return {
    clear: (process) => void suspects.delete(process),
    suspect(process) {
      const now = localClock.monotonic();
      const known = suspects.get(process) ?? { since: now, lookedAt: -Infinity };
      if (now - known.lookedAt < LOOK_MS) return;
      suspects.set(process, { ...known, lookedAt: now });
      // After a failure the next call tries again. Until then the attempts of the process stay open.
      void lookInto(process).catch((error: unknown) => {
        if (hasReason(error, "Conflict", "AlreadyExists")) return;
        o.onTrouble(`cannot find out whether ${process} is dead`, error);
      });
    },
  };
}

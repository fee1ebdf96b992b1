/**
 * What this replica knows of the others, from their membership Leases. Whether one is alive depends on the time since its
 * Lease last changed, by our own clock. Clocks of two machines are never compared.
 */
import type { Lease } from "../../api/types.ts";
import type { Clock } from "../../base/clock.ts";
import { hasOlderFormat } from "../../domain/replicas/format.ts";
import { isFence, namespacesOf, podOf, processOf, runsIn } from "../../domain/replicas/replica.ts";
import { isNewer } from "../caches/latest.ts";
import { memberLeaseName, replicaOf } from "./lease.ts";

export interface Member {
  replica: string;
  process: string;
  podName: string | undefined;
  /** The namespaces whose LockedCronJobs it runs; none: all. */
  namespaces: readonly string[];
  hasOlderFormat: boolean;
  renewTime: string;
  /** Monotonic time of the last change of renewTime, ms. */
  changedAt: number;
  durationMs: number;
  version: { uid: string; resourceVersion: string };
  /** The Lease was deleted. What it said is kept. */
  deleted: boolean;
}

export interface Roster {
  /** Learns from a Lease. It proves the death of the process that it named before. */
  note(lease: Lease): void;
  noteDeleted(lease: Lease): void;
  get(leaseName: string): Member | undefined;
  all(): Iterable<[leaseName: string, member: Member]>;
  isAlive(member: Member): boolean;
  /** See Members. */
  live(namespace?: string): string[];
  proveDead(process: string): void;
  /** For how long the process has been proven dead, ms. */
  deadForMs(process: string): number | undefined;
  forget(leaseName: string): void;
}

const isAlive = ({ deleted, process, changedAt, durationMs }: Member, now: number): boolean =>
  !deleted && !isFence(process) && now - changedAt < durationMs;

/** This replica, and the others that are alive. Each event of a watch asks for them, so it reads the clock once and makes one list. */
function liveIn(
  members: ReadonlyMap<string, Member>,
  o: { localClock: Pick<Clock, "monotonic">; replica: string },
  namespace: string | undefined,
): string[] {
  const now = o.localClock.monotonic();
  const live = [o.replica];
  for (const member of members.values()) {
    if (member.replica === o.replica || !isAlive(member, now)) continue;
    if (namespace === undefined || runsIn(member.namespaces, namespace)) live.push(member.replica);
  }
  return live;
}

export function createRoster(o: {
  localClock: Pick<Clock, "monotonic">;
  replica: string;
  process: string;
  leaseSeconds: number;
  onChange(): void;
}): Roster {
  /** By the name of the Lease. */
  const members = new Map<string, Member>();
  /** Processes that are proven dead, and since when this replica knows, monotonic, ms. */
  const deadSince = new Map<string, number>();

  function proveDead(process: string): void {
    if (process === o.process || deadSince.has(process)) return;
    deadSince.set(process, o.localClock.monotonic());
    o.onChange();
  }

  return {
    proveDead,
    isAlive: (member) => isAlive(member, o.localClock.monotonic()),
    get: (name) => members.get(name),
    all: () => members,
    live: (namespace) => liveIn(members, o, namespace),
    deadForMs(process) {
      const since = deadSince.get(process);
      return since === undefined ? undefined : o.localClock.monotonic() - since;
    },
    note(lease) {
      const process = processOf(lease);
      const { name, uid, resourceVersion } = lease.metadata;
      // It belongs to another replica, or was edited by hand: it says nothing about the replica that it is named after.
      if (process === undefined || name !== memberLeaseName(replicaOf(process))) return;
      const old = members.get(name);
      // ORDER: a late report of a watch is not news. It would prove the death of the process that has come since.
      if (old !== undefined && isNewer(old.version.resourceVersion, resourceVersion)) return;
      const renewTime = lease.spec?.renewTime ?? "";
      const replaced = old !== undefined && old.process !== process;
      if (replaced) proveDead(old.process);
      const renewed = old === undefined || replaced || old.renewTime !== renewTime;
      members.set(name, {
        replica: replicaOf(process),
        process,
        podName: podOf(lease) ?? old?.podName,
        namespaces: namespacesOf(lease),
        hasOlderFormat: hasOlderFormat(lease),
        renewTime,
        changedAt: renewed ? o.localClock.monotonic() : old.changedAt,
        durationMs: (lease.spec?.leaseDurationSeconds ?? o.leaseSeconds) * 1000,
        version: { uid, resourceVersion },
        deleted: false,
      });
      if (old === undefined || old.deleted || replaced) o.onChange();
    },
    noteDeleted({ metadata: { name, uid } }) {
      const member = members.get(name);
      if (member?.version.uid === uid) members.set(name, { ...member, deleted: true });
      o.onChange();
    },
    forget(name) {
      const replica = members.get(name)?.replica;
      members.delete(name);
      for (const process of deadSince.keys()) {
        if (replicaOf(process) === replica) deadSince.delete(process);
      }
    },
  };
}

/**
 * Which replicas are alive, and which processes are proven dead. Each replica has one Lease, which its process renews.
 *
 * A process is proven dead when its Lease names another one. A newer process of the same replica has taken the Lease, or a
 * replica has fenced the process (fencing.ts). And no process sends without having held its Lease a moment ago (own-lease.ts).
 */
import { splitKey, type Key } from "../../api/names.ts";
import type { Lease } from "../../api/types.ts";
import { rankOf } from "../../domain/replicas/election.ts";
import { NO_NAMESPACE } from "../../domain/replicas/format.ts";
import { processOf } from "../../domain/replicas/replica.ts";
import { hasReason, resources } from "../../kube/index.ts";
import type { Members } from "../ports/interfaces.ts";
import { REQUEST_BOUND_MS } from "../../domain/replicas/request-bound.ts";
import { createFencing } from "./fencing.ts";
import { memberLeaseName, replicaOf } from "./lease.ts";
import { createOwnLease, type OwnLeaseOptions } from "./own-lease.ts";
import { createRoster, type Roster } from "./roster.ts";

export interface MembershipOptions extends OwnLeaseOptions {
  /** Default REQUEST_BOUND_MS; shorter only in tests. */
  requestBoundMs?: number | undefined;
  onChange(): void;
  /** A ledger has an open attempt of this replica. */
  owes(replica: string): boolean;
}

export interface Membership extends Members, AsyncDisposable {
  /**
   * How many replicas go before this one for a key. A replica that could not renew its Lease goes last: it could not use an
   * election that it wins. So does one that waits.
   */
  rank(key: Key): number;
  /** How many replicas are alive; 0 when this one could not renew its Lease. */
  count(): number;
  /** There is a Lease of a replica with an older ledger format, which may be alive or not. */
  knowsOlderFormat(): boolean;
  /** While it waits (rollout.ts), its renewals tell the others that it runs no LockedCronJobs. */
  setWaiting(isWaiting: boolean): void;
  /** Rejects if the Lease cannot be renewed now. */
  renew(): Promise<void>;
  observe(lease: Lease): void;
  observeDeleted(lease: Lease): void;
  /** Starts to renew; resolves after the first try, even if that failed. */
  start(): Promise<void>;
  /** Deletes the Lease, so that the others need not wait until it expires. */
  resign(): Promise<void>;
}

/** How long the Leases of replicas that are gone are kept, ms; longer than GONE_FOR_GOOD_MS. */
const COLLECT_MS = 3_600_000;

export function createMembership(options: MembershipOptions): Membership {
  const requestBoundMs = options.requestBoundMs ?? REQUEST_BOUND_MS;
  /** A hash, and each look at a key needs it. */
  const ownName = memberLeaseName(options.replica);
  const roster = createRoster(options);
  const fencing = createFencing(options, roster);
  let isWaiting = false;
  const own = createOwnLease(options, {
    namespaces: () => (isWaiting ? NO_NAMESPACE : options.watchNamespaces),
    onRenewed(lease) {
      roster.note(lease);
      void collect(options, roster);
    },
  });

  function stateOf(process: string): ReturnType<Members["stateOf"]> {
    if (process === options.process) return "alive";
    const replica = replicaOf(process);
    // ORDER: only once the Lease is ours. Until then the process may run beside us, if two have the same name.
    if (replica === options.replica && own.held()) roster.proveDead(process);
    const deadForMs = roster.deadForMs(process);
    if (deadForMs !== undefined) {
      fencing.clear(process);
      return deadForMs > requestBoundMs ? "past" : "dead";
    }
    if (replica === options.replica) return "silent";
    const member = roster.get(memberLeaseName(replica));
    if (member?.process === process && roster.isAlive(member)) {
      fencing.clear(process);
      return "alive";
    }
    fencing.suspect(process);
    return "silent";
  }

  function isConnected(): boolean {
    const member = roster.get(ownName);
    return member?.process === options.process && roster.isAlive(member);
  }

  return {
    live: roster.live,
    count: () => (isConnected() ? roster.live().length : 0),
    stateOf,
    confirm: own.confirm,
    start: own.start,
    renew: own.renew,
    setWaiting: (next) => void (isWaiting = next),
    knowsOlderFormat: () => [...roster.all()].some(([, one]) => one.hasOlderFormat && !one.deleted),
    rank(key) {
      const live = roster.live(splitKey(key).namespace);
      return isConnected() && !isWaiting ? rankOf(options.replica, live, key) : live.length;
    },
    observe(lease) {
      const isOwn = lease.metadata.name === ownName;
      if (isOwn) own.observe(lease);
      if (!isOwn || processOf(lease) === options.process) roster.note(lease);
    },
    observeDeleted(lease) {
      if (lease.metadata.name === ownName) own.observeDeleted(lease);
      roster.noteDeleted(lease);
    },
    resign: own.resign,
    [Symbol.asyncDispose]: own[Symbol.asyncDispose],
  };
}

/** Deletes the Leases of replicas that are gone, when no ledger depends on them. */
async function collect(options: MembershipOptions, roster: Roster): Promise<void> {
  const now = options.localClock.monotonic();
  for (const [name, { replica, changedAt, version, deleted }] of roster.all()) {
    if (replica === options.replica || now - changedAt < COLLECT_MS || options.owes(replica))
      continue;
    if (!deleted && rankOf(options.replica, roster.live(), name) > 0) continue;
    const key = { namespace: options.namespace, name };
    try {
      if (!deleted) await options.client.delete(resources.leases, key, { preconditions: version });
    } catch (error) {
      // The replica renewed it after all, or the API server is away: the next round looks again.
      if (!hasReason(error, "NotFound")) continue;
    }
    roster.forget(name);
  }
}

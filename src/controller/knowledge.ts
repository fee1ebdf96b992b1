/** What one replica knows: ledgers, Jobs, mutexes, the other replicas, and the watches that keep all of it up to date. */
import { PAUSE_LEASE, RESTORE_LEASE, type Key } from "../api/names.ts";
import { EventReason } from "../api/reasons.ts";
import type { Lease } from "../api/types.ts";
import { withClaims, type Ledger, type Run } from "../domain/ledger.ts";
import { pauseOf, type Suspension } from "../domain/suspension.ts";
import { rfc3339 } from "../domain/text.ts";
import { createCaches, type Caches, type Listener } from "./caches.ts";
import { calendarUsers } from "./calendar-users.ts";
import { createCalendars, type Calendars } from "./calendars.ts";
import { correctedClock } from "./corrected-clock.ts";
import { tell, type MutexBook } from "./context.ts";
import { createLedgerStore, type LedgerStore } from "./ledger/store.ts";
import { createMarkBook, type MarkBook } from "./marks/book.ts";
import type { Memory } from "./marks/memory.ts";
import { createMarkSweep, type MarkSweep } from "./marks/sweep.ts";
import { replicaOf } from "./membership/lease.ts";
import { createMembership, type Membership } from "./membership/membership.ts";
import { createMutexBook } from "./mutexes/holders.ts";
import { createMutexStore } from "./mutexes/store.ts";
import { createMutexSweep, type MutexSweep } from "./mutexes/sweep.ts";
import { createWaiters, type Waiters } from "./mutexes/waiters.ts";
import type { ControllerOptions } from "./options.ts";
import { createJobStore, type JobStore } from "./runs/jobs.ts";

export interface Knowledge {
  ledgers: LedgerStore;
  jobs: JobStore;
  members: Membership;
  mutexes: MutexBook;
  mutexSweep: MutexSweep;
  marks: MarkBook;
  markSweep: MarkSweep;
  calendars: Calendars;
  caches: Caches;
  /** Set while an administrator has paused the whole cluster. */
  clusterPause(): Suspension | undefined;
  /** When an administrator has last declared a restore, ms. */
  declaredAt(): number | undefined;
  /** Leaves the marks of all that the caches have to the memory. */
  remember(): void;
}

export function createKnowledge(
  o: ControllerOptions & { memory: Memory; onRewound(): void },
  on: {
    /** Something about this key is new. */
    changed(key: Key): void;
    jobChanged(key: Key): void;
    ownerChanged(key: Key): void;
    ledgerDeleted(key: Key, last: Ledger): void;
    clusterPaused(): void;
  },
): Knowledge {
  const { hooks } = o;
  const waiters: Waiters = createWaiters(
    () => ({
      ledgers,
      records,
      mutexes,
      owners: caches.owners,
      sharedMutexNamespaces: o.sharedMutexNamespaces,
    }),
    on.changed,
  );
  const clock = correctedClock(o);
  const marks = createMarkBook({
    ...o,
    clock,
    last: (key) => ledgers.last(key),
    onIgnored(key, time) {
      const message = `Its mark in Redis has the time ${rfc3339(time)}, which lies in the future. The operator ignores and replaces it. Check the clocks`;
      tell(o, { owner: caches.owners.cached(key) }, "Warning", EventReason.MarkIgnored, message);
    },
  });
  const ledgers: LedgerStore = createLedgerStore({
    ...o,
    marks,
    onChange(key) {
      on.changed(key);
      waiters.ledgerChanged(key);
    },
    onDeleted: on.ledgerDeleted,
  });
  const jobs = createJobStore({ ...o, onChange: on.jobChanged });
  const members = createMembership({
    ...o,
    leaseSeconds: o.membershipLeaseSeconds,
    health: () => ({
      redis: o.lockBackend().nodes ?? [],
      clockSkewSeconds: Math.round(o.clockSkewMs() / 1000),
    }),
    onHealth: hooks.membershipHealth,
    onTrouble: hooks.membershipTrouble,
    onSuperseded: hooks.superseded,
    owes: (replica) => withAttemptsOf(ledgers, (by) => replicaOf(by) === replica).length > 0,
    onChange() {
      for (const [key] of ledgers.inUse()) on.changed(key);
    },
  });
  const records = createMutexStore({ ...o, onChange: waiters.mutexChanged });
  const mutexes = createMutexBook({ ...o, records, ledgers, jobs });
  const mutexSweep = createMutexSweep({ ...o, records, mutexes, members });
  const markSweep = createMarkSweep({ ...o, marks, ledgers, records, onAhead: on.changed });
  const orders = createOrders(members, {
    ...on,
    restoreDeclared() {
      for (const key of caches.owners.keys()) on.changed(key);
    },
  });
  const calendars = createCalendars({ ...o, ...calendarUsers(o, () => caches, on) });
  const caches: Caches = createCaches({
    ...o,
    ownerChanged: on.ownerChanged,
    jobs,
    ledgers,
    mutexes: records,
    leases: orders,
    calendars,
    podGone: on.changed,
    onHealth: hooks.watchHealth,
  });
  return {
    ledgers,
    jobs,
    members,
    mutexes,
    mutexSweep,
    marks,
    markSweep,
    calendars,
    caches,
    clusterPause: () => pauseOf(orders.pause(), clock.now()),
    declaredAt: orders.declaredAt,
    remember: () => marks.keep(ledgers, records),
  };
}

/** The Leases that administrators create beside those of the replicas. */
function createOrders(
  members: Listener<Lease>,
  on: { clusterPaused(): void; restoreDeclared(): void },
) {
  let pause: Lease | undefined;
  let declaredAt: number | undefined;
  return {
    pause: () => pause,
    declaredAt: () => declaredAt,
    observe(lease: Lease): void {
      const { name, creationTimestamp } = lease.metadata;
      if (name === PAUSE_LEASE) {
        pause = lease;
        on.clusterPaused();
      } else if (name === RESTORE_LEASE) {
        declaredAt = Date.parse(creationTimestamp);
        on.restoreDeclared();
      } else members.observe(lease);
    },
    observeDeleted(lease: Lease): void {
      const { name } = lease.metadata;
      if (name === PAUSE_LEASE) pause = undefined;
      else if (name === RESTORE_LEASE) declaredAt = undefined;
      else members.observeDeleted(lease);
    },
  };
}

/** Keys with an open attempt of a process for which this holds. */
export function withAttemptsOf(
  ledgers: Pick<LedgerStore, "inUse">,
  isMeant: (process: string) => boolean,
): Key[] {
  const isOpen = ({ attempts }: Run): boolean => attempts.some((a) => !a.settled && isMeant(a.by));
  return Array.from(ledgers.inUse()).flatMap(([key, ledger]) =>
    withClaims(ledger).some(isOpen) ? [key] : [],
  );
}

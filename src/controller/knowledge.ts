/** What one replica knows: ledgers, Jobs, mutexes, the other replicas, and the watches that keep all of it up to date. */
import { PAUSE_LEASE, type Key } from "../api/names.ts";
import type { Lease } from "../api/types.ts";
import { withClaims, type Ledger, type Run } from "../domain/ledger.ts";
import { pauseOf, type Suspension } from "../domain/suspension.ts";
import { createCaches, type Caches } from "./caches.ts";
import { calendarUsers } from "./calendar-users.ts";
import { createCalendars, type Calendars } from "./calendars.ts";
import { correctedClock } from "./corrected-clock.ts";
import type { MutexBook } from "./context.ts";
import { createLedgerStore, type LedgerStore } from "./ledger/store.ts";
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
  calendars: Calendars;
  caches: Caches;
  /** Set while an administrator has paused the whole cluster. */
  clusterPause(): Suspension | undefined;
}

export function createKnowledge(
  o: ControllerOptions,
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
  const ledgers = createLedgerStore({
    ...o,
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
  let pauseLease: Lease | undefined;
  const calendars = createCalendars({ ...o, ...calendarUsers(o, () => caches, on) });
  const caches: Caches = createCaches({
    ...o,
    ownerChanged: on.ownerChanged,
    jobs,
    ledgers,
    mutexes: records,
    leases: {
      observe(lease) {
        if (lease.metadata.name !== PAUSE_LEASE) return members.observe(lease);
        pauseLease = lease;
        on.clusterPaused();
      },
      observeDeleted(lease) {
        if (lease.metadata.name === PAUSE_LEASE) pauseLease = undefined;
        else members.observeDeleted(lease);
      },
    },
    calendars,
    podGone: on.changed,
    onHealth: hooks.watchHealth,
  });
  const { now } = correctedClock(o);
  const clusterPause = () => pauseOf(pauseLease, now());
  return { ledgers, jobs, members, mutexes, mutexSweep, calendars, caches, clusterPause };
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

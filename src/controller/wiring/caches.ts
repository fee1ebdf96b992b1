/** What one replica knows: ledgers, Jobs, mutexes, the other replicas, and the watches that keep all of it up to date. */
import { splitKey, type Key } from "../../api/names.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { Run } from "../../domain/formats/run.ts";
import { anySlotOf } from "../../domain/ledger/slots.ts";
import { pauseOf, type Suspension } from "../../domain/suspend/suspension.ts";
import { createMutexStore, type MutexStore } from "../mutexes/store.ts";
import { calendarUsers, createCalendars, type Calendars } from "../caches/calendars.ts";
import { createNames, type NameCache } from "../caches/names.ts";
import type { ScheduleCache } from "../caches/schedules.ts";
import { createWatches, type Watches } from "../caches/watches.ts";
import type { MutexBook } from "../context/context.ts";
import type { JobState } from "../caches/job-state.ts";
import { createLedgerStore, type LedgerStore } from "../ledger/store.ts";
import { createMarkBook, recordMarkIgnored, type MarkBook } from "../marks/book.ts";
import { createMarkRefusals, type MarkRefusals } from "../marks/refusals.ts";
import { createMarkSweep, type MarkSweep } from "../marks/sweep.ts";
import { replicaOf } from "../membership/lease.ts";
import { createMembership, type Membership } from "../membership/membership.ts";
import { createOrders } from "../membership/orders.ts";
import { createMutexBook } from "../mutexes/holders.ts";
import { createMutexSweep, type MutexSweep } from "../mutexes/sweep.ts";
import { createWaiters, type Waiters } from "../mutexes/waiters.ts";
import type { SharedOptions } from "../context/options.ts";
import { createRelations, type RelationCache } from "../relations/index.ts";
import { createGapSearch, type GapSearch } from "../restore/gap.ts";
import { createJobStore, type JobStore } from "../jobs/jobs.ts";
import { createPodEnds, type PodEndStore } from "../jobs/pod-ends.ts";
import { createTakeovers, type Takeovers } from "../takeover/index.ts";
import type { InstanceOptions } from "./instance-options.ts";

export interface Caches {
  jobState: JobState;
  ledgers: LedgerStore;
  jobs: JobStore & { podEnds: PodEndStore };
  members: Membership;
  mutexes: MutexBook;
  mutexSweep: MutexSweep;
  marks: MarkBook;
  names: NameCache;
  markRefusals: MarkRefusals;
  markSweep: MarkSweep;
  calendars: Calendars;
  watches: Watches;
  takeovers: Takeovers;
  relations: RelationCache;
  /** Set while an administrator has paused the whole cluster. */
  clusterPause(): Suspension | undefined;
  /** When an administrator has last declared a restore, ms. */
  declaredAt(): number | undefined;
  /** When a replica has last found a gap, ms. */
  gapAt(): number | undefined;
  gapSearch: GapSearch;
}

interface CacheHooks {
  /** Something about this key is new. */
  changed(key: Key): void;
  /** See WatchRequest. */
  batchMs(): number;
  ownerChanged(key: Key): void;
  ledgerDeleted(key: Key, last: Ledger): void;
  clusterPaused(): void;
  restoreDeclared(): void;
}

export function createCaches(
  o: SharedOptions,
  own: InstanceOptions,
  { schedules, jobState }: { schedules: ScheduleCache; jobState: JobState },
  on: CacheHooks,
): Caches {
  const { correctedClock, timers } = o;
  const owners = (): Watches["owners"] => takeovers.watches.owners;
  const waiters = createWaiters(
    () => ({ ledgers, mutexes, now: correctedClock.now() }),
    timers,
    on.changed,
  );
  const { marks, markRefusals, ledgers } = ledgersOf(o, own, on, { owners, jobState }, (key) => {
    on.changed(key);
    [waiters, relations, takeovers].forEach((part) => part.ledgerChanged(key));
  });
  const relations = createRelations(
    o,
    { owners, ledgers, schedules },
    { changed: on.changed, slotsChanged: (name) => waiters.mutexChanged(anySlotOf(name)) },
  );
  const ownerChanged = (key: Key): void =>
    [relations, on].forEach((part) => part.ownerChanged(key));
  const jobs = jobsOf(o, (key) => {
    on.changed(key);
    takeovers.jobChanged(key);
  });
  const names = createNames({ owners, ledgers, marks, jobs });
  const { memory } = own;
  const hasCheckpoint = (): Promise<boolean> => marks.hasAny(ledgers.all());
  const gapSearch: GapSearch = createGapSearch(o, {
    memory,
    hasCheckpoint,
    watches: () => watches,
  });
  const members = membersOf(o, own, { ledgers, gapSearch }, on.changed);
  const { records, mutexes } = mutexPartsOf(o, own, { ledgers, jobs, relations }, waiters);
  const mutexSweep = createMutexSweep({ replica: o.replica, timers, records, mutexes, members });
  const stores = { memory, marks, ledgers, records };
  const markSweep = createMarkSweep({ timers, ...stores, onAhead: on.changed });
  const orders = createOrders(members, {
    clusterPaused: () => [on, takeovers].forEach((part) => part.clusterPaused()),
    restoreDeclared: on.restoreDeclared,
  });
  const clusterPause = (): Suspension | undefined => pauseOf(orders.pause(), correctedClock.now());
  const calendars = calendarsOf(o, owners, (key) =>
    [on.changed, relations.calendarChanged].forEach((tell) => tell(key)),
  );
  const unresolved = createWatches({
    ...watchOptionsOf(o, own),
    ownerChanged(key) {
      jobs.podEnds.watch(splitKey(key).namespace, synced);
      takeovers.ownerChanged(key);
      ownerChanged(key);
    },
    jobs,
    ledgers,
    mutexes: records,
    leases: orders,
    onAllLeases: gapSearch.observeAll,
    calendars,
    batchMs: on.batchMs,
  });
  // ORDER: pods come last. 30,000 of them, read beside their Jobs, would delay the start and add to the peak of its memory.
  const synced = unresolved.synced();
  const known = { ledgers, jobs, members, calendars, clusterPause };
  const takeovers: Takeovers = createTakeovers(o, unresolved, known, ownerChanged);
  const { watches } = takeovers;
  const kept = { jobState, mutexes, marks, names, markRefusals, takeovers, relations };
  const restores = { declaredAt: orders.declaredAt, gapAt: orders.gapAt, gapSearch };
  return { ...known, ...kept, ...restores, mutexSweep, markSweep, watches };
}

function jobsOf(o: SharedOptions, onChange: (key: Key) => void): Caches["jobs"] {
  const jobs = createJobStore({ client: o.client, onChange });
  return { ...jobs, podEnds: createPodEnds(o, jobs, onChange) };
}

function watchOptionsOf(o: SharedOptions, { onWatchHealth: onHealth, onRewound }: InstanceOptions) {
  const { client, localClock, timers, random, namespace, watchNamespaces, sharedMutexNamespaces } =
    o;
  const places = { namespace, watchNamespaces, sharedMutexNamespaces };
  return { client, localClock, timers, random, ...places, onHealth, onRewound };
}

/** The ledgers and their marks know each other. */
function ledgersOf(
  o: SharedOptions,
  own: InstanceOptions,
  on: CacheHooks,
  { owners, jobState }: { owners: () => Watches["owners"]; jobState: JobState },
  onChange: (key: Key) => void,
): Pick<Caches, "marks" | "markRefusals" | "ledgers"> {
  const markRefusals = createMarkRefusals({
    jobState,
    clock: o.correctedClock,
    changed: on.changed,
    writeAgain(key) {
      const record = ledgers.cached(key);
      if (record !== undefined) void marks.raise(key, record);
    },
  });
  const marks = createMarkBook({
    markStore: o.markStore,
    memory: own.memory,
    correctedClock: o.correctedClock,
    lockPrefix: o.lockPrefix,
    mayHaveTwin: o.mayHaveTwin === true,
    last: (key) => ledgers.last(key),
    onIgnored: (key, time) => recordMarkIgnored(o, owners().cached(key), time),
    onAnswer: markRefusals.note,
  });
  const ledgers: LedgerStore = createLedgerStore({
    client: o.client,
    correctedClock: o.correctedClock,
    marks,
    onChange,
    onDeleted: on.ledgerDeleted,
    onRewound: own.onRewound,
  });
  return { marks, markRefusals, ledgers };
}

function mutexPartsOf(
  o: SharedOptions,
  own: InstanceOptions,
  { ledgers, jobs, relations }: Pick<Caches, "ledgers" | "jobs" | "relations">,
  waiters: Pick<Waiters, "mutexChanged">,
): { records: MutexStore; mutexes: MutexBook } {
  const records = createMutexStore({
    client: o.client,
    correctedClock: o.correctedClock,
    sharedMutexNamespaces: o.sharedMutexNamespaces,
    tokens: own.memory.tokens,
    onChange: waiters.mutexChanged,
    onRewound: own.onRewound,
  });
  const { locks, lockPrefix } = o;
  const version = (): number => records.version() + ledgers.version() + relations.version();
  const parts = { records, ledgers, jobs, slotsOf: relations.slotsOf, version };
  return { records, mutexes: createMutexBook({ locks, lockPrefix, ...parts }) };
}

function membersOf(
  o: SharedOptions,
  own: InstanceOptions,
  { ledgers, gapSearch }: Pick<Caches, "ledgers" | "gapSearch">,
  changed: (key: Key) => void,
): Membership {
  return createMembership({
    client: o.client,
    localClock: o.localClock,
    timers: o.timers,
    namespace: o.namespace,
    watchNamespaces: o.watchNamespaces,
    replica: o.replica,
    podName: o.podName,
    process: own.process,
    leaseSeconds: o.membershipLeaseSeconds,
    requestBoundMs: o.requestBoundMs,
    mayWrite: gapSearch.over,
    health: () => ({
      redis: o.lockBackend().nodes ?? [],
      clockSkewSeconds: Math.round(o.correctedClock.skewMs() / 1000),
    }),
    onHealth: own.onMembershipHealth,
    onTrouble: o.hooks.membershipTrouble,
    onSuperseded: own.onSuperseded,
    onRewound: own.onRewound,
    owes: (replica) => withAttemptsOf(ledgers, (by) => replicaOf(by) === replica).length > 0,
    onChange() {
      for (const [key] of ledgers.inUse()) changed(key);
    },
  });
}

function calendarsOf(
  o: SharedOptions,
  owners: () => Watches["owners"],
  changed: (key: Key) => void,
): Calendars {
  const { namespace, localClock, timers, hooks } = o;
  const { onChange, onOutdated } = calendarUsers(o.events, owners, changed);
  return createCalendars({ namespace, localClock, timers, hooks, onChange, onOutdated });
}

/** Keys with an open attempt of a process for which this holds. */
export function withAttemptsOf(
  ledgers: Pick<LedgerStore, "inUse">,
  isMeant: (process: string) => boolean,
): Key[] {
  const isOpen = ({ attempts }: Run): boolean => attempts.some((a) => !a.settled && isMeant(a.by));
  return Array.from(ledgers.inUse()).flatMap(([key, ledger]) =>
    ledger.runs.some(isOpen) ? [key] : [],
  );
}

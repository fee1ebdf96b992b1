/** When each LockedCronJob is reconciled: at its scheduled times, and when a watch reports a change. */
import type { Key } from "../api/names.ts";
import { burstMs } from "../domain/replicas/election.ts";
import type { Ledger } from "../domain/ledger/ledger.ts";
import type { Context } from "./context.ts";
import { withTemplate } from "./caches/templates.ts";
import { createHistoryBook } from "./history/book.ts";
import type { Caches } from "./caches/caches.ts";
import { createElections } from "./locks/elections.ts";
import { createEarlyMarks, type EarlyMarks } from "./marks/early.ts";
import type { InstanceOptions, SharedOptions } from "./options.ts";
import { createAgenda, type Agenda } from "./queue/agenda.ts";
import { createBurst, type Burst } from "./queue/burst.ts";
import { createOnlooker, type Onlooker } from "./queue/onlooker.ts";
import { createSweeper, PRIORITY, type Sweeper } from "./queue/sweeper.ts";
import { again, createWorkQueue, done, type WorkQueue } from "./queue/workqueue.ts";
import { createReconciler, type Reconciler } from "./reconciler.ts";
import { createAttemptBook } from "./runs/attempts.ts";
import { createStandBy } from "./runs/standby.ts";
import type { ScheduleCache } from "./caches/schedules.ts";
import { createSetbacks, type Setbacks } from "./health/setbacks.ts";

/** How soon to look again at a key whose namespace has not been read yet, ms. */
const UNKNOWN_MS = 1_000;

export interface Scheduler {
  context: Context;
  sweeper: Sweeper;
  earlyMarks: EarlyMarks;
  burst: Burst;
  queue: WorkQueue;
  reconciler: Reconciler;
  setbacks: Setbacks;
  /** Runs are due and have to start first. */
  busy(): boolean;
  /** How much longer everything takes, because many runs were due at once, ms. */
  burstMs(): number;
  /** Looks at the key after `waitMs`, which the replicas that rank before this one have for it. */
  add(key: Key, priority: number, waitMs: number): void;
  ledgerChanged(key: Key, before: Ledger | undefined, ledger: Ledger): void;
  /** The replica stops. */
  close(): void;
}

interface SchedulerHooks {
  phase(): "starting" | "running" | "stopping";
  /** There is nothing more to do for this key now: its status may have changed. */
  settled(key: Key): void;
}

export function createScheduler(
  o: SharedOptions,
  { process }: Pick<InstanceOptions, "process">,
  caches: Caches,
  schedules: ScheduleCache,
  on: SchedulerHooks,
): Scheduler {
  const { localClock, correctedClock, timers, rankDelayMs } = o;
  const { watches, members, marks } = caches;
  const { rank } = members;
  const [agenda, chores] = [createAgenda(), createAgenda()];
  const burst = createBurst({ clock: localClock, timers, onOver: () => queue.resume() });
  const sweeper = sweeperOf(o, caches, { agenda, chores, burst, add });
  function add(key: Key, priority: number, waitMs = 0): void {
    if (waitMs === 0) queue.add(key, priority);
    else if (priority !== PRIORITY.watch || !onlooker.park(key, priority)) {
      queue.addAfter(key, waitMs, priority);
    }
  }
  const burstNowMs = (): number => burstMs(sweeper.dueAtOnce());
  const earlyMarks = createEarlyMarks({ localClock, correctedClock, timers, marks, rank });
  const elections = createElections({
    locks: o.locks,
    timers,
    random: o.random,
    marks: earlyMarks,
    leaseMs: () => o.electionLeaseMs + burstNowMs(),
    next: (count, passOver) =>
      queue
        .upcoming(count, PRIORITY.due)
        .filter((key) => !passOver(key) && watches.knows(key))
        .flatMap((key) => reconciler.candidate(key) ?? []),
  });
  const busy = (): boolean =>
    on.phase() === "starting" || burst.busy() || queue.waiting(PRIORITY.dueLater) > 0;
  const context = contextOf(o, caches, { process, elections, busy });
  const setbacks = createSetbacks(correctedClock);
  const standBy = createStandBy({
    process,
    correctedClock,
    members,
    takeOverAfterMs: o.takeOverAfterMs,
    burstMs: burstNowMs,
  });
  const onlooker = createOnlooker(o, context, standBy, {
    dueAtOnce: sweeper.dueAtOnce,
    release: (key, priority) => queue.add(key, priority),
  });
  const reconciler = createReconciler({
    context,
    schedules,
    standBy,
    setbacks,
    chores,
    agenda: both(agenda, earlyMarks),
    rankDelayMs,
    rank,
    dueAtOnce: sweeper.dueAtOnce,
    followUp: (key) => queue.add(key, PRIORITY.followUp),
    onServed: burst.served,
    onSettled: on.settled,
    stopping: () => on.phase() === "stopping",
  });
  const queue = queueOf(o, { watches, burst, onlooker, reconciler, phase: on.phase });
  const parts = { context, sweeper, earlyMarks, burst, queue, reconciler, setbacks };
  return {
    ...parts,
    busy,
    add,
    burstMs: burstNowMs,
    ledgerChanged: onlooker.ledgerChanged,
    close: () => [elections, burst, onlooker].forEach((part) => part.close()),
  };
}

function sweeperOf(
  o: SharedOptions,
  caches: Caches,
  parts: Pick<Scheduler, "burst" | "add"> & { agenda: Agenda; chores: Agenda },
): Sweeper {
  return createSweeper({
    localClock: o.localClock,
    correctedClock: o.correctedClock,
    timers: o.timers,
    rankDelayMs: o.rankDelayMs,
    agenda: parts.agenda,
    chores: parts.chores,
    rank: caches.members.rank,
    keys: caches.watches.owners.keys,
    paused: () => caches.clusterPause() !== undefined,
    onDue: parts.burst.arrived,
    add: parts.add,
  });
}

interface QueueParts
  extends Pick<Scheduler, "burst" | "reconciler">, Pick<SchedulerHooks, "phase"> {
  watches: Pick<Caches["watches"], "knows">;
  onlooker: Pick<Onlooker, "admits">;
}

function queueOf(
  o: SharedOptions,
  { watches, burst, onlooker, reconciler, phase }: QueueParts,
): WorkQueue {
  const queue = createWorkQueue({
    correctedClock: o.correctedClock,
    timers: o.timers,
    random: o.random,
    hooks: o.hooks.queue,
    concurrency: o.workers,
    // Before the caches are complete, and after the operator was told to stop, nothing starts.
    floor() {
      if (phase() !== "running") return Infinity;
      return burst.busy() ? PRIORITY.dueLater : -Infinity;
    },
    async reconcile(key, priority) {
      // Without its ledger and its Jobs, no decision is right.
      if (!watches.knows(key)) return again(o.correctedClock.now() + UNKNOWN_MS);
      if (!onlooker.admits(key, priority)) return done();
      if (priority !== PRIORITY.dueLater || !burst.isServed(key)) return reconciler.reconcile(key);
      // Another replica has decided its run, and everything else can wait.
      queue.add(key, PRIORITY.watch);
      return done();
    },
  });
  return queue;
}

type Moments = Pick<Agenda, "set" | "delete">;

const both = (...all: Moments[]): Moments => ({
  set: (key, at) => all.forEach((one) => one.set(key, at)),
  delete: (key) => all.forEach((one) => one.delete(key)),
});

function contextOf(
  o: SharedOptions,
  caches: Caches,
  { process, elections, busy }: Pick<Context, "process" | "elections"> & Pick<Scheduler, "busy">,
): Context {
  const { localClock, requestBoundMs } = o;
  const { watches, members } = caches;
  return {
    process,
    replica: o.replica,
    correctedClock: o.correctedClock,
    localClock,
    random: o.random,
    locks: o.locks,
    lockPrefix: o.lockPrefix,
    sharedMutexNamespaces: o.sharedMutexNamespaces,
    events: o.events,
    observe: o.observe,
    metrics: o.metrics,
    fleet: o.fleet,
    onStep: o.onStep ?? (() => Promise.resolve()),
    ledgers: caches.ledgers,
    jobs: caches.jobs,
    mutexes: caches.mutexes,
    calendars: caches.calendars,
    relations: caches.relations,
    marks: caches.marks,
    beforePost: caches.takeovers.beforePost,
    withTemplate: (owner) => withTemplate(o.client, owner),
    clusterPause: caches.clusterPause,
    declaredAt: caches.declaredAt,
    members,
    owners: watches.owners,
    hasPods: watches.hasPods,
    elections,
    history: createHistoryBook(o, watches.owners, busy),
    attempts: createAttemptBook({ process, clock: localClock, members, requestBoundMs }),
  };
}

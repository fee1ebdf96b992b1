/** When each LockedCronJob is reconciled: at its scheduled times, and when a watch reports a change. */
import type { Key } from "../../api/names.ts";
import { jobOf } from "../../domain/job/job.ts";
import { burstMs, newsStandByMs } from "../../domain/replicas/election.ts";
import { createPriorities, type Priorities } from "../caches/priorities.ts";
import type { Context } from "../context/context.ts";
import { withTemplate } from "../caches/templates.ts";
import { createHistoryBook } from "../history/book.ts";
import type { Caches } from "./caches.ts";
import { createElections } from "../locks/elections.ts";
import { createEarlyMarks, type EarlyMarks } from "../marks/early.ts";
import type { SharedOptions } from "../context/options.ts";
import { createAgenda } from "../queue/agenda.ts";
import { createSweeper, ownFirst, PRIORITY, type Sweeper } from "../queue/sweeper.ts";
import { again, createWorkQueue, type WorkQueue } from "../queue/workqueue.ts";
import { createReconciler, type Reconciler } from "../reconcile/reconciler.ts";
import { createAttemptBook } from "../runs/attempts.ts";
import { createStandBy } from "../runs/standby.ts";
import type { ScheduleCache } from "../caches/schedules.ts";
import { createSetbacks, type Setbacks } from "../health/setbacks.ts";
import { withExtensions } from "./extensions.ts";
import { createUserCheck } from "../runs/requester.ts";
import { largeSizeOf } from "../caches/size.ts";
import type { InstanceOptions } from "./instance-options.ts";

/** How soon to look again at a key whose namespace has not been read yet, ms. */
const UNKNOWN_MS = 1_000;

export interface Scheduler {
  context: Context;
  sweeper: Sweeper;
  earlyMarks: EarlyMarks;
  queue: WorkQueue;
  reconciler: Reconciler;
  setbacks: Setbacks;
  priorities: Priorities;
  /** Runs of this namespace are due and have to start first. Without one: the replica still starts, or waits. */
  busy(namespace?: string): boolean;
  /** How much longer everything takes, because many runs were due at once, ms. */
  burstMs(key: Key): number;
  /** A watch has news. The replica that ranks first for the key looks at once. The others look later, and once for all news until then. */
  changed(key: Key): void;
}

/** `waiting`: its caches are complete, and it leaves all jobs to replicas of an older ledger format. */
export type Phase = "starting" | "waiting" | "running" | "stopping";

interface SchedulerHooks {
  phase(): Phase;
  /** There is nothing more to do for this key now: its status may have changed. */
  settled(key: Key): void;
}

export function createScheduler(
  options: SharedOptions,
  { process }: Pick<InstanceOptions, "process">,
  caches: Caches,
  schedules: ScheduleCache,
  on: SchedulerHooks,
): Scheduler {
  const { localClock, correctedClock, timers, rankDelayMs } = options;
  const { watches, members, marks, jobState } = caches;
  const { rank } = members;
  const [agenda, chores] = [createAgenda(), createAgenda()];
  const paused = (): boolean => caches.clusterPause() !== undefined;
  const priorities = createPriorities(options, jobState, () => reorderAll(queue, caches));
  const sweeper = createSweeper(options, {
    agenda,
    chores,
    add,
    rank,
    keys: watches.owners.keys,
    paused,
    podPriorityOf: priorities.of,
  });
  function add(key: Key, priority: number, waitMs = 0): void {
    if (waitMs === 0) queue.add(key, priority);
    else queue.addAfter(key, waitMs, priority);
  }
  function changed(key: Key): void {
    const place = rank(key);
    const waitMs = newsStandByMs(place, sweeper.dueAtOnce(key), rankDelayMs);
    add(key, ownFirst(place, PRIORITY.watch), waitMs);
  }
  const burstNowMs = (key: Key): number => burstMs(sweeper.dueAtOnce(key));
  const earlyMarks = createEarlyMarks({ localClock, correctedClock, timers, marks, agenda, rank });
  const elections = createElections(options, earlyMarks);
  const busy = (namespace?: string): boolean =>
    on.phase() === "starting" ||
    on.phase() === "waiting" ||
    (namespace !== undefined && queue.hasWaiting(namespace, PRIORITY.dueLater));
  const context = contextOf(options, caches, { process, elections, busy });
  const setbacks = createSetbacks(correctedClock, jobState);
  const standBy = createStandBy({
    jobState,
    process,
    correctedClock,
    members,
    takeOverAfterMs: options.takeOverAfterMs,
    wroteAt: caches.ledgers.wroteAt,
    // A POST follows its claim at once, also in a burst.
    burstMs: (key, { runId }) => (jobOf(caches.jobs.cached(key), runId) ? burstNowMs(key) : 0),
  });
  const reconciler = createReconciler({
    context,
    jobState,
    schedules,
    standBy,
    setbacks,
    chores,
    agenda,
    rankDelayMs,
    rank,
    dueAtOnce: sweeper.dueAtOnce,
    followUp: (key) => queue.add(key, PRIORITY.followUp),
    onCreated: (key) => queue.admitted(key),
    onSettled: on.settled,
    stopping: () => on.phase() === "stopping",
  });
  const queue = queueOf(options, watches, priorities, reconciler, on.phase);
  const parts = { context, sweeper, earlyMarks, queue, reconciler, setbacks, priorities };
  return { ...parts, busy, changed, burstMs: burstNowMs };
}

/**
 * After an outage, any job may have a run to catch up, and a new replica cannot tell yet which ranks are dead. So the pod priority
 * goes before the rank.
 */
function reorderAll(queue: WorkQueue, { watches, members }: Caches): void {
  const byRank = [...Map.groupBy(watches.owners.keys(), members.rank)].sort(([a], [b]) => a - b);
  for (const key of byRank.flatMap(([, keys]) => keys)) queue.add(key, PRIORITY.watch);
  queue.reorder();
}

function queueOf(
  options: SharedOptions,
  watches: Pick<Caches["watches"], "knows" | "owners">,
  priorities: Priorities,
  reconciler: Reconciler,
  phase: SchedulerHooks["phase"],
): WorkQueue {
  return createWorkQueue(options, {
    hooks: options.hooks.queue,
    concurrency: options.workers,
    largeSizeOf: (key) => largeSizeOf(watches.owners.cached(key)),
    podPriorityOf: priorities.of,
    // Before the caches are complete, and after the operator was told to stop, nothing starts.
    isPaused: () => phase() !== "running",
    async reconcile(key) {
      // Without its ledger and its Jobs, no decision is right.
      if (!watches.knows(key)) return again(options.correctedClock.now() + UNKNOWN_MS);
      return reconciler.reconcile(key);
    },
  });
}

function contextOf(
  options: SharedOptions,
  caches: Caches,
  { process, elections, busy }: Pick<Context, "process" | "elections"> & Pick<Scheduler, "busy">,
): Context {
  const { localClock, requestBoundMs } = options;
  const { watches, members } = caches;
  const core = {
    process,
    replica: options.replica,
    correctedClock: options.correctedClock,
    localClock,
    random: options.random,
    locks: options.locks,
    lockPrefix: options.lockPrefix,
    sharedMutexNamespaces: options.sharedMutexNamespaces,
    events: options.events,
    observe: options.observe,
    metrics: options.metrics,
    onStep: options.onStep ?? (() => Promise.resolve()),
    ledgers: caches.ledgers,
    jobs: caches.jobs,
    mutexes: caches.mutexes,
    calendars: caches.calendars,
    relations: caches.relations,
    marks: caches.marks,
    names: caches.names,
    withTemplate: (owner) => withTemplate(options.client, owner),
    withVerifiedUser: createUserCheck(options.client),
    clusterPause: caches.clusterPause,
    declaredAt: caches.declaredAt,
    gapAt: caches.gapAt,
    members,
    owners: watches.owners,
    elections,
    history: createHistoryBook(options, watches.owners, busy, caches.relations.runsToKeep),
    attempts: createAttemptBook({ process, clock: localClock, members, requestBoundMs }),
  } satisfies Omit<Context, "extensions">;
  return withExtensions(core, options.fleet, caches.takeovers);
}

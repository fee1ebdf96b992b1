/** What a controller knows and what it does, wired together, started and stopped in order. */
import { tellIfTooLate, tellOfDeletion } from "../ledger/last-words.ts";
import type { Key } from "../../api/names.ts";
import { batchMs } from "../../domain/replicas/election.ts";
import { isOnWayBack } from "../../domain/takeover/move.ts";
import { createRemainsKeeper, type RemainsKeeper } from "../history/remains.ts";
import type { Metrics } from "../../telemetry/index.ts";
import { createDeploys } from "../status/deploys.ts";
import { attachFleet, fleetSpecs } from "../fleet/index.ts";
import { jobFacts } from "../status/job-facts.ts";
import { createCaches, withAttemptsOf, type Caches } from "./caches.ts";
import { createJobState, type JobState } from "../caches/job-state.ts";
import { lockLost } from "../locks/lost.ts";
import { createWatchdog } from "../locks/watchdog.ts";
import { createRollout } from "../membership/rollout.ts";
import type { MarkStore } from "../ports/interfaces.ts";
import type { Controller, ControllerStats, SharedOptions } from "../context/options.ts";
import { watchProgress } from "../health/progress.ts";
import { startPulse } from "../queue/sweeper.ts";
import { createScheduleCache, type ScheduleCache } from "../caches/schedules.ts";
import { createScheduler, type Phase, type Scheduler } from "./scheduler.ts";
import { createStatusReports } from "../status/index.ts";
import { statusExtensions } from "./extensions.ts";
import type { InstanceOptions } from "./instance-options.ts";

export interface Instance extends Controller {
  /** Ends at once, and finishes nothing. Its marks go to the memory. */
  abandon(): void;
}

type Parts = ReturnType<typeof createParts>;

function createParts(options: SharedOptions, own: InstanceOptions, phase: () => Phase) {
  const exists = (key: Key): boolean => watches.owners.cached(key) !== undefined;
  const jobState: JobState = createJobState(exists);
  const schedules: ScheduleCache = createScheduleCache(
    (name) => calendars.of(name),
    (key) => caches.relations.timesFor(key),
    jobState,
  );
  const changed = (key: Key): void => [scheduler, remains].forEach((part) => part.changed(key));
  const caches: Caches = createCaches(
    options,
    own,
    { schedules, jobState },
    {
      changed,
      ownerChanged(key) {
        if (caches.names.ownerChanged(key)) tellIfTooLate(context, key);
        if (!exists(key)) jobState.jobDeleted(key);
        scheduler.priorities.ownerChanged(key, watches.owners.cached(key));
        changed(key);
        if (watches.knows(key)) status.edited(key);
        deploys.ownerChanged(key);
      },
      batchMs: (): number => batchMs(sweeper.dueAtOnce()),
      ledgerDeleted(key, last) {
        watchdog.ledgerDeleted(key, last);
        if (phase() === "running") void tellOfDeletion(context, key, last);
      },
      clusterPaused: () => sweeper.pauseSeen(),
      restoreDeclared: () => Array.from(watches.owners.keys(), changed),
    },
  );
  const { watches, calendars, members } = caches;
  const scheduler = createScheduler(options, own, caches, schedules, {
    phase,
    settled: (key) => status.ran(key),
  });
  const { context, sweeper, queue, earlyMarks, priorities } = scheduler;
  const watchdog = createWatchdog(context, {
    timers: options.timers,
    onLost: (key, run, lockKey) => lockLost(context, key, run, lockKey),
    onLostFailed: options.hooks.onLostFailed,
    isStale: watches.isStale,
  });
  const extensions = statusExtensions(options, caches.takeovers);
  const status = createStatusReports(options, context, {
    jobState,
    schedules,
    busy: (namespace) => scheduler.busy(namespace) || sweeper.isCatchingUp(),
    burstMs: scheduler.burstMs,
    setbacks: scheduler.setbacks,
    markRefusals: caches.markRefusals,
    extensions,
    keys: () => [...watches.owners.keys()].filter(watches.knows),
  });
  const deploys = createDeploys(options, context, scheduler.busy);
  const remains: RemainsKeeper = remainsKeeperOf(options, caches, scheduler);
  const isWaiting = (): boolean => phase() === "waiting";
  const progress = watchProgress(options.localClock, members, watches, queue, isWaiting);
  const beat = (): void =>
    [sweeper, earlyMarks, priorities, status, progress, caches.takeovers].forEach((part) =>
      part.beat(),
    );
  const facts = () => jobFacts(context, caches, schedules, status.hasPods, extensions);
  const rollout = createRollout(options, caches);
  const reports = { status, deploys, remains };
  return { caches, scheduler, watchdog, ...reports, progress, rollout, beat, changed, facts };
}

function remainsKeeperOf(
  options: SharedOptions,
  { watches: { owners, knows }, names, members }: Caches,
  { busy }: Scheduler,
): RemainsKeeper {
  return createRemainsKeeper(options, { owners, knows, names, members, busy, isOnWayBack });
}

/** A replica writes a checkpoint when it sees the deletion of a ledger. Before it runs, the sweep of checkpoints does so later. */
function writingOnceBegun(store: MarkStore, hasBegun: () => boolean): MarkStore {
  return {
    read: store.read,
    raise: (...args) => (hasBegun() ? store.raise(...args) : Promise.resolve()),
  };
}

export function createInstance(options: SharedOptions, own: InstanceOptions): Instance {
  let phase: Phase = "starting";
  let stopPulse = async (): Promise<void> => undefined;
  let hasBegun = false;
  const markStore = options.markStore && writingOnceBegun(options.markStore, () => hasBegun);
  const parts = createParts({ ...options, markStore }, own, () => phase);
  const { caches, scheduler, watchdog, status, progress, rollout, beat } = parts;
  const { watches, calendars, members, mutexSweep, markSweep } = caches;
  const { queue } = scheduler;

  function begin(): void {
    if (phase === "stopping") return;
    phase = "running";
    hasBegun = true;
    attachFleet(options, caches, (key) => {
      parts.changed(key);
      caches.takeovers.registerChanged(key);
    });
    queue.resume();
    caches.takeovers.start();
    mutexSweep.start();
    markSweep.start();
    parts.remains.start();
  }

  return {
    async start(signal) {
      stopPulse = (options.startPulse ?? startPulse)(beat);
      watches.start();
      const known = watches.synced().then(calendars.settled);
      await Promise.all([members.start(), known, caches.gapSearch.over]);
      await scheduler.priorities.start();
      signal.throwIfAborted();
      if (phase === "stopping") return;
      if (rollout.mustWait()) {
        phase = "waiting";
        rollout.wait(begin);
      } else begin();
      // Also while it waits: the last older replica may die with active runs, whose locks would expire.
      watchdog.start();
    },
    async stop(graceMs) {
      phase = "stopping";
      const until = options.localClock.monotonic() + graceMs;
      const leftMs = (): number => Math.max(0, until - options.localClock.monotonic());
      let unfinished: Key[] = [];
      const steps = teardown(parts, stopPulse, {
        leftMs,
        async endLaunches() {
          unfinished = await finishLaunches(options.timers, own.process, caches, scheduler, leftMs);
        },
        // ORDER: a process that leaves an open attempt, or a claim in flight, keeps its Lease. The Lease can prove its death.
        mayResign: () => unfinished.length === 0 && openLaunches(own.process, caches).length === 0,
      });
      for (const step of steps) await step();
      return { unfinished };
    },
    abandon() {
      phase = "stopping";
      caches.marks.keep(caches.ledgers);
      const atOnce = { leftMs: () => 0, endLaunches: () => queue.drain(0), mayResign: () => false };
      void Promise.allSettled(teardown(parts, stopPulse, atOnce).map(async (step) => step()));
    },
    lockBackendChanged() {
      markSweep.again();
      status.allChanged();
    },
    standstill: progress.standstill,
    stats: () => statsOf(parts),
    setGauges: () => setGauges(options.metrics, parts),
    facts: parts.facts,
    deletedJobs: parts.remains.deletedJobs,
    fleetSpecs: () =>
      phase === "running" ? fleetSpecs(options, members, watches.owners) : undefined,
  };
}

interface Ending {
  /** How long a step may still wait for its work, ms. */
  leftMs(): number;
  endLaunches(): Promise<unknown>;
  mayResign(): boolean;
}

/**
 * The end of everything that an instance has started. ORDER: a stop takes these steps one after the other, so that the launches and
 * the reports still have the Lease, the renewal of locks and the watches.
 */
function teardown(
  { caches, scheduler, status, deploys, remains, watchdog, rollout }: Parts,
  stopPulse: () => Promise<void>,
  { leftMs, endLaunches, mayResign }: Ending,
): (() => unknown)[] {
  const dispose = (...all: AsyncDisposable[]) =>
    Promise.all(all.map((part) => part[Symbol.asyncDispose]()));
  const reports = [status, deploys, remains, scheduler.context.history];
  return [
    rollout.stop,
    caches.gapSearch.stop,
    caches.calendars.close,
    caches.relations.close,
    caches.markSweep.stop,
    stopPulse,
    endLaunches,
    () => Promise.all(reports.map((part) => part.stop(leftMs()))),
    () => dispose(watchdog, caches.mutexSweep),
    () => (mayResign() ? caches.members.resign() : dispose(caches.members)),
    () => dispose(caches.watches, caches.jobs.podEnds),
  ];
}

function setGauges(metrics: Metrics, { caches, scheduler, watchdog }: Parts): void {
  metrics.lockedCronJobs(caches.watches.owners.size());
  metrics.cronJobsNotTaken(caches.takeovers.uncovered());
  metrics.queueDepth(scheduler.queue.waiting());
  metrics.replicasLive(caches.members.count());
  metrics.runsActive(watchdog.held());
}

function statsOf({ caches, scheduler, watchdog }: Parts): ControllerStats {
  return {
    lockedCronJobs: caches.watches.owners.size(),
    queued: scheduler.queue.waiting(),
    replicas: caches.members.count(),
    locksHeld: watchdog.held(),
    pulseAt: scheduler.sweeper.beatAt(),
    pause: caches.clusterPause(),
  };
}

const openLaunches = (process: string, { ledgers }: Caches): Key[] =>
  withAttemptsOf(ledgers, (by) => by === process);

/** Starts no more reconciles, and finishes the launches that have begun. @returns the keys that still run after that time */
async function finishLaunches(
  timers: SharedOptions["timers"],
  process: string,
  caches: Caches,
  { queue, reconciler }: Scheduler,
  leftMs: () => number,
): Promise<Key[]> {
  const running = await queue.drain(leftMs());
  // ORDER: only launches between two steps. Two reconciles of one key could send an attempt twice.
  const open = openLaunches(process, caches).filter((key) => !running.includes(key));
  const { promise: deadline, resolve } = Promise.withResolvers<void>();
  const cancel = timers.after(leftMs(), resolve);
  await Promise.race([Promise.allSettled(open.map(reconciler.reconcile)), deadline]);
  cancel();
  return running;
}

/**
 * Keeps the locks of live runs. A run is live until the ledger has its end, which takes a live read that shows that its Job is
 * over and its pods are gone. So any replica that reads the ledger may renew its locks, and several do (renewals.ts). An extra
 * renewal costs one call per node and round, for all runs together. Runs do not depend on these locks to exclude each other:
 * the gates count the active runs in the ledger. The locks exclude applications that take the same keys in Redis.
 */
import { runIdOf, type Key } from "../../api/names.ts";
import { EventReason } from "../../api/reasons.ts";
import type { Timers } from "../../base/clock.ts";
import { findRun } from "../../domain/ledger/ledger.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { Run } from "../../domain/formats/run.ts";
import { leaseMsOf, LONGEST_LEASE_MS } from "../../domain/ledger/lock-terms.ts";
import type { Metrics } from "../../telemetry/index.ts";
import type { Context } from "../context/context.ts";
import { recordEvent } from "../context/events.ts";
import type { Ledgers, Members, Owners } from "../ports/interfaces.ts";
import { repeat } from "../../base/repeat.ts";
import { acquire } from "./left-over.ts";
import {
  keepsItsLock,
  nextRenewal,
  nextTry,
  planRound,
  type Renewal,
  type RunLock,
} from "./renewals.ts";

interface WatchdogContext extends Pick<
  Context,
  "replica" | "process" | "locks" | "lockPrefix" | "events" | "localClock"
> {
  ledgers: Pick<Ledgers, "cached" | "read" | "inUse">;
  owners: Pick<Owners, "cached">;
  members: Pick<Members, "live">;
  metrics: Pick<Metrics, "lockRenewal" | "lockTakenOver">;
}

interface WatchdogOptions {
  timers: Timers;
  /** Another value holds a lock of the run. Called by the replica that ranks first, until it succeeds. */
  onLost(key: Key, run: Run, lockKey: string): Promise<void>;
  onLostFailed(key: Key, error: unknown): void;
  /** The ledgers' watch has been broken for a while. */
  isStale(key: Key): boolean;
}

export interface Watchdog extends AsyncDisposable {
  start(): void;
  /** One round: renews everything that is due. */
  round(): Promise<void>;
  /** A ledger was deleted: with its LockedCronJob, whose locks must not delay a new one of that name, or by hand. */
  ledgerDeleted(key: Key, last: Ledger): void;
  /** Runs whose locks this replica renews as the first one. */
  held(): number;
}

const INTERVAL_MS = 1_000;
/** So many ranks release the lock of an ended run once more: the replica that ended it may have died before it did. */
const ENDERS = 2;

export function createWatchdog(context: WatchdogContext, options: WatchdogOptions): Watchdog {
  /** By run id. */
  let renewals = new Map<string, Renewal>();
  let stop = (): void => undefined;

  function due(): RunLock[] {
    const round = planRound(
      context,
      context.ledgers.inUse(),
      renewals,
      context.localClock.monotonic(),
    );
    ({ renewals } = round);
    for (const renewal of round.takenOver) reportTakeOver(context, renewal);
    for (const renewal of round.ended) if (renewal.rank < ENDERS) releaseOnceMore(context, renewal);
    return round.due;
  }

  async function round(): Promise<void> {
    const known = due();
    const stale = known.filter(({ key }) => options.isStale(key));
    const live = stale.length === 0 ? [] : await stillLive(context, stale, true);
    const locks = known.filter((lock) => !stale.includes(lock) || live.includes(lock));
    if (locks.length === 0) return;
    const asked = context.localClock.monotonic();
    const results = await context.locks.extendMany(
      locks.map(({ run, lockKey, leaseMs }) => ({ key: lockKey, value: run.lockValue, leaseMs })),
    );
    const byOutcome = Object.groupBy(locks, (_, i) => results[i] ?? "noQuorum");
    const { renewed = [], lost = [], noQuorum = [] } = byOutcome;
    // Not the others: their runs may just have ended. regain() finds out, and counts.
    context.metrics.lockRenewal({ outcome: "renewed", count: renewed.length });
    context.metrics.lockRenewal({ outcome: "noQuorum", count: noQuorum.length });
    for (const lock of renewed) change(lock, { renewed: true });
    // A lock without a majority may still exist: try again soon, not a third of a lease later.
    for (const lock of [...lost, ...noQuorum]) change(lock, { at: nextTry(lock, asked) });
    reportAcquired(context, renewed);
    await Promise.all(lost.map(regain));
  }

  function change({ run }: RunLock, fields: Partial<Renewal>): void {
    const renewal = renewals.get(run.runId);
    if (renewal !== undefined) Object.assign(renewal, fields);
  }

  /** Most nodes do not have the lock: they restarted, or were away when the run started. The run is live, so take the lock. */
  async function regain(lock: RunLock): Promise<void> {
    const { key, run, lockKey, leaseMs, first } = lock;
    // ORDER: the run may have ended, and its lock been released. Only the ledger as it is now shows that it is live.
    if ((await stillLive(context, [lock], false)).length === 0) return;
    const { outcome } = await acquire(context, key, lockKey, run.lockValue, leaseMs);
    if (outcome === "noQuorum") return;
    // Taken or not, there is nothing more to do before the next renewal is due.
    change(lock, { at: nextRenewal(lock, context.localClock.monotonic()) });
    const { lost = [] } = renewals.get(run.runId) ?? {};
    if (outcome === "won") {
      change(lock, { renewed: true, lost: lost.filter((k) => k !== lockKey) });
      context.metrics.lockRenewal({ outcome: "regained", count: 1 });
      reportAcquired(context, [lock]);
    } else if (first) {
      // Each renewal counts, so that the alert lasts until the run has its lock again.
      context.metrics.lockRenewal({ outcome: "lost", count: 1 });
      if (lost.includes(lockKey)) return;
      change(lock, { lost: [...lost, lockKey] });
      // Not awaited: this answer must not delay other locks.
      options.onLost(key, run, lockKey).catch((error: unknown) => {
        change(lock, { lost });
        options.onLostFailed(key, error);
      });
    }
  }

  return {
    start: () => void (stop = repeat(options.timers, INTERVAL_MS, round)),
    round,
    ledgerDeleted: (key, last) => releaseAll(context, key, last),
    held: () => [...renewals.values()].filter(({ first }) => first).length,
    [Symbol.asyncDispose]: async () => stop(),
  };
}

/**
 * Those whose run is live by the ledger as it is now. A replica whose watch is broken would renew the lock of an ended run for
 * ever.
 *
 * @param whenUnknown whether a run counts as live while the API server does not answer
 */
async function stillLive(
  { ledgers }: WatchdogContext,
  locks: readonly RunLock[],
  whenUnknown: boolean,
): Promise<RunLock[]> {
  const byKey = Map.groupBy(locks, ({ key }) => key);
  const live = await Promise.all(
    [...byKey].map(async ([key, of]) => {
      try {
        const contents = (await ledgers.read(key))?.contents;
        if (contents?.state !== "present") return [];
        return of.filter(({ run }) => {
          const current = findRun(contents.ledger, run.runId);
          return current !== undefined && keepsItsLock(current);
        });
      } catch {
        return whenUnknown ? of : [];
      }
    }),
  );
  return live.flat();
}

/** The replica that launched a run now holds its locks with the lease of a run. */
function reportAcquired(context: WatchdogContext, renewed: readonly RunLock[]): void {
  const fresh = Map.groupBy(
    renewed.filter((lock) => lock.fresh),
    ({ run }) => run,
  );
  for (const [run, locks] of fresh) {
    const keys = locks.map(({ lockKey }) => lockKey).join(", ");
    const seconds = leaseMsOf(run.lock) / 1000;
    const message = `Job ${run.jobName} holds ${keys} with a lease of ${seconds} s, token ${run.token}`;
    const owner = context.owners.cached(locks[0]?.key ?? "");
    recordEvent(context, { owner }, "Normal", EventReason.LockAcquired, message);
  }
}

function reportTakeOver(context: WatchdogContext, { key, run }: Renewal): void {
  context.metrics.lockTakenOver();
  const message = `Replica ${context.replica} took over the lock renewal of job ${run.jobName}`;
  const owner = context.owners.cached(key);
  recordEvent(context, { owner }, "Normal", EventReason.LockTakenOver, message);
}

/**
 * The replica that ends a run releases its lock. If it dies before, or the answer to its write is lost, the lock would delay
 * the next run until its lease expires, which may take an hour.
 */
function releaseOnceMore(context: WatchdogContext, { key, run }: Renewal): void {
  // A ledger that was deleted by hand says nothing about its runs.
  const isOwned =
    run.runId === runIdOf(run.jobName, context.owners.cached(key)?.metadata.uid ?? "");
  if (isOwned && context.ledgers.cached(key)?.contents.state !== "present") return;
  void context.locks.release(run.lockKey, run.lockValue, leaseMsOf(run.lock));
}

/** Not the mutexes: they exclude others as long as the run's pods live, and the sweep frees them. */
function releaseAll(context: WatchdogContext, key: Key, { owner, runs }: Ledger): void {
  if (context.owners.cached(key)?.metadata.uid === owner) return;
  for (const { lockKey, lockValue } of runs) {
    if (lockKey !== "" && lockValue !== "")
      void context.locks.release(lockKey, lockValue, LONGEST_LEASE_MS);
  }
}

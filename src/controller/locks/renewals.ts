/**
 * Which run locks this replica renews now, and when it renews them next. Pure.
 *
 * The replica that ranks first renews after a third of the lease, the next one after half of it, the others after two thirds.
 * A replica that died a moment ago still ranks first until its membership expires, which may take longer than the lease. The
 * replica that launched the run renews once at the start, because the lease of its election is short.
 */
import { splitKey, type Key } from "../../api/names.ts";
import { rankOf } from "../../domain/replicas/election.ts";
import { isOver } from "../../domain/ledger/ledger.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { Run } from "../../domain/formats/run.ts";
import { leaseMsOf, mutexLockKey } from "../../domain/ledger/lock-terms.ts";
import type { Context } from "../context/context.ts";
import type { Members } from "../ports/interfaces.ts";

export interface Renewal {
  key: Key;
  run: Run;
  /** When to renew next, monotonic, ms. */
  at: number;
  /** How many replicas go before this one. */
  rank: number;
  /** This replica counts as the one that renews the run's locks. */
  first: boolean;
  /** Absent before the first renewal. */
  renewed?: true;
  /** Keys of its locks that another value holds now, and whose loss was reported. */
  lost?: readonly string[];
}

/** One lock of a run: its own, or that of a mutex. */
export interface RunLock extends Renewal {
  lockKey: string;
  leaseMs: number;
  /** The replica that launched the run renews for the first time. From now on the lock has the lease of a run. */
  fresh: boolean;
}

export interface Round {
  due: RunLock[];
  /** By run id. */
  renewals: Map<string, Renewal>;
  /** Runs that another replica was first for until now. */
  takenOver: Renewal[];
  /** Runs that have left the ledgers. */
  ended: Renewal[];
}

/** Of the lease, by rank. */
const SHARES = [1 / 3, 1 / 2];
const LAST_SHARE = 2 / 3;
/** How long a replica that has just learned of a run waits for each rank before it, ms. */
const HEAD_START_MS = 1_000;

/** @param now monotonic, ms */
export function planRound(
  o: Pick<Context, "replica" | "process" | "lockPrefix"> & { members: Pick<Members, "live"> },
  ledgers: Iterable<[Key, Ledger]>,
  before: ReadonlyMap<string, Renewal>,
  now: number,
): Round {
  const round: Round = { due: [], renewals: new Map(), takenOver: [], ended: [] };
  const open = new Set<string>();
  for (const [key, { runs }] of ledgers) {
    const rank = rankOf(o.replica, o.members.live(splitKey(key).namespace), key);
    for (const run of runs) {
      open.add(run.runId);
      const old = before.get(run.runId);
      const launched = run.attempts.at(-1)?.by === o.process;
      if (!keepsItsLock(run, launched)) {
        if (old !== undefined) round.renewals.set(run.runId, old);
        continue;
      }
      const fresh = launched && old?.renewed === undefined;
      const first = rank === 0 || fresh;
      const at = old?.at ?? nextTry({ rank, first }, now);
      const renewal: Renewal = { ...old, key, run, at, rank, first };
      if (rank === 0 && old?.first === false && !launched) round.takenOver.push(renewal);
      round.renewals.set(run.runId, renewal);
      if (at > now) continue;
      renewal.at = nextRenewal(renewal, now);
      round.due.push(...locksOf(renewal, o.lockPrefix, fresh));
    }
  }
  for (const [runId, old] of before) if (!open.has(runId)) round.ended.push(old);
  return round;
}

/**
 * Before its Job exists, only the replica that launches a run renews its lock. If that replica dies, the short lease of the
 * election expires.
 */
export function keepsItsLock(run: Run, launched = false): boolean {
  return (
    (run.jobUID !== undefined || launched) &&
    !isOver(run) &&
    run.formerOwner === undefined &&
    run.lockKey !== "" &&
    run.lockValue !== ""
  );
}

/** When this replica renews next after a renewal at `now`. */
export function nextRenewal({ run, rank, first }: Renewal, now: number): number {
  return now + leaseMsOf(run.lock) * (SHARES[first ? 0 : rank] ?? LAST_SHARE);
}

/** When this replica tries a lock that it has not renewed yet, or could not renew. */
export function nextTry({ rank, first }: Pick<Renewal, "rank" | "first">, now: number): number {
  return first ? now : now + rank * HEAD_START_MS;
}

function locksOf(renewal: Renewal, lockPrefix: string, fresh: boolean): RunLock[] {
  const { lockKey, lock } = renewal.run;
  const mutexes = (lock?.mutexes ?? []).map((mutex) => mutexLockKey(lockPrefix, mutex));
  const leaseMs = leaseMsOf(lock);
  return [lockKey, ...mutexes].map((lockKey) => ({ ...renewal, lockKey, leaseMs, fresh }));
}

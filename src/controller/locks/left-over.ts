/**
 * A lock may outlast its run by up to an hour: the replica died before the release, or Redis was away. The next run must neither
 * wait for it, nor take it for the lock of another program.
 */
import { keyOf, runIdOf, splitKey, type Key } from "../../api/names.ts";
import { activeRuns, stillNeedsMutex } from "../../domain/ledger/ledger.ts";
import {
  holderOf,
  LONGEST_LEASE_MS,
  mutexOfKey,
  parseHolder,
} from "../../domain/ledger/lock-terms.ts";
import type { Ledgers, LockAttempt, Locks, Owners } from "../ports/interfaces.ts";

export interface LeftOverParts {
  ledgers: Pick<Ledgers, "cached" | "read">;
  owners: Pick<Owners, "cached">;
  locks: Pick<Locks, "tryAcquire" | "release">;
}

/** Takes a lock for a run that is in the ledger. */
export async function acquire(
  parts: LeftOverParts,
  key: Key,
  lockKey: string,
  value: string,
  leaseMs: number,
): Promise<LockAttempt> {
  const attempt = await parts.locks.tryAcquire(lockKey, value, leaseMs);
  const isFree = await releaseLeftOver(parts, key, lockKey, attempt);
  return isFree ? parts.locks.tryAcquire(lockKey, value, leaseMs) : attempt;
}

/**
 * Releases the lock if a run of the namespace of `key` holds it, and is over or has another slot. Never rejects.
 * @returns whether it did
 */
export async function releaseLeftOver(
  { ledgers, owners, locks }: LeftOverParts,
  key: Key,
  lockKey: string,
  { outcome, holder, stuck }: LockAttempt,
): Promise<boolean> {
  if (outcome !== "held" || holder === undefined || stuck === true) return false;
  const { jobName = "", runId } = parseHolder(holderOf(key, holder)) ?? {};
  const its = keyOf(splitKey(key).namespace, jobName.slice(0, jobName.lastIndexOf("-")));
  // With another uid, it may be a run of another cluster.
  const uid = owners.cached(its)?.metadata.uid;
  if (uid === undefined || runId !== runIdOf(jobName, uid)) return false;
  const isOverIn = (record: ReturnType<Ledgers["cached"]>): boolean =>
    record?.contents.state === "present" &&
    !activeRuns(record.contents.ledger).some(
      (run) => run.lockValue === holder && stillNeedsMutex(run, mutexOfKey(lockKey)),
    );
  // ORDER: only the ledger as it is now shows that no live run has this lock.
  const isOver =
    isOverIn(ledgers.cached(its)) && (await ledgers.read(its).then(isOverIn, () => false));
  if (isOver) await locks.release(lockKey, holder, LONGEST_LEASE_MS);
  return isOver;
}

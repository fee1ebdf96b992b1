/**
 * Elections: one lock in Redis per run, taken when its launch begins. When many runs are due at once, the locks of the next
 * ones are taken early, with one call per Redis node for all of them. Each launch then finds its lock ready.
 *
 * A lock that was taken early and not used is released soon. Until then no other replica can launch that run.
 */
import { jobName, runIdOf, keyOf, type Key } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Timers } from "../../base/clock.ts";
import { activeLimit } from "../../domain/ledger/ledger.ts";
import { runLockKey } from "../../domain/ledger/lock-terms.ts";
import { manualJobName } from "../../domain/manual/manual.ts";
import type { Schedule } from "../../domain/schedule/index.ts";
import type { Candidate, DecisionTo, Election, Elections, Marks } from "../context.ts";
import type { Locks } from "../interfaces.ts";

/** When a replica dies, so many runs wait until their locks expire. */
const UP_NEXT = 32;
/** A lock that is not used within this share of its lease is released. */
const UNUSED_SHARE = 1 / 3;

interface Held {
  candidate: Candidate;
  election: Promise<Election>;
}

export function createElections(o: {
  locks: Pick<Locks, "tryAcquire" | "release">;
  /** Asked together with the lock, so that it takes no time. */
  marks: Pick<Marks, "recall">;
  timers: Timers;
  /** In [0, 1), as Math.random. */
  random: () => number;
  leaseMs(): number;
  /** The runs that this replica launches next, in order, for at most `count` keys, without the keys that are passed over. */
  next(count: number, passOver: (key: Key) => boolean): Candidate[];
}): Elections {
  /** Locks of the next runs, by lock key. */
  const upNext = new Map<string, Held>();

  async function hold({ key, runId, lockKey }: Candidate): Promise<Election> {
    const [lockValue, leaseMs] = [newLockValue(runId, o.random), o.leaseMs()];
    const [attempt] = await Promise.all([
      o.locks.tryAcquire(lockKey, lockValue, leaseMs),
      o.marks.recall(key),
    ]);
    return { ...attempt, lockValue, leaseMs };
  }

  function holdNext(candidates: readonly Candidate[]): void {
    const fresh = candidates.filter((c) => !upNext.has(c.lockKey));
    if (fresh.length === 0) return;
    // ORDER: all in one turn of the event loop. Then they share one call per node.
    const held = fresh.map((candidate) => ({ candidate, election: hold(candidate) }));
    for (const one of held) upNext.set(one.candidate.lockKey, one);
    o.timers.after(o.leaseMs() * UNUSED_SHARE, () => held.forEach(releaseUnused));
  }

  /** It costs work to find the next run of a key, and the runs of these keys are known. */
  function isHeldNext(): (key: Key) => boolean {
    const keys = new Set(Array.from(upNext.values(), ({ candidate }) => candidate.key));
    return (key) => keys.has(key);
  }

  function releaseUnused(unused: Held): void {
    const { lockKey } = unused.candidate;
    if (upNext.get(lockKey) !== unused) return;
    upNext.delete(lockKey);
    void unused.election.then((election) => release(lockKey, election));
  }

  function release(lockKey: string, { outcome, lockValue, leaseMs }: Election): void {
    if (outcome === "won") void o.locks.release(lockKey, lockValue, leaseMs);
  }

  return {
    async elect(candidate) {
      const { lockKey, runId } = candidate;
      const early = upNext.get(lockKey);
      upNext.delete(lockKey);
      const held = early ?? { candidate, election: hold(candidate) };
      if (upNext.size < UP_NEXT / 2) holdNext(o.next(UP_NEXT, isHeldNext()));
      const election = await held.election;
      if (early === undefined) return election;
      const same = held.candidate.runId === runId;
      if (same && election.outcome === "won" && election.isValid()) return election;
      // It was for another run, it has expired, or another replica had the lock at that time. Ask again.
      release(lockKey, election);
      return hold(candidate);
    },
    close() {
      for (const held of upNext.values()) releaseUnused(held);
    },
  };
}

/** Each claim has its own. */
const newLockValue = (runId: string, random: () => number): string =>
  `${runId}#${Math.floor(random() * 2 ** 48).toString(36)}`;

export function candidateOf(
  owner: LockedCronJob,
  due: Pick<DecisionTo<"launch">, "tick" | "manual" | "beside">,
  schedule: Pick<Schedule, "subMinute">,
  lockPrefix: string,
): Candidate {
  const { namespace, name, uid } = owner.metadata;
  const { tick, manual } = due;
  const job =
    manual === undefined
      ? jobName(name, tick, schedule.subMinute)
      : manualJobName(name, manual, tick);
  const runId = runIdOf(job, uid);
  return {
    key: keyOf(namespace, name),
    runId,
    jobName: job,
    lockKey: runLockKey(lockPrefix, keyOf(namespace, name), separateLock(owner, due, job)),
  };
}

/** For a run that excludes no others. */
function separateLock(
  { spec }: LockedCronJob,
  { tick, manual, beside }: Parameters<typeof candidateOf>[1],
  job: string,
): string | undefined {
  if (manual !== undefined) return beside === true ? job : undefined;
  return activeLimit(spec) > 1 ? String(tick / 1000) : undefined;
}

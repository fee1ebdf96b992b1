/** Elections: one lock in Redis for each run, taken when its launch begins. */
import { jobName, runIdOf, keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { activeLimit } from "../../domain/ledger/ledger.ts";
import { runLockKey } from "../../domain/ledger/lock-terms.ts";
import { manualJobName } from "../../domain/ledger/run-kind.ts";
import type { Schedule } from "../../domain/schedule/index.ts";
import type { Candidate, Elections, Marks } from "../context/context.ts";
import type { DecisionTo } from "../context/step.ts";
import type { Locks } from "../ports/interfaces.ts";
import type { SharedOptions } from "../context/options.ts";

/** @param marks asked together with the lock, so that it takes no time */
export function createElections(
  options: Pick<SharedOptions, "random" | "electionLeaseMs"> & { locks: Pick<Locks, "tryAcquire"> },
  marks: Pick<Marks, "recall">,
): Elections {
  const leaseMs = options.electionLeaseMs;
  return {
    async elect({ key, runId, lockKey }) {
      const lockValue = newLockValue(runId, options.random);
      const [attempt] = await Promise.all([
        options.locks.tryAcquire(lockKey, lockValue, leaseMs),
        marks.recall(key),
      ]);
      return { ...attempt, lockValue, leaseMs };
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

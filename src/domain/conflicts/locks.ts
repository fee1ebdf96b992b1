/** Conflicts of spec.lock, within itself and with the fields about overlap and time limits. */
import { splitKey } from "../../api/names.ts";
import { activeLimit, isUnlimited } from "../ledger/ledger.ts";
import { DEFAULT_WAIT_SECONDS, fullName } from "../ledger/lock-terms.ts";
import { waitCutShort } from "./late-runs.ts";
import { conflictAt, type Conflict, type ConflictFacts, type Spec } from "./rule.ts";
import { intervalsIfAll } from "./times.ts";

/** The mutex or semaphore that admits the fewest runs; undefined without any. */
function narrowestLock({ lock }: Spec): { text: string; slots: number } | undefined {
  const { mutexes = [], semaphores = [] } = lock ?? {};
  return [
    ...mutexes.map((name) => ({ text: `mutex ${name}`, slots: 1 })),
    ...semaphores.map(({ name, slots }) => ({ text: `semaphore ${name}`, slots })),
  ].toSorted((one, other) => one.slots - other.slots)[0];
}

export function lockBelowActiveRuns({ spec }: ConflictFacts): Conflict[] {
  const { maxActiveRuns = 1 } = spec;
  const lock = narrowestLock(spec);
  if (lock === undefined || maxActiveRuns <= lock.slots) return [];
  return conflictAt(
    "maxActiveRuns",
    `${maxActiveRuns} runs never work at once, because ${lock.text} admits only ${lock.slots}. Write ${lock.slots}, or use a semaphore with more slots`,
  );
}

/** Allow is the default of a CronJob, so a reference has not asked for it. */
export function mutexPreventsOverlap({ written }: ConflictFacts): Conflict[] {
  const { concurrencyPolicy, maxActiveRuns, lock } = written;
  const [mutex] = lock?.mutexes ?? [];
  if (concurrencyPolicy !== "Allow" || mutex === undefined || maxActiveRuns !== undefined)
    return [];
  return conflictAt(
    "concurrencyPolicy",
    `Allow lets no runs overlap, because each of them needs mutex ${mutex}. Write Queue or Forbid, or use a semaphore`,
  );
}

export function mutexNamedAsSemaphore({ key, spec, isSemaphore }: ConflictFacts): Conflict[] {
  return (spec.lock?.mutexes ?? []).flatMap((mutex, index) => {
    const name = fullName(splitKey(key).namespace, mutex);
    const message = `${name} is also the name of a semaphore. They are two locks, so a run with the mutex does not exclude runs with a slot. Use the same kind in all jobs, or rename one`;
    return isSemaphore(name) ? [{ path: ["lock", "mutexes", index], message }] : [];
  });
}

export function lockWaitUnused({ spec }: ConflictFacts): Conflict[] {
  const { waitSeconds = 0 } = spec.lock ?? {};
  // The API server fills in the default, so that value is nobody's wish.
  if (waitSeconds === 0 || waitSeconds === DEFAULT_WAIT_SECONDS) return [];
  const message =
    narrowestLock(spec) === undefined
      ? `${waitSeconds} has no effect without lock.mutexes or lock.semaphores. Remove it. To limit the wait for an earlier run, set startingDeadlineSeconds`
      : waitCutShort(spec, waitSeconds);
  return message === undefined ? [] : conflictAt("lock.waitSeconds", message);
}

export function keptLockExcludesNothing({ spec }: ConflictFacts): Conflict[] {
  const { atLeastSeconds = 0 } = spec.lock ?? {};
  if (atLeastSeconds === 0 || !isUnlimited(spec) || narrowestLock(spec) !== undefined) return [];
  return conflictAt(
    "lock.atLeastSeconds",
    `${atLeastSeconds} delays no run, because runs may overlap and share no lock. Remove it, or set concurrencyPolicy to Forbid`,
  );
}

export function keptLockOutlastsInterval(facts: ConflictFacts): Conflict[] {
  const { spec } = facts;
  const { atLeastSeconds = 0 } = spec.lock ?? {};
  if (atLeastSeconds === 0) return [];
  const atOnce = Math.min(activeLimit(spec), narrowestLock(spec)?.slots ?? Infinity);
  const intervals = intervalsIfAll(facts, (seconds) => seconds * atOnce <= atLeastSeconds);
  if (intervals === undefined) return [];
  return conflictAt(
    "lock.atLeastSeconds",
    `runs fall behind or are missed, because each keeps its locks for ${atLeastSeconds} s, and the next one is due within ${intervals.longest} s. Write less than ${intervals.shortest * atOnce}, or run less often`,
  );
}

export function templateEndsRunSooner({ spec, template }: ConflictFacts): Conflict[] {
  const limit = spec.lock?.atMostSeconds;
  if (limit === undefined) return [];
  const { activeDeadlineSeconds = Infinity } = template() ?? {};
  if (limit <= activeDeadlineSeconds) return [];
  return conflictAt(
    "lock.atMostSeconds",
    `no run gets ${limit} s, because activeDeadlineSeconds of the Job template stops it after ${activeDeadlineSeconds} s. Remove one of the two`,
  );
}

export function pendingTimeoutUnreached({ spec }: ConflictFacts): Conflict[] {
  const { pendingTimeoutSeconds = 0, lock: { atMostSeconds = Infinity } = {} } = spec;
  if (pendingTimeoutSeconds <= atMostSeconds) return [];
  return conflictAt(
    "pendingTimeoutSeconds",
    `no pod gets ${pendingTimeoutSeconds} s to start, because lock.atMostSeconds (${atMostSeconds}) includes that wait. Lower it, or raise lock.atMostSeconds`,
  );
}

/** This file turns spec.lock into the terms of one run, and has the names of mutexes, their holders and their keys in Redis. Pure. */
import { keyOf, splitKey } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { orNone, present } from "../../base/present.ts";
import { anySlotOf, queueOf } from "./slots.ts";
import type { Semaphore, LockTerms, Waiting } from "../formats/run.ts";

/** The queues in which a run with these terms waits, in the order of `mutexes`. */
export const queuesOf = ({ mutexes = [], semaphores = [] }: LockTerms = {}): string[] =>
  [
    ...new Set([...mutexes.map(queueOf), ...semaphores.map(({ name }) => anySlotOf(name))]),
  ].toSorted();

/** Why a run cannot have its mutexes now. */
export interface Busy {
  mutex: string;
  reason: Reason;
  message: string;
  /** Redis or another cluster says so. No cache shows when that ends. */
  isExternal?: true;
}

export const DEFAULT_LEASE_SECONDS = 30;
/** The longest lease that spec.lock.leaseSeconds allows, ms. It applies to locks of runs whose spec is not known any more. */
export const LONGEST_LEASE_MS = 3_600_000;
const DEFAULT_RETRY_SECONDS = 1;
/** A day, so that two jobs with a common mutex run one after the other. */
export const DEFAULT_WAIT_SECONDS = 86_400;

interface Claiming {
  /** The last moment at which the run may start, ms. */
  lastStart: number;
  now: number;
  /** The process that claims. */
  by: string;
}

/**
 * The fields that say how a run that is claimed now is locked. Defaults are left out.
 *
 * @param mutexes as mutexesOf() names them
 */
export function locksOf(
  owner: LockedCronJob,
  mutexes: string[],
  { lastStart, now, by }: Claiming,
): { lock?: LockTerms; waiting?: Waiting; lockedAt?: number } {
  const { leaseSeconds, atLeastSeconds, atMostSeconds, onLost } = owner.spec.lock ?? {};
  const lock: LockTerms = present({
    leaseSeconds: leaseSeconds === DEFAULT_LEASE_SECONDS ? undefined : leaseSeconds,
    atLeastSeconds: atLeastSeconds === 0 ? undefined : atLeastSeconds,
    atMostSeconds,
    onLost: onLost === "Continue" ? undefined : onLost,
    mutexes: orNone(mutexes),
    semaphores: orNone(semaphoresOf(owner)),
  });
  return present({
    lock: Object.keys(lock).length === 0 ? undefined : lock,
    lockedAt: lock.atLeastSeconds === undefined ? undefined : now,
    waiting: queuesOf(lock).length === 0 ? undefined : waitingOf(owner, { lastStart, now, by }),
  });
}

function waitingOf({ spec }: LockedCronJob, { lastStart, now, by }: Claiming): Waiting {
  const { waitSeconds = DEFAULT_WAIT_SECONDS, retryIntervalSeconds = DEFAULT_RETRY_SECONDS } =
    spec.lock ?? {};
  const until = Math.min(now + waitSeconds * 1000, lastStart);
  return { by, since: now, until, retryMs: retryIntervalSeconds * 1000 };
}

export function leaseMsOf(terms: LockTerms | undefined): number {
  return (terms?.leaseSeconds ?? DEFAULT_LEASE_SECONDS) * 1000;
}

/** Whether a LockedCronJob of this namespace may use a mutex, given by its full name. */
export function mayUse(namespace: string, mutex: string, shared: readonly string[]): boolean {
  const { namespace: home } = splitKey(mutex);
  return home === namespace || shared.includes(home);
}

/** The name of a mutex or a semaphore as `namespace/name`. Without a namespace, it belongs to that of the LockedCronJob. */
export const fullName = (namespace: string, name: string): string =>
  name.includes("/") ? name : keyOf(namespace, name);

export const mutexNames = ({ metadata, spec }: LockedCronJob): string[] =>
  (spec.lock?.mutexes ?? []).map((name) => fullName(metadata.namespace, name));

/** The job's semaphores with their full names, each once. If the spec has both `db` and `team/db`, the smaller number of slots counts. */
export function semaphoresOf({ metadata, spec }: LockedCronJob): Semaphore[] {
  const all = Map.groupBy(spec.lock?.semaphores ?? [], ({ name }) =>
    fullName(metadata.namespace, name),
  );
  return Array.from(all, ([name, same]) => ({
    name,
    slots: Math.min(...same.map(({ slots }) => slots)),
  }));
}

export type Mutexes =
  | { ok: true; mutexes: string[] }
  | { ok: false; reason: typeof Reason.MutexNotAllowed; message: string };

/**
 * The mutexes of a LockedCronJob by their full names. The administrator of the operator has to allow a mutex or a semaphore
 * of another namespace, because a run that holds it stops other runs.
 *
 * @param shared namespaces whose mutexes may be used from any other
 */
export function mutexesOf(owner: LockedCronJob, shared: readonly string[]): Mutexes {
  const own = owner.metadata.namespace;
  const names = mutexNames(owner);
  const semaphores = semaphoresOf(owner).map(({ name }) => name);
  const refused = [...names, ...semaphores].find((name) => !mayUse(own, name, shared));
  if (refused !== undefined) {
    const [field, kind] = names.includes(refused)
      ? ["mutexes", "mutex"]
      : ["semaphores", "semaphore"];
    return {
      ok: false,
      reason: Reason.MutexNotAllowed,
      message:
        `spec.lock.${field}: ${refused} belongs to another namespace, and that namespace does not share its ${field}. ` +
        `Use a ${kind} of ${own}, or start the operator with --shared-mutex-namespaces=${splitKey(refused).namespace}`,
    };
  }
  return { ok: true, mutexes: [...new Set(names)].toSorted() };
}

/** The beginning of all keys of one cluster in Redis. */
export const clusterPrefix = (lockPrefix: string, clusterId: string): string =>
  `${lockPrefix}:${clusterId}`;

/**
 * Key of a run's lock in Redis. A LockedCronJob has one lock. Runs that exclude no others have one each.
 *
 * @param runSuffix what tells such a run from the others
 */
export function runLockKey(prefix: string, key: string, runSuffix?: string): string {
  return `${prefix}:${key}${runSuffix === undefined ? "" : `@${runSuffix}`}`;
}

/** Key of a mutex in Redis. It never equals the key of a run, which has a namespace in place of the word. */
export function mutexLockKey(prefix: string, mutex: string): string {
  return `${prefix}:mutex:${mutex}`;
}

/** The mutex that a key in Redis stands for; undefined for the key of a run. */
export const mutexOfKey = (lockKey: string): string | undefined =>
  /:mutex:([^:]*)$/.exec(lockKey)?.[1];

/**
 * The holder of a mutex, as it is stored: `namespace/name/<lock value>`. Each claim has its own lock value (run id and
 * nonce). A run that is claimed again, after its ledger was lost, is another holder.
 */
export function holderOf(key: string, lockValue: string): string {
  return `${key}/${lockValue}`;
}

export interface Holder {
  /** `namespace/name` of the LockedCronJob. */
  key: string;
  lockValue: string;
  runId: string;
  jobName: string;
}

/** Reads the text of `holderOf`; undefined when no operator wrote it. */
export function parseHolder(text: string): Holder | undefined {
  const [namespace = "", name = "", lockValue = "", ...rest] = text.split("/");
  const runId = lockValue.slice(0, lockValue.lastIndexOf("#"));
  const jobName = runId.slice(0, runId.lastIndexOf("."));
  if (namespace === "" || jobName === "" || rest.length > 0) return undefined;
  return { key: `${namespace}/${name}`, lockValue, runId, jobName };
}

/** The holder of a mutex, as people read it. Other programs may write any name. */
export function holderText(holder: string): string {
  const { jobName, key } = parseHolder(holder) ?? {};
  return jobName === undefined ? holder : `Job ${jobName} of ${key}`;
}

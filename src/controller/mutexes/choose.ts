/** Which mutexes and slots a waiting run can have now: first by the cluster, then by Redis. */
import { Reason } from "../../api/reasons.ts";
import { hash32 } from "../../base/hash.ts";
import type { Run } from "../../domain/formats/run.ts";
import { holderOf, leaseMsOf, queuesOf, type Busy } from "../../domain/ledger/lock-terms.ts";
import { heldByAll } from "../../domain/ledger/mutex-queue.ts";
import { lockText, semaphoreOf, slotsOf } from "../../domain/ledger/slots.ts";
import type { Needs } from "../context/context.ts";
import type { LaunchInput } from "../context/step.ts";
import type { LockAttempt } from "../ports/interfaces.ts";
import { isRefused } from "../ledger/cas.ts";
import { acquire } from "../locks/left-over.ts";

/** For each queue of a run, the mutexes of which it needs one. */
export type Choices = { queue: string; mutexes: string[] }[];

/** Looks before it takes anything, so that a run which waits for one mutex does not block another. */
export async function freeInCluster(
  context: Needs<"mutexes">,
  input: LaunchInput,
  run: Run,
): Promise<Choices | Busy> {
  const own = holderOf(input.key, run.lockValue);
  // The watch tells when a live run frees its slot. But a run must not give up on old news.
  const trustsCache = context.correctedClock.now() < (run.waiting?.until ?? 0);
  const choices: Choices = [];
  for (const queue of queuesOf(run.lock)) {
    const name = semaphoreOf(queue);
    const pool = name === undefined ? undefined : context.mutexes.queues().pools?.get(queue);
    const { size, slots } = pool ?? { size: 1, slots: [queue] };
    const holders: { mutex: string; holder: string }[] = [];
    for (const mutex of slots) {
      const holder = await liveHolder(context, mutex, own, pool !== undefined && trustsCache);
      if (holder !== undefined) holders.push({ mutex, holder });
    }
    const held = holders.find(({ holder }) => holder === own);
    if (held === undefined && holders.length >= size) return heldByAll(queue, holders);
    const all = name === undefined ? [queue] : slotsOf({ name, slots: size });
    // A run may hold a slot from the time of a higher number. For each such run, all others leave out the same free slot.
    const free = all
      .filter((mutex) => !holders.some((one) => one.mutex === mutex))
      .slice(0, size - holders.length);
    choices.push({ queue, mutexes: held === undefined ? inOwnOrder(free, own) : [held.mutex] });
  }
  return choices;
}

/** Runs that start together should not all try the same slot. Two replicas should, for the same run. */
function inOwnOrder(slots: string[], holder: string): string[] {
  const first = hash32(holder) % slots.length;
  return [...slots.slice(first), ...slots.slice(0, first)];
}

/** It frees a mutex whose run is over: the replica that ended the run has died before it did. */
async function liveHolder(
  { mutexes }: Needs<"mutexes">,
  mutex: string,
  own: string,
  trustsCache: boolean,
): Promise<string | undefined> {
  const cached = mutexes.records.cached(mutex);
  const { holder = own } = cached ?? {};
  const isKnown = holder === own || (trustsCache && mutexes.livesByCache(holder, mutex));
  if (cached !== undefined && isKnown) return cached.holder;
  const record = await mutexes.records.read(mutex);
  if (record?.holder === undefined || record.holder === own) return record?.holder;
  if (!(await mutexes.isOver(record.holder, mutex))) return record.holder;
  try {
    await mutexes.free(record);
  } catch (error) {
    // Another replica may be first. Any other error has to be reported.
    if (!isRefused(error)) throw error;
  }
  return undefined;
}

/** Other programs may use the mutex as well, and write what they like. */
const MAX_HOLDER = 100;

/**
 * All or none. In Redis the mutexes also exclude other programs that use them, such as scripts and other clusters.
 * @returns the mutex that the run has of each choice
 */
export async function lockInRedis(
  context: Needs<"ledgers" | "owners" | "locks" | "mutexes">,
  input: LaunchInput,
  run: Run,
  choices: Choices,
): Promise<string[] | Busy> {
  const attempts = await Promise.all(
    choices.map(async ({ queue, mutexes }) => ({
      queue,
      ...(await lockOne(context, input, run, mutexes)),
    })),
  );
  const chosen = attempts.map(({ mutex }) => mutex);
  const held = attempts.find(({ outcome }) => outcome === "held");
  const unknown = attempts.find(({ outcome }) => outcome === "noQuorum");
  let busy: Busy | undefined;
  if (held !== undefined) {
    const by = held.holder?.split("#")[0]?.slice(0, MAX_HOLDER);
    const message = `${lockText(held.mutex)} is held in Redis${by === undefined ? "" : ` by ${by}`}`;
    busy = { mutex: held.queue, reason: Reason.MutexBusy, message };
  } else if (unknown !== undefined && input.owner.spec.lock?.onQuorumLoss === "Wait") {
    const message = `no majority of Redis nodes for ${lockText(unknown.queue)}, and lock.onQuorumLoss is Wait`;
    busy = { mutex: unknown.queue, reason: Reason.NoQuorum, message };
  }
  if (busy !== undefined) unlockInRedis(context, run, chosen);
  return busy ?? chosen;
}

/** The first of them that Redis does not show as held, or else the last. */
async function lockOne(
  context: Needs<"ledgers" | "owners" | "locks" | "mutexes">,
  input: LaunchInput,
  run: Run,
  [mutex = "", ...others]: readonly string[],
): Promise<LockAttempt & { mutex: string }> {
  const lockKey = context.mutexes.lockKey(mutex);
  const attempt = await acquire(context, input.key, lockKey, run.lockValue, leaseMsOf(run.lock));
  const goesOn = attempt.outcome === "held" && others.length > 0;
  return goesOn ? lockOne(context, input, run, others) : { ...attempt, mutex };
}

export function unlockInRedis(
  context: Needs<"locks" | "mutexes">,
  run: Run,
  mutexes: readonly string[],
): void {
  for (const mutex of mutexes) {
    void context.locks.release(context.mutexes.lockKey(mutex), run.lockValue, leaseMsOf(run.lock));
  }
}

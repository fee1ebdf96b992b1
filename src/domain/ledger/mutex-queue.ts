/** The order in which runs get their mutexes: the oldest waiter goes first, also if it needs several. Pure. */
import type { Key } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { Run } from "./ledger.ts";
import { holderOf, holderText, parseHolder, type Busy } from "./lock-terms.ts";

export interface Waiter {
  key: Key;
  /** What its mutexes will name. */
  holder: string;
  mutexes: readonly string[];
  until: number;
}

export interface MutexState {
  token: number;
  holder?: string | undefined;
  /** The run of the holder, if the caches know that it is not over. */
  run?: Pick<Run, "keptUntil"> | undefined;
}

/** All runs that wait for mutexes, the oldest first, and the mutexes that they need. */
export interface MutexQueues {
  waiters: readonly Waiter[];
  states: ReadonlyMap<string, MutexState>;
}

/** One order for all mutexes has no cycle. The runs of one LockedCronJob keep the order of its ledger, whatever the clocks say. */
export function waitersIn(ledgers: Iterable<[Key, { runs: readonly Run[] }]>): Waiter[] {
  const all: (Waiter & { since: number })[] = [];
  for (const [key, { runs }] of ledgers) {
    let since = 0;
    for (const { waiting, lock, lockValue } of runs) {
      if (waiting === undefined) continue;
      since = Math.max(since, waiting.since);
      const holder = holderOf(key, lockValue);
      all.push({ key, holder, mutexes: lock?.mutexes ?? [], since, until: waiting.until });
    }
  }
  return all.toSorted((a, b) => a.since - b.since || Number(a.key > b.key) - Number(a.key < b.key));
}

export interface Blocker extends Busy {
  /** A live run holds the mutex, so the watch reports when it is free. */
  isHeld: boolean;
  /** The turn of an older waiter, whether or not the mutex is held. */
  queue?: Busy | undefined;
  /** Nothing in this cluster holds that waiter back. The text changes when that begins again. */
  idle?: string | undefined;
}

/** Further back in the queue, a message names no run. Else each hand-over would rewrite the status of each waiter. */
const MOST_NAMED = 5;

/** What keeps a waiting run from its mutexes, by the caches. */
export function blockerOf(
  key: Key,
  { lock, lockValue }: Run,
  { waiters, states }: MutexQueues = { waiters: [], states: new Map() },
  now: number,
): Blocker | undefined {
  const own = { holder: holderOf(key, lockValue), mutexes: lock?.mutexes ?? [] };
  const olderThan = (waiter: Pick<Waiter, "holder" | "mutexes">): Waiter[] => {
    // A run that holds one of its mutexes would deadlock with an older waiter.
    if (waiter.mutexes.some((mutex) => states.get(mutex)?.holder === waiter.holder)) return [];
    const place = waiters.findIndex(({ holder }) => holder === waiter.holder);
    return waiters
      .slice(0, Math.max(0, place))
      .filter(
        ({ mutexes, until }) => now <= until && mutexes.some((m) => waiter.mutexes.includes(m)),
      );
  };
  const older = olderThan(own);
  const ahead = older.findLast((waiter) => waiter.key === key) ?? older.at(-1);
  const shared = ahead?.mutexes.find((mutex) => own.mutexes.includes(mutex));
  const isFar = older.length > MOST_NAMED;
  const queue =
    ahead && shared !== undefined ? queuedFor(shared, isFar ? undefined : ahead) : undefined;
  const held = own.mutexes.find(
    (mutex) => (states.get(mutex)?.holder ?? own.holder) !== own.holder,
  );
  if (held !== undefined) {
    const { holder = "", run } = states.get(held) ?? {};
    return {
      ...(isFar ? queuedFor(held) : heldBy(held, holder, run)),
      isHeld: run !== undefined,
      queue,
    };
  }
  if (queue === undefined) return undefined;
  const isIdle = (waiter: Waiter): boolean =>
    waiter.key !== key &&
    waiter.mutexes.every((mutex) => states.get(mutex)?.run === undefined) &&
    olderThan(waiter).length === 0;
  const turn = ({ holder, mutexes }: Waiter): string =>
    `${holder} ${mutexes.map((mutex) => states.get(mutex)?.token).join()}`;
  const idle = older.every(isIdle) ? older.map(turn).join() : undefined;
  return { ...queue, isHeld: false, queue, idle };
}

function queuedFor(mutex: string, waiter?: Waiter): Busy {
  const who =
    waiter === undefined ? "older runs wait" : `${holderText(waiter.holder)} has waited longer`;
  return { mutex, reason: Reason.MutexBusy, message: `${who} for mutex ${mutex}` };
}

export function heldBy(mutex: string, holder: string, run?: MutexState["run"]): Busy {
  const kept = run?.keptUntil === undefined ? "" : ", which keeps it for lock.atLeastSeconds";
  const message = `mutex ${mutex} is held by ${holderText(holder)}${kept}`;
  if (parseHolder(holder) !== undefined) return { mutex, reason: Reason.MutexBusy, message };
  const wayOut = `That is no run. If nothing uses the mutex, remove spec.holder from Mutex ${mutex}`;
  return { mutex, reason: Reason.MutexHolderUnknown, message: `${message}. ${wayOut}` };
}

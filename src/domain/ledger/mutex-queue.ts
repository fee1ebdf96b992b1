/**
 * The order in which runs get their mutexes and slots: the oldest waiter goes first, also if it needs several. A run may go on when
 * each of its queues has more room than older waiters. A mutex has room for one. Pure.
 */
import type { Key } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { Run } from "./ledger.ts";
import { holderOf, holderText, parseHolder, queuesOf, type Busy } from "./lock-terms.ts";
import { lockText } from "./slots.ts";

export interface Waiter {
  key: Key;
  /** What its mutexes will name. */
  holder: string;
  /** As `queuesOf` names them. */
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
  /** Of each queue of a semaphore. */
  pools?: ReadonlyMap<string, Pool>;
}

export interface Pool {
  /** How many runs may hold a slot. */
  size: number;
  /** The slots that exist. They may be more, since the number was higher. */
  slots: readonly string[];
}

/** How many runs may hold it, and those that do. */
export function roomIn(
  queue: string,
  { states, pools }: MutexQueues,
): { size: number; holders: (MutexState & { holder: string; mutex: string })[] } {
  const { size, slots } = pools?.get(queue) ?? { size: 1, slots: [queue] };
  const holders = slots.flatMap((mutex) => {
    const { holder, ...state } = states.get(mutex) ?? { token: 0 };
    return holder === undefined ? [] : [{ ...state, holder, mutex }];
  });
  return { size, holders };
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
      all.push({ key, holder, mutexes: queuesOf(lock), since, until: waiting.until });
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
  /** When the first of the older waiters has to give up, ms. */
  shortensAt: number;
}

/** Further back in the queue, a message names no run. Else each hand-over would rewrite the status of each waiter. */
const MOST_NAMED = 5;

/** The waiters to which a change of this queue may matter. For all others, it changes neither the answer nor its text. */
export function frontOf(queue: string, queues: MutexQueues, now: number): Waiter[] {
  const { size, holders } = roomIn(queue, queues);
  const waiters = queues.waiters.filter(({ mutexes }) => mutexes.includes(queue));
  const holding = new Set(Array.from(queues.states.values(), ({ holder }) => holder));
  const count = Math.max(0, size - holders.filter(({ run }) => run).length) + MOST_NAMED + 1;
  const first = waiters.filter(({ until }) => now <= until).slice(0, count);
  return waiters.filter((waiter) => first.includes(waiter) || holding.has(waiter.holder));
}

type Party = Pick<Waiter, "holder" | "mutexes">;

/** The place of a run in one of its queues. */
interface Place extends ReturnType<typeof roomIn> {
  queue: string;
  older: Waiter[];
  /** The room that live runs leave. */
  free: number;
}

/** Without the queues whose mutex or slot it holds already. */
function placesOf(party: Party, queues: MutexQueues, now: number): Place[] {
  const rooms = party.mutexes.map((queue) => ({ queue, ...roomIn(queue, queues) }));
  const needed = rooms.filter(({ holders }) =>
    holders.every(({ holder }) => holder !== party.holder),
  );
  // A run that holds one of its mutexes would deadlock with an older waiter.
  const place =
    needed.length < rooms.length
      ? 0
      : queues.waiters.findIndex(({ holder }) => holder === party.holder);
  const before = queues.waiters.slice(0, Math.max(0, place)).filter(({ until }) => now <= until);
  return needed.map((room) => {
    const holding = new Set(room.holders.map(({ holder }) => holder));
    const older = before.filter(
      (one) => one.mutexes.includes(room.queue) && !holding.has(one.holder),
    );
    return { ...room, older, free: room.size - room.holders.filter(({ run }) => run).length };
  });
}

const isBehind = ({ older, free }: Place): boolean => older.length >= Math.max(1, free);

/** What keeps a waiting run from its mutexes, by the caches. */
export function blockerOf(
  key: Key,
  { lock, lockValue }: Run,
  queues: MutexQueues = { waiters: [], states: new Map() },
  now: number,
): Blocker | undefined {
  const places = placesOf(
    { holder: holderOf(key, lockValue), mutexes: queuesOf(lock) },
    queues,
    now,
  );
  const behind = places.filter(isBehind);
  const ahead = new Set(behind.flatMap((place) => place.older));
  const older = queues.waiters.filter((waiter) => ahead.has(waiter));
  const last = older.findLast((waiter) => waiter.key === key) ?? older.at(-1);
  const shared = last && behind.find((place) => place.older.includes(last));
  const isFar = older.length > MOST_NAMED;
  const queue = shared && queuedFor(shared.queue, isFar ? undefined : last);
  const shortensAt = Math.min(...older.map(({ until }) => until + 1));
  const full = places.find(({ size, holders }) => holders.length >= size);
  if (full !== undefined) {
    const busy = isFar ? queuedFor(full.queue) : heldByAll(full.queue, full.holders);
    return { ...busy, isHeld: full.free <= 0, queue, shortensAt };
  }
  if (queue === undefined) return undefined;
  const isIdle = (waiter: Waiter): boolean =>
    waiter.key !== key &&
    placesOf(waiter, queues, now).every((place) => place.free > 0 && !isBehind(place));
  const tokensOf = (name: string): unknown[] =>
    (queues.pools?.get(name)?.slots ?? [name]).map((mutex) => queues.states.get(mutex)?.token);
  const turn = ({ holder, mutexes }: Waiter): string => `${holder} ${mutexes.map(tokensOf).join()}`;
  const idle = older.every(isIdle) ? older.map(turn).join() : undefined;
  return { ...queue, isHeld: false, queue, idle, shortensAt };
}

function queuedFor(mutex: string, waiter?: Waiter): Busy {
  const who =
    waiter === undefined ? "older runs wait" : `${holderText(waiter.holder)} has waited longer`;
  return { mutex, reason: Reason.MutexBusy, message: `${who} for ${lockText(mutex)}` };
}

/** A message names so many holders of slots. */
const MOST_HOLDERS = 3;

/** @param holders at least one */
export function heldByAll(
  queue: string,
  holders: readonly (Pick<MutexState, "run"> & { holder: string; mutex: string })[],
): Busy {
  const [first] = holders;
  if (first?.mutex === queue) return heldBy(queue, first.holder, first.run);
  const names = holders.slice(0, MOST_HOLDERS).map(({ holder }) => holderText(holder));
  const more = holders.length > MOST_HOLDERS ? `, and ${holders.length - MOST_HOLDERS} more` : "";
  const message = `all slots of ${lockText(queue)} are held, by ${names.join(", ")}${more}`;
  return { mutex: queue, reason: Reason.MutexBusy, message };
}

function heldBy(mutex: string, holder: string, run?: MutexState["run"]): Busy {
  const kept = run?.keptUntil === undefined ? "" : ", which keeps it for lock.atLeastSeconds";
  const message = `mutex ${mutex} is held by ${holderText(holder)}${kept}`;
  if (parseHolder(holder) !== undefined) return { mutex, reason: Reason.MutexBusy, message };
  const wayOut = `That is no run. If nothing uses the mutex, remove spec.holder from Mutex ${mutex}`;
  return { mutex, reason: Reason.MutexHolderUnknown, message: `${message}. ${wayOut}` };
}

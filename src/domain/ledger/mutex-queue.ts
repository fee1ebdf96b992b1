/**
 * This file orders the runs that wait for mutexes and slots: the oldest waiter goes first, also if it needs several. A run may go on when
 * each of its queues has more room than older waiters. A mutex has room for one. A waiter that is behind others in one queue reserves
 * no slot in another. The oldest waiter is behind none, so no waiter starves. Pure.
 */
import type { Key } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { Run } from "../formats/run.ts";
import { holderOf, holderText, parseHolder, queuesOf, type Busy } from "./lock-terms.ts";
import { lockText, semaphoreOf } from "./slots.ts";

export interface Waiter {
  key: Key;
  /** What its mutexes will name. */
  holder: string;
  /** As `queuesOf` names them. */
  mutexes: readonly string[];
  /** When it has to give up, ms. */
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

/** The slots of one semaphore. */
export interface Pool {
  /** How many runs may hold a slot. */
  size: number;
  /** The slots that exist. There may be more than `size`, if the number was higher before. */
  slots: readonly string[];
}

/** How many runs may hold the mutex or the semaphore of this queue, and those that do. */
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

/**
 * The runs that wait, oldest first. All mutexes have this one order, so no two runs wait for each other.
 *
 * The runs of one LockedCronJob keep the order of its ledger, whatever the clocks say. If a clock that is behind gives the claim of
 * 12:01 an earlier `since` than that of 12:00, the run of 12:00 still goes first.
 */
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
  /** The holders that the message names. */
  holders?: readonly string[];
  /** The turn of an older waiter, whether or not the mutex is held. */
  queue?: Busy | undefined;
  /**
   * Set if nothing in this cluster holds the older waiters back. The text changes whenever that state begins again, so that
   * decide/mutex-wait.ts can tell how long it has lasted.
   */
  idle?: string | undefined;
  /** When the first of the older waiters has to give up, ms. */
  shortensAt: number;
}

/** Further back in the queue, a message names no run. Else each hand-over would rewrite the status of each waiter. */
const MOST_NAMED = 5;

/** A message names so many holders of slots. */
const MOST_HOLDERS = 3;

/** One queue at one moment. */
interface QueueView extends ReturnType<typeof roomIn> {
  queue: string;
  /** The room that live runs leave. */
  free: number;
  holding: ReadonlySet<string>;
  /** The waiters that younger ones have to leave room for, oldest first. */
  reserving: Waiter[];
}

type ViewOf = (queue: string) => QueueView;

/**
 * Each queue as a run finds it that is younger than all of `waiters`.
 *
 * Thirty runs wait for the mutex `books` and for a slot of `db`. Only the first of them reserves a slot. Otherwise they would reserve
 * all slots, and a run that needs only `db` would wait beside slots that nobody uses.
 *
 * @param waiters the oldest ones of `queues`
 */
function viewsBehind(waiters: readonly Waiter[], queues: MutexQueues, now: number): ViewOf {
  const views = new Map<string, QueueView>();
  function viewOf(queue: string): QueueView {
    const view = views.get(queue) ?? viewWithoutWaiters(queue, queues);
    views.set(queue, view);
    return view;
  }
  for (const waiter of waiters) {
    if (now > waiter.until) continue;
    const needed = waiter.mutexes.map(viewOf).filter(({ holding }) => !holding.has(waiter.holder));
    const holdsOneAlready = needed.length < waiter.mutexes.length;
    const isNext = holdsOneAlready || !needed.some(isReserved);
    for (const view of needed) {
      if (isNext || isReserved(view) || isPlainMutex(view)) view.reserving.push(waiter);
    }
  }
  return viewOf;
}

function viewWithoutWaiters(queue: string, queues: MutexQueues): QueueView {
  const { size, holders } = roomIn(queue, queues);
  const free = size - holders.filter(({ run }) => run).length;
  const holding = new Set(holders.map(({ holder }) => holder));
  return { queue, size, holders, free, holding, reserving: [] };
}

const isPlainMutex = ({ queue }: QueueView): boolean => semaphoreOf(queue) === undefined;

/** A further waiter gets neither the room that is free, nor the next that becomes free. */
const isReserved = ({ reserving, free }: QueueView): boolean =>
  reserving.length >= Math.max(1, free);

/**
 * The waiters to which a change of these queues may matter. For all others, it changes neither the answer nor its text. A waiter at
 * the front may now be idle, or reserve another slot, so the change reaches its other queues, too.
 */
export function frontOf(changed: readonly string[], queues: MutexQueues, now: number): Waiter[] {
  const viewOf = viewsBehind(queues.waiters, queues, now);
  const holding = new Set(Array.from(queues.states.values(), ({ holder }) => holder));
  const reached = new Set(changed);
  const front = new Set<Waiter>();
  for (const queue of reached) {
    const { free, reserving } = viewOf(queue);
    const count = Math.max(0, free) + MOST_NAMED + 1;
    const waiters = queues.waiters.filter(({ mutexes }) => mutexes.includes(queue));
    for (const waiter of [
      ...reserving.slice(0, count),
      ...waiters.filter(({ until }) => now <= until).slice(0, count),
      ...waiters.filter(({ holder }) => holding.has(holder)),
    ]) {
      front.add(waiter);
      for (const other of waiter.mutexes) reached.add(other);
    }
  }
  return [...front];
}

type Party = Pick<Waiter, "holder" | "mutexes">;

/** The queues of a run as the older waiters leave them. Without those whose mutex or slot it holds already. */
function placesOf(party: Party, queues: MutexQueues, now: number): QueueView[] {
  const needed = party.mutexes
    .map((queue) => viewWithoutWaiters(queue, queues))
    .filter(({ holding }) => !holding.has(party.holder));
  // A run holds `a`, and an older waiter needs `a` and `b`. If the run left `b` to that waiter, each would wait for the other.
  const holdsOneAlready = needed.length < party.mutexes.length;
  if (holdsOneAlready) return needed;
  const place = queues.waiters.findIndex(({ holder }) => holder === party.holder);
  return party.mutexes.map(viewsBehind(queues.waiters.slice(0, Math.max(0, place)), queues, now));
}

/** What keeps a waiting run from its mutexes, by the caches; undefined when nothing does. */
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
  const reserved = places.filter(isReserved);
  const ahead = new Set(reserved.flatMap((place) => place.reserving));
  const older = queues.waiters.filter((waiter) => ahead.has(waiter));
  const named = older.findLast((waiter) => waiter.key === key) ?? older.at(-1);
  const sharedPlace = named && reserved.find((place) => place.reserving.includes(named));
  const isFarBack = older.length > MOST_NAMED;
  const queue = sharedPlace && queuedFor(sharedPlace.queue, isFarBack ? undefined : named);
  const shortensAt = Math.min(...older.map(({ until }) => until + 1));
  const full = places.find(({ size, holders }) => holders.length >= size);
  if (full !== undefined) {
    const busy = isFarBack ? queuedFor(full.queue) : heldByAll(full.queue, full.holders);
    const holders = full.holders.slice(0, isFarBack ? 0 : MOST_HOLDERS).map(({ holder }) => holder);
    return { ...busy, holders, isHeld: full.free <= 0, queue, shortensAt };
  }
  if (queue === undefined) return undefined;
  const isIdle = (waiter: Waiter): boolean =>
    waiter.key !== key &&
    placesOf(waiter, queues, now).every((place) => place.free > 0 && !isReserved(place));
  const tokensOf = (name: string): unknown[] =>
    (queues.pools?.get(name)?.slots ?? [name]).map((mutex) => queues.states.get(mutex)?.token);
  // Each run that takes a mutex raises its token, and so changes this text.
  const idleText = ({ holder, mutexes }: Waiter): string =>
    `${holder} ${mutexes.map(tokensOf).join()}`;
  const idle = older.every(isIdle) ? older.map(idleText).join() : undefined;
  return { ...queue, isHeld: false, queue, idle, shortensAt };
}

function queuedFor(mutex: string, waiter?: Waiter): Busy {
  const who =
    waiter === undefined ? "older runs wait" : `${holderText(waiter.holder)} has waited longer`;
  return { mutex, reason: Reason.MutexBusy, message: `${who} for ${lockText(mutex)}` };
}

/**
 * The reason to wait for a mutex that is held, or for a semaphore whose slots all are.
 * @param holders at least one
 */
export function heldByAll(
  queue: string,
  holders: readonly (Pick<MutexState, "run"> & { holder: string; mutex: string })[],
): Busy {
  const [first] = holders;
  // Only the queue of a plain mutex has the name of its mutex.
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

/**
 * Which sentinels belong to a group, and so how many are its majority (docs/design/lock.md#sentinel). Each function takes the
 * views of one round of questions, one for each sentinel.
 */
import { quorumOf } from "../../quorum.ts";
import type { Master, Peer, View } from "./view.ts";

/** The finding that a sentinel has left its group. */
interface Departure {
  /** Monotonic time. */
  readonly foundAt: number;
  /** The ids of the sentinels that answered then. */
  readonly witnesses: readonly string[];
}

/** What a process remembers of a group, from the last round that confirmed a master. */
export interface Members {
  readonly size: number;
  /** The sentinels that have left the group, and that others still know, by id. */
  readonly gone: ReadonlyMap<string, Departure>;
}

export const NO_MEMBERS: Members = { size: 0, gone: new Map() };

/** So many sentinels are the majority of any group of up to five, whatever they remember. */
const LEAST_WITNESSES = 3;

/** A peer is away after so long without a reply, ms. Sentinels ping each other every second. */
export const AWAY_MS = 3_000;

/** A sentinel's clock runs at least at this rate of ours. */
const SLOWEST_CLOCK = 0.99;

export const peersOf = (views: readonly View[]): Peer[] =>
  views.flatMap(({ peers }) => peers ?? []);

export const quorumIn = (views: readonly View[]): number =>
  Math.max(0, ...views.map(({ quorum }) => quorum));

/** The size of the group of which their quorum is the majority. */
const intendedSize = (views: readonly View[]): number => 2 * quorumIn(views) - 1;

/** Whether the ids of these sentinels can be found in each other's lists of peers. */
const haveIds = (views: readonly View[]): boolean =>
  views.every(({ hasPeerId, peers }) => hasPeerId && peers !== undefined);

const doesNotKnow = (view: View, id: string): boolean =>
  view.id !== id && view.peers?.every((peer) => peer.id !== id) === true;

function knowEachOther(views: readonly View[]): boolean {
  if (!haveIds(views)) return views.every(({ count }) => count >= views.length);
  return !views.some((view) => views.some(({ id }) => doesNotKnow(view, id)));
}

/** Counts each sentinel that answers, or that one of those knows. So a new one adds to the size as soon as it can vote. */
export function countKnown(views: readonly View[], gone = NO_MEMBERS.gone): number {
  if (haveIds(views)) {
    const ids = [...views, ...peersOf(views)].map(({ id }) => id);
    return new Set(ids.filter((id) => !gone.has(id))).size;
  }
  const counts = views.map(
    ({ count, peers = [] }) => count - peers.filter(({ id }) => gone.has(id)).length,
  );
  // Without ids, only a different count shows that a sentinel may be unknown to the others.
  const mayHaveNewcomer = new Set(counts).size > 1 && views.length < intendedSize(views);
  return Math.max(views.length, Math.max(...counts) + (mayHaveNewcomer ? 1 : 0));
}

/** A process forgets the members that a working group has forgotten, or no reset could lower the size. */
function rememberedSize({ size }: Members, views: readonly View[]): number {
  const areGroup =
    views.length >= Math.max(LEAST_WITNESSES, quorumIn(views)) && knowEachOther(views);
  return areGroup ? Math.min(size, countKnown(views)) : size;
}

/** Only a group at its full strength can tell that the sentinels which it misses have left, and are not cut off. */
function areWitnesses(views: readonly View[], size: number): boolean {
  const needed = Math.max(LEAST_WITNESSES, intendedSize(views), quorumOf(size));
  return views.length >= needed && knowEachOther(views);
}

/** A departure holds while each sentinel that knows the peer is a witness of it, and has had no reply from the peer since. */
function holds(id: string, departure: Departure, views: readonly View[], now: number): boolean {
  const isAway = ({ isDown, silentMs }: Peer): boolean =>
    (isDown || silentMs >= AWAY_MS) && silentMs >= (now - departure.foundAt) * SLOWEST_CLOCK;
  return views.every((view) => {
    const peer = view.peers?.find((one) => one.id === id);
    if (peer === undefined) return view.id !== id;
    return departure.witnesses.includes(view.id) && isAway(peer);
  });
}

/**
 * A sentinel has left if it is away for all witnesses, and one of them is newer or was reset, and so does not know it.
 * @param listed the addresses that the user gave, without those that are known to lead to the sentinel of another one
 * @param askedAt the monotonic time at which the round began
 */
export function membersOf(
  before: Members,
  views: readonly View[],
  listed: number,
  askedAt: number,
): Members {
  const remembered = rememberedSize(before, views);
  const hasWitnesses = areWitnesses(views, remembered);
  const found: Departure = { foundAt: askedAt, witnesses: views.map(({ id }) => id) };
  const gone = new Map<string, Departure>();
  for (const id of hasWitnesses ? peersOf(views).map((peer) => peer.id) : before.gone.keys()) {
    const isReplaced = hasWitnesses && views.some((view) => doesNotKnow(view, id));
    const departure = isReplaced ? found : before.gone.get(id);
    if (departure !== undefined && holds(id, departure, views, askedAt)) gone.set(id, departure);
  }
  const size = Math.max(listed, hasWitnesses ? 0 : remembered, countKnown(views, gone));
  // Fewer than their own quorum are not the whole group.
  return { size: size < quorumIn(views) ? intendedSize(views) : size, gone };
}

/**
 * Two majorities have a common sentinel, and a sentinel does not return to an older epoch. So once a new master was found here,
 * no client finds the old one again.
 */
export function masterOfMajority(views: readonly View[], size: number): Master | undefined {
  const named = views.flatMap(({ master }) => master ?? []);
  return named.find((one) => named.filter((other) => isSame(one, other)).length >= quorumOf(size));
}

export const isSame = (a: Master, b: Master): boolean =>
  a.host === b.host && a.port === b.port && a.epoch === b.epoch;

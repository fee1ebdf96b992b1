/** One round of questions to the sentinels of a group. It looks for more of them only while it has no majority. */
import { NodeError } from "../../reasons.ts";
import type { Limit } from "../within.ts";
import type { Sentinel } from "./connect.ts";
import { noMaster, type Reply } from "./failure.ts";
import type { Group } from "./group.ts";
import { masterOfMajority, type Members, membersOf, peersOf } from "./members.ts";
import type { Master, View } from "./view.ts";

/** A sentinel that hangs delays the search for others by so long, ms. */
const SEARCH_AFTER_MS = 250;
/** So often a round connects again to the listed addresses, because a Service leads each connection to any of its sentinels. */
const MOST_REDIALS = 16;

interface Round {
  readonly group: Group;
  readonly limit: Limit;
  readonly askedAt: number;
  /** In the order of the questions. Without a view and an error while the answer is awaited. */
  readonly replies: Map<Sentinel, Reply>;
  /** The connection by which each sentinel counts, by its id. */
  readonly counted: Map<string, Sentinel>;
  /** Announced ids whose addresses were tried. */
  readonly tried: Set<string | undefined>;
  redials: number;
  /** The last of the redials. */
  redial?: Sentinel;
}

const isAwaited = (reply?: Reply): boolean => reply !== undefined && !(reply.view ?? reply.error);

function viewsOf({ counted, replies }: Round): View[] {
  return [...counted.values()].flatMap((sentinel) => replies.get(sentinel)?.view ?? []);
}

/** Each listed address stands for a sentinel of its own, unless its answer shows otherwise. */
function listedOf({ group, replies }: Round): number {
  return new Set(group.listed.map((sentinel) => replies.get(sentinel)?.view?.id ?? sentinel)).size;
}

const membersIn = (round: Round): Members =>
  membersOf(round.group.members, viewsOf(round), listedOf(round), round.askedAt);

const sizeIn = (round: Round): number => membersIn(round).size;

/** @throws NodeError if another group has got an announced address, whose master may have the same name */
function checkMember({ announced }: Group, view: View, id: string | undefined): void {
  if (id === undefined || id === view.id) return;
  if (view.peers?.some((peer) => announced.has(peer.id)) === true) return;
  throw new NodeError("STRANGER", "it belongs to another group");
}

async function ask(round: Round, sentinel: Sentinel): Promise<void> {
  const { group, replies, counted } = round;
  const reply = { endpoint: sentinel.endpoint, isListed: group.listed.includes(sentinel) };
  const id = group.found.get(sentinel);
  replies.set(sentinel, reply);
  round.tried.add(id);
  try {
    const view = await sentinel.ask(round.limit);
    checkMember(group, view, id);
    replies.set(sentinel, { ...reply, view });
    for (const peer of view.peers ?? []) group.announced.set(peer.id, peer);
    const other = counted.get(view.id);
    if (other === undefined || reply.isListed) counted.set(view.id, sentinel);
    if (other !== undefined) group.drop(reply.isListed ? other : sentinel);
  } catch (error) {
    replies.set(sentinel, { ...reply, error: error as NodeError });
    group.drop(sentinel);
  }
}

/** Opens connections to the announced sentinels that have not answered: to those that run, or to those that are down. */
function dialAnnounced(round: Round, areDown: boolean): Sentinel[] {
  const { group, counted, tried } = round;
  const { gone } = membersIn(round);
  const isMissing = (id: string): boolean => !counted.has(id) && !tried.has(id) && !gone.has(id);
  // Redis 6.2 gives the port 0 to a sentinel whose address another one has announced since.
  return [...group.announced.values()]
    .filter(({ id, port, isDown }) => isDown === areDown && port > 0 && isMissing(id))
    .map((peer) => group.add(peer, peer.id));
}

/** Opens one more connection to a listed address, if the list is shorter than the group. */
function redial(round: Round): Sentinel[] {
  const { group, replies, counted } = round;
  const seeds = group.listed.filter((seed) => replies.get(seed)?.view !== undefined);
  const seed = seeds[round.redials % seeds.length];
  const last = round.redial && replies.get(round.redial);
  const isShort = Math.max(listedOf(round), counted.size) < sizeIn(round);
  const mayRedial = round.redials < MOST_REDIALS && last?.error?.code !== "TIMEOUT";
  if (seed === undefined || !isShort || !mayRedial || isAwaited(last)) return [];
  round.redials += 1;
  round.redial = group.add(seed.endpoint);
  return [round.redial];
}

/** Keeps what a majority has said for later rounds. */
function remember(round: Round): void {
  const { group } = round;
  const views = viewsOf(round);
  group.members = membersIn(round);
  const known = new Set([...views, ...peersOf(views)].map(({ id }) => id));
  for (const id of group.announced.keys()) if (!known.has(id)) group.announced.delete(id);
}

/**
 * @param askedAt the monotonic time now
 * @throws NodeError when all have answered or failed, and no majority names one master
 */
export function askGroup(group: Group, limit: Limit, askedAt: number): Promise<Master> {
  const { promise, resolve, reject } = Promise.withResolvers<Master>();
  const round: Round = {
    group,
    limit,
    askedAt,
    replies: new Map(),
    counted: new Map(),
    tried: new Set(),
    redials: 0,
  };
  let isSearching = false;
  let isConfirmed = false;
  const timer = setTimeout(() => {
    isSearching = true;
    step();
  }, SEARCH_AFTER_MS);
  const isOver = (): boolean => ![...round.replies.values()].some(isAwaited);

  function askAll(sentinels: readonly Sentinel[]): void {
    for (const sentinel of sentinels) void ask(round, sentinel).then(step);
  }

  /** Also after the result, because later answers can show that sentinels have left. */
  function step(): void {
    const master = masterOfMajority(viewsOf(round), sizeIn(round));
    if (master !== undefined) {
      clearTimeout(timer);
      isConfirmed = true;
      remember(round);
      resolve(master);
    }
    if (isConfirmed) return;
    isSearching ||= isOver();
    if (isSearching && !limit.signal.aborted) {
      askAll([...dialAnnounced(round, false), ...redial(round)]);
      // ORDER: last. The address of a sentinel that is down may belong to a stranger by now, who would get the password.
      if (isOver()) askAll(dialAnnounced(round, true));
    }
    if (!isOver()) return;
    clearTimeout(timer);
    reject(noMaster(group.masterName, [...round.replies.values()], viewsOf(round), sizeIn(round)));
  }

  askAll([...group.listed, ...group.found.keys()]);
  return promise;
}

/**
 * Keeps in each History what the deletion of its job would leave undone, and knows the deleted jobs (domain/status/deleted.ts). Each
 * replica follows all jobs, and a later rank finds the write done. No replica watches Histories, so lists show what people have deleted.
 */
import { keyOf, REMAINS_LABEL, scopesOf, splitKey, type Key } from "../../api/names.ts";
import type { HistoryObject, LockedCronJob } from "../../api/types.ts";
import { EMPTY_HISTORY } from "../../domain/formats/history.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import {
  isSameRemains,
  OF_DELETED_JOBS,
  remainsIn,
  withRemains,
  type Remains,
} from "../../domain/formats/remains.ts";
import {
  afterDeletion,
  awaitsEnd,
  deletedSince,
  lastRemainsOf,
  remainsOf,
  type DeletedJob,
  type LastSeen,
} from "../../domain/status/deleted.ts";
import { objectWith, owningItself } from "../../kube/history.ts";
import { hasReason, resources, undefinedIfGone } from "../../kube/index.ts";
import type { NameCache } from "../caches/names.ts";
import type { SharedOptions } from "../context/options.ts";
import type { Membership } from "../membership/membership.ts";
import type { Owners } from "../ports/interfaces.ts";
import { createReports } from "../queue/reports.ts";
import { again, done, type Outcome } from "../queue/workqueue.ts";
import { maySweep, type SweepOptions } from "./sweep.ts";

type Options = SweepOptions & Pick<SharedOptions, "random">;

interface Parts {
  owners: Owners;
  names: Pick<NameCache, "beside">;
  members: Pick<Membership, "rank">;
  /** Whether the caches have all objects of the key's namespace. */
  knows(key: Key): boolean;
  busy(namespace?: string): boolean;
  isOnWayBack(owner: LockedCronJob): boolean;
}

export interface RemainsKeeper {
  /** The job or its ledger may have changed. */
  changed(key: Key): void;
  /** The deletions that are a problem now, of those jobs for which this replica ranks first. */
  deletedJobs(): DeletedJob[];
  start(): void;
  stop(graceMs: number): Promise<unknown>;
}

interface Seen extends LastSeen {
  remains: Remains | undefined;
  /** A person skips the last open run, and deletes the job at once. Its History may still have that run. */
  hasHadRemains: boolean;
}

interface State {
  /** Each job with a ledger. One that is gone stays until its History knows that. */
  seen: Map<Key, Seen>;
  /** What the Histories of the jobs that are gone have. */
  gone: Map<Key, Remains>;
}

/** The watch of the ledgers may be a moment behind that of the jobs, ms. */
const DELAY_MS = 500;
const RANK_DELAY_MS = 5_000;
/** So often it lists the Histories of deleted jobs while one of them alerts, ms. */
const LOOK_MS = 60_000;
/** After so many looks it compares all jobs. */
const LOOKS_IN_ROUND = 60;
const LOW = { priority: "low" } as const;

export function createRemainsKeeper(o: Options, parts: Parts): RemainsKeeper {
  const state: State = { seen: new Map(), gone: new Map() };
  const queue = createReports(o, {
    busy: parts.busy,
    failed: o.hooks.historyFailed,
    reconcile: (key) => reconcile(o, parts, state, key),
  });
  /** Without the rights of the sweep, a History goes with its job. */
  const rights = new Map<string | undefined, boolean>();
  /** The scopes that have had their list in this round. */
  const compared = new Set<string | undefined>();
  let looks = 0;
  let isStopped = false;
  let cancel: (() => void) | undefined;

  const scopeOf = (key: Key): string | undefined =>
    o.watchNamespaces.length === 0 ? undefined : splitKey(key).namespace;

  function write(key: Key): void {
    if (rights.get(scopeOf(key)) === true)
      queue.addAfter(key, DELAY_MS + parts.members.rank(key) * RANK_DELAY_MS);
  }

  async function lookAt(namespace: string | undefined): Promise<void> {
    const isHere = (key: Key): boolean => scopeOf(key) === namespace;
    const isRound = !compared.has(namespace);
    const now = o.correctedClock.now();
    if (isRound) {
      const may = await maySweep(o, namespace ?? "").catch(() => undefined);
      if (may !== undefined) rights.set(namespace, may);
      if (may === false) compared.add(namespace);
    } else if (![...state.gone].some(([key, one]) => isHere(key) && awaitsEnd(one, now))) return;
    if (rights.get(namespace) !== true) return forgetGone(parts, state, isHere);
    const labelSelector = isRound ? REMAINS_LABEL : OF_DELETED_JOBS;
    const where = { namespace, labelSelector, metadataOnly: true, ...LOW };
    const { items } = await o.client.list(resources.histories, where);
    const listed = new Map(
      items.map(({ metadata }) => [keyOf(metadata.namespace, metadata.name), remainsIn(metadata)]),
    );
    const keys = [...listed.keys(), ...state.gone.keys(), ...(isRound ? state.seen.keys() : [])];
    for (const key of new Set(keys.filter(isHere)))
      if (needsWrite(parts, state, key, listed.get(key), now)) write(key);
    compared.add(namespace);
  }

  async function look(): Promise<void> {
    if (looks++ % LOOKS_IN_ROUND === 0) compared.clear();
    for (const scope of scopesOf(o.watchNamespaces))
      await lookAt(scope).catch((error: unknown) =>
        o.hooks.historyFailed(keyOf(scope ?? "*", "*"), error),
      );
    if (!isStopped) cancel = o.timers.after(LOOK_MS, () => void look());
  }

  return {
    changed: (key) => follow(parts, state, key).forEach(write),
    deletedJobs: () => deletedJobs(parts, state, o.correctedClock.now()),
    start: () => void look(),
    stop(graceMs) {
      isStopped = true;
      cancel?.();
      return queue.drain(graceMs);
    },
  };
}

/** Notes the newest versions of a job and of its ledger. @returns the Histories that this may have outdated */
function follow({ owners, names, isOnWayBack }: Parts, { seen, gone }: State, key: Key): Key[] {
  const [before, living] = [seen.get(key), owners.cached(key)];
  const owner = living ?? before?.owner;
  if (owner === undefined) return [];
  const { namespace, name, uid } = owner.metadata;
  // A deletion in the foreground takes the ledger first.
  const ledger = [names.beside(key).ledger(name), before?.ledger].find(
    (one): one is Ledger => one?.owner === uid,
  );
  // A job that is created again has no ledger yet. Until then, what the old one has left stays as it is.
  if (ledger === undefined) return [];
  if (living === before?.owner && ledger === before?.ledger) return [];
  const last = { owner, ledger, isOnWayBack: isOnWayBack(owner) };
  const remains = (living === undefined ? lastRemainsOf : remainsOf)(last);
  const hasHadRemains = remains !== undefined || before?.hasHadRemains === true || gone.has(key);
  if (living === undefined && !hasHadRemains) {
    seen.delete(key);
    return [];
  }
  seen.set(key, { ...last, remains, hasHadRemains });
  const isNews = living === undefined || gone.has(key) || !isSameRemains(remains, before?.remains);
  const continued = (ledger.formerNames ?? []).map((former) => keyOf(namespace, former));
  return [...(isNews ? [key] : []), ...continued.filter((former) => gone.has(former))];
}

/** What the History has to say. @param stored what it says */
function wanted(
  { owners, names }: Parts,
  { seen }: State,
  key: Key,
  stored: Remains | undefined,
  now: number,
): Remains | undefined {
  const [last, living] = [seen.get(key), owners.cached(key)];
  if (living !== undefined)
    return last?.owner.metadata.uid === living.metadata.uid ? last.remains : stored;
  const left = last === undefined || stored?.deletedAt !== undefined ? stored : last.remains;
  return left && afterDeletion(splitKey(key).name, left, names.beside(key), now);
}

/** @param listed may be older than a write of this replica, so it only adds to what is known */
function needsWrite(
  parts: Parts,
  state: State,
  key: Key,
  listed: Remains | undefined,
  now: number,
): boolean {
  if (!parts.knows(key)) return false;
  const isGone = parts.owners.cached(key) === undefined;
  if (isGone && state.seen.has(key)) return true;
  if (isGone && listed !== undefined && !state.gone.has(key)) state.gone.set(key, listed);
  const known = state.gone.get(key);
  if (known !== undefined && !isSameRemains(known, listed)) return true;
  return !isSameRemains(listed, wanted(parts, state, key, listed, now));
}

function forgetGone({ owners }: Parts, state: State, isMeant: (key: Key) => boolean): void {
  for (const map of [state.seen, state.gone])
    for (const key of map.keys())
      if (isMeant(key) && owners.cached(key) === undefined) map.delete(key);
}

async function reconcile(o: Options, parts: Parts, state: State, key: Key): Promise<Outcome> {
  const { owners, members } = parts;
  const soon = (): Outcome => again(o.correctedClock.now() + RANK_DELAY_MS);
  const before = await undefinedIfGone(o.client.get(resources.histories, splitKey(key), LOW));
  const stored = before && remainsIn(before.metadata);
  const [living, last] = [owners.cached(key), state.seen.get(key)];
  // A person may have deleted the History since the first rank has written it.
  const isDismissed = living === undefined && before === undefined && members.rank(key) > 0;
  const next = isDismissed ? undefined : wanted(parts, state, key, stored, o.correctedClock.now());
  let kept = next;
  if (!isSameRemains(stored, next)) {
    // The watch of the jobs may be behind.
    if (living === undefined && (await owners.read(key)) !== undefined) return soon();
    try {
      await store(o, key, before, next, living);
    } catch (error) {
      if (hasReason(error, "Conflict", "AlreadyExists")) return soon();
      // Its namespace is being deleted, or is gone.
      if (living !== undefined || !hasReason(error, "Forbidden", "NotFound")) throw error;
      kept = undefined;
    }
  }
  const isGone = living === undefined;
  if (isGone && state.seen.get(key) === last) state.seen.delete(key);
  const isContinued = !isGone && last?.owner.metadata.uid === living.metadata.uid;
  if (kept !== undefined && !isContinued) state.gone.set(key, kept);
  else state.gone.delete(key);
  return isGone === (owners.cached(key) === undefined) ? done() : soon();
}

async function store(
  { client }: Options,
  key: Key,
  before: HistoryObject | undefined,
  remains: Remains | undefined,
  living: LockedCronJob | undefined,
): Promise<void> {
  const how = { ...LOW, metadataOnly: true };
  const base =
    before ??
    (await objectWith({ ...EMPTY_HISTORY, logs: [] }, key, living?.metadata.uid, undefined));
  const object = { ...base, metadata: withRemains(base.metadata, remains) };
  if (before !== undefined) return void (await client.update(resources.histories, object, how));
  const { metadata } = await client.create(resources.histories, object, how);
  await client.update(resources.histories, owningItself({ ...object, metadata }), how);
}

function deletedJobs({ owners, members }: Parts, { gone }: State, now: number): DeletedJob[] {
  return [...gone].flatMap(([key, remains]) => {
    const since = deletedSince(remains, now);
    const isReported = owners.cached(key) === undefined && members.rank(key) === 0;
    return since !== undefined && isReported ? { ...splitKey(key), remains, since } : [];
  });
}

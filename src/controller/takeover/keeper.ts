/** Does the next step for each CronJob that is taken over. The rules are in domain/takeover/takeover.ts, and the writes in steps.ts. */
import { keyOf, splitKey, type Key } from "../../api/names.ts";
import { messageOf } from "../../base/text.ts";
import { isAlive, ledgerOf } from "../../domain/decide/types.ts";
import { isClockWrong } from "../../domain/replicas/clock.ts";
import { CUT_SHORT_MS } from "../../domain/takeover/end-move.ts";
import type { TakeoverFacts } from "../../domain/takeover/facts.ts";
import { holdIn } from "../../domain/takeover/hold.ts";
import { decideTakeover } from "../../domain/takeover/takeover.ts";
import { hasReason } from "../../kube/index.ts";
import type { Calendars } from "../caches/calendars.ts";
import type { Context } from "../context/context.ts";
import type { Membership } from "../membership/membership.ts";
import type { SharedOptions } from "../context/options.ts";
import { createAgenda } from "../queue/agenda.ts";
import { again, done, type Outcome } from "../queue/workqueue.ts";
import { createPolicyProbe, type PolicyProbe } from "./policy-probe.ts";
import { createCronJobQueue } from "./queue.ts";
import { carryOut, isUpToDate, type StepParts, type Write } from "./steps.ts";

export interface Keeper {
  changed(cronJob: Key): void;
  /** Writes the status at once, whatever the rank of this replica. Never rejects. @returns whether it has done so */
  writeStatus(cronJob: Key): Promise<boolean>;
  /** From now on it writes. */
  start(): void;
  /** Once a second. */
  beat(): void;
  stop(graceMs: number): Promise<unknown>;
}

type KeeperOptions = Pick<
  SharedOptions,
  "client" | "correctedClock" | "timers" | "random" | "hooks" | "fleet"
>;

export interface KeeperParts extends StepParts, Pick<Context, "clusterPause"> {
  members: Pick<Membership, "rank">;
  calendars: Pick<Calendars, "of">;
}

/** Each of the first ranks has this time. The last of them still writes a hold in time, ms. */
const HEAD_START_MS = 3_000;
const RANKS = 3;
/** The watch reports a write sooner, ms. */
const AGAIN_MS = 1_000;
/** After a failure. It does not grow, because a run waits for the write, ms. */
const RETRY_MS = 5_000;
/** After the API server has refused the dry run of a Job. The CronJob goes on meanwhile, ms. */
const REFUSED_MS = 30_000;
/** The admission policy reads Takeovers from a cache. A controller that is woken sooner would be refused once more, ms. */
const WAKE_MS = 1_000;

const DELAYS_MS: Partial<Record<Write["do"], number>> = { wake: WAKE_MS, endMove: CUT_SHORT_MS };

/** Since when this replica leaves a step to the ranks before it, and when the delay of that step ends. */
function createTurns(members: KeeperParts["members"]) {
  const waiting = new Map<Key, { since: number; kind: Write["do"]; readyAt: number }>();
  return {
    forget: (key: Key): void => void waiting.delete(key),
    at(key: Key, step: Write, now: number): number {
      const known = waiting.get(key);
      const since = known?.since ?? now;
      const readyAt = known?.kind === step.do ? known.readyAt : now + (DELAYS_MS[step.do] ?? 0);
      waiting.set(key, { since, kind: step.do, readyAt });
      const rank = members.rank(keyOf(splitKey(key).namespace, step.by));
      return Math.max(since + Math.min(rank, RANKS) * HEAD_START_MS, readyAt);
    },
  };
}

export function createKeeper(o: KeeperOptions, parts: KeeperParts): Keeper {
  const { correctedClock } = o;
  const [agenda, turns, probe] = [createAgenda(), createTurns(parts.members), createPolicyProbe(o)];
  const attempt = createAttempts(o, parts, probe);

  async function reconcile(key: Key): Promise<Outcome> {
    const now = correctedClock.now();
    const facts = factsOf(o, parts, probe, key, now);
    if (facts === undefined) return done();
    const step = decideTakeover(facts);
    if (step.do === "nothing") {
      turns.forget(key);
      if (facts.takeover === undefined) probe.forget(key);
      parts.references.noteError(key, undefined);
      if (step.at === Infinity) agenda.delete(key);
      else agenda.set(key, step.at);
      return done();
    }
    if (isClockWrong({ clockSkewMs: correctedClock.skewMs() })) return again(now + RETRY_MS);
    const at = turns.at(key, step, now);
    if (now < at) return again(at);
    const { pauseMs } = await attempt(key, facts, step);
    return again(correctedClock.now() + pauseMs);
  }

  const queue = createCronJobQueue(o, parts.references, reconcile);
  return {
    changed: queue.add,
    async writeStatus(key) {
      const facts = factsOf(o, parts, probe, key, correctedClock.now());
      const step = facts && decideTakeover(facts);
      if (facts === undefined || step?.do !== "status") return false;
      return (await attempt(key, facts, step)).isDone && !step.isNew;
    },
    start: queue.start,
    beat: () => agenda.due(correctedClock.now()).forEach((key) => queue.add(key)),
    stop: queue.drain,
  };
}

interface Tried {
  isDone: boolean;
  /** Until the next look. */
  pauseMs: number;
}

function createAttempts(o: KeeperOptions, parts: KeeperParts, probe: PolicyProbe) {
  /** By the version of the CronJob that they write over. A second write would only conflict. */
  const statusWrites = new WeakMap<object, Promise<Tried>>();
  const notDone = (pauseMs: number): Tried => ({ isDone: false, pauseMs });

  async function attempt(key: Key, facts: TakeoverFacts, step: Write): Promise<Tried> {
    try {
      if (step.do === "probe")
        return notDone((await probe.ask(key, facts, step.time)) ? 0 : AGAIN_MS);
      if (!(await isUpToDate(o, parts, key, step))) return notDone(AGAIN_MS);
      const refusal = await carryOut(o, parts, key, facts, step);
      if (refusal === undefined) return { isDone: true, pauseMs: AGAIN_MS };
      parts.references.noteError(key, refusal);
      return notDone(REFUSED_MS);
    } catch (error) {
      if (hasReason(error, "Conflict", "AlreadyExists")) return notDone(AGAIN_MS);
      parts.references.noteError(key, messageOf(error));
      o.hooks.takeoverFailed?.(key, error);
      return notDone(RETRY_MS);
    }
  }

  return async (key: Key, facts: TakeoverFacts, step: Write): Promise<Tried> => {
    const version = step.do === "status" ? facts.cronJob : undefined;
    if (version === undefined) return attempt(key, facts, step);
    const write = statusWrites.get(version) ?? attempt(key, facts, step);
    statusWrites.set(version, write);
    const tried = await write;
    if (!tried.isDone) statusWrites.delete(version);
    return tried;
  };
}

function factsOf(
  { fleet }: KeeperOptions,
  { references, ledgers, jobs, members, calendars, clusterPause }: KeeperParts,
  probe: PolicyProbe,
  key: Key,
  now: number,
): TakeoverFacts | undefined {
  const objects = references.objectsOf(key);
  if (objects === undefined) return undefined;
  const { namespace, name } = splitKey(key);
  const { cached } = references.unresolved;
  const hold = objects.cronJob && holdIn(objects.cronJob);
  // One dry run for each time is enough.
  const trusts = hold?.byPolicy === true && members.rank(keyOf(namespace, hold.by)) > 0;
  return {
    name,
    cronJob: objects.cronJob,
    takeover: objects.takeover,
    ...references.jobsOf(key),
    users: references.usersOf(key).map(cached).filter(isAlive),
    lives(by, uid) {
      const owner = cached(keyOf(namespace, by));
      return isAlive(owner) && owner.metadata.uid === uid;
    },
    ledgerOf({ metadata }) {
      const record = ledgers.cached(keyOf(namespace, metadata.name));
      const ledger = record && ledgerOf({ ledger: record.contents });
      return ledger?.owner === metadata.uid ? ledger : undefined;
    },
    sightOf: ({ metadata }) => fleet?.sightOf(keyOf(namespace, metadata.name)),
    jobsOf: (by) => jobs.cached(keyOf(namespace, by)),
    isPolicyInForce: (time) => trusts || probe.answer(key, time),
    isClusterPaused: clusterPause() !== undefined,
    calendarOf: calendars.of,
    now,
  };
}

/** What the jobs in spec.after have done, by the caches. Their changes wake the jobs after them, so nothing polls. */
import { askedBackfills, unacceptedBackfills } from "../../domain/requests/open.ts";
import {
  BACKFILL_ANNOTATION,
  CONFIRMED_ANNOTATION,
  keyOf,
  splitKey,
  type Key,
} from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { graphTrouble, upstreamNames, type SpecOf } from "../../domain/after/graph.ts";
import { resultsOf, type Results } from "../../domain/after/results.ts";
import { upstreamFor, type Upstreams } from "../../domain/after/upstream.ts";
import { isAlive, ledgerOf } from "../../domain/decide/types.ts";
import { needsEachTime } from "../../domain/ledger/open-times.ts";
import { NO_TIMES } from "../../domain/schedule/index.ts";
import { versionOf } from "../../domain/job/provider.ts";
import type { ScheduleCache } from "../caches/schedules.ts";
import type { Relations } from "../context/context.ts";
import type { Ledgers, Owners } from "../ports/interfaces.ts";
import { ledgerFor } from "../ledger/make.ts";
import type { SharedOptions } from "../context/options.ts";
import { createPasts, readHistory, type Pasts } from "./past.ts";
import { createUsers } from "../caches/users.ts";
import { MAX_NEEDED_RUNS, MAX_PAST_RUNS, withLines } from "../../domain/history/history.ts";
import { needsPeriods } from "../../domain/after/needs.ts";
import { requestsIn } from "../../domain/ledger/request-queue.ts";
import { resultsIn } from "../../domain/formats/past-run.ts";

export interface UpstreamParts {
  owners(): Pick<Owners, "cached">;
  ledgers: Pick<Ledgers, "cached">;
  schedules: Pick<ScheduleCache, "of">;
}

export interface UpstreamCache extends Omit<Relations, "disagreementOf" | "slotsOf"> {
  ownerChanged(key: Key): void;
  ledgerChanged(key: Key): void;
  /** The jobs after it may have its moved times. */
  calendarChanged(key: Key): void;
  close(): void;
}

export function createUpstreams(
  o: Pick<SharedOptions, "client" | "timers">,
  parts: UpstreamParts,
  wake: (key: Key) => void,
): UpstreamCache {
  const followers = createUsers<true>();
  const runsToKeep = (key: Key): number =>
    needsEachTime(living(key) ?? { spec: {} }) || isWholeNeeded(key, followers, parts)
      ? MAX_NEEDED_RUNS
      : MAX_PAST_RUNS;
  const pasts = createPasts(o, (key) => wakeAfter(key, true), runsToKeep);
  const known = createResults(parts, pasts);
  const shapes = new Map<Key, string>();

  function living(key: Key): LockedCronJob | undefined {
    const owner = parts.owners().cached(key);
    return isAlive(owner) ? owner : undefined;
  }

  const wakeAfter = (key: Key, isDeep: boolean): void =>
    jobsAfter(key, followers, isDeep).forEach((one) => wake(one));

  function changed(key: Key): void {
    if (followers.of(key).size === 0) return;
    const owner = living(key);
    if (owner === undefined) known.forget(key);
    // At each change, so that no line of its ledger passes unseen.
    const shape = shapeOf(owner, owner && known.of(key, owner));
    wakeAfter(key, shapes.get(key) !== shape);
    shapes.set(key, shape);
  }

  /** @param most so many of the jobs that it names */
  function upstreamOf(key: Key, most = Infinity): Upstreams | undefined {
    const owner = living(key);
    const after = owner?.spec.after;
    if (owner === undefined || after === undefined) return undefined;
    const { namespace, name } = splitKey(key);
    const specOf: SpecOf = (other) => living(keyOf(namespace, other))?.spec;
    const trouble = graphTrouble(name, specOf);
    if (trouble !== undefined) return { ok: false, ...trouble };
    const resultsFor = (job: string): Results => {
      const place = keyOf(namespace, job);
      return known.of(place, living(place) as LockedCronJob);
    };
    const jobs = after
      .slice(0, most)
      .map((entry) =>
        upstreamFor(owner, entry, specOf, resultsFor, () => sourcesOf(parts, key, owner)),
      );
    return { ok: true, jobs };
  }

  return {
    upstreamOf,
    runsToKeep,
    followersOf: (key) => [...jobsAfter(key, followers, true)].map((one) => splitKey(one).name),
    ...createReaders(o, parts, living),
    timesFor(key) {
      const upstream = upstreamOf(key, 1);
      return upstream && ((upstream.ok ? upstream.jobs[0]?.inherited : undefined) ?? NO_TIMES);
    },
    ownerChanged(key) {
      const { namespace } = splitKey(key);
      const named = upstreamNames(living(key)?.spec).map((name) => keyOf(namespace, name));
      for (const other of followers.set(key, new Map(named.map((one) => [one, true])))) {
        if (followers.of(other).size > 0) continue;
        known.forget(other);
        shapes.delete(other);
      }
      changed(key);
    },
    ledgerChanged: changed,
    calendarChanged: (key) => wakeAfter(key, true),
    close: pasts.close,
  };
}

/**
 * What the jobs further down need of a job: its times, its place in the graph, its pauses, the open times whose repair they advise, and the
 * requests that they may wait for. `jobWithComingRequest` reads the same facts of a request, and its wait has no timer.
 *
 * A request without `--downstream` counts too: a job that inherits its times accepts no backfill while an earlier job has still to
 * accept one, which may add times (decide/queue.ts).
 */
function shapeOf(
  owner: LockedCronJob | undefined,
  { ledger, schedule }: Partial<Results> = {},
): string {
  const asked = owner && (ledger ? unacceptedBackfills(owner, ledger) : askedBackfills(owner));
  return JSON.stringify([
    versionOf(owner),
    ledger?.schedule,
    schedule === undefined,
    ledger?.openTimes?.ranges,
    asked?.map(({ id, downstream }) => [id, downstream]),
    requestsIn(ledger).map(({ id }) => id),
    ledger?.adoptsAfter,
    ledger?.pauses,
  ]);
}

/** These read the History of a job from the API server. */
function createReaders(
  o: Pick<SharedOptions, "client">,
  parts: UpstreamParts,
  living: (key: Key) => LockedCronJob | undefined,
): Pick<Relations, "readPast" | "readTimes"> {
  return {
    readPast: async (key, { past }) =>
      resultsIn({ lines: withLines(await readHistory(o.client, key), past?.lines) }),
    async readTimes(key) {
      const older = await readHistory(o.client, key);
      const owner = living(key);
      if (owner === undefined) return NO_TIMES;
      const { ledger, schedule } = sourcesOf(parts, key, owner);
      const lines = withLines(older, ledger?.past?.lines);
      return resultsOf(owner, ledger, schedule, resultsIn({ lines })).inherited;
    },
  };
}

type Followers = ReturnType<typeof createUsers<true>>;

function jobsAfter(key: Key, followers: Followers, isDeep: boolean): Set<Key> {
  const keys = new Set(followers.of(key).keys());
  // A Set also visits what is added during the loop.
  for (const one of isDeep ? keys : []) for (const next of followers.of(one).keys()) keys.add(next);
  return keys;
}

/** A job further down counts too, because it takes the list of times from their origin. */
const isWholeNeeded = (
  key: Key,
  followers: Followers,
  { owners, ledgers }: UpstreamParts,
): boolean =>
  [...jobsAfter(key, followers, true)].some((one) => {
    const owner = owners().cached(one);
    return (
      isAlive(owner) &&
      needsPeriods(owner, ledgerOf({ ledger: ledgerFor(owner, ledgers.cached(one)) }))
    );
  });

function sourcesOf(
  { ledgers, schedules }: UpstreamParts,
  key: Key,
  owner: LockedCronJob,
): Pick<Results, "ledger" | "schedule"> {
  const parsed = schedules.of(key, owner);
  const ledger = ledgerOf({ ledger: ledgerFor(owner, ledgers.cached(key)) });
  return { ledger, schedule: parsed.ok ? parsed.schedule : undefined };
}

/** The results of each job stay the same until its ledger or its schedule changes. */
function createResults(parts: UpstreamParts, pasts: Pasts) {
  const known = new Map<Key, { sources: unknown[]; results: Results }>();
  return {
    of(key: Key, owner: LockedCronJob): Results {
      const { ledger: own, schedule } = sourcesOf(parts, key, owner);
      const { lines, isLoading } = pasts.of(key, own);
      // With only some of its times, a job after it would pass over the others.
      const ledger = isLoading ? undefined : own;
      const requests = [BACKFILL_ANNOTATION, CONFIRMED_ANNOTATION].map(
        (name) => owner.metadata.annotations?.[name],
      );
      const [last, sources] = [known.get(key), [owner.spec, ...requests, ledger, schedule, lines]];
      const isSame = last?.sources.every((source, i) => source === sources[i]) === true;
      const results = isSame
        ? { ...last.results, owner }
        : resultsOf(owner, ledger, schedule, resultsIn({ lines }));
      known.set(key, { sources, results });
      return results;
    },
    forget(key: Key): void {
      known.delete(key);
      pasts.forget(key);
    },
  };
}

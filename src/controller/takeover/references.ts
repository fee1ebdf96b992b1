/**
 * The one place where spec.cronJobRef is resolved. All other parts see a LockedCronJob with a schedule and a template. One that
 * gives way to the CronJob of its name gets that CronJob here, too.
 */
import { isToCover, type CronJob, type Takeover } from "../../api/cron-job.ts";
import { scopesOf, keyOf, splitKey, type Key } from "../../api/names.ts";
import type { LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import { isUnderWay } from "../../domain/objects/move-mark.ts";
import { isAlive } from "../../domain/decide/types.ts";
import { present } from "../../base/present.ts";
import { statesPolicy } from "../../domain/requests/deploys.ts";
import type { HeldCronJob } from "../../domain/takeover/hold.ts";
import { leaseIn } from "../../domain/takeover/lease.ts";
import { isActive, type GivingWay } from "../../domain/takeover/give-way.ts";
import { givesWay, isMovedBack } from "../../domain/takeover/move.ts";
import { resolved } from "../../domain/takeover/provider.ts";
import {
  isHeldBack,
  specWith,
  type Reference,
  type Resolved,
} from "../../domain/takeover/reference.ts";
import { resources, undefinedIfGone } from "../../kube/index.ts";
import { createUsers } from "../caches/users.ts";
import type { Watches } from "../caches/watches.ts";
import { keptOfCronJob } from "./kept.ts";
import { withTemplateOf } from "../caches/templates.ts";
import type { Jobs } from "../ports/interfaces.ts";
import type { SharedOptions } from "../context/options.ts";
import { createCronJobWatches, type CronJobWatches } from "./watches.ts";

export interface References {
  /** With resolved references. */
  owners: Watches["owners"];
  /** As people wrote them. */
  unresolved: Watches["owners"];
  /** A LockedCronJob is new, different or gone. */
  observe(owner: Key): void;
  /** Begins to watch the CronJobs, unless a LockedCronJob has needed them sooner. */
  start(): void;
  /** A watch that this LockedCronJob needs has not answered yet. */
  isLoading(owner: Key): boolean;
  /** The CronJob with the name of this LockedCronJob. */
  twinOf(owner: Key): Reference | undefined;
  /** undefined while it is not known. */
  objectsOf(cronJob: Key): { cronJob?: HeldCronJob; takeover?: Takeover } | undefined;
  jobsOf(cronJob: Key): Pick<Reference, "jobs" | "lastStarted">;
  usersOf(cronJob: Key): Key[];
  /** Those that are watched. */
  cronJobKeys(): Key[];
  /** How many of them have no Takeover. */
  uncovered(): number;
  /** undefined: the last write has worked. */
  noteError(cronJob: Key, message: string | undefined): void;
  stop(): Promise<unknown>;
}

type ReferenceOptions = Pick<
  SharedOptions,
  "client" | "localClock" | "timers" | "random" | "watchNamespaces" | "hooks"
>;

interface Hooks {
  /** What this LockedCronJob knows of a CronJob is new. */
  ownerChanged(owner: Key): void;
  cronJobChanged(cronJob: Key): void;
}

export function createReferences(
  o: ReferenceOptions,
  raw: Watches["owners"],
  runs: Pick<Jobs, "cached">,
  on: Hooks,
): References {
  const users = createNamers(raw);
  const errors = new Map<Key, string>();
  const changed = (key: Key): void => {
    watchFor(key);
    users.of(key).forEach(on.ownerChanged);
    on.cronJobChanged(key);
  };
  const { all, areaOf } = createAreas(o, changed, users.cronJobs);

  function referenceTo(key: Key): Reference {
    const { cronJobs, takeovers, jobs, jobsOf } = areaOf(key);
    const unknown = [cronJobs, takeovers, jobs].find((watch) => !watch.isKnown());
    return {
      name: splitKey(key).name,
      cronJob: living(cronJobs.store.get(key)),
      holder: takeovers.store.get(key)?.spec.holder,
      lease: leaseIn(takeovers.store.get(key)),
      ...jobsOf(key),
      unreadable: unknown && (unknown.error() ?? "no answer yet"),
      error: errors.get(key) ?? cronJobs.error() ?? takeovers.error(),
    };
  }

  /** Starts the watches that this name needs. Where no CronJob exists, that is only the watch of the CronJobs. */
  function watchFor(key: Key): void {
    const { cronJobs, takeovers, jobs } = areaOf(key);
    const [owner, hasCronJob] = [raw.cached(key), cronJobs.store.has(key)];
    const isBeside = owner !== undefined && hasCronJob && givesWay(owner);
    const needsJobs = isBeside || isMoving(owner) || targetOf(owner) !== undefined;
    cronJobs.start();
    if (needsJobs || hasCronJob) takeovers.start();
    if (needsJobs) jobs.start();
  }

  const watches = all.flatMap(({ cronJobs, takeovers, jobs }) => [cronJobs, takeovers, jobs]);
  return {
    owners: resolving(
      o,
      raw,
      (key, owner) => withRunsOfOthers(referenceTo(key), owner, runs),
      (key) => areaOf(key).cronJobs.isKnown(),
    ),
    unresolved: raw,
    observe(key) {
      const owner = raw.cached(key);
      const [before, target] = [users.move(key, targetOf(owner)), targetOf(owner)];
      watchFor(key);
      const { cronJobs, takeovers } = areaOf(key);
      const hasTwin = cronJobs.store.has(key) || takeovers.store.has(key) || isMoving(owner);
      const twin = hasTwin ? key : undefined;
      for (const one of [before, target, twin]) if (one !== undefined) on.cronJobChanged(one);
    },
    start: () => all.forEach(({ cronJobs }) => cronJobs.start()),
    isLoading(key) {
      const { cronJobs, takeovers, jobs } = areaOf(key);
      return [cronJobs, takeovers, jobs].some((watch) => watch.isLoading());
    },
    twinOf: (key) => (areaOf(key).cronJobs.store.has(key) ? referenceTo(key) : undefined),
    objectsOf: (key) => objectsIn(areaOf(key), key),
    jobsOf: (key) => areaOf(key).jobsOf(key),
    usersOf: users.of,
    cronJobKeys: () => all.flatMap(({ cronJobs }) => [...cronJobs.store.keys()]),
    uncovered: () => all.flatMap(withoutTakeover).filter(isToCover).length,
    noteError(key, message) {
      if (errors.get(key) === message) return;
      if (message === undefined) errors.delete(key);
      else errors.set(key, message);
      users.of(key).forEach(on.ownerChanged);
    },
    stop: () => Promise.all(watches.map((watch) => watch.stop())),
  };
}

/** An earlier reference of another name may have left a run with the CronJob. The watch of foreign Jobs does not have it. */
function withRunsOfOthers(
  reference: Reference,
  { metadata }: LockedCronJob,
  runs: Pick<Jobs, "cached">,
): Reference {
  const left = (reference.cronJob?.status?.active ?? []).flatMap(({ name, uid }) => {
    const by = name.slice(0, name.lastIndexOf("-"));
    const jobs = by === metadata.name ? [] : runs.cached(keyOf(metadata.namespace, by));
    return jobs.filter((job) => job.uid === uid && job.outcome === undefined);
  });
  return left.length === 0 ? reference : { ...reference, jobs: [...reference.jobs, ...left] };
}

function withoutTakeover({ cronJobs, takeovers }: CronJobWatches): CronJob[] {
  if (!takeovers.isKnown()) return [];
  return [...cronJobs.store].flatMap(([key, cronJob]) =>
    takeovers.store.has(key) ? [] : [cronJob],
  );
}

/** Its CronJob may be gone, and the move is still to be ended. */
const isMoving = (owner: LockedCronJob | undefined): boolean =>
  owner !== undefined && (isUnderWay(owner) || isHeldBack(owner));

const living = (cronJob: CronJob | undefined): CronJob | undefined =>
  cronJob?.metadata.deletionTimestamp === undefined ? cronJob : undefined;

function objectsIn(
  { cronJobs, takeovers }: CronJobWatches,
  key: Key,
): ReturnType<References["objectsOf"]> {
  if (!cronJobs.isKnown() || !takeovers.isKnown()) return undefined;
  return present({ cronJob: living(cronJobs.store.get(key)), takeover: takeovers.store.get(key) });
}

function targetOf(owner: LockedCronJob | undefined): Key | undefined {
  const name = owner?.spec.cronJobRef?.name;
  return owner && name !== undefined ? keyOf(owner.metadata.namespace, name) : undefined;
}

/** The watches of each namespace of the operator, or of the whole cluster. */
function createAreas(o: ReferenceOptions, changed: (key: Key) => void, named: () => Iterable<Key>) {
  const areas = new Map<string | undefined, CronJobWatches>();
  const scopes = scopesOf(o.watchNamespaces);
  for (const namespace of scopes) {
    const watches: CronJobWatches = createCronJobWatches(o, namespace, {
      changed,
      stateChanged() {
        const { cronJobs, takeovers } = watches;
        const own = [...named()].filter((key) => areaOf(key) === watches);
        new Set([...own, ...cronJobs.store.keys(), ...takeovers.store.keys()]).forEach(changed);
      },
    });
    areas.set(namespace, watches);
  }
  /** Each key comes from a watch of one of them. */
  const areaOf = (key: Key): CronJobWatches =>
    (areas.get(undefined) ?? areas.get(splitKey(key).namespace)) as CronJobWatches;
  return { all: [...areas.values()], areaOf };
}

/** Which LockedCronJobs name a CronJob, or have its name. */
function createNamers(raw: Watches["owners"]) {
  const naming = createUsers<true>();
  return {
    cronJobs: naming.names,
    of: (key: Key): Key[] => [
      ...new Set([...naming.of(key).keys(), ...(raw.cached(key) ? [key] : [])]),
    ],
    /** @returns the CronJob that it named before */
    move: (owner: Key, target: Key | undefined): Key | undefined =>
      naming
        .set(owner, new Map(target === undefined ? [] : [[target, true]]))
        .find((name) => name !== target),
  };
}

/** A spec stays the same object until it is edited. */
const suspendedSpecs = new WeakMap<LockedCronJobSpec, LockedCronJobSpec>();

/**
 * The CronJob suspends the job by being active, as it suspends a reference by its `suspend`.
 * @param isKnown false: the CronJobs cannot be read, so the status tells whether one was active
 */
function givingWay(owner: LockedCronJob, twin: Reference, isKnown: boolean): GivingWay {
  const isTaken = twin.holder !== undefined && !isMovedBack(owner);
  if (isKnown && (twin.cronJob === undefined || isTaken)) return owner;
  const { spec: written } = owner;
  const isSuspended = isKnown ? isActive(twin) : isHeldBack(owner);
  if (!isSuspended || written.suspend === true) return isKnown ? { ...owner, twin } : owner;
  const spec =
    suspendedSpecs.get(written) ?? withTemplateOf(written, { ...written, suspend: true });
  suspendedSpecs.set(written, spec);
  return { ...owner, twin, spec, written };
}

function resolving(
  { client }: ReferenceOptions,
  raw: Watches["owners"],
  referenceTo: (cronJob: Key, owner: LockedCronJob) => Reference,
  isReadable: (cronJob: Key) => boolean,
): Watches["owners"] {
  /** A spec stays the same object until one of the two is edited. Caches rely on that. */
  const specs = new WeakMap<
    LockedCronJobSpec,
    { of: object; isStated: boolean; spec: LockedCronJobSpec }
  >();

  function resolve(owner: LockedCronJob, reference: Reference): Resolved {
    const of = reference.cronJob?.spec;
    if (of === undefined) return resolved(owner, reference);
    const known = specs.get(owner.spec);
    // A manifest that begins to state a stored default does not change the spec.
    const isStated = statesPolicy(owner);
    const isKnown = known?.of === of && known.isStated === isStated;
    const spec = isKnown ? known.spec : withTemplateOf(of, specWith(owner.spec, of, isStated));
    specs.set(owner.spec, { of, isStated, spec });
    return resolved({ ...owner, spec, written: owner.spec }, reference);
  }

  async function liveCronJob(key: Key): Promise<CronJob | undefined> {
    const live = await undefinedIfGone(client.get(resources.cronJobs, splitKey(key)));
    return living(live && keptOfCronJob(live));
  }

  return {
    ...raw,
    cached(key) {
      const owner = raw.cached(key);
      if (owner !== undefined && givesWay(owner))
        return givingWay(owner, referenceTo(key, owner), isReadable(key));
      const target = targetOf(owner);
      return owner && target !== undefined ? resolve(owner, referenceTo(target, owner)) : owner;
    },
    async read(key) {
      const owner = await raw.read(key);
      if (isAlive(owner) && givesWay(owner)) {
        const twin = referenceTo(key, owner);
        const cronJob = twin.cronJob && (await liveCronJob(key));
        return givingWay(owner, { ...twin, cronJob }, isReadable(key));
      }
      const target = targetOf(owner);
      if (!isAlive(owner) || target === undefined) return owner;
      const reference = referenceTo(target, owner);
      // A missing right must stop only this LockedCronJob. A refused step would make the replica unready.
      if (reference.unreadable !== undefined) return resolve(owner, reference);
      const cronJob = await liveCronJob(target);
      return resolve(owner, { ...referenceTo(target, owner), cronJob });
    },
  };
}

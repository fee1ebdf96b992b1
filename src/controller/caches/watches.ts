/**
 * The watches: LockedCronJobs, their Jobs and ledgers, mutexes, calendars, and the Leases of replicas. With a list of
 * namespaces each of them has its own watches, so the operator needs only Roles. Without a list there is one watch of each kind.
 */
import {
  scopesOf,
  CALENDAR_LABEL,
  COMPONENT_LABEL,
  keyOf,
  NAME_LABEL,
  PAUSE_COMPONENT,
  REPLICA_COMPONENT,
  RESTORE_COMPONENT,
  splitKey,
  type Key,
} from "../../api/names.ts";
import type {
  ConfigMap,
  Job,
  KubeObject,
  Lease,
  LockedCronJob,
  StoredRecord,
} from "../../api/types.ts";
import type { Timers } from "../../base/clock.ts";
import {
  createReflector,
  type KubeClient,
  type Reflector,
  type ReflectorHealth,
  type ReflectorOptions,
  type ResourceType,
  undefinedIfGone,
} from "../../kube/index.ts";
import { resources } from "../../kube/kinds.ts";
import type { LocalClock } from "../ports/clocks.ts";
import type { Owners } from "../ports/interfaces.ts";
import {
  keptOfJob,
  keptOfLedger,
  keptOfLockedCronJob,
  keptOfPod,
  readLockedCronJob,
} from "./kept.ts";

const STALE_MS = 5_000;

/** What wants to know of every object that is new, different or gone. */
export interface Listener<T> {
  observe(object: T): void;
  observeDeleted(object: T): void;
}

export interface WatchesOptions {
  client: KubeClient;
  localClock: LocalClock;
  timers: Timers;
  random: () => number;
  /** Empty: all namespaces. */
  watchNamespaces: readonly string[];
  /** Namespaces whose mutexes may be used from any other: these are watched, too. */
  sharedMutexNamespaces: readonly string[];
  /** The namespace of the operator: the Leases of the replicas, the one that pauses the cluster, and the calendars. */
  namespace: string;
  /** A LockedCronJob is new, different or gone. */
  ownerChanged(key: Key): void;
  jobs: Listener<Job> & {
    /** These are all Jobs of this version, in the namespace or in all of them. */
    observeAll(all: ReadonlyMap<Key, Job>, version: string, namespace: string | undefined): void;
  };
  ledgers: Listener<StoredRecord>;
  mutexes: Listener<StoredRecord>;
  leases: Listener<Lease>;
  /** These are all Leases of this version. */
  onAllLeases?(all: ReadonlyMap<Key, Lease>, version: string): void;
  calendars: Listener<ConfigMap>;
  /** See WatchRequest. Not for the Leases. */
  batchMs?(): number;
  onHealth(health: WatchHealth): void;
  onRewound?(): void;
}

export interface WatchHealth extends ReflectorHealth {
  /** Identifies the watch, because several may be of one resource. */
  watch: string;
  /** Set when this replica works in other namespaces as well. */
  oneOfSeveral?: string | undefined;
}

export interface Watches extends AsyncDisposable {
  readonly owners: Owners & { size(): number; keys(): Iterable<Key> };
  start(): void;
  /**
   * Resolves when all objects are known. It waits for no namespace that refuses its watches: its team may have deleted it, or
   * its Role. At least one must answer.
   */
  synced(): Promise<void>;
  /** Whether all objects of the key's namespace are known. */
  knows(key: Key): boolean;
  /** A watch of the key's namespace has been broken for longer than it takes to open it again. */
  isStale(key: Key): boolean;
  /** For how long the quietest watch has had neither news nor an error, ms. */
  silentMs(): number;
}

export function createWatches(o: WatchesOptions): Watches {
  const everywhere = o.watchNamespaces.length === 0;
  const namespaces = scopesOf(o.watchNamespaces);
  const areas = namespaces.map((namespace) => createArea(o, namespace));
  const areaOf = (key: Key): Area | undefined =>
    areas.find(({ namespace }) => namespace === undefined || namespace === splitKey(key).namespace);
  const shared = o.sharedMutexNamespaces
    .filter((namespace) => !everywhere && !o.watchNamespaces.includes(namespace))
    .map((namespace) =>
      createGroup(o, namespace, (watch) => [watch(resources.mutexes, o.mutexes, { namespace })]),
    );
  // An operator without this right still starts the runs that need no calendar.
  const calendars = createGroup(o, undefined, (watch) => [
    watch(resources.configMaps, o.calendars, {
      namespace: o.namespace,
      labelSelector: `${CALENDAR_LABEL}=true`,
    }),
  ]);
  const others = [...shared, calendars];
  const replicas = watcherOf(o, o.onHealth)(resources.leases, o.leases, {
    namespace: o.namespace,
    labelSelector: `${COMPONENT_LABEL} in (${REPLICA_COMPONENT},${PAUSE_COMPONENT},${RESTORE_COMPONENT})`,
    onAll: (leases, version) => o.onAllLeases?.(leases, version),
  });
  const all = [...[...areas, ...others].flatMap(({ reflectors }) => reflectors), replicas];

  return {
    owners: ownersIn(o.client, areas),
    start() {
      for (const reflector of all) reflector.start();
    },
    async synced() {
      const wait = (group: Group) => {
        const known = group.synced();
        return { known, settled: Promise.race([known, group.refused]) };
      };
      const ofAreas = areas.map(wait);
      await Promise.all([
        replicas.synced(),
        Promise.any(ofAreas.map(({ known }) => known)),
        ...[...ofAreas, ...others.map(wait)].map(({ settled }) => settled),
      ]);
    },
    knows: (key) => areaOf(key)?.isKnown() === true,
    isStale: (key) =>
      areaOf(key)?.reflectors.some((reflector) => {
        const { watching, lastContact } = reflector.health();
        return !watching && o.localClock.monotonic() - lastContact > STALE_MS;
      }) === true,
    silentMs() {
      const healthy = all.map((one) => one.health()).filter(({ lastError }) => !lastError);
      const now = o.localClock.monotonic();
      return Math.max(0, ...healthy.map(({ lastContact }) => now - lastContact));
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(all.map((reflector) => reflector[Symbol.asyncDispose]()));
    },
  };
}

type Area = ReturnType<typeof createArea>;

/** All watches of a namespace with LockedCronJobs, or of the whole cluster. */
function createArea(o: WatchesOptions, namespace: string | undefined) {
  const observe = ({ metadata }: LockedCronJob): void =>
    o.ownerChanged(keyOf(metadata.namespace, metadata.name));
  const listener = { observe, observeDeleted: observe };
  const group = createGroup(o, namespace, (watch): [Reflector<LockedCronJob>, ...Watched[]] => [
    watch(resources.lockedCronJobs, listener, {
      namespace,
      transform: (owner, known) => keptOfLockedCronJob(owner, known),
    }),
    ...watchRuns(o, watch, namespace),
  ]);
  return { ...group, namespace, owners: group.reflectors[0] };
}

type Group = ReturnType<typeof createGroup<Watched[]>>;

/** Watches of one namespace. The API server may refuse them for ever, because the namespace or its Role was deleted. */
function createGroup<W extends Watched[]>(
  o: WatchesOptions,
  namespace: string | undefined,
  open: (watch: Watcher) => W,
) {
  const refused = Promise.withResolvers<void>();
  const reflectors = open(
    watcherOf(o, (health) => {
      if (health.lastError?.reason === "Forbidden") refused.resolve();
      const oneOfSeveral = o.watchNamespaces.length > 1 ? namespace : undefined;
      o.onHealth({ ...health, oneOfSeveral });
    }),
  );
  let isKnown = false;
  return {
    reflectors,
    refused: refused.promise,
    /** Whether all objects are known. */
    isKnown: () => isKnown,
    async synced() {
      await Promise.all(reflectors.map((reflector) => reflector.synced()));
      isKnown = true;
    },
  };
}

type Watched = Pick<
  Reflector<KubeObject>,
  "start" | "synced" | "health" | typeof Symbol.asyncDispose
>;

/** What belongs to runs: Jobs, ledgers and mutexes. The watch of their pods is in jobs/pod-ends.ts. */
function watchRuns(o: WatchesOptions, watch: Watcher, namespace: string | undefined) {
  return [
    watch(resources.jobs, o.jobs, {
      namespace,
      labelSelector: NAME_LABEL,
      transform: keptOfJob,
      // The store of the Jobs has the rest. 10,000 LockedCronJobs keep 30,000 Jobs.
      kept: keptOfPod,
      onAll: (all, version) => o.jobs.observeAll(all, version, namespace),
    }),
    watch(resources.ledgers, o.ledgers, { namespace, kept: keptOfLedger }),
    watch(resources.mutexes, o.mutexes, { namespace }),
  ];
}

type Watcher = <T extends KubeObject>(
  type: ResourceType<T>,
  listener: Listener<T>,
  selection: Pick<
    ReflectorOptions<T>,
    "namespace" | "labelSelector" | "transform" | "kept" | "onAll"
  >,
) => Reflector<T>;

function watcherOf(o: WatchesOptions, onHealth: WatchesOptions["onHealth"]): Watcher {
  return (type, listener, selection) => {
    const { namespace, labelSelector } = selection;
    const id = [type.plural, namespace ?? "*", labelSelector ?? ""].join(" ");
    return createReflector({
      client: o.client,
      clock: o.localClock,
      timers: o.timers,
      random: o.random,
      type,
      ...selection,
      batchMs: type === resources.leases ? undefined : o.batchMs,
      onHealth: (health) => onHealth({ ...health, watch: id }),
      changed: listener.observe,
      deleted: listener.observeDeleted,
      rewound: () => o.onRewound?.(),
    });
  };
}

function ownersIn(client: KubeClient, areas: readonly Area[]) {
  const reflectors = areas.map(({ owners }) => owners);
  return {
    cached(key: Key): LockedCronJob | undefined {
      for (const { store } of reflectors) {
        const object = store.get(key);
        if (object !== undefined) return object;
      }
      return undefined;
    },
    read: (key: Key): Promise<LockedCronJob | undefined> =>
      undefinedIfGone(client.get(resources.lockedCronJobs, splitKey(key)).then(readLockedCronJob)),
    size: (): number => reflectors.reduce((sum, { store }) => sum + store.size, 0),
    *keys(): Iterable<Key> {
      for (const { store } of reflectors) yield* store.keys();
    },
  };
}

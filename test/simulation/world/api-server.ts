/** An API server in memory, with its garbage collector. Stored objects never change, so all readers share them. */
import type { ObjectMeta } from "../../../src/api/types.ts";
import { errorOfStatus } from "../../../src/kube/errors.ts";
import type { ResourceType } from "../../../src/kube/resources.ts";
import type { DeleteOptions } from "../../../src/kube/verbs.ts";
import { stamp, type Time } from "./time.ts";

export interface Stored {
  apiVersion?: string;
  kind?: string;
  metadata: ObjectMeta;
  spec?: unknown;
  status?: unknown;
}

export interface Change<T = Stored> {
  version: number;
  at: number;
  before: T | undefined;
  after: T | undefined;
}

export interface Place {
  namespace?: string | undefined;
  name: string;
}

interface Table {
  objects: Map<string, Stored>;
  changes: Change[];
  listeners: Set<(change: Change) => void>;
}

const FOREGROUND = "foregroundDeletion";
const COLLECT_MS = 30;
const BUMP = 1_000_000_000;
/** So often an API server renews its own Lease, which is the least that a cluster writes. */
const OWN_WRITE_MS = 10_000;
/** The garbage collector tries again after so long, when a webhook refuses its update. */
const COLLECT_AGAIN_MS = 5_000;

const keyOf = ({ namespace, name }: Place): string => `${namespace}/${name}`;
const refusal = (code: number, reason: string, message: string, details = {}) =>
  errorOfStatus({ code, reason, message, details });

export type ApiServer = ReturnType<typeof createApiServer>;

/**
 * @param mayUpdate false while a webhook refuses updates of this resource
 * @param index keeps its uids apart from those of other clusters
 */
export function createApiServer(time: Time, mayUpdate: (plural: string) => boolean, index = 0) {
  const tables = new Map<string, Table>();
  const living = new Set<string>();
  let version = 1_000;
  let compacted = 0;
  let created = index * 0x10000;
  /** Its own writes are counted up to this instant. Infinity while it is switched off. */
  let countedUntil = time.now;

  function currentVersion(): number {
    const writes = Math.max(0, Math.floor((time.now - countedUntil) / OWN_WRITE_MS));
    countedUntil += writes * OWN_WRITE_MS;
    return (version += writes);
  }

  const nextVersion = (): number => (version = currentVersion() + 1);

  function table(plural: string): Table {
    let found = tables.get(plural);
    if (found === undefined) {
      found = { objects: new Map(), changes: [], listeners: new Set() };
      tables.set(plural, found);
    }
    return found;
  }

  const find = (plural: string, place: Place) => table(plural).objects.get(keyOf(place));

  function get(plural: string, place: Place): Stored {
    const object = find(plural, place);
    if (object === undefined)
      throw refusal(404, "NotFound", `${plural} "${place.name}" not found`, {
        kind: plural,
        name: place.name,
      });
    return object;
  }

  function tell(plural: string, before: Stored | undefined, after: Stored | undefined): void {
    const { changes, listeners } = table(plural);
    const change = { version, at: time.now, before, after };
    changes.push(change);
    for (const listener of listeners) listener(change);
  }

  /** `next.metadata` must be a new object. */
  function store(plural: string, before: Stored | undefined, next: Stored): Stored {
    const { metadata } = next;
    const isHeld = (metadata.finalizers?.length ?? 0) > 0 || isLivePod(next);
    const isOver = before !== undefined && metadata.deletionTimestamp !== undefined && !isHeld;
    // A pod is removed by a further call, so watches see its last status.
    if (isOver && next.kind !== "Pod") {
      remove(plural, before);
      return next;
    }
    metadata.resourceVersion = String(nextVersion());
    table(plural).objects.set(keyOf(metadata), next);
    tell(plural, before, next);
    if (isOver) remove(plural, next);
    if (isOrphan(next) || metadata.finalizers?.includes(FOREGROUND) === true) collectSoon();
    return next;
  }

  function remove(plural: string, object: Stored): void {
    table(plural).objects.delete(keyOf(object.metadata));
    living.delete(object.metadata.uid);
    nextVersion();
    tell(plural, object, undefined);
    collectSoon();
  }

  function create(type: ResourceType, object: Stored, dryRun = false): Stored {
    const { plural, apiVersion, kind } = type;
    if (find(plural, object.metadata) !== undefined) {
      throw refusal(409, "AlreadyExists", `${plural} "${object.metadata.name}" already exists`);
    }
    const uid = `${(dryRun ? 0 : ++created).toString(16).padStart(8, "0")}-uid`;
    const metadata = { ...object.metadata, uid, generation: 1, creationTimestamp: stamp(time.now) };
    const next = { ...object, apiVersion, kind, metadata };
    if (dryRun) return next;
    living.add(uid);
    return store(plural, undefined, next);
  }

  function update(plural: string, object: Stored): Stored {
    const before = get(plural, object.metadata);
    const old = before.metadata;
    const { resourceVersion, finalizers = [] } = object.metadata;
    const uid = (object.metadata as Partial<ObjectMeta>).uid ?? old.uid;
    if (uid !== old.uid || resourceVersion !== old.resourceVersion) throw conflict(plural, old);
    const isDeleting = old.deletionTimestamp !== undefined;
    if (isDeleting && finalizers.some((name) => old.finalizers?.includes(name) !== true)) {
      const why = "Forbidden: no new finalizers can be added if the object is being deleted";
      throw refusal(422, "Invalid", `"${old.name}" is invalid: metadata.finalizers: ${why}`);
    }
    const generation = (old.generation ?? 0) + (object.spec === before.spec ? 0 : 1);
    const metadata = { ...object.metadata, uid, generation };
    metadata.creationTimestamp = old.creationTimestamp;
    if (isDeleting) metadata.deletionTimestamp = old.deletionTimestamp!;
    return store(plural, before, { ...before, ...object, metadata });
  }

  const patch = (plural: string, place: Place, body: unknown): Stored =>
    update(plural, merged(get(plural, place), body) as Stored);

  function del(plural: string, place: Place, how: DeleteOptions = {}): void {
    const before = get(plural, place);
    const old = before.metadata;
    const { uid = old.uid, resourceVersion = old.resourceVersion } = how.preconditions ?? {};
    if (uid !== old.uid || resourceVersion !== old.resourceVersion) throw conflict(plural, old);
    // The newest DELETE decides about this finalizer, also for an object that is in deletion already.
    const finalizers = (old.finalizers ?? []).filter((name) => name !== FOREGROUND);
    if (how.propagationPolicy === "Foreground") finalizers.push(FOREGROUND);
    const isSame = finalizers.length === (old.finalizers?.length ?? 0);
    if (old.deletionTimestamp !== undefined && isSame) return;
    const deletionTimestamp = old.deletionTimestamp ?? stamp(time.now);
    store(plural, before, { ...before, metadata: { ...old, finalizers, deletionTimestamp } });
  }

  const isOrphan = ({ metadata }: Stored): boolean =>
    metadata.ownerReferences?.every(({ uid }) => !living.has(uid)) === true;

  let isCollectDue = false;
  function collectSoon(): void {
    if (isCollectDue) return;
    isCollectDue = true;
    time.after(COLLECT_MS, collect);
  }

  function collect(): void {
    isCollectDue = false;
    for (const [plural, { objects }] of tables) {
      for (const object of objects.values()) {
        const { metadata } = object;
        if (metadata.finalizers?.includes(FOREGROUND) === true) collectFor(plural, object);
        else if (metadata.deletionTimestamp === undefined && isOrphan(object))
          del(plural, metadata);
      }
    }
  }

  function collectFor(plural: string, { metadata }: Stored): void {
    let waits = false;
    for (const [kind, { objects }] of tables) {
      for (const { metadata: dependent } of objects.values()) {
        const reference = dependent.ownerReferences?.find(({ uid }) => uid === metadata.uid);
        if (reference === undefined) continue;
        waits ||= reference.blockOwnerDeletion === true;
        const propagationPolicy = kind === "jobs" ? "Foreground" : "Background";
        del(kind, dependent, { propagationPolicy });
      }
    }
    if (waits) return;
    if (!mayUpdate(plural)) return void time.after(COLLECT_AGAIN_MS, collectSoon);
    const finalizers = metadata.finalizers?.filter((name) => name !== FOREGROUND);
    patch(plural, metadata, { metadata: { finalizers } });
  }

  const backUp = () => ({
    version: currentVersion(),
    objects: new Map(Array.from(tables, ([plural, { objects }]) => [plural, new Map(objects)])),
  });

  /** No listener hears of it. */
  function restore(snapshot: ReturnType<typeof backUp>, bump: boolean): void {
    living.clear();
    for (const [plural, { objects, changes }] of tables) {
      objects.clear();
      changes.length = changes.findLastIndex((change) => change.version <= snapshot.version) + 1;
      for (const [key, object] of snapshot.objects.get(plural) ?? []) {
        objects.set(key, object);
        living.add(object.metadata.uid);
      }
    }
    version = snapshot.version + (bump ? BUMP : 0);
    countedUntil = time.now;
    if (bump) compacted = version;
    collectSoon();
  }

  return {
    version: currentVersion,
    /** It writes nothing by itself until the result is called. */
    switchOff(): () => void {
      currentVersion();
      countedUntil = Infinity;
      return () => void (countedUntil = time.now);
    },
    /** Other programs have written so often, to resources that the simulation lacks. */
    othersWrite: (writes: number): void => void (version += writes),
    /** No watch can begin before this version. */
    compacted: () => compacted,
    backUp,
    restore,
    table,
    find,
    get,
    create,
    update,
    patch,
    delete: del,
    /** For a history of weeks, whose versions would fill the memory. */
    keepFewChanges(): void {
      for (const plural of [
        "ledgers",
        "histories",
        "lockedcronjobs",
        "jobs",
        "pods",
        "leases",
        "events",
      ]) {
        const { changes, listeners } = table(plural);
        listeners.add(() => void (changes.length > 200 && changes.shift()));
      }
    },
    /** For the parts of Kubernetes, which see each change at once. */
    on: <T>(plural: string, listener: (change: Change<T>) => void): void =>
      void table(plural).listeners.add(listener as (change: Change) => void),
  };
}

const conflict = (plural: string, { name }: Place) =>
  refusal(
    409,
    "Conflict",
    `Operation cannot be fulfilled on ${plural} "${name}": the object has been modified; please apply your changes to the latest version and try again`,
  );

const phaseOf = ({ status }: Stored) => (status as { phase?: string } | undefined)?.phase;

/** It stays in deletion until the kubelet has ended it, unless it has no node or is deleted by force. */
const isLivePod = (object: Stored): boolean =>
  object.kind === "Pod" &&
  (object.spec as { nodeName?: string } | undefined)?.nodeName !== undefined &&
  !("deletionGracePeriodSeconds" in object.metadata) &&
  phaseOf(object) !== "Succeeded" &&
  phaseOf(object) !== "Failed";

const REMOVE_FROM_LIST = "$deleteFromPrimitiveList/";

/** RFC 7386, and the one directive of strategic merge patches that the operator uses. */
function merged(old: unknown, patch: unknown): unknown {
  if (typeof patch !== "object" || patch === null || Array.isArray(patch)) return patch;
  const next: Record<string, unknown> = { ...(old as object | undefined) };
  for (const [field, value] of Object.entries(patch)) {
    if (value === undefined || field === "managedFields") continue;
    if (field.startsWith(REMOVE_FROM_LIST)) {
      const list = field.slice(REMOVE_FROM_LIST.length);
      next[list] = ((next[list] ?? []) as unknown[]).filter((item) => !value.includes(item));
    } else if (value === null) delete next[field];
    else next[field] = merged(next[field], value);
  }
  return next;
}

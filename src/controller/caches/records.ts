/**
 * The records of one kind: ledgers, or mutexes. Only the operator writes them. Decisions use the newest version that this process has
 * seen: by a watch, or in the answer to one of its calls. Both may come late, so the resourceVersion decides. If there is a newer one,
 * the API server's compare-and-set refuses the write.
 */
import { keyOf, splitKey, type Key } from "../../api/names.ts";
import type { StoredRecord } from "../../api/types.ts";
import { undefinedIfGone, type KubeClient, type ResourceType } from "../../kube/index.ts";
import { createDeletions, isDeletedWith, isNewer } from "./latest.ts";

export interface RecordStore<T> {
  cached(key: Key): T | undefined;
  all(): Iterable<[Key, T]>;
  /** Rises whenever `all` changes. */
  version(): number;
  /** Linearizable. */
  read(key: Key): Promise<T | undefined>;
  /** Learns from the answer to a write. @returns the version that was written, also if a newer one is known by now */
  written(answer: Promise<StoredRecord>): Promise<T>;
  /** From the watch. */
  observe(object: StoredRecord): void;
  observeDeleted(object: StoredRecord): void;
}

export function createRecordStore<T extends { uid: string; resourceVersion: string }>(o: {
  client: KubeClient;
  type: ResourceType<StoredRecord>;
  /** Not called for the version that is known already. */
  recordOf(object: StoredRecord, key: Key): T;
  onChange(key: Key): void;
  /** This is the newest version now. */
  onNews?(key: Key, record: T): void;
  onDeleted?(key: Key, object: StoredRecord): void;
  /** A read has found an older version than one that was known before it began. */
  onRewound: (() => void) | undefined;
}): RecordStore<T> {
  const known = new Map<Key, T>();
  const deleted = createDeletions();
  let version = 0;

  const keyIn = ({ metadata }: StoredRecord): Key => keyOf(metadata.namespace, metadata.name);

  function learn(object: StoredRecord): T {
    const key = keyIn(object);
    const { uid, resourceVersion } = object.metadata;
    const old = known.get(key);
    if (old !== undefined && !isNewer(resourceVersion, old.resourceVersion)) return old;
    const news = o.recordOf(object, key);
    if (deleted.has(uid)) return news;
    known.set(key, news);
    version++;
    o.onNews?.(key, news);
    return news;
  }

  function drop(key: Key): void {
    if (known.delete(key)) version++;
  }

  function forget(object: StoredRecord): void {
    const key = keyIn(object);
    if (known.get(key)?.uid === object.metadata.uid) drop(key);
  }

  return {
    cached: (key) => known.get(key),
    all: () => known,
    version: () => version,
    async read(key) {
      const { resourceVersion: before = "" } = known.get(key) ?? {};
      const object = await undefinedIfGone(o.client.get(o.type, splitKey(key)));
      if (object !== undefined && isNewer(before, object.metadata.resourceVersion)) o.onRewound?.();
      if (object !== undefined) return learn(object);
      drop(key);
      return undefined;
    },
    async written(answer) {
      const object = await answer;
      const record = learn(object);
      // ORDER: forget it before the next decision. The API server deleted it when its last finalizer was removed.
      if (isDeletedWith(object)) forget(object);
      // The writer goes on from its own contents. With a newer resourceVersion, its next write would undo those of others.
      const isWritten = record.resourceVersion === object.metadata.resourceVersion;
      return isWritten ? record : o.recordOf(object, keyIn(object));
    },
    observe(object) {
      learn(object);
      o.onChange(keyIn(object));
    },
    observeDeleted(object) {
      const key = keyIn(object);
      const { uid } = object.metadata;
      // It may have changed once more before it was deleted.
      learn(object);
      deleted.set(uid, true);
      forget(object);
      o.onDeleted?.(key, object);
      o.onChange(key);
    },
  };
}

/** What people see of a record. `since` stays as long as the holder does. */
export function heldBy(
  old: Partial<StoredRecord["spec"]> | undefined,
  holder: string | undefined,
  token: number,
  now: number,
): StoredRecord["spec"] {
  if (holder === undefined) return { token };
  const before = old?.holder === holder ? old.since : undefined;
  return { holder, token, since: before ?? new Date(now).toISOString() };
}

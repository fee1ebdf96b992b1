/** Ledgers, each stored in a Ledger object. */
import { otherFinalizers } from "../../api/finalizer.ts";
import { keyOf, type Key } from "../../api/names.ts";
import type { StoredRecord } from "../../api/types.ts";
import { serializeLedger } from "../../domain/formats/ledger-json.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { KubeClient } from "../../kube/index.ts";
import { resources } from "../../kube/kinds.ts";
import { createRecordStore, type RecordStore } from "../caches/records.ts";
import type { CorrectedClock } from "../ports/clocks.ts";
import type { LedgerRecord, Ledgers } from "../ports/interfaces.ts";
import { UNTRACKED } from "../caches/untracked.ts";
import {
  contentsOf,
  emptyObject,
  isCopy,
  isCorrupt,
  ownedUntil,
  withLedger,
  withOriginal,
} from "./object.ts";
import { createWriters, type Writers } from "./writers.ts";

/** We wrote all of it: the server need not decode it again to find unknown fields, or send it back. */
const LEAN_PUT = { priority: "high", fieldValidation: "Ignore", metadataOnly: true } as const;

interface CachedLedger extends LedgerRecord {
  /** Without its contents, if they could be read: to keep them twice would need much memory. */
  object: StoredRecord;
}

/** One version of a ledger. */
export interface Version {
  ledger: Ledger;
  generation: number;
}

export interface VersionListener {
  /** The cache has `next` in place of `last`. */
  replaced(key: Key, last: Version | undefined, next: Version): void;
  /** @param isFinal it is surely the last version */
  deleted(key: Key, last: Version, isFinal: boolean): void;
}

export interface LedgerStore
  extends
    Ledgers,
    Pick<Writers, "wroteAt">,
    Pick<RecordStore<LedgerRecord>, "all" | "version" | "observe" | "observeDeleted"> {
  last(key: Key): (Version & { uid: string }) | undefined;
}

export function createLedgerStore(o: {
  client: KubeClient;
  correctedClock: CorrectedClock;
  onChange(key: Key): void;
  /** A ledger was deleted; these are its last contents. */
  onDeleted?(key: Key, last: Ledger): void;
  onRewound?(): void;
  marks?: VersionListener;
}): LedgerStore {
  const lasts = new Map<Key, Version & { uid: string }>();
  /** The uid of the newest object that the watch has told of. */
  const watched = new Map<Key, string>();
  const writers = createWriters(o.correctedClock);
  const type = resources.ledgers;
  const store = createRecordStore<CachedLedger>({
    client: o.client,
    type,
    onChange: o.onChange,
    onRewound: o.onRewound,
    recordOf,
    onNews(key, { uid, generation, contents }) {
      const last = lasts.get(key);
      // The watch may not have told of its deletion yet.
      if (last !== undefined && last.uid !== uid) o.marks?.deleted(key, last, false);
      if (contents.state !== "present") return;
      const next = { uid, generation, ledger: contents.ledger };
      o.marks?.replaced(key, last, next);
      lasts.set(key, next);
      writers.note(contents.ledger);
    },
    onDeleted(key, object) {
      const last = lasts.get(key);
      const { uid, generation, contents } = recordOf(object);
      watched.delete(key);
      // After a gap in the watch, the object comes without its contents. A copy from a backup is not the end of anything.
      if (contents.state === "present") {
        o.marks?.deleted(key, { generation, ledger: contents.ledger }, !isCopy(object));
      } else if (last?.uid === uid) o.marks?.deleted(key, last, false);
      if (last?.uid === uid) o.onDeleted?.(key, last.ledger);
    },
  });

  const put = (object: StoredRecord): Promise<CachedLedger> =>
    store.written(update(o.client, object));

  return {
    ...store,
    observe(object) {
      const { namespace, name, uid } = object.metadata;
      watched.set(keyOf(namespace, name), uid);
      store.observe(object);
    },
    wroteAt: writers.wroteAt,
    isWatched: (key, uid) => watched.get(key) === uid,
    last: (key) => lasts.get(key),
    forget(key) {
      const last = lasts.get(key);
      // A read may have shown the deletion before the watch.
      if (last !== undefined) o.marks?.deleted(key, last, false);
      lasts.delete(key);
    },
    inUse: () => inUse(store.all()),
    reserve: (owner) => store.written(o.client.create(type, emptyObject(owner))),
    write(record, ledger, owner) {
      const { object, contents } = record as CachedLedger;
      const before = isCorrupt(contents) ? withOriginal(object) : object;
      return put(withLedger(before, ledger, o.correctedClock.now(), owner));
    },
    async release(record) {
      const { object, contents } = record as CachedLedger;
      const finalizers = otherFinalizers(object);
      const spec =
        contents.state === "present"
          ? { ...object.spec, contents: serializeLedger(contents.ledger) }
          : object.spec;
      await put({ ...object, metadata: { ...object.metadata, finalizers }, spec });
    },
  };
}

/** @returns the object with its new metadata */
async function update(client: KubeClient, object: StoredRecord): Promise<StoredRecord> {
  const body = { ...object, metadata: { ...object.metadata, ...UNTRACKED } };
  return { ...object, ...(await client.update(resources.ledgers, body, LEAN_PUT)) };
}

function* inUse(all: Iterable<[Key, LedgerRecord]>): Iterable<[Key, Ledger]> {
  for (const [key, { contents }] of all) {
    if (contents.state === "present" && contents.ledger.runs.length > 0) {
      yield [key, contents.ledger];
    }
  }
}

function recordOf(object: StoredRecord): CachedLedger {
  const { uid, resourceVersion, generation = 0, creationTimestamp } = object.metadata;
  const { token = 0 } = object.spec;
  const contents = contentsOf(object);
  const { contents: _, ...spec } = object.spec;
  const rest = contents.state === "present" ? { ...object, spec } : object;
  return {
    uid,
    resourceVersion,
    generation,
    isCopy: isCopy(object),
    createdAt: Date.parse(creationTimestamp),
    ownedUntil: ownedUntil(object),
    contents,
    token,
    object: rest,
  };
}

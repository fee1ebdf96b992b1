/** Mutexes, each stored in a Mutex object. */
import { isHeld, otherFinalizers } from "../../api/finalizer.ts";
import { LAUNCH_FINALIZER, splitKey, VELERO_LABEL } from "../../api/names.ts";
import type { StoredRecord } from "../../api/types.ts";
import { mayUse, parseHolder } from "../../domain/ledger/lock-terms.ts";
import type { KubeClient } from "../../kube/index.ts";
import { resources } from "../../kube/kinds.ts";
import { createRecordStore, heldBy, type RecordStore } from "../caches/records.ts";
import type { CorrectedClock } from "../ports/clocks.ts";
import type { MutexRecord, MutexRecords } from "../ports/interfaces.ts";

interface CachedMutex extends MutexRecord {
  object: StoredRecord;
}

export type MutexStore = MutexRecords & RecordStore<MutexRecord>;

export function createMutexStore(o: {
  client: KubeClient;
  correctedClock: CorrectedClock;
  onChange(mutex: string): void;
  onRewound?(): void;
  sharedMutexNamespaces?: readonly string[];
  /** The highest token of each mutex. A restored one may be written before this replica notices the restore. */
  tokens?: Map<string, number>;
}): MutexStore {
  const type = resources.mutexes;
  const store = createRecordStore<CachedMutex>({
    client: o.client,
    type,
    onChange: o.onChange,
    onRewound: o.onRewound,
    onNews: (mutex, { token }) => o.tokens?.set(mutex, Math.max(token, o.tokens.get(mutex) ?? 0)),
    // The next one begins at the clock.
    onDeleted: (mutex) => o.tokens?.delete(mutex),
    recordOf: (object, mutex) => recordOf(object, mutex, o.sharedMutexNamespaces ?? []),
  });
  return {
    ...store,
    write(mutex, record, next) {
      const { object } = (record ?? {}) as Partial<CachedMutex>;
      const body = objectFor(mutex, object, next, o.correctedClock.now());
      return store.written(
        object === undefined
          ? o.client.create(type, body)
          : o.client.update(type, body, { priority: "high" }),
      );
    },
  };
}

function recordOf(object: StoredRecord, mutex: string, shared: readonly string[]): CachedMutex {
  const { uid, resourceVersion, generation, labels } = object.metadata;
  const { holder, token = 0 } = object.spec;
  // Velero can restore into a namespace of another name. The run of the old one holds the original.
  const { key = mutex } = parseHolder(holder ?? "") ?? {};
  const isCopy = generation === 1 && labels?.[VELERO_LABEL] !== undefined;
  const isFree = isCopy && !mayUse(splitKey(key).namespace, mutex, shared);
  return { mutex, uid, resourceVersion, holder: isFree ? undefined : holder, token, object };
}

function objectFor(
  mutex: string,
  object: StoredRecord | undefined,
  { holder, token }: { holder: string | undefined; token: number },
  now: number,
): StoredRecord {
  const finalizers = finalizersOf(object, holder !== undefined);
  const body = {
    ...object,
    metadata: { ...object?.metadata, ...splitKey(mutex), finalizers },
    spec: heldBy(object?.spec, holder, token, now),
  };
  return body as StoredRecord;
}

/** A held mutex must not disappear: whichever run created it again would find the mutex free. */
function finalizersOf(object: StoredRecord | undefined, held: boolean): string[] {
  const others = object === undefined ? [] : otherFinalizers(object);
  // An object that is being deleted takes no new finalizer.
  const mayKeep = object?.metadata.deletionTimestamp === undefined || isHeld(object);
  return held && mayKeep ? [...others, LAUNCH_FINALIZER] : others;
}

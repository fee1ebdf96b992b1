/** The Ledger object of the API server, which stores a ledger. Pure. */
import { isHeld, otherFinalizers } from "../../api/finalizer.ts";
import { API_VERSION, KIND, LAUNCH_FINALIZER, ORIGINAL_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob, OwnerReference, StoredRecord } from "../../api/types.ts";
import type { LedgerState } from "../../domain/decide/types.ts";
import { parseLedger, serializeLedger } from "../../domain/formats/ledger-json.ts";
import { mustStay } from "../../domain/ledger/ledger.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { heldBy } from "../caches/records.ts";

/** It has the name of its LockedCronJob. */
export function emptyObject(owner: LockedCronJob): StoredRecord {
  const { namespace, name } = owner.metadata;
  const object = {
    metadata: { name, namespace, ownerReferences: [referenceTo(owner)] },
    spec: { token: 0 },
  };
  return object as unknown as StoredRecord;
}

/**
 * The object with this ledger in it. The finalizer keeps it while it alone knows of POSTs that may still arrive. If such a
 * ledger was deleted (by garbage collection, with its namespace, by hand), a run could start twice. Once the finalizer has
 * delayed a deletion it stays until the ledger is released: runs may have started that nothing else records.
 *
 * @param owner of the same name, when the ledger changes its owner
 */
export function withLedger(
  object: StoredRecord,
  ledger: Ledger,
  now: number,
  owner?: LockedCronJob,
): StoredRecord {
  const { metadata, spec } = object;
  const others = otherFinalizers(object);
  const stays = mustStay(ledger) || isHeldInDeletion(object);
  return {
    ...object,
    metadata: {
      ...metadata,
      finalizers: stays ? [...others, LAUNCH_FINALIZER] : others,
      ...(owner === undefined ? {} : { ownerReferences: [referenceTo(owner)] }),
    },
    spec: {
      ...heldBy(spec, ledger.runs.at(-1)?.runId, ledger.token, now),
      contents: serializeLedger(ledger),
    },
  };
}

/** All annotations of an object may have 256 KiB. */
const MAX_ORIGINAL_BYTES = 240_000;

/** Saves contents that cannot be read, before a rebuilt ledger replaces them. */
export function withOriginal(object: StoredRecord): StoredRecord {
  const { metadata, spec } = object;
  const text = Buffer.from(spec.contents ?? "").toString("utf8", 0, MAX_ORIGINAL_BYTES);
  const annotations = { ...metadata.annotations, [ORIGINAL_ANNOTATION]: text };
  return { ...object, metadata: { ...metadata, annotations } };
}

export const isCorrupt = (contents: LedgerState): boolean =>
  contents.state === "orphan" && contents.why === "corrupt";

/** The operator creates the object empty, and fills it by a second write. So this one comes from a backup, and nothing was claimed in it. */
export const isCopy = ({ metadata, spec }: StoredRecord): boolean =>
  metadata.generation === 1 && (spec.contents ?? "") !== "";

export function ownedUntil({ metadata }: StoredRecord): number | undefined {
  const { deletionTimestamp, ownerReferences = [] } = metadata;
  if (deletionTimestamp !== undefined) return Date.parse(deletionTimestamp);
  return ownerReferences.length > 0 ? Infinity : undefined;
}

export function contentsOf(object: StoredRecord): LedgerState {
  const parsed = parseLedger(object.spec.contents);
  if (parsed.ok) {
    const state = { state: "present", ledger: parsed.ledger } as const;
    const { deletionTimestamp, creationTimestamp } = object.metadata;
    if (deletionTimestamp === undefined) {
      return isCopy(object) ? { ...state, copiedAt: Date.parse(creationTimestamp) } : state;
    }
    return isHeld(object)
      ? { ...state, heldInDeletion: true }
      : { ...state, leaving: otherFinalizers(object) };
  }
  return parsed.reason === "newer"
    ? { state: "newer", message: parsed.message }
    : {
        state: "orphan",
        why: parsed.reason,
        held: isHeld(object) && !isCopy(object),
        ...(parsed.reason === "corrupt" && { problem: parsed.message }),
      };
}

function isHeldInDeletion(object: StoredRecord): boolean {
  return isHeld(object) && object.metadata.deletionTimestamp !== undefined;
}

export function referenceTo({ metadata }: LockedCronJob): OwnerReference {
  const { name, uid } = metadata;
  return { apiVersion: API_VERSION, kind: KIND, name, uid, controller: true };
}

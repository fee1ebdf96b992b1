/** The Ledger or Mutex object that takes the place of a Lease. Pure. */
import { isHeld, otherFinalizers } from "../api/finalizer.ts";
import { API_VERSION, KIND, LAUNCH_FINALIZER } from "../api/names.ts";
import type { Lease, StoredRecord } from "../api/types.ts";
import { parseLedger } from "../domain/formats/ledger-json.ts";
import { hasUnsettled } from "../domain/ledger/ledger.ts";
import type { Ledger } from "../domain/formats/ledger.ts";
import { present } from "../base/present.ts";
import { parseTime } from "../base/text.ts";
import type { RecordName } from "./leases.ts";
import type { OldJson } from "./validate.ts";

/** Without a ledger it has only the token. The operator then treats it as a ledger that was lost. */
export function ledgerObject(lease: Lease, of: RecordName, ledger?: OldJson): StoredRecord {
  const ownerReferences = (lease.metadata.ownerReferences ?? [])
    .filter(({ kind, name }) => kind === KIND && name === of.name)
    .slice(0, 1)
    .map(({ kind, name, uid }) => ({ apiVersion: API_VERSION, kind, name, uid, controller: true }));
  const held = ledger === undefined ? isHeld(lease) : ledger.runs.some(hasUnsettled);
  const object = objectOf(lease, of, ledger?.runs.at(-1)?.runId, held);
  const contents = ledger && { token: ledger.token, contents: JSON.stringify(ledger) };
  return {
    ...object,
    metadata: { ...object.metadata, ownerReferences },
    spec: { ...object.spec, ...contents },
  };
}

export const mutexObject = (lease: Lease, of: RecordName, holder?: string): StoredRecord =>
  objectOf(lease, of, holder, holder !== undefined);

/** As in release 75173a8, only a person frees a mutex whose holder is unknown. It keeps no namespace from being deleted. */
export const blockedMutexObject = (lease: Lease, of: RecordName): StoredRecord =>
  objectOf(lease, of, `the unknown holder of Lease ${lease.metadata.name}`, false);

function objectOf(
  { spec }: Lease,
  { namespace, name }: RecordName,
  holder: string | undefined,
  held: boolean,
): StoredRecord {
  const since = holder && (spec?.renewTime ?? undefined);
  return {
    metadata: { namespace, name, finalizers: held ? [LAUNCH_FINALIZER] : [] },
    spec: present({ holder, since, token: spec?.leaseTransitions ?? 0 }),
  } as StoredRecord;
}

/**
 * Release d0ec88d ignores Leases. After an upgrade to it, or a rollback from it, a cluster has both objects, and either can be
 * the newer one.
 *
 * @returns the object, moved forward to the copy; undefined when it is not behind
 */
export function caughtUp(
  { component }: RecordName,
  object: StoredRecord,
  copy: StoredRecord,
): StoredRecord | undefined {
  const spec = (component === "ledger" ? laterLedger : laterMutex)(object.spec, copy.spec);
  if (spec === undefined) return undefined;
  const held = isHeld(object) || isHeld(copy);
  const finalizers = [...otherFinalizers(object), ...(held ? [LAUNCH_FINALIZER] : [])];
  return { ...object, metadata: { ...object.metadata, ...copy.metadata, finalizers }, spec };
}

type Spec = StoredRecord["spec"];

function laterLedger(stored: Spec, copy: Spec): Spec | undefined {
  const [a, b] = [parseLedger(stored.contents), parseLedger(copy.contents)];
  if (!a.ok || !b.ok || a.ledger.turn !== undefined) return undefined;
  const decidedAt = ({ decisions }: Ledger): number => decisions.at(-1)?.at ?? 0;
  // A run on request leaves lastTick as it is.
  const ranOnRequest =
    b.ledger.lastTick === a.ledger.lastTick &&
    b.ledger.token > a.ledger.token &&
    decidedAt(b.ledger) > decidedAt(a.ledger);
  if (b.ledger.lastTick <= a.ledger.lastTick && !ranOnRequest) return undefined;
  const token = Math.max(stored.token ?? 0, b.ledger.token);
  const old = JSON.parse(copy.contents ?? "") as OldJson;
  return { ...copy, token, contents: JSON.stringify({ ...old, past: a.ledger.past, token }) };
}

/** A holder whose run is over does no harm: the operator frees such a mutex. */
function laterMutex(stored: Spec, copy: Spec): Spec | undefined {
  const [token = 0, copied = 0] = [stored.token, copy.token];
  if (copied > token) {
    return parseTime(copy.since) > parseTime(stored.since) ? copy : { ...stored, token: copied };
  }
  return stored.holder === undefined && copy.holder !== undefined ? { ...copy, token } : undefined;
}

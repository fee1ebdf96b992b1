/** Moves one ledger or mutex out of its Lease. Each step is one write, and any replica can do the next one. */
import { PAUSE_LEASE } from "../api/names.ts";
import type { Lease, StoredRecord } from "../api/types.ts";
import { hasUnsettled } from "../domain/ledger/ledger.ts";
import { REPLICAS, runsIn } from "../domain/replicas/replica.ts";
import { hasReason, isKubeError, resources, undefinedIfGone } from "../kube/index.ts";
import {
  leaseKeyOf,
  leaseNameOf,
  originalOf,
  recordNameOf,
  retired,
  sealed,
  stageOf,
  tombstone,
  type RecordName,
} from "./leases.ts";
import { blockedMutexObject, caughtUp, ledgerObject, mutexObject } from "./records.ts";
import type { Scope } from "./survey.ts";
import { checkHolder, checkLedger, withKnownProcesses, type Limits } from "./validate.ts";

export interface MoveOptions extends Limits, Scope {
  /** Whether a Lease may move an existing Ledger or Mutex forward. */
  mayOverwrite: boolean;
  /** Whether a name without a Lease gets a retired one. */
  leavesTombstone: boolean;
  /** Only the token of this Lease was copied. */
  onUnreadable(of: RecordName, fault: string): void;
  onNoTombstone(of: RecordName, error: unknown): void;
}

interface Copy {
  object: StoredRecord;
  fault?: string | undefined;
}

/** Forgotten replicas of release 75173a8 write the Lease until it is sealed, and other replicas of this release move it too. */
const MAX_TRIES = 10;

/** When it resolves, no replica of 75173a8 can use this ledger or mutex, and its object has all that the Lease had. */
export async function move(o: MoveOptions, of: RecordName): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      return await tryMove(o, of);
    } catch (error) {
      if (!hasReason(error, "Conflict", "AlreadyExists", "NotFound") || tries >= MAX_TRIES)
        throw error;
    }
  }
}

async function tryMove(o: MoveOptions, of: RecordName): Promise<void> {
  const { client } = o;
  const key = { namespace: of.namespace, name: leaseNameOf(of) };
  let lease = await undefinedIfGone(client.get(resources.leases, key));
  if (lease === undefined) return leaveTombstone(o, of);
  if (recordNameOf(lease) === undefined || stageOf(lease) === "retired") return;
  // ORDER: seal, then copy. The seal is a compare-and-set, so each claim by 75173a8 is in the copy, or is refused.
  if (stageOf(lease) === "in use") lease = await client.update(resources.leases, sealed(lease, of));
  const { object, fault } = await (of.component === "ledger" ? ledgerIn : mutexIn)(o, lease, of);
  await store(o, of, object);
  // ORDER: the finalizer of the Lease goes when the object has its own.
  await undefinedIfGone(client.update(resources.leases, retired(lease)));
  if (fault !== undefined) o.onUnreadable(of, fault);
}

async function leaveTombstone(o: MoveOptions, of: RecordName): Promise<void> {
  const isReserved = of.namespace === o.namespace && leaseNameOf(of) === PAUSE_LEASE;
  if (!o.leavesTombstone || isReserved) return;
  try {
    await unlessTerminating(o.client.create(resources.leases, tombstone(of)));
  } catch (error) {
    // A quota or a policy that refuses this Lease also refuses that of a replica of 75173a8.
    if (!hasReason(error, "Forbidden", "Invalid")) throw error;
    o.onNoTombstone(of, error);
  }
}

async function ledgerIn(o: MoveOptions, lease: Lease, of: RecordName): Promise<Copy> {
  const text = originalOf(lease);
  // Release 75173a8 creates an empty Lease, and then fills it.
  if (text === "") return { object: ledgerObject(lease, of) };
  const { ledger, fault } = checkLedger(text, of, o);
  if (ledger?.runs.some((run) => hasUnsettled(run) || run.waiting !== undefined) !== true) {
    return { object: ledgerObject(lease, of, ledger), fault };
  }
  // ORDER: after the seal. A process has its membership Lease before a ledger names it.
  const { items } = await o.client.list(resources.leases, { ...REPLICAS, namespace: o.namespace });
  const replicas = new Set(items.map(({ spec }) => spec?.holderIdentity));
  const isMember = (process: string): boolean => replicas.has(process.replace(/\/[^/]*$/, ""));
  return { object: ledgerObject(lease, of, withKnownProcesses(ledger, isMember)) };
}

async function mutexIn(o: MoveOptions, lease: Lease, of: RecordName): Promise<Copy> {
  const holder = originalOf(lease);
  if (holder === "") return { object: mutexObject(lease, of) };
  const ledger = checkHolder(holder, of, o);
  if (typeof ledger === "string") return { object: blockedMutexObject(lease, of), fault: ledger };
  // ORDER: the ledger of the holder first. The operator frees a mutex whose run has neither a ledger nor a Job.
  if (runsIn(o.watchNamespaces, ledger.namespace)) {
    await move({ ...o, leavesTombstone: false }, ledger).catch((cause: unknown) => {
      throw new Error(`it waits for Lease ${leaseKeyOf(ledger)} of its holder`, { cause });
    });
  }
  return { object: mutexObject(lease, of, holder) };
}

async function store(o: MoveOptions, of: RecordName, copy: StoredRecord): Promise<void> {
  const type = of.component === "ledger" ? resources.ledgers : resources.mutexes;
  const object = await undefinedIfGone(o.client.get(type, of));
  if (object === undefined) return unlessTerminating(o.client.create(type, copy));
  const later = o.mayOverwrite ? caughtUp(of, object, copy) : undefined;
  if (later !== undefined) await o.client.update(type, later);
}

/** A namespace that is being deleted takes no new object, so no Job can start there either. */
async function unlessTerminating(creation: Promise<unknown>): Promise<void> {
  try {
    await creation;
  } catch (error) {
    const causes = isKubeError(error) ? (error.details?.causes ?? []) : [];
    if (!causes.some(({ reason }) => reason === "NamespaceTerminating")) throw error;
  }
}

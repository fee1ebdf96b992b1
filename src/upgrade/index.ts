/**
 * The migration from release 75173a8, which each replica runs before its controller starts
 * (docs/design/packaging.md#the-migration-from-leases).
 */
import { setTimeout as sleep } from "node:timers/promises";
import { hasReason, type KubeClient, type KubeObject, type ResourceType } from "../kube/index.ts";
import { resources } from "../kube/kinds.ts";
import { leaseKeyOf, type RecordName } from "./leases.ts";
import { move, type MoveOptions } from "./move.ts";
import { mark, survey } from "./survey.ts";

export interface MigrationOptions extends Omit<MoveOptions, "mayOverwrite" | "leavesTombstone"> {
  signal: AbortSignal;
  /** This ledger or mutex cannot be used until a later try succeeds. The others can. */
  onFailed(of: RecordName, error: unknown): void;
  onMoved(of: RecordName): void;
}

export interface Migrated {
  /** For the controller. It writes no Ledger or Mutex whose Lease a replica of 75173a8 could still use. */
  client: KubeClient;
  moved: number;
  failed: number;
}

const WORKERS = 8;
const RETRY_MS = 30_000;
const COMPONENTS: Readonly<Record<string, RecordName["component"]>> = {
  [resources.ledgers.plural]: "ledger",
  [resources.mutexes.plural]: "mutex",
};

/** @throws KubeError while the controller must not start. It can be called again. */
export async function migrate(o: MigrationOptions): Promise<Migrated> {
  const { phase, left, isPartial } = await survey(o);
  const pending = new Map(left.map((of) => [leaseKeyOf(of), of]));
  /** Those of `pending` that were there at the start. */
  const old = new Set(pending.keys());
  let isOpen = phase === "begun";

  async function moveOne(of: RecordName): Promise<void> {
    const key = leaseKeyOf(of);
    const mayOverwrite = isOpen && old.has(key);
    try {
      await move({ ...o, mayOverwrite, leavesTombstone: phase !== "none" }, of);
    } catch (error) {
      if (old.has(key) || !(await hasEnded(o, error))) {
        pending.set(key, of);
        o.onFailed(of, error);
        throw error;
      }
    }
    pending.delete(key);
    old.delete(key);
    o.onMoved(of);
  }

  /** One Lease that cannot be moved must not hold up other namespaces. */
  async function movePending(): Promise<void> {
    const queue = [...pending.values()].values();
    const work = async (): Promise<void> => {
      for (const of of queue) if (!o.signal.aborted) await moveOne(of).catch(() => undefined);
    };
    await Promise.all(Array.from({ length: WORKERS }, work));
    if (!isOpen || old.size > 0) return;
    await mark(o, "done");
    isOpen = false;
  }

  async function retry(): Promise<void> {
    while (!o.signal.aborted) {
      // The next round repeats what fails.
      await sleep(RETRY_MS, undefined, { signal: o.signal, ref: false })
        .then(movePending)
        .catch(() => undefined);
    }
  }

  await movePending();
  o.signal.throwIfAborted();
  const counts = { moved: left.length - old.size, failed: old.size };
  const checksNew = phase !== "none" || isPartial;
  if (!checksNew && pending.size === 0) return { ...counts, client: o.client };
  void retry();
  return { ...counts, client: guarded(o.client, checksNew, pending, moveOne) };
}

/** The administrator has taken the rights for Leases away. That restarts no replica. */
async function hasEnded(o: MigrationOptions, error: unknown): Promise<boolean> {
  return hasReason(error, "Forbidden") && (await survey(o)).phase === "none";
}

function guarded(
  client: KubeClient,
  checksNew: boolean,
  pending: ReadonlyMap<string, RecordName>,
  moveOne: (of: RecordName) => Promise<void>,
): KubeClient {
  async function before(type: ResourceType, object: KubeObject, isNew: boolean): Promise<void> {
    const component = COMPONENTS[type.plural];
    if (component === undefined) return;
    const { namespace = "", name = "" } = object.metadata;
    const of = { component, namespace, name };
    if (pending.has(leaseKeyOf(of)) || (isNew && checksNew)) await moveOne(of);
  }

  return {
    ...client,
    async create(type, object, options) {
      await before(type, object, true);
      return client.create(type, object, options);
    },
    async update(type, object, options) {
      await before(type, object, false);
      return client.update(type, object, options);
    },
  };
}

/**
 * The migration from release 75173a8, which each replica runs before its controller starts
 * (docs/design/packaging.md#the-migration-from-leases).
 */
import { hasReason, type KubeClient, type KubeObject, type ResourceType } from "../kube/index.ts";
import { resources } from "../kube/kinds.ts";
import { leaseKeyOf, type RecordName } from "./leases.ts";
import { move, type MoveOptions } from "./move.ts";
import { mark, survey } from "./survey.ts";

export interface MigrationOptions extends Omit<MoveOptions, "mayOverwrite" | "leavesTombstone"> {
  signal: AbortSignal;
  /** This ledger or mutex cannot be used until a later try succeeds, which each write of it makes. The others can. */
  onFailed(of: RecordName, error: unknown): void;
}

export interface Migrated {
  /** For the controller. It writes no Ledger or Mutex whose Lease a replica of 75173a8 could still use. */
  client: KubeClient;
  moved: number;
  failed: number;
}

const WORKERS = 8;
const COMPONENTS: Readonly<Record<string, RecordName["component"]>> = {
  [resources.ledgers.plural]: "ledger",
  [resources.mutexes.plural]: "mutex",
};

/** @throws KubeError while the controller must not start. It can be called again. */
export async function migrate(o: MigrationOptions): Promise<Migrated> {
  const { phase, left, isPartial } = await survey(o);
  const pending = new Set(left.map(leaseKeyOf));
  /** Those of `pending` that were there at the start. */
  const old = new Set(pending);
  let isOpen = phase === "begun";

  async function moveOne(of: RecordName): Promise<void> {
    const key = leaseKeyOf(of);
    const mayOverwrite = isOpen && old.has(key);
    try {
      await move({ ...o, mayOverwrite, leavesTombstone: phase !== "none" }, of);
    } catch (error) {
      if (old.has(key) || !(await hasEnded(o, error))) {
        pending.add(key);
        o.onFailed(of, error);
        throw error;
      }
    }
    pending.delete(key);
    old.delete(key);
  }

  async function closeIfDone(): Promise<void> {
    if (!isOpen || old.size > 0) return;
    await mark(o, "done");
    isOpen = false;
  }

  // One Lease that cannot be moved must not hold up other namespaces.
  const queue = left.values();
  const work = async (): Promise<void> => {
    for (const of of queue) if (!o.signal.aborted) await moveOne(of).catch(() => undefined);
  };
  await Promise.all(Array.from({ length: WORKERS }, work));
  await closeIfDone();
  o.signal.throwIfAborted();
  const counts = { moved: left.length - old.size, failed: old.size };
  const checksNew = phase !== "none" || isPartial;
  if (!checksNew && pending.size === 0) return { ...counts, client: o.client };
  // A job that is created after the migration has no Lease. A forgotten replica of 75173a8 would begin one, and run its times again.
  const client = guarded(o.client, async (of, isNew) => {
    if (!pending.has(leaseKeyOf(of)) && !(isNew && checksNew)) return;
    await moveOne(of);
    await closeIfDone();
  });
  return { ...counts, client };
}

/** The administrator has taken the rights for Leases away. That restarts no replica. */
async function hasEnded(o: MigrationOptions, error: unknown): Promise<boolean> {
  return hasReason(error, "Forbidden") && (await survey(o)).phase === "none";
}

/** Calls `prepare` before each write of a Ledger or Mutex. */
function guarded(
  client: KubeClient,
  prepare: (of: RecordName, isNew: boolean) => Promise<void>,
): KubeClient {
  async function before(type: ResourceType, object: KubeObject, isNew: boolean): Promise<void> {
    const component = COMPONENTS[type.plural];
    if (component === undefined) return;
    const { namespace = "", name = "" } = object.metadata;
    await prepare({ component, namespace, name }, isNew);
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

/** The migration from release 75173a8, which each replica runs before its controller starts (docs/adr/0047-lease-migration.md). */
import { setTimeout as sleep } from "node:timers/promises";
import { hasReason, type KubeClient, type KubeObject, type ResourceType } from "../kube/index.ts";
import { resources } from "../kube/kinds.ts";
import { leaseNameOf, type RecordName } from "./leases.ts";
import { move, type MoveOptions } from "./move.ts";
import { mark, survey, type Phase } from "./survey.ts";

export interface MigrationOptions extends Omit<MoveOptions, "mayOverwrite" | "leavesTombstone"> {
  signal: AbortSignal;
  /** This ledger or mutex cannot be used until a later try succeeds. The others can. */
  onFailed(of: RecordName, error: unknown): void;
}

export interface Migrated {
  /** For the controller. It writes no Ledger or Mutex whose Lease an old replica could still use. */
  client: KubeClient;
  moved: number;
}

const WORKERS = 8;
const RETRY_MS = 30_000;
const COMPONENTS: Readonly<Record<string, RecordName["component"]>> = {
  [resources.ledgers.plural]: "ledger",
  [resources.mutexes.plural]: "mutex",
};

const idOf = (of: RecordName): string => `${of.namespace}/${leaseNameOf(of)}`;

/** @throws KubeError while the controller must not start. It can be called again. */
export async function migrate(o: MigrationOptions): Promise<Migrated> {
  const { phase, left } = await survey(o);
  const pending = new Map(left.map((of) => [idOf(of), of]));

  async function moveOne(of: RecordName): Promise<void> {
    const mayOverwrite = phase === "begun" && pending.has(idOf(of));
    try {
      await move({ ...o, mayOverwrite, leavesTombstone: phase !== "none" }, of);
      pending.delete(idOf(of));
    } catch (error) {
      if (!pending.has(idOf(of)) && (await hasEnded(o, error))) return;
      o.onFailed(of, error);
      throw error;
    }
  }

  /** One Lease that cannot be moved must not hold up other namespaces. */
  async function movePending(): Promise<void> {
    const queue = [...pending.values()].values();
    const work = async (): Promise<void> => {
      for (const of of queue) if (!o.signal.aborted) await moveOne(of).catch(() => undefined);
    };
    await Promise.all(Array.from({ length: WORKERS }, work));
  }

  async function retry(): Promise<void> {
    while (pending.size > 0) {
      await sleep(RETRY_MS, undefined, { signal: o.signal, ref: false });
      await movePending();
    }
  }

  await movePending();
  o.signal.throwIfAborted();
  if (phase === "begun") await mark(o, "done");
  // It fails only when the replica stops.
  retry().catch(() => undefined);
  return { client: guarded(o.client, phase, pending, moveOne), moved: left.length - pending.size };
}

/** The administrator has taken the rights for Leases away. That restarts no replica. */
async function hasEnded(o: MigrationOptions, error: unknown): Promise<boolean> {
  return hasReason(error, "Forbidden") && (await survey(o)).phase === "none";
}

function guarded(
  client: KubeClient,
  phase: Phase,
  pending: ReadonlyMap<string, RecordName>,
  moveOne: (of: RecordName) => Promise<void>,
): KubeClient {
  if (phase === "none" && pending.size === 0) return client;

  async function before(type: ResourceType, object: KubeObject, isNew: boolean): Promise<void> {
    const component = COMPONENTS[type.plural];
    if (component === undefined) return;
    const { namespace = "", name = "" } = object.metadata;
    const of = { component, namespace, name };
    if (pending.has(idOf(of)) || (isNew && phase !== "none")) await moveOne(of);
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

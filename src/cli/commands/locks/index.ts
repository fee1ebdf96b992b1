/** `lockedcron locks`: for each lock of an active run its holder, the time left on each Redis node, and who renews it. */
import { keyOf, splitKey } from "../../../api/names.ts";
import type { Lease, StoredRecord } from "../../../api/types.ts";
import { rankOf } from "../../../domain/replicas/election.ts";
import { parseLedger } from "../../../domain/formats/ledger-json.ts";
import { isOver } from "../../../domain/ledger/ledger.ts";
import type { Run } from "../../../domain/formats/run.ts";
import { holderOf, holderText, mutexLockKey } from "../../../domain/ledger/lock-terms.ts";
import { isLive, namespacesOf, REPLICAS, runsIn } from "../../../domain/replicas/replica.ts";
import { undefinedIfForbidden } from "../../../kube/errors.ts";
import type { Inspection, NodeVerdict } from "../../../lock/index.ts";
import type { CommandSpec, ExitCode, Io } from "../../framework/command.ts";
import { leases, listIn, mutexes, table } from "../../cluster/cluster.ts";
import { slotRows, SLOTS_HEAD, slotsOfRecords } from "../../cluster/slots.ts";
import { flagsOfReplica, inReplica, namesRedis } from "../../framework/replica-flags.ts";
import { withSettings, type View } from "../../framework/settings-command.ts";
import { ledgersIn, scopeIn, type Scope } from "./scope.ts";

export const locks: CommandSpec = {
  example: "lockedcron locks",
  details: `Shows each lock of each active run: what Redis says, the seconds left on each Redis node, and the replica that renews it. The last column shows who holds a mutex in the cluster. A second table shows who holds the slots of each semaphore, and who is next.

It shows all namespaces, or that of your context if you may not read the others. -n NAME shows one namespace, and -A insists on all. --namespace is the setting of the operator. It acts as -n if that namespace has jobs and no replicas.

Without the address of Redis, it shows what the cluster knows. A replica has all settings, and can ask Redis too: ${inReplica()} locks`,
  flags: "settings",
  async run(call, io) {
    const { scope, rest } = scopeIn(call.argv);
    const argv = [...(await flagsOfReplica()), ...rest];
    const work = withSettings("locks", (view) => show(view, scope, io));
    if (namesRedis(argv, io)) return work({ ...call, argv }, io);
    io.error(notAsked());
    return work({ ...call, argv: [...argv, "--lock-backend=kubernetes"] }, io);
  },
};

const notAsked =
  (): string => `Redis is not asked, because --redis is not set. An administrator can ask it through a replica:
  ${inReplica()} locks

`;

async function show(view: View, scope: Scope, io: Io): Promise<ExitCode> {
  const { client, config } = view;
  const replicas = await undefinedIfForbidden(listIn(client, leases, [config.namespace], REPLICAS));
  const records = await ledgersIn(view, scope, (replicas ?? []).length > 0, io);
  const held = records.flatMap(locksIn);
  const members = replicas?.filter((lease) => isLive(lease, io.now()));
  const mutexRecords = await mutexesOf(view, held);
  const rows = await Promise.all(
    held.map(async (one) =>
      rowOf(one, await view.backend.inspect(one.lockKey), members, mutexRecords),
    ),
  );
  const head = ["LOCK", "RUN", "REDIS", "REMAINING", "RENEWED BY", "MUTEX"];
  await io.out(rows.length === 0 ? "No run is active.\n" : table([head, ...rows]));
  const slots = slotsOfRecords(records).flatMap((one) => slotRows(one));
  if (slots.length > 0) await io.out(`\n${table([SLOTS_HEAD, ...slots])}`);
  return 0;
}

/** By namespace; undefined for one that the person may not read. */
type MutexRecords = ReadonlyMap<string, readonly StoredRecord[] | undefined>;

async function mutexesOf({ client }: View, held: readonly Held[]): Promise<MutexRecords> {
  const namespaces = new Set(held.flatMap(({ mutex }) => (mutex ? splitKey(mutex).namespace : [])));
  const read = async (namespace: string) =>
    [namespace, await undefinedIfForbidden(listIn(client, mutexes, [namespace], {}))] as const;
  return new Map(await Promise.all([...namespaces].map(read)));
}

/** One lock of one run. */
interface Held {
  key: string;
  run: Run;
  lockKey: string;
  /** `namespace/name`; undefined for the run's own lock. */
  mutex?: string;
}

function locksIn({ metadata, spec }: StoredRecord): Held[] {
  const parsed = parseLedger(spec.contents);
  if (!parsed.ok) return [];
  const key = keyOf(metadata.namespace, metadata.name);
  return parsed.ledger.runs
    .filter((run) => !isOver(run) && run.lockKey !== "")
    .flatMap((run) => {
      const prefix = run.lockKey.slice(0, run.lockKey.lastIndexOf(`:${key}`));
      const own = { key, run, lockKey: run.lockKey };
      const ofMutex = (mutex: string): Held => ({
        ...own,
        mutex,
        lockKey: mutexLockKey(prefix, mutex),
      });
      return [own, ...(run.lock?.mutexes ?? []).map(ofMutex)];
    });
}

function nameOf({ spec, metadata }: Lease): string {
  return (spec?.holderIdentity ?? metadata.name).split("/")[0] ?? metadata.name;
}

function rowOf(
  { key, run, lockKey, mutex }: Held,
  inspection: Inspection | undefined,
  members: readonly Lease[] | undefined,
  mutexRecords: MutexRecords,
): string[] {
  const { namespace } = splitKey(key);
  // Another installation may have its replicas in the same namespace.
  const names = (members ?? [])
    .filter((lease) => runsIn(namespacesOf(lease), namespace))
    .map(nameOf);
  const first = names.find((name) => rankOf(name, names, key) === 0);
  return [
    lockKey,
    run.runId,
    inspection === undefined ? "not asked" : redisSays(inspection, run),
    (inspection?.perNode ?? []).map((verdict) => remaining(verdict, run)).join(" "),
    run.jobUID === undefined
      ? "-"
      : (first ?? (members === undefined ? "not known" : "no replica")),
    mutex === undefined ? "-" : stateOf(mutex, mutexRecords, holderOf(key, run.lockValue)),
  ];
}

function redisSays({ holder }: Inspection, run: Run): string {
  const value = holder?.value;
  if (value === undefined) return run.waiting === undefined ? "no majority" : "waits";
  return value === run.lockValue ? "held" : `held by ${value.split("#")[0]}`;
}

function remaining(verdict: NodeVerdict, run: Run): string {
  if (verdict.outcome !== "held") return `${verdict.node}=${verdict.outcome}`;
  const seconds = verdict.pttlMs < 0 ? "for ever" : `${(verdict.pttlMs / 1000).toFixed(1)}s`;
  return `${verdict.node}=${verdict.holder === run.lockValue ? "" : "other:"}${seconds}`;
}

/** What the cluster says of a mutex. */
function stateOf(mutex: string, mutexRecords: MutexRecords, own: string): string {
  const records = mutexRecords.get(splitKey(mutex).namespace);
  if (records === undefined) return "not known";
  const record = records.find(({ metadata }) => keyOf(metadata.namespace, metadata.name) === mutex);
  const { holder, token } = record?.spec ?? {};
  if (holder === undefined) return "free";
  return holder === own ? `held, token ${token}` : `held by ${holderText(holder)}`;
}

/** What lives through all rounds: a control plane, Redis nodes of both kinds, and three replicas. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { startCluster, type ControlPlaneCluster } from "../../../tools/cluster/cluster.ts";
import { installCrd } from "../../../tools/lab/fixture.ts";
import { heapFlags, memoryMb } from "../../../tools/lab/limits.ts";
import { startReplica, type LogLine, type Replica } from "../../../tools/lab/replica.ts";
import { startSentinelGroup, type SentinelGroup } from "../../../tools/redis/sentinel.ts";
import { startRedisNodes } from "../../../tools/redis/server.ts";
import { until } from "../../../tools/until.ts";
import type { Targets } from "../../run-locks/soak-faults.ts";
import { openWays, type Ways } from "../../run-locks/ways.ts";
import { openWorld, type World } from "../../../tools/lab/lab.ts";

const NAMES = ["a", "b", "c"];
/** It is never killed: what it holds after hours tells of leaks. */
export const SURVIVOR = "c";

const PRELOADS = ["detour.ts", "heap-probe.ts"].map(
  (file) => `--import=${new URL(file, import.meta.url).href}`,
);

export interface Figures {
  /** Both after a garbage collection. */
  readonly heapMb: number;
  readonly residentMb: number;
  /** The most that it has had. */
  readonly memoryMb: number;
  readonly openFiles: number;
  readonly etcdMb: number;
}

export interface Stage extends Targets, AsyncDisposable {
  readonly cluster: ControlPlaneCluster;
  readonly world: World;
  /** One of the three Redis nodes is this group. The two others are `redis`. */
  readonly group: SentinelGroup;
  /** From now on the clock of this replica is so far ahead. */
  setClock(replica: Replica, aheadMs: number): void;
  /** Of the replica that is never killed, and of etcd without old versions. */
  measure(): Promise<Figures>;
}

export async function openStage(onLine: (replica: string, line: LogLine) => void): Promise<Stage> {
  await using stack = new AsyncDisposableStack();
  const cluster = stack.use(
    await startCluster({
      mode: "control-plane",
      flags: { controllerManager: { "kube-api-qps": 500, "kube-api-burst": 1_000 } },
    }),
  );
  await installCrd(cluster);
  // Within the folder of the cluster: whatever ends this process, its guardian removes them.
  const within = cluster.dir;
  const redis = await startRedisNodes(2, { within });
  const group = await startSentinelGroup("main", { replicas: 1, within });
  stack.defer(() => group.stop());
  const world = stack.use(await openWorld(cluster, { redis }));

  const ways = new Map<string, Ways>();
  const behind = [...redis, ...group.servers, ...group.sentinels];
  for (const name of NAMES) ways.set(name, stack.use(await openWays(name, cluster, behind)));
  const clockOf = (name: string): string => join(within, `${name}.clock`);
  for (const name of NAMES) writeFileSync(clockOf(name), "0");

  /** All that a replica knows of leads through its ways, also what the sentinels tell. */
  function redisConfig(name: string): string {
    const through = ways.get(name)?.redis ?? [];
    const hostOf = (url = ""): string => new URL(url).host;
    const natMap = Object.fromEntries(
      behind.map(({ url }, i) => [hostOf(url), hostOf(through[i])] as const),
    );
    const sentinels = through.slice(-group.sentinels.length);
    const nodes = [
      ...redis.map(({ url }) => url),
      { masterName: group.masterName, sentinels, natMap },
    ];
    const file = join(within, `${name}.redis.json`);
    writeFileSync(file, JSON.stringify({ nodes }));
    return file;
  }

  const heapOf = (name: string): string => join(within, `${name}.heap`);
  function environmentOf(name: string): Record<string, string> {
    const through = ways.get(name)?.redis ?? [];
    const ports = redis.map(({ port }, i) => [port, new URL(through[i] ?? "").port] as const);
    return {
      NODE_OPTIONS: `${heapFlags()} --expose-gc ${PRELOADS.join(" ")}`,
      TEST_HEAP_FILE: heapOf(name),
      TEST_DETOURS: JSON.stringify(Object.fromEntries(ports)),
    };
  }

  async function start(name: string): Promise<Replica> {
    const replica = await startReplica({
      name,
      kubeconfig: ways.get(name)?.kubeconfig ?? "",
      redis: redisConfig(name),
      namespace: "default",
      env: environmentOf(name),
      faults: { clock: clockOf(name) },
      onLine: (line) => onLine(name, line),
    });
    await replica.line("takes ticks", ({ event }) => event === "Started");
    return replica;
  }
  const replicas = await Promise.all(NAMES.map(start));
  stack.defer(async () => void (await Promise.all(replicas.map((replica) => replica.kill()))));

  const held = stack.move();
  return {
    cluster,
    world,
    redis,
    group,
    ways,
    replicas,
    start,
    setClock(replica, aheadMs) {
      writeFileSync(clockOf(replica.name), String(aheadMs));
      replica.signal("SIGUSR2");
    },
    async measure() {
      const etcdMb = (await sizeWithoutHistory(cluster)) / 2 ** 20;
      const survivor = replicas.find(({ name }) => name === SURVIVOR)!;
      const heapMb = (await heapAfterCollection(survivor, heapOf(SURVIVOR))) / 2 ** 20;
      const residentMb = memoryMb(survivor.pid, "VmRSS");
      const text = await survivor.metrics();
      const metric = (name: string): number =>
        Number(new RegExp(`^${name} (\\S+)`, "m").exec(text)?.[1]);
      return {
        heapMb: Number(heapMb.toFixed(1)),
        residentMb,
        memoryMb: memoryMb(survivor.pid, "VmHWM"),
        openFiles: metric("process_open_fds"),
        etcdMb: Number(etcdMb.toFixed(1)),
      };
    },
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

/** Bytes; see heap-probe.ts. */
async function heapAfterCollection(replica: Replica, file: string): Promise<number> {
  rmSync(file, { force: true });
  replica.signal("SIGURG");
  await until(`${replica.name} has collected its garbage`, () => existsSync(file));
  return Number(readFileSync(file, "utf8"));
}

/** Bytes in use. The API server removes old versions only every five minutes, and not if it is restarted before. */
async function sizeWithoutHistory({ etcd }: ControlPlaneCluster): Promise<number> {
  const ask = async (path: string, body: object): Promise<unknown> => {
    const url = `${String(etcd.flags["listen-client-urls"])}/v3/${path}`;
    const answer = await fetch(url, { method: "POST", body: JSON.stringify(body) });
    if (!answer.ok) throw new Error(`etcd: ${path}: ${answer.status} ${await answer.text()}`);
    return answer.json();
  };
  const status = async () =>
    (await ask("maintenance/status", {})) as { header: { revision: string }; dbSizeInUse: string };
  const { revision } = (await status()).header;
  await ask("kv/compaction", { revision, physical: true });
  return Number((await status()).dbSizeInUse);
}

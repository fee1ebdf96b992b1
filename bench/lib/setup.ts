import { spawn } from "node:child_process";
import { mkdirSync, openSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { KubeConfig } from "@kubernetes/client-node";
import type { KubeClient } from "../../src/kube/index.ts";
import { startCluster } from "../../tools/cluster/cluster.ts";
import type { ControlPlaneCluster } from "../../tools/cluster/types.ts";
import { writeKubeconfig } from "../../tools/cluster/kubeconfig.ts";
import useBundle from "../../tools/lab/bundle.ts";
import type { Faults } from "../../tools/lab/faults.ts";
import { heapFlags } from "../../tools/lab/limits.ts";
import { startReplica, type Replica, type ReplicaOptions } from "../../tools/lab/replica.ts";
import { startRedis, type RedisServer } from "../../tools/redis/server.ts";
import { installChart } from "./chart.ts";
import { clientFor } from "./jobs.ts";
import { OUT } from "./out.ts";
import { programOf } from "./builds.ts";

export interface Setup extends AsyncDisposable {
  cluster: ControlPlaneCluster;
  client: KubeClient;
  /** Of the operator. */
  kubeconfig: string;
  /** The flags of Node for its processes. */
  nodeOptions: string;
  redis: RedisServer[];
  replicas: Map<string, Replica>;
  start(name: string, how?: Partial<ReplicaOptions>): Promise<Replica>;
  /** With `profile`, writes bench/out/NAME.pprof for `go tool pprof`, from now on for so long. */
  profileApiServer(name: string, ms: number): void;
}

export const REPLICA_NAMES = ["replica-a", "replica-b", "replica-c"];

export interface SetupOptions {
  /** "simulated": Jobs run and end, on nodes that kwok plays. */
  mode?: "control-plane" | "simulated";
  /** The limit of a replica's heap. Default: what the chart's defaults give. */
  heapMb?: number;
  /** Each replica writes a CPU profile into bench/out when it ends. Chrome and VS Code open these files. */
  profile?: boolean;
  /** So many are started. Default: all three. */
  replicas?: number;
  /** See programOf. Default: the working tree. */
  build?: string | undefined;
  faults?: Faults;
  /** Of each replica. */
  flags?: readonly string[];
}

/**
 * A control plane with the chart's objects, five Redis, three replicas as processes. They run as the chart starts them: from the bundle,
 * with its limits for the heap, and with a token of its service account. (Each request with a client certificate would cost the API
 * server two verifications of its chain.)
 */
export async function setUp(options: SetupOptions = {}): Promise<Setup> {
  const { mode = "control-plane", heapMb, profile = false, faults, flags = [] } = options;
  const removeBundle = await useBundle();
  mkdirSync(OUT, { recursive: true });
  const nodeOptions = [
    heapFlags(heapMb),
    process.env["NODE_OPTIONS"] ?? "",
    ...(profile ? [`--cpu-prof --cpu-prof-dir=${fileURLToPath(OUT)}`] : []),
  ].join(" ");
  const cluster: ControlPlaneCluster = await startCluster({
    mode,
    log: console.error,
    // As deployed: each write waits for the disk. With 100,000 LockedCronJobs etcd needs more than its 2 GiB.
    flags: {
      etcd: { "unsafe-no-fsync": false, "quota-backend-bytes": 8 * 1024 ** 3 },
      apiServer: { profiling: profile },
    },
  });
  await installChart(cluster);
  const kubeconfig = await kubeconfigOfOperator(cluster);
  const redis = await Promise.all(Array.from({ length: 5 }, () => startRedis()));
  const program =
    options.build === undefined ? undefined : await programOf(options.build, cluster.dir);
  const replicas = new Map<string, Replica>();
  const config = (): KubeConfig => {
    const loaded = new KubeConfig();
    loaded.loadFromString(cluster.adminKubeconfig);
    return loaded;
  };
  const client = clientFor(config);
  const start: Setup["start"] = async (name, how) => {
    const replica = await startReplica({
      name,
      kubeconfig,
      redis: redis.map((r) => r.url),
      flags,
      env: { NODE_OPTIONS: nodeOptions },
      ...(faults && { faults }),
      ...(program !== undefined && { program }),
      ...how,
    });
    replicas.set(name, replica);
    await replica.ready();
    return replica;
  };
  await Promise.all(REPLICA_NAMES.slice(0, options.replicas).map((name) => start(name)));
  return {
    cluster,
    client,
    kubeconfig,
    nodeOptions,
    redis,
    replicas,
    start,
    profileApiServer(name, ms) {
      if (!profile) return;
      const path = `/debug/pprof/profile?seconds=${Math.round(ms / 1000)}`;
      const file = openSync(new URL(`${name}.pprof`, OUT), "w");
      const args = [`--kubeconfig=${cluster.kubeconfigPath}`, "get", "--raw", path];
      spawn(cluster.kubectlPath, args, { stdio: ["ignore", file, "inherit"] });
    },
    async [Symbol.asyncDispose]() {
      // A replica that is killed writes no profile.
      await Promise.all([...replicas.values()].map((r) => (profile ? r.stop() : r.kill())));
      await client[Symbol.asyncDispose]();
      await Promise.all(redis.map((r) => r.stop()));
      await cluster.stop();
      await removeBundle();
    },
  };
}

/** Starts or stops replicas, until so many run. */
export async function scaleReplicas(
  { replicas, start }: Setup,
  count: number,
  hasRedis = true,
): Promise<void> {
  await Promise.all(
    REPLICA_NAMES.map(async (name, i) => {
      if (i >= count) await replicas.get(name)?.stop();
      else if (replicas.get(name)?.alive() !== true)
        await start(name, hasRedis ? {} : { redis: [] });
    }),
  );
}

const NO_RATE_LIMIT = {
  "kube-api-qps": 500,
  "kube-api-burst": 1000,
  "concurrent-cron-job-syncs": 50,
  "concurrent-job-syncs": 20,
};

/** With its defaults, the controller manager sends 20 requests a second. */
export const withoutRateLimit = ({ cluster }: Setup): Promise<void> =>
  cluster.controllerManager.restart({ flags: NO_RATE_LIMIT });

export function withDefaultRateLimit({ cluster }: Setup): Promise<void> {
  const flags = Object.fromEntries(Object.keys(NO_RATE_LIMIT).map((name) => [name, null]));
  return cluster.controllerManager.restart({ flags });
}

/** The pids of each part, for measureCpu. */
export function processesOf({ cluster, replicas, redis }: Setup): Record<string, number[]> {
  return {
    apiServer: [cluster.apiServer.pid ?? 0],
    etcd: [cluster.etcd.pid ?? 0],
    controllerManager: [cluster.controllerManager.pid ?? 0],
    replicas: [...replicas.values()].filter((one) => one.alive()).map(({ pid }) => pid),
    redis: redis.map(({ pid }) => pid),
    bench: [process.pid],
  };
}

async function kubeconfigOfOperator(cluster: ControlPlaneCluster): Promise<string> {
  const of = ["lockedcron", "--namespace=lockedcron-system", "--duration=24h"];
  const token = (await cluster.kubectl(["create", "token", ...of])).trim();
  const admin = new KubeConfig();
  admin.loadFromString(cluster.adminKubeconfig);
  const { name = "", server = "", caData = "" } = admin.getCurrentCluster() ?? {};
  const { path } = await writeKubeconfig(join(cluster.dir, "operator.kubeconfig"), {
    cluster: name,
    server,
    ca: Buffer.from(caData, "base64").toString(),
    user: "operator",
    token,
  });
  return path;
}

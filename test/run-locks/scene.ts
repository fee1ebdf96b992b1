/** Two real nodes, three Redis nodes, replicas of the operator, and a witness of every pod from its first version on. */
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import type { LockedCronJob, LockSpec } from "../../src/api/types.ts";
import { resources } from "../../src/kube/kinds.ts";
import type { KubeClient } from "../../src/kube/index.ts";
import { startCluster, type ClusterNode, type NodesCluster } from "../../tools/cluster/cluster.ts";
import { until } from "../../tools/until.ts";
import { clientOf, installCrd } from "../../tools/lab/fixture.ts";
import { startReplica, type LogLine, type Replica } from "../../tools/lab/replica.ts";
import { startRedisNodes, type RedisServer } from "../../tools/redis/server.ts";
import { openSeen, type Seen, type SeenPod, type SeenRun } from "./seen.ts";
import { openWays, type Ways } from "./ways.ts";

export const NAMESPACE = "runs";

export interface Scene extends Seen {
  namespace: string;
  cluster: NodesCluster;
  client: KubeClient;
  redis: readonly RedisServer[];
  replicas: Replica[];
  /** Starts a replica and waits until it takes ticks; the test never runs two under one name. */
  start(name: string): Promise<Replica>;
  /** Of each replica, by name, if they were asked for. */
  ways: ReadonlyMap<string, Ways>;
  /** Creates a LockedCronJob and waits for its first run. One without annotations gets a trigger. */
  beginOnce(object: LockedCronJob): Promise<SeenRun>;
  /** The same with a LockedCronJob of this workload. */
  begin(name: string, o?: Workload): Promise<SeenRun>;
  /** Lets the containers end that LAST. */
  release(name: string): Promise<void>;
  /** What its containers have written into a file in /gate. */
  written(name: string, file: string): Promise<string>;
  /** The first pod of it that runs. */
  running(name: string): Promise<SeenPod>;
  over(name: string): Promise<SeenRun>;
  nodeOf(pod: SeenPod): ClusterNode;
  /** The value that the key has on a majority of the Redis nodes. */
  inRedis(key: string): Promise<string | undefined>;
}

/** Lasts until it is released, or told to end. */
export const LAST = "trap 'exit 1' TERM; until test -e /gate/open; do sleep 0.3; done";
/** Lasts until it is released: it does not listen to TERM, only the kubelet's KILL ends it before. */
export const LAST_STUBBORNLY = "trap '' TERM; until test -e /gate/open; do sleep 0.3; done";

export interface Workload {
  /** Of `sh -c`. Default: LAST. */
  script?: string;
  /** More of its container. */
  container?: Record<string, unknown>;
  job?: Record<string, unknown>;
  pod?: Record<string, unknown>;
  lock?: LockSpec;
}

export interface SceneOptions {
  /** Default: 2. */
  nodes?: number;
  /** How long a node is silent until it counts as lost. Default: an hour, so that one that is only slow never does. */
  nodeLostAfter?: string;
  replicas?: number;
  redisNodes?: number;
  /** Each replica has ways of its own to the API server and to Redis, which can be cut. */
  cuttable?: boolean;
  /** Of the replicas. */
  flags?: readonly string[];
  onLine?: (replica: string, line: LogLine) => void;
  /** The cluster and the Redis nodes are this one's; the namespace and the replicas are not. */
  within?: Scene;
  namespace?: string;
}

async function startNodes(nodes: number, lostAfter: string): Promise<NodesCluster> {
  const controllerManager = { "node-monitor-grace-period": lostAfter };
  const cluster = await startCluster({ mode: "nodes", nodes, flags: { controllerManager } });
  await installCrd(cluster);
  return cluster;
}

export async function openScene(o: SceneOptions = {}): Promise<Scene> {
  const { namespace = NAMESPACE } = o;
  const cluster = o.within?.cluster ?? (await startNodes(o.nodes ?? 2, o.nodeLostAfter ?? "1h"));
  const client = clientOf(cluster.adminKubeconfig);
  await cluster.kubectl(["create", "namespace", namespace]);
  const redis = o.within?.redis ?? (await startRedisNodes(o.redisNodes ?? 3));
  const seen = await openSeen(client, namespace);
  const gates = await mkdtemp(join(tmpdir(), "gates-"));
  await chmod(gates, 0o755);
  const ways = new Map<string, Ways>();
  const names = Array.from({ length: o.replicas ?? 2 }, (_, n) => `replica-${n}`);
  const replicas = await Promise.all(names.map(start));

  async function start(name: string): Promise<Replica> {
    if (o.cuttable === true && !ways.has(name)) {
      ways.set(name, await openWays(name, cluster, redis));
    }
    const replica = await startReplica({
      name,
      kubeconfig: ways.get(name)?.kubeconfig ?? cluster.kubeconfigPath,
      redis: ways.get(name)?.redis ?? redis.map(({ url }) => url),
      namespace,
      // One that is slow is not taken for dead.
      flags: [
        `--watch-namespaces=${namespace}`,
        ...(o.flags ?? ["--membership-lease-seconds=300"]),
      ],
      onLine: (line) => o.onLine?.(name, line),
    });
    await replica.line("takes ticks", ({ event }) => event === "Started");
    return replica;
  }

  const scene: Scene = {
    ...seen,
    namespace,
    cluster,
    client,
    redis,
    replicas,
    start,
    ways,
    begin: (name, o) => scene.beginOnce(manifest(name, o)),
    async beginOnce(object) {
      const { metadata, spec } = object;
      const { name } = metadata;
      metadata.namespace = namespace;
      metadata.annotations ??= { [TRIGGER_ANNOTATION]: "once" };
      spec.suspend ??= true;
      const pod = spec.jobTemplate!.spec.template.spec;
      await mkdir(join(gates, name));
      pod["volumes"] = [
        { name: "gate", hostPath: { path: join(gates, name) } },
        ...((pod["volumes"] ?? []) as object[]),
      ];
      for (const container of [...(pod.initContainers ?? []), ...pod.containers])
        container["volumeMounts"] = [
          { name: "gate", mountPath: "/gate" },
          ...((container["volumeMounts"] ?? []) as object[]),
        ];
      await client.create(resources.lockedCronJobs, object, { timeoutMs: 60_000 });
      return until(`a run of ${name}`, () =>
        scene.runs(name).find(({ run }) => run.jobUID !== undefined),
      );
    },
    release: (name) => writeFile(join(gates, name, "open"), ""),
    written: (name, file) => readFile(join(gates, name, file), { encoding: "utf8", flag: "a+" }),
    running: (name) =>
      until(`a pod of ${name} runs`, async () =>
        scene.pods(name).find((pod) => pod.ranAt !== undefined && pod.goneAt === undefined),
      ),
    over: (name) =>
      until(`the run of ${name} is over`, async () =>
        scene.runs(name).find(({ overAt }) => overAt !== undefined),
      ),
    nodeOf({ object }) {
      const node = cluster.nodes.find(({ name }) => name === object.spec.nodeName);
      if (node === undefined) throw new Error(`${object.metadata.name} is on no node`);
      return node;
    },
    async inRedis(key) {
      const values = await Promise.all(redis.map((server) => server.command("GET", key)));
      const isMost = (value: unknown) =>
        values.filter((v) => v === value).length > values.length / 2;
      return (values.find(isMost) ?? undefined) as string | undefined;
    },
    async [Symbol.asyncDispose]() {
      for (const replica of replicas) replica.resume();
      await Promise.all(replicas.map((replica) => replica.kill()));
      await seen[Symbol.asyncDispose]();
      await client[Symbol.asyncDispose]();
      await Promise.all([...ways.values()].map((way) => way[Symbol.asyncDispose]()));
      if (o.within === undefined) {
        await Promise.all(redis.map((server) => server.stop()));
        await cluster.stop();
      }
      await rm(gates, { recursive: true });
    },
  };
  return scene;
}

export function manifest(name: string, o: Workload = {}): LockedCronJob {
  const object = {
    apiVersion: "lockedcron.io/v1alpha1",
    kind: "LockedCronJob",
    metadata: { name, namespace: NAMESPACE },
    spec: {
      schedule: "@every 1s",
      lock: o.lock ?? {},
      jobTemplate: {
        spec: {
          ...o.job,
          template: {
            spec: {
              restartPolicy: "Never",
              terminationGracePeriodSeconds: 1,
              containers: [
                {
                  name: "main",
                  image: "busybox:stable",
                  imagePullPolicy: "Never",
                  command: ["sh", "-c", o.script ?? LAST],
                  ...o.container,
                },
              ],
              ...o.pod,
            },
          },
        },
      },
    },
  };
  return object as unknown as LockedCronJob;
}

/** The run is not over, and its lock is there. */
export async function held(scene: Scene, { run, overAt }: SeenRun): Promise<void> {
  if (overAt !== undefined) throw new Error(`${run.jobName} is over`);
  await until(
    `the lock of ${run.jobName} is held`,
    async () => (await scene.inRedis(run.lockKey)) === run.lockValue,
  );
}

/** When the run is over: each pod that was not gone before. Its lock must be released then. */
export async function violations(scene: Scene, name: string): Promise<string[]> {
  const { run, overAt = 0 } = await scene.over(name);
  // Two watches: that of the pods may be behind that of the ledgers. Which came first is told by what they carry.
  const pods = await until(
    `the pods of ${name} are seen gone`,
    () => scene.pods(name),
    (seen) => seen.every(({ goneAt }) => goneAt !== undefined),
  );
  await until(
    `the lock of ${name} is released`,
    async () => (await scene.inRedis(run.lockKey)) === undefined,
  );
  return pods
    .filter(({ goneAt = Infinity }) => overAt < goneAt)
    .map(({ object }) => `${name} was over before ${object.metadata.name} was gone`);
}

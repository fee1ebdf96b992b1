/** A master, its replica and three sentinels as pods. The sentinels are reached by the names of a headless Service. */
import { REDIS_IMAGE } from "../../tools/release/stand-ins.ts";
import { until } from "../../tools/until.ts";
import type { Site } from "./site.ts";

export const DATA = "data";
const SENTINELS = [0, 1, 2].map((i) => `sentinel-${i}`);

export const SENTINEL_NODE = {
  masterName: "main",
  sentinels: SENTINELS.map((name) => `redis://${name}.redis.${DATA}.svc:26379`),
};

export interface SentinelPods {
  /** Kills the master, and resolves when the sentinels have promoted its replica. */
  loseMaster(): Promise<void>;
  /** The keys with this pattern on the server that stays. */
  keys(pattern: string): Promise<string[]>;
}

export async function startSentinelPods({ cluster }: Site): Promise<SentinelPods> {
  const kubectl = (...args: string[]) => cluster.kubectl([`--namespace=${DATA}`, ...args]);
  const apply = (manifest: object) =>
    cluster.kubectl(["apply", "--filename=-"], {
      stdin: JSON.stringify({ apiVersion: "v1", ...manifest }),
    });
  const labels = { app: "redis" };

  /** @returns its address */
  async function start(name: string, script: string): Promise<string> {
    const container = {
      name: "redis",
      image: REDIS_IMAGE,
      workingDir: "/data",
      command: ["sh", "-c", script],
    };
    const spec = {
      hostname: name,
      subdomain: "redis",
      automountServiceAccountToken: false,
      containers: [container],
    };
    await apply({ kind: "Pod", metadata: { name, namespace: DATA, labels }, spec });
    await kubectl("wait", `pod/${name}`, "--for=condition=Ready", "--timeout=10m");
    return kubectl("get", `pod/${name}`, "--output=jsonpath={.status.podIP}");
  }

  await apply({ kind: "Namespace", metadata: { name: DATA } });
  const service = { clusterIP: "None", selector: labels };
  await apply({ kind: "Service", metadata: { name: "redis", namespace: DATA }, spec: service });
  await until("pods can be created", () =>
    kubectl("get", "serviceaccount/default").catch(() => false),
  );
  const server = "exec valkey-server --protected-mode no --save ''";
  const master = await start("first", server);
  const replica = await start("second", `${server} --replicaof ${master} 6379`);
  const config = [
    `sentinel monitor main ${master} 6379 2`,
    "sentinel down-after-milliseconds main 5000",
    "sentinel failover-timeout main 10000",
    "protected-mode no",
  ];
  const script = `printf '%s\\n' '${config.join("' '")}' > sentinel.conf; exec valkey-server sentinel.conf --sentinel`;
  await Promise.all(SENTINELS.map((name) => start(name, script)));
  const allSay = (what: string, pattern: RegExp) =>
    until(what, async () => {
      const ask = (name: string) =>
        kubectl("exec", name, "--", "valkey-cli", "-p", "26379", "INFO", "sentinel").catch(
          () => "",
        );
      return (await Promise.all(SENTINELS.map(ask))).every((info) => pattern.test(info));
    });
  await allSay("the sentinels know the replica and each other", /status=ok.*slaves=1,sentinels=3/);

  return {
    async keys(pattern) {
      const keys = await kubectl("exec", "second", "--", "valkey-cli", "--raw", "KEYS", pattern);
      return keys.split("\n").filter(Boolean);
    },
    async loseMaster() {
      await kubectl("delete", "pod/first", "--grace-period=1");
      await allSay("the replica is the master", new RegExp(`address=${replica}:6379`));
    },
  };
}

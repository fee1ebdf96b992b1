/** Redis nodes as a cluster has them: each has a name, and all have the same port at addresses that change. */
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { QuorumLockOptions } from "../../../../src/lock/index.ts";
import { type FaultProxy, startProxy } from "../../../../tools/redis/proxy.ts";
import { type SentinelGroup, startSentinelGroup } from "../../../../tools/redis/sentinel.ts";
import { freePort, type RedisServer, startRedis } from "../../../../tools/redis/server.ts";
import type { Answer } from "../../resolver.ts";
import type { Zone } from "./messages.ts";

export interface Pod {
  readonly name: string;
  readonly server: RedisServer;
  address: string;
  proxy: FaultProxy;
}

export interface Network extends AsyncDisposable {
  /** The pods, and one Sentinel group. */
  readonly nodes: QuorumLockOptions["nodes"];
  readonly pods: readonly Pod[];
  readonly group: SentinelGroup;
  readonly names: readonly string[];
  readonly zoneFile: string;
  /** What DNS knows of a name. */
  publish(name: string, record: Answer): void;
  /** How DNS itself answers for these names, whatever it knows. `{}` ends that. */
  disturb(names: readonly string[], trouble: Answer): void;
  /** Opens the pod at the one address that is free. That is the address which another pod had last. */
  move(pod: Pod, meanwhile: () => Promise<unknown>): Promise<void>;
}

export async function startNetwork(podCount: number): Promise<Network> {
  await using stack = new AsyncDisposableStack();
  const dir = mkdtempSync(path.join(tmpdir(), "lockedcron-zone-"));
  stack.defer(() => rmSync(dir, { recursive: true }));
  const group = await startSentinelGroup("main", { replicas: 1 });
  stack.defer(() => group.stop());
  const port = await freePort();
  const listen = (server: RedisServer, host: string) =>
    startProxy(() => server.port, "127.0.0.1", { host, port });
  const pods: Pod[] = [];
  for (let i = 0; i < podCount; i += 1) {
    // Providers close idle connections, and so those of a paused process.
    const server = await startRedis({ args: ["--timeout", "4"] });
    const address = `127.0.1.${i + 1}`;
    const pod = { name: `redis-${i}.test`, server, address, proxy: await listen(server, address) };
    stack.defer(async () => void (await Promise.all([pod.proxy.close(), server.stop()])));
    pods.push(pod);
  }
  let free = `127.0.1.${podCount + 1}`;

  const sentinels = group.sentinels.map((one, i) => ({
    name: `sentinel-${i}.test`,
    port: one.port,
  }));
  const names = [...pods, ...sentinels].map(({ name }) => name);
  const records: Zone = Object.fromEntries(pods.map(({ name, address }) => [name, { address }]));
  const troubles: Zone = {};
  const zoneFile = path.join(dir, "zone.json");
  function write(): void {
    const zone = names.map((name) => [name, { ...records[name], ...troubles[name] }]);
    writeFileSync(`${zoneFile}.new`, JSON.stringify(Object.fromEntries(zone)));
    renameSync(`${zoneFile}.new`, zoneFile);
  }
  write();

  const held = stack.move();
  return {
    nodes: [
      ...pods.map(({ name }) => `redis://${name}:${port}`),
      { masterName: "main", sentinels: sentinels.map((one) => `redis://${one.name}:${one.port}`) },
    ],
    pods,
    group,
    names,
    zoneFile,
    publish(name, record) {
      records[name] = record;
      write();
    },
    disturb(disturbed, trouble) {
      for (const name of disturbed) troubles[name] = trouble;
      write();
    },
    async move(pod, meanwhile) {
      await pod.proxy.close();
      await meanwhile();
      [pod.address, free] = [free, pod.address];
      pod.proxy = await listen(pod.server, pod.address);
    },
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

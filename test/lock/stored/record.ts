/**
 * Lets the lock of a release hold a key, give a token and start a scheduled time, and keeps all keys of its three nodes as NAME.json.
 *
 *   node test/lock/stored/record.ts COMMIT [NAME]     the default of NAME is COMMIT
 */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { type RedisServer, startRedisNodes } from "../../../tools/redis/server.ts";
import { until } from "../../../tools/until.ts";
import { type Recording, runIdOf, type StoredNode } from "./recording.ts";
import { sourceOf } from "./source.ts";

const KEY = "report";
const TASK = "billing";

async function read(server: RedisServer): Promise<StoredNode> {
  const names = (await server.command("KEYS", "*")) as string[];
  const keys = names.toSorted().map(async (key) => ({
    key,
    value: String(await server.command("GET", key)),
    encoding: String(await server.command("OBJECT", "ENCODING", key)),
    expires: Number(await server.command("PTTL", key)) > 0,
  }));
  return { url: server.url, runId: await runIdOf(server), keys: await Promise.all(keys) };
}

const [commit, name = commit] = process.argv.slice(2);
if (commit === undefined) throw new Error("COMMIT is missing: give the commit of a release");
using source = sourceOf(commit);
const servers = await startRedisNodes(3);
try {
  const { createQuorumLock } = await import(path.join(source.dir, "src/lock/index.ts"));
  await using lock = createQuorumLock({ nodes: servers.map(({ url }) => url) });
  await until("all nodes vote", () => lock.health().up === servers.length);
  await using held = await lock.acquire(KEY);
  const token = String(await (lock.nextToken ?? lock.counter().next)(KEY));
  const started = "once" in lock ? new Date(Math.ceil(Date.now() / 1000) * 1000) : undefined;
  if (started) await lock.once(TASK, started, () => {});
  // It is answered by all nodes, after the calls above.
  await lock.inspect(KEY);
  const nodes = await Promise.all(servers.map(read));
  const recording: Recording = {
    key: KEY,
    value: held.value,
    token,
    nodes,
    ...(started && { once: { name: TASK, time: started.toISOString() } }),
  };
  // The values have the name of this machine.
  const text = JSON.stringify(recording, null, 2)
    .replaceAll(/"[^":]+(:\d+\/)/g, '"host$1')
    .replaceAll(/(?<=started by )[^":]+/g, "host");
  writeFileSync(path.join(import.meta.dirname, `${name}.json`), `${text}\n`);
} finally {
  await Promise.all(servers.map((server) => server.stop()));
}

/**
 * Lets the lock of a release hold a key and give a token, and keeps all keys of its three nodes as COMMIT.json.
 *
 *   node test/lock/stored/record.ts COMMIT
 */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { type RedisServer, startRedisNodes } from "../../../tools/redis/server.ts";
import { until } from "../../../tools/until.ts";
import { type Recording, runIdOf, type StoredNode } from "./recording.ts";
import { sourceOf } from "./source.ts";

const KEY = "report";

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

const [commit] = process.argv.slice(2);
if (commit === undefined) throw new Error("COMMIT is missing: give the commit of a release");
using source = sourceOf(commit);
const servers = await startRedisNodes(3);
try {
  const { createQuorumLock } = await import(path.join(source.dir, "src/lock/index.ts"));
  await using lock = createQuorumLock({ nodes: servers.map(({ url }) => url) });
  await until("all nodes vote", () => lock.health().up === servers.length);
  await using held = await lock.acquire(KEY);
  const token = String(await (lock.nextToken ?? lock.counter().next)(KEY));
  // It is answered by all nodes, after the calls above.
  await lock.inspect(KEY);
  const nodes = await Promise.all(servers.map(read));
  const recording: Recording = { key: KEY, value: held.value, token, nodes };
  // The value has the name of this machine.
  const text = JSON.stringify(recording, null, 2).replaceAll(/"[^":]+(:\d+\/)/g, '"host$1');
  writeFileSync(path.join(import.meta.dirname, `${commit}.json`), `${text}\n`);
} finally {
  await Promise.all(servers.map((server) => server.stop()));
}

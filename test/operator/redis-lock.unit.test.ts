import { expect, it } from "vitest";
import type { RedisNode } from "../../src/config.ts";
import { createQuorumLock, type NodeVerdict, type QuorumLock } from "../../src/lock/index.ts";
import { listIdOf } from "../../src/lock/options/list.ts";
import { parseNodes } from "../../src/lock/options/node-config.ts";
import { locksOf, sharedOptions } from "../../src/operator/redis-lock.ts";

it("a lock that cannot be renewed does not keep the others from being renewed", async () => {
  const lock = createQuorumLock({ nodes: ["redis://127.0.0.1:1"], maxLeaseMs: 30_000 });
  const renewed = { outcome: "renewed" } as never;
  const real = lock.extend;
  lock.extend = (key, value, leaseMs) =>
    leaseMs > 0 ? Promise.resolve(renewed) : real(key, value, leaseMs);
  const entry = { key: "a", value: "a", leaseMs: 30_000 };
  const outcomes = await locksOf(lock).extendMany([entry, { ...entry, leaseMs: -1 }, entry]);
  expect(outcomes).toEqual(["renewed", "noQuorum", "renewed"]);
  await lock.close();
});

it("the options for an application have the operator's list of nodes, and no secret or file", () => {
  const tls = { caFile: "/secret/ca", keyFile: "/secret/key", serverName: "redis" };
  const group = { masterName: "main", sentinels: ["rediss://s1:26379"], db: 2 };
  const redis: RedisNode[] = [
    { name: "0/a:6379", url: "rediss://a:6379/1", username: "app", password: "secret", tls },
    { name: "1/b:6379", url: "redis://b:6379", passwordFile: "/secret/password" },
    { name: "third", ...group, sentinelPassword: "secret", sentinelTls: {}, tls },
  ];
  const options = sharedOptions({ redis });
  expect(options).toEqual({
    nodes: [
      { url: "rediss://a:6379/1", username: "app", tls: { servername: "redis" } },
      { url: "redis://b:6379" },
      { name: "third", ...group, sentinelTls: {}, tls: { servername: "redis" } },
    ],
    listId: listIdOf(parseNodes(redis as never)),
    maxLeaseMs: 30_000,
    fenced: true,
  });
});

it.each([
  ["an application", "pod:1/uuid", "pod:1/uuid"],
  ["a third replica", "run.uid#c", undefined],
])(
  "with split votes, %s is the holder only if it is not of the same run",
  async (_, other, holder) => {
    const perNode = ["run.uid#b", other].map((value): NodeVerdict => ({
      node: value,
      outcome: "held",
      holder: value,
      pttlMs: 1,
    }));
    const lock = { tryAcquire: async () => ({ outcome: "held", holder: null, perNode }) };
    const attempt = await locksOf(lock as unknown as QuorumLock).tryAcquire(
      "key",
      "run.uid#a",
      1_000,
    );
    expect(attempt.holder).toBe(holder);
  },
);

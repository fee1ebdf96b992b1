/** A name that leads to another server from one moment to the next, as that of a pod that was replaced. */
import { expect, it } from "vitest";
import { until } from "../../tools/until.ts";
import { startProxy } from "../../tools/redis/proxy.ts";
import { allUp, freshKey, freshValue, LEASE_MS, LockTime, redisBed } from "./fixture.ts";
import { replaceResolver } from "./resolver.ts";

const bed = redisBed(4);
const NAME = "redis-0.test";

it("a node is found at its new address, and is quarantined there", async () => {
  const [old, replacement, ...others] = bed.servers;
  // The replacement has the port of the old one, at an address of its own.
  const proxy = await startProxy(() => replacement!.port, "127.0.0.1", {
    host: "127.0.0.2",
    port: old!.port,
  });
  let address = "127.0.0.1";
  using resolver = replaceResolver();
  resolver.rule = () => ({ address });
  try {
    const nodes = [`redis://${NAME}:${old!.port}`, ...others.map(({ url }) => url)];
    const lock = await bed.lock({ nodes });
    await allUp(lock);
    await lock.tryAcquire(freshKey(), freshValue(), LEASE_MS);
    const before = lock.health().nodes[0]?.facts?.runId;
    address = "127.0.0.2";
    await old!.kill();
    await until(
      "another server",
      () => lock.health().nodes[0],
      (seen) => seen?.state === "quarantined" && seen.facts?.runId !== before,
    );
    expect(String(await replacement!.command("INFO", "server"))).toContain(
      lock.health().nodes[0]!.facts!.runId,
    );
    expect((await lock.tryAcquire(freshKey(), freshValue(), LEASE_MS)).outcome).toBe("acquired");
  } finally {
    await proxy.close();
  }
});

it("a name that leads nowhere is away, and the others go on", async () => {
  const [first, ...others] = bed.servers;
  const nodes = [
    `redis://nowhere.invalid:${first!.port}`,
    ...others.slice(0, 2).map(({ url }) => url),
  ];
  const lock = await bed.lock({ nodes });
  expect(lock.health().nodes[0]).toMatchObject({
    state: "down",
    reason: expect.stringMatching(/ENOTFOUND|EAI_AGAIN/),
  });
  expect((await lock.tryAcquire(freshKey(), freshValue(), LEASE_MS)).outcome).toBe("acquired");
});

it("another server at an address waits, also when its connection breaks once more", async () => {
  const [old, replacement] = bed.servers;
  const nowhere = 1;
  let port = old!.port;
  const proxy = await startProxy(() => port);
  try {
    const lock = await bed.lock({ ...new LockTime(), maxLeaseMs: LEASE_MS, nodes: [proxy.url] });
    const node = () => lock.health().nodes[0];
    const connects = () => until("a connection", node, (seen) => seen?.facts !== undefined);
    const first = (await connects()).facts?.runId;
    for (let times = 0; times < 2; times++) {
      port = nowhere;
      proxy.cut();
      await until("the end of the connection", node, (seen) => seen?.state === "down");
      port = replacement!.port;
      const { state, facts } = await connects();
      expect(state).toBe("quarantined");
      expect(facts?.runId).not.toBe(first);
    }
  } finally {
    await proxy.close();
  }
});

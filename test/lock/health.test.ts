import { describe, expect, it, onTestFinished, vi } from "vitest";
import { createQuorumLock, describeHealth, type LockHealth } from "../../src/lock/index.ts";
import { scripts } from "../../src/lock/scripts.ts";
import { until } from "../../tools/until.ts";
import { freePort, startRedis } from "../../tools/redis/server.ts";
import {
  allUp,
  freshKey,
  freshValue,
  LEASE_MS,
  LockTime,
  PATIENT,
  redisBed,
  takeStock,
  TIMEOUT_MS,
} from "./fixture.ts";

const bed = redisBed(3);
const USER = ["--user", "app", "on", ">pw", "~*", "+@all"];
const others = () => bed.servers.slice(1).map(({ url }) => url);

describe("health", () => {
  it("names who is missing and why, and recovers when it is mended", async () => {
    // A node that comes back empty votes after a second.
    const short = { maxLeaseMs: 1_000 };
    await bed.settle(short);
    const lock = await bed.lock(short);
    const seen: LockHealth[] = [];
    lock.onHealth((health) => seen.push(health));
    await allUp(lock);
    await bed.servers[1]!.kill();
    await until(
      "down",
      () => lock.health().nodes[1],
      (n) => n?.reason === "ECONNREFUSED",
    );
    expect(lock.health()).toMatchObject({ quorum: true, up: 2, needed: 2 });
    expect(describeHealth(lock.health())).toMatch(
      /^2 of 3 Redis nodes up \(2 needed\); 127\.0\.0\.1:\d+ ECONNREFUSED \(.+\)$/,
    );
    await bed.servers[2]!.kill();
    await until(
      "no quorum",
      () => lock.health().quorum,
      (quorum) => !quorum,
    );
    await bed.servers[1]!.start();
    await until("quorum", () => lock.health().quorum);
    expect(seen.map(({ up }) => up)).toEqual(expect.arrayContaining([2, 1]));
    await until(
      "a round trip measured",
      () => lock.health().nodes[1]?.rttMs,
      (rtt) => Number(rtt) > 0,
    );
  });

  it("an idle hung node is found by the heartbeat", async () => {
    const time = new LockTime();
    const lock = await bed.lock({ ...time, nodeTimeoutMs: TIMEOUT_MS, factsMs: LEASE_MS });
    bed.servers[0]!.pause();
    const { nodes } = await until(
      "down, and the others are not",
      () => lock.health(),
      (health) => {
        if (health.nodes[0]?.state === "up") time.pass(TIMEOUT_MS);
        return health.nodes[0]?.state === "down" && health.up === 2;
      },
    );
    expect(nodes[0]).toMatchObject({ reason: "TIMEOUT" });
  });

  it.each([
    ["a wrong password", ["--requirepass", "right"], ":wrong@", "WRONGPASS"],
    ["no password", ["--requirepass", "right"], "", "NOAUTH"],
    ["cluster mode", ["--cluster-enabled", "yes"], "", "CLUSTER"],
    ["a replica", ["--replicaof", "127.0.0.1 1"], "", "READONLY"],
    ["a user without EVALSHA", [...USER, "-evalsha"], "app:pw@", "NOPERM"],
    ["a user without PEXPIRE", [...USER, "-pexpire"], "app:pw@", "NOPERM"],
    ["a user without GET", [...USER, "-get"], "app:pw@", "NOPERM"],
    [
      "a user without the keys",
      ["--user", "app", "on", ">pw", "~other:*", "+@all"],
      "app:pw@",
      "NOPERM",
    ],
    ["a user without INFO", [...USER, "-info"], "app:pw@", "NOPERM"],
  ])("%s is named, and the other nodes go on", async (_, args, login, reason) => {
    const server = await startRedis({ args });
    try {
      const lock = await bed.lock({
        nodes: [server.url.replace("//", `//${login}`), ...others()],
      });
      expect(lock.health().nodes[0]).toMatchObject({ state: "down", reason });
      expect(JSON.stringify(lock.health())).not.toMatch(/wrong@|pw|right/);
      expect((await lock.tryAcquire(freshKey(), freshValue(), LEASE_MS)).outcome).toBe("acquired");
    } finally {
      await server.stop();
    }
  });

  it("a name that does not resolve, and a port where nobody listens, are named", async () => {
    const lock = await bed.lock({
      nodes: [
        "redis://no-such-host.invalid",
        `redis://127.0.0.1:${await freePort()}`,
        others()[0]!,
      ],
    });
    const [first, second] = lock.health().nodes;
    expect(first?.reason).toMatch(/ENOTFOUND|EAI_AGAIN/);
    expect(second?.reason).toBe("ECONNREFUSED");
    expect((await lock.tryAcquire(freshKey(), freshValue(), LEASE_MS)).outcome).toBe("noQuorum");
  });

  it("logs in with user and password, and selects the database", async () => {
    const server = await startRedis({
      args: ["--user", "app", "on", ">p@ss", "~*", "+@all"],
      username: "app",
      password: "p@ss",
    });
    try {
      const lock = await bed.lock({ nodes: [`redis://app:p%40ss@127.0.0.1:${server.port}/3`] });
      await allUp(lock);
      const key = freshKey();
      expect((await lock.tryAcquire(key, "v", LEASE_MS)).outcome).toBe("acquired");
      expect(await server.command("INFO", "keyspace")).toMatch(/db3:keys=4,expires=1/);
    } finally {
      await server.stop();
    }
  });

  it("a full memory refuses sets, and still renews and releases", async () => {
    const lock = await bed.lock({ factsMs: 100 });
    const [key, value] = [freshKey(), freshValue()];
    await lock.tryAcquire(key, value, LEASE_MS);
    await bed.all("CONFIG", "SET", "maxmemory", "1");
    const { nodes } = await until(
      "no quorum",
      () => lock.health(),
      ({ up }) => up === 0,
    );
    const result = await lock.tryAcquire(freshKey(), freshValue(), LEASE_MS);
    const renewed = await lock.extend(key, value, LEASE_MS);
    const released = await lock.release(key, value);
    await bed.all("CONFIG", "SET", "maxmemory", "0");
    await allUp(lock);
    expect(nodes[0]).toMatchObject({ state: "unsafe", reason: "OOM" });
    expect(result.outcome).toBe("noQuorum");
    expect(result.perNode).toContainEqual(expect.objectContaining({ reason: "OOM" }));
    expect([renewed.outcome, released.outcome]).toEqual(["renewed", "released"]);
  });

  it("a flushed script cache costs one more round trip", async () => {
    const lock = await bed.lock();
    await allUp(lock);
    await Promise.all(bed.servers.map((s) => s.command("SCRIPT", "FLUSH")));
    const [key, value] = [freshKey(), freshValue()];
    expect((await lock.tryAcquire(key, value, LEASE_MS)).outcome).toBe("acquired");
    expect((await lock.release(key, value)).outcome).toBe("released");
  });

  it("nor does one that knows the release only: what was released before it was set is not set afterwards", async () => {
    const lock = await bed.lock();
    await allUp(lock);
    const warm = freshKey();
    await lock.tryAcquire(warm, "warm", LEASE_MS);
    await lock.release(warm, "warm");
    const late = bed.servers[2]!;
    await until("all asked", async () => (await bed.values(warm)).every((v) => v === null));
    await late.command("SCRIPT", "FLUSH");
    await late.command("SCRIPT", "LOAD", scripts.release.source);
    late.pause();
    const [key, value] = [freshKey(), freshValue()];
    expect((await lock.tryAcquire(key, value, LEASE_MS)).outcome).toBe("acquired");
    expect((await lock.release(key, value)).outcome).toBe("released");
    late.resume();
    // Behind what was sent anew, on the same connection.
    const next = freshKey();
    await lock.tryAcquire(next, "next", LEASE_MS);
    await until("the late one has the next", async () => (await bed.values(next))[2] === "next");
    expect(await bed.values(key)).toEqual([null, null, null]);
  });
});

describe("close", () => {
  it("leaves no socket and no timer, also with nodes hung, dead and never reached", async () => {
    const nothingLeft = takeStock();
    bed.servers[0]!.pause();
    const lock = createQuorumLock({
      ...PATIENT,
      nodeTimeoutMs: 500,
      nodes: [...bed.servers.map(({ url }) => url), `redis://127.0.0.1:${await freePort()}`],
    });
    await lock.ready(100);
    const attempt = lock.tryAcquire(freshKey(), freshValue(), LEASE_MS);
    await lock.close();
    expect(await attempt).toHaveProperty("outcome");
    await nothingLeft();
    bed.servers[0]!.resume();
  });

  it("in the same turn as an acquisition leaves no vote", async () => {
    const lock = await bed.lock();
    const key = freshKey();
    const attempt = lock.tryAcquire(key, freshValue(), LEASE_MS);
    await lock.close();
    expect((await attempt).outcome).toBe("noQuorum");
    await bed.everywhere(key, null);
  });

  it("keeps a connection until its node has executed the release", async () => {
    const [first, last, gate] = [
      await bed.proxy(0),
      await bed.proxy(2),
      Promise.withResolvers<void>(),
    ];
    const lock = await bed.lock({ nodes: [first.url, bed.servers[1]!.url, last.url] });
    await allUp(lock);
    const [key, value] = [freshKey(), freshValue()];
    await lock.tryAcquire(key, value, LEASE_MS);
    await bed.everywhere(key, value);
    last.faults.holdRequests = gate.promise;
    expect((await lock.release(key, value)).outcome).toBe("released");
    // The limit of the wait must not pass on a slow machine.
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const closed = lock.close();
    await until("the node that has answered is left", () => first.connections === 0);
    expect(await bed.values(key)).toEqual([null, null, value]);
    gate.resolve();
    await closed;
    expect(await bed.values(key)).toEqual([null, null, null]);
  });

  it("while one of two keys is undecided leaves no vote for the other one", async () => {
    const [last, gate] = [await bed.proxy(2), Promise.withResolvers<void>()];
    const lock = await bed.lock({
      nodes: [...bed.servers.slice(0, 2).map(({ url }) => url), last.url],
    });
    await allUp(lock);
    const [one, two] = [freshKey(), freshKey()];
    await bed.servers[0]!.command("SET", two, "rival", "PX", LEASE_MS);
    last.faults.holdRequests = gate.promise;
    const attempt = lock.acquire([one, two]);
    await until("granted", async () => (await bed.values(one)).slice(0, 2).every(Boolean));
    await Promise.all([lock.close(), expect(attempt).rejects.toThrow("not acquired")]);
    gate.resolve();
    await bed.everywhere(one, null);
  });

  it("ends the wait for a node that must not vote", async () => {
    const one = { nodes: [bed.servers[0]!.url] };
    await bed.lock(one);
    // Another list of nodes than that of the server.
    const lock = await bed.lock({ ...one, listId: "other" });
    expect(lock.health().nodes[0]).toMatchObject({ state: "unsafe" });
    const waits = [lock.acquire(freshKey(), { waitMs: Infinity }), lock.ready(LEASE_MS)];
    await Promise.all([lock.close(), expect(waits[0]).rejects.toThrow("close() was called")]);
    expect(await waits[1]).toMatchObject({ quorum: false });
  });

  it("answers everything that comes after it as unavailable, and may be called twice", async () => {
    const lock = await bed.lock();
    await lock.close();
    await lock.close();
    expect(lock.health()).toMatchObject({ quorum: false, up: 0 });
    const result = await lock.tryAcquire(freshKey(), freshValue(), LEASE_MS);
    expect(result.outcome).toBe("noQuorum");
    expect(result.perNode[0]).toMatchObject({ outcome: "unavailable", reason: "CLOSED" });
    expect((await lock.release(freshKey(), freshValue())).outcome).toBe("unknown");
    await expect(lock.acquire(freshKey())).rejects.toThrow("close() was called");
  });
});

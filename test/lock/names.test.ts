/** Nodes that are reached by names, while DNS is slow or fails. */
import { randomUUID } from "node:crypto";
import dns from "node:dns";
import { promisify } from "node:util";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { createQuorumLock, type QuorumLock } from "../../src/lock/index.ts";
import { LOOK_UP_MS } from "../../src/lock/node/look-up.ts";
import { TRUST_MS } from "../../src/lock/node/sentinel.ts";
import { type SentinelGroup, startSentinelGroup } from "../../tools/redis/sentinel.ts";
import { type FaultProxy, startProxy } from "../../tools/redis/proxy.ts";
import { freePort, type RedisServer } from "../../tools/redis/server.ts";
import { until } from "../../tools/until.ts";
import { itInAll } from "../harness/long.ts";
import { allUp, freshKey, LEASE_MS, LIST, LockTime, PATIENT, redisBed } from "./fixture.ts";
import { type Answer, replaceResolver, type Resolver } from "./resolver.ts";

const bed = redisBed(5);
/** As users get it. */
const DEFAULT_TIMEOUT = { nodeTimeoutMs: 500 };
let resolver: Resolver;
let group: SentinelGroup;
/** The process remembers names, so each test has its own. */
let zone: string;

beforeAll(async () => {
  group = await startSentinelGroup("main", { replicas: 0 });
});
afterAll(() => group.stop());
beforeEach(() => {
  resolver = replaceResolver();
  zone = `${randomUUID()}.test`;
});
afterEach(() => resolver[Symbol.dispose]());

const nameOf = (i: number | string) => `n${i}.${zone}`;
const named = (servers: readonly { port: number }[], tag = "") =>
  servers.map(({ port }, i) => `redis://${nameOf(tag + i)}:${port}`);
const viaSentinels = () => ({ sentinels: named(group.sentinels, "s"), masterName: "main" });
const first = (lock: QuorumLock) => lock.health().nodes[0]!;

describe("a slow look-up", () => {
  itInAll("of a node may take longer than an attempt to connect waits for it", async () => {
    resolver.rule = () => ({ afterMs: LOOK_UP_MS + 100 });
    const nodes = named(bed.servers.slice(0, 1));
    const lock = await bed.lock({ ...DEFAULT_TIMEOUT, reconnectMaxMs: 500, nodes });
    await allUp(lock);
    expect(resolver.mostOfOneName).toBe(1);
  });

  it("of the sentinels does not count as their time to answer", async () => {
    await bed.settle({ nodes: [viaSentinels()] });
    zone = `slow.${zone}`;
    resolver.rule = () => ({ afterMs: 1_200 });
    const lock = await bed.lock({ ...DEFAULT_TIMEOUT, nodes: [viaSentinels()] });
    await allUp(lock);
    expect(lock.health().quorum).toBe(true);
  });
});

it("names that hang have one look-up for all locks, and leave a thread to the program", async () => {
  const [hanging, over] = [[nameOf(3), nameOf(4)], Promise.withResolvers<Answer>()];
  const failures = (name: string) => resolver.asked.filter((one) => one === name).length;
  resolver.rule = (name) => {
    if (!hanging.includes(name)) return {};
    return failures(name) === 1 ? { code: "EAI_AGAIN", afterMs: 1_100 } : over.promise;
  };
  const nodes = named(bed.servers);
  const locks = await Promise.all([bed.lock({ nodes }), bed.lock({ nodes })]);
  try {
    await until("a name is asked again", () => hanging.some((name) => failures(name) > 1));
    // With both threads taken, these would never end.
    for (const name of ["a", "b"]) {
      resolver.rule = (one) => (hanging.includes(one) ? over.promise : { afterMs: 100 });
      await promisify(dns.lookup)(nameOf(name), {});
    }
    expect(resolver.open).toHaveLength(1);
    expect(await locks[0].tryLock(freshKey())).not.toBeNull();
  } finally {
    over.resolve({});
  }
  await Promise.all(locks.map(allUp));
  expect(resolver.mostOfOneName).toBe(1);
});

it("the first renewal of a process waits for a slow name if the lock is on that node", async () => {
  const [key, slow] = [freshKey(), Promise.withResolvers<Answer>()];
  for (const server of bed.servers.slice(0, 2))
    await server.command("SET", key, "given", "PX", LEASE_MS);
  resolver.rule = (name) => (name === nameOf(0) ? slow.promise : {});
  let replies = 0;
  const observer = { nodeReply: () => void (replies += 1) };
  await using lock = createQuorumLock({
    ...PATIENT,
    listId: LIST,
    nodes: named(bed.servers.slice(0, 3)),
    observer,
  });
  const renewal = lock.extend(key, "given", LEASE_MS);
  await until("the other nodes were asked", () => lock.health().up === 2 && replies > 5);
  slow.resolve({});
  expect(await renewal).toMatchObject({ outcome: "renewed" });
});

describe("a connection that breaks while DNS fails", () => {
  async function breakConnection(code: NonNullable<Answer["code"]>, leadsTo: number) {
    let server = 0;
    const proxy = await startProxy(() => bed.servers[server]!.port);
    const lock = await bed.lock({ nodes: named([proxy]) });
    const reasons: (string | undefined)[] = [];
    lock.onHealth(({ nodes }) => reasons.push(nodes[0]!.reason));
    resolver.rule = () => ({ code });
    const before = resolver.asked.length;
    // An answer counts for as long as it took.
    await until("DNS is asked again", async () => {
      await (await bed.lock({ nodes: named([proxy]) })).close();
      return resolver.asked.length > before;
    });
    server = leadsTo;
    proxy.cut();
    await until("the first attempt is over", () => reasons.length > 1);
    await lock.close();
    await proxy.close();
    return reasons[1];
  }

  it("is opened again at the same address", async () => {
    expect(await breakConnection("EAI_AGAIN", 0)).toBeUndefined();
  });

  it("stays closed when another server has that address", async () => {
    expect(await breakConnection("EAI_AGAIN", 1)).toBe("EAI_AGAIN");
  });

  it("stays closed when DNS says that the name has no address", async () => {
    expect(await breakConnection("ENOTFOUND", 0)).toBe("ENOTFOUND");
  });
});

it("the sentinels confirm their master without DNS", async () => {
  const time = new LockTime();
  await bed.settle({ nodes: [viaSentinels()] });
  const lock = await bed.lock({ ...time, nodes: [viaSentinels()] });
  await allUp(lock);
  await until("all sentinels are connected", async () => {
    const lists = await Promise.all(group.sentinels.map((one) => one.command("CLIENT", "LIST")));
    return lists.every((list) => /name= .*cmd=sentinel/.test(String(list)));
  });
  resolver.rule = () => ({ code: "EAI_AGAIN" });
  time.pass(TRUST_MS + 1);
  expect(await lock.acquire(freshKey())).toMatchObject({ keys: [expect.any(String)] });
  expect(first(lock).state).toBe("up");
});

describe("an old address that another server has now is left", () => {
  /** All have one port, as pods do. DNS gives the address of the second for the first, until `mend` is called. */
  async function withOldAddress(servers: readonly RedisServer[], tag: string) {
    const port = await freePort();
    const hostOf = (i: number) => `127.0.1.${i + 1}`;
    const proxies = await Promise.all(
      servers.map((one, i) => startProxy(() => one.port, "127.0.0.1", { host: hostOf(i), port })),
    );
    let least = 1;
    const names = servers.map((_, i) => nameOf(tag + i));
    resolver.rule = (name) => ({ address: hostOf(Math.max(least, names.indexOf(name))) });
    return {
      urls: named(proxies, tag),
      proxies,
      mend: () => (least = 0),
      [Symbol.asyncDispose]: async () =>
        void (await Promise.all(proxies.map((one) => one.close()))),
    };
  }

  it("by a node", async () => {
    await using pods = await withOldAddress(bed.servers.slice(0, 3), "");
    const lock = await bed.lock({ nodes: pods.urls, factsMs: 100 });
    expect(lock.health().nodes[1]?.reason).toBe("DUPLICATE");
    pods.mend();
    await until("each has its own server", () => {
      const ids = lock.health().nodes.flatMap(({ facts }) => facts?.runId ?? []);
      return new Set(ids).size === 3;
    });
    expect(lock.health().nodes.map(({ state }) => state)).toEqual(["quarantined", "up", "up"]);
  });

  const connections = ({ proxies }: { proxies: readonly FaultProxy[] }) =>
    proxies.map((proxy) => proxy.connections).join();

  it("by a sentinel, at once when it is that of another one in the list", async () => {
    await using pods = await withOldAddress(group.sentinels, "s");
    await bed.lock({ ...new LockTime(), nodes: [{ sentinels: pods.urls, masterName: "main" }] });
    await until("two are at one address", () => connections(pods) === "0,2,1");
    pods.mend();
    expect(
      await until(
        "each is at its own",
        () => connections(pods),
        (now) => now === "1,1,1",
      ),
    ).toBe("1,1,1");
  });

  it("by a sentinel, after half a minute otherwise", async () => {
    const time = new LockTime();
    await using pods = await withOldAddress(group.sentinels, "s");
    const nodes = [{ sentinels: pods.urls.slice(0, 1), masterName: "main" }];
    const lock = await bed.lock({ ...time, nodes });
    await until("it is at the other one", () => connections(pods) === "0,1,0");
    pods.mend();
    await until("it is at its own", () => (time.pass(30_000), connections(pods) === "1,0,0"));
    expect(first(lock).facts).toBeDefined();
  });
});

describe.each(["ENOTFOUND", "EAI_AGAIN"] as const)("check() with %s", (code) => {
  const without = (...names: number[]) => {
    resolver.rule = (name) => (names.map(nameOf).includes(name) ? { code } : {});
    return bed.lock({ nodes: named(bed.servers) });
  };

  it("accepts a minority of the nodes, and tells of them", async () => {
    const { up, nodes } = await (await without(1, 3)).check();
    expect([up, nodes[1]?.reason]).toEqual([3, code]);
  });

  it("refuses a majority, because the names are probably wrong", async () => {
    const lock = await without(1, 3, 4);
    await expect(lock.check()).rejects.toThrow(
      new RegExp(`^nodes\\[1\\]: \\S+ ${code}.*nodes\\[4`),
    );
    await expect(lock.tryLock(freshKey())).rejects.toThrow(`getaddrinfo ${code} ${nameOf(1)}`);
  });
});

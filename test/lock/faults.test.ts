import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import type { NodeHealth, QuorumLock } from "../../src/lock/index.ts";
import { scripts } from "../../src/lock/scripts.ts";
import { until } from "../../tools/until.ts";
import {
  allUp,
  count,
  freshKey,
  freshValue,
  LEASE_MS,
  LockTime,
  redisBed,
  passUntil,
  TIMEOUT_MS,
} from "./fixture.ts";

const bed = redisBed(5);
const THREE = [0, 1, 2];
const HARMS = [
  ["killed", async (i: number) => bed.servers[i]!.kill()],
  ["stopped", async (i: number) => bed.servers[i]!.pause()],
] as const;

/** Lets calls time out until the connections to the first three are given up, and only to them. */
async function givenUp(lock: QuorumLock, time: LockTime): Promise<void> {
  const isGivenUp = ({ message = "" }) => /no answer (in|within) \d+ ms/.test(message);
  const done = () => lock.health().nodes.every((n, i) => isGivenUp(n) === THREE.includes(i));
  await until("the hung connections are given up", () => {
    if (!done()) time.pass(TIMEOUT_MS);
    return done();
  });
  await until("the others are up", () => lock.health().up === 2);
}

describe("one or two nodes away", () => {
  it.each(HARMS)("%s: acquire, extend and release go on with the other three", async (_, harm) => {
    const lock = await bed.lock();
    await harm(0);
    await harm(3);
    for (let i = 0; i < 20; i += 1) {
      const [key, value] = [freshKey(), freshValue()];
      expect((await lock.tryAcquire(key, value, LEASE_MS)).outcome).toBe("acquired");
      expect((await lock.extend(key, value, LEASE_MS)).outcome).toBe("renewed");
      expect((await lock.release(key, value)).outcome).toBe("released");
    }
  });

  it("a hung node is asked no more until it answers again, and then votes again", async () => {
    const time = new LockTime();
    const lock = await bed.lock({ ...time, nodeTimeoutMs: TIMEOUT_MS });
    bed.servers[2]!.pause();
    await lock.tryAcquire(freshKey(), freshValue(), LEASE_MS);
    time.pass(TIMEOUT_MS);
    await until(
      "noticed",
      () => lock.health().nodes[2]?.state === "down" && lock.health().up === 4,
    );
    expect(lock.health().nodes[2]).toMatchObject({ reason: "TIMEOUT" });
    const result = await lock.tryAcquire(freshKey(), freshValue(), LEASE_MS);
    expect(result.perNode[2]).toMatchObject({ outcome: "unavailable", reason: "TIMEOUT" });
    bed.servers[2]!.resume();
    await allUp(lock);
    expect((await lock.inspect(freshKey())).perNode[2]).toMatchObject({ outcome: "absent" });
  });
});

describe("the majority away", () => {
  it.each(HARMS)("%s: no quorum, nothing is left behind, and it recovers", async (_, harm) => {
    const time = new LockTime();
    const lock = await bed.lock({ ...time, nodeTimeoutMs: TIMEOUT_MS });
    await Promise.all(THREE.map(harm));
    const [key, value] = [freshKey(), freshValue()];
    const result = await passUntil(time, lock.tryAcquire(key, value, LEASE_MS));
    expect(result).toMatchObject({ outcome: "noQuorum", reason: "nodes" });
    await until("health says so", () => !lock.health().quorum);
    for (const server of bed.servers) {
      server.resume();
      if (!server.alive()) await server.start();
    }
    await until("all seen again", () => lock.health().nodes.every((n) => n.state !== "down"));
    // What restarted is in quarantine for a lease.
    time.pass(LEASE_MS);
    await allUp(lock);
    await bed.everywhere(key, null);
    expect((await lock.tryAcquire(key, freshValue(), LEASE_MS)).outcome).toBe("acquired");
  });

  it("a release then says unknown at once, and the keys go when the nodes return", async () => {
    const time = new LockTime();
    const lock = await bed.lock({ ...time, nodeTimeoutMs: TIMEOUT_MS });
    const [key, value] = [freshKey(), freshValue()];
    await lock.tryAcquire(key, value, LEASE_MS);
    await bed.everywhere(key, value);
    for (const i of THREE) bed.servers[i]!.pause();
    const asked = lock.inspect(key);
    await givenUp(lock, time);
    await asked;
    // No time passes from here on.
    expect((await lock.release(key, value, LEASE_MS)).outcome).toBe("unknown");
    for (const i of THREE) bed.servers[i]!.resume();
    await bed.everywhere(key, null);
  });

  it("a renewal is neither renewed nor lost: it may be tried again", async () => {
    const time = new LockTime();
    const lock = await bed.lock({ ...time, nodeTimeoutMs: TIMEOUT_MS });
    const [key, value] = [freshKey(), freshValue()];
    await lock.tryAcquire(key, value, LEASE_MS);
    await bed.everywhere(key, value);
    for (const i of THREE) bed.servers[i]!.pause();
    const renewal = await passUntil(time, lock.extend(key, value, LEASE_MS));
    expect(renewal.outcome).toBe("noQuorum");
    for (const i of THREE) bed.servers[i]!.resume();
    await allUp(lock);
    expect((await lock.extend(key, value, LEASE_MS)).outcome).toBe("renewed");
  });

  it("a client in a minority partition gets nothing, the others go on", async () => {
    const away = await Promise.all(THREE.map((i) => bed.proxy(i)));
    const cutOff = await bed.lock({
      nodes: [...away.map(({ url }) => url), bed.servers[3]!.url, bed.servers[4]!.url],
    });
    const others = await bed.lock();
    for (const proxy of away) {
      proxy.faults.refuse = true;
      proxy.cut();
    }
    await until("cut off", () => cutOff.health().up === 2);
    const key = freshKey();
    expect((await cutOff.tryAcquire(key, "minority", LEASE_MS)).outcome).toBe("noQuorum");
    await bed.everywhere(key, null);
    expect((await others.tryAcquire(key, "majority", LEASE_MS)).outcome).toBe("acquired");
  });
});

describe("lost and late answers", () => {
  it("an acquisition whose answers were lost on three nodes leaves no key there", async () => {
    const time = new LockTime();
    const proxies = await Promise.all(THREE.map((i) => bed.proxy(i)));
    const lock = await bed.lock({
      ...time,
      nodeTimeoutMs: TIMEOUT_MS,
      nodes: [...proxies.map(({ url }) => url), bed.servers[3]!.url, bed.servers[4]!.url],
    });
    for (const proxy of proxies) proxy.faults.dropReplies = true;
    const [key, value] = [freshKey(), freshValue()];
    const attempt = lock.tryAcquire(key, value, LEASE_MS);
    await bed.everywhere(key, value);
    expect(await passUntil(time, attempt)).toMatchObject({ outcome: "noQuorum" });
    // Their answers are still lost: the deletes go behind the sets all the same.
    await bed.everywhere(key, null);
  });

  it("a set that lands after its connection died is deleted too", async () => {
    const time = new LockTime();
    const lock = await bed.lock({ ...time, nodeTimeoutMs: TIMEOUT_MS });
    const victims = THREE.map((i) => bed.servers[i]!);
    for (const server of victims) {
      await server.command("CONFIG", "SET", "slowlog-log-slower-than", 0);
      server.pause();
    }
    const [key, value] = [freshKey(), freshValue()];
    // Sent into the socket buffers of stopped processes, which execute it when they go on.
    const attempt = passUntil(time, lock.tryAcquire(key, value, LEASE_MS));
    expect((await attempt).outcome).toBe("noQuorum");
    await givenUp(lock, time);
    for (const server of victims) server.resume();
    await allUp(lock);
    await bed.everywhere(key, null);
    for (const server of victims) {
      await server.command("CONFIG", "SET", "slowlog-log-slower-than", -1);
      const log = JSON.stringify(await server.command("SLOWLOG", "GET", -1));
      expect(log).toMatch(new RegExp(`"${scripts.acquire.sha}"[^\\]]*"${value}"`));
    }
  });

  it("slow nodes cost nothing while a majority is fast", async () => {
    const slow = await Promise.all([0, 1].map((i) => bed.proxy(i)));
    const lock = await bed.lock({
      nodes: [...slow.map(({ url }) => url), ...bed.servers.slice(2).map(({ url }) => url)],
    });
    for (const proxy of slow) proxy.faults.delayMs = LEASE_MS;
    const result = await lock.tryAcquire(freshKey(), freshValue(), LEASE_MS);
    expect(result.outcome).toBe("acquired");
    // The slow ones had not answered when it was decided.
    expect(count(result.perNode)).toEqual({ yes: 3, unknown: 2 });
  });

  it("a held lock is told from a missing backend although two nodes are down", async () => {
    const lock = await bed.lock();
    const other = await bed.lock();
    const key = freshKey();
    await other.tryAcquire(key, "holder", LEASE_MS);
    await bed.everywhere(key, "holder");
    await Promise.all([0, 1].map((i) => bed.servers[i]!.kill()));
    await until("noticed", () => lock.health().up === 3);
    expect(await lock.tryAcquire(key, freshValue(), LEASE_MS)).toMatchObject({
      outcome: "held",
      holder: { value: "holder", votes: 3 },
    });
  });

  it("garbage on one connection costs that connection, nothing else", async () => {
    const proxy = await bed.proxy(0);
    const lock = await bed.lock({
      nodes: [proxy.url, ...bed.servers.slice(1).map(({ url }) => url)],
    });
    proxy.faults.garbage = "HTTP/1.1 400 Bad Request\r\n\r\n";
    const reasons: unknown[] = [];
    lock.onHealth(({ nodes }) => reasons.push(nodes[0]?.reason));
    expect((await lock.tryAcquire(freshKey(), freshValue(), LEASE_MS)).outcome).toBe("acquired");
    await until("noticed", () => reasons.includes("PROTOCOL"));
    await until(
      "connected anew",
      () => lock.health().nodes[0]?.state === "quarantined" || lock.health().up === 5,
    );
  });

  it("a stalled event loop makes no time-outs: answers that wait are read first", async () => {
    const time = new LockTime();
    const lock = await bed.lock({ ...time, nodeTimeoutMs: TIMEOUT_MS });
    const attempts = Array.from({ length: 20 }, () =>
      lock.tryAcquire(freshKey(), freshValue(), LEASE_MS),
    );
    // They are sent at the end of this turn.
    await new Promise((resolve) => {
      setImmediate(resolve);
    });
    waitForServers();
    time.pass(TIMEOUT_MS);
    const results = await Promise.all(attempts);
    expect(results.map(({ outcome }) => outcome)).toEqual(Array(20).fill("acquired"));
  });

  it("a pause longer than the lease between the votes and the check is no lock", async () => {
    const time = new LockTime();
    const lock = await bed.lock(time);
    const [key, value] = [freshKey(), freshValue()];
    const attempt = lock.tryAcquire(key, value, LEASE_MS);
    time.pass(LEASE_MS);
    expect(await attempt).toMatchObject({ outcome: "noQuorum", reason: "tooSlow" });
    await bed.everywhere(key, null);
  });
});

/** Stalls this process until the servers have written their answers to all that was sent before. */
function waitForServers(): void {
  const ports = bed.servers.map(({ port }) => port);
  // The second answer comes in a later round of the server than what was sent before the first question.
  const ask = `for (const port of ${JSON.stringify(ports)}) {
    const socket = require("net").connect(port, "127.0.0.1");
    let answers = 0;
    socket.on("data", () => (++answers === 2 ? socket.end() : socket.write("PING\\r\\n")));
    socket.write("PING\\r\\n");
  }`;
  execFileSync(process.execPath, ["-e", ask]);
}

// The connection to the third node ends while it has an open question, and another one waits to be sent there.
it("an acquisition ends, also when a connection ends before it is sent", async () => {
  const proxies = await Promise.all([0, 1, 2].map((i) => bed.proxy(i)));
  const nodes = proxies.map(({ url }) => url);
  await bed.settle({ nodes });
  const lock = await bed.lock({ nodes, heartbeatMs: LEASE_MS, factsMs: LEASE_MS });
  // From now on only locks are sent.
  const isRead = ({ facts }: NodeHealth) => facts?.clockOffsetMs !== undefined;
  await until("the clocks are read", () => lock.health().nodes.every(isRead));
  const [first, last] = [proxies[0]!, proxies[2]!];
  const key = freshKey();
  await bed.servers[0]!.command("SET", key, "rival", "PX", LEASE_MS);
  const gate = Promise.withResolvers<void>();
  first.faults.holdRequests = gate.promise;
  last.faults.holdRequests = gate.promise;
  const open = lock.tryAcquire(freshKey(), freshValue(), LEASE_MS);
  await last.requestArrived();
  const waiting = lock.tryAcquire(key, freshValue(), LEASE_MS);
  last.cut();
  await until("the connection has ended", () => lock.health().nodes[2]!.state !== "up");
  gate.resolve();
  const outcomes = [(await open).outcome, (await waiting).outcome];
  expect(outcomes).toEqual(["acquired", expect.stringMatching(/held|noQuorum/)]);
});

it("a node whose answers are late is down until one is in time", async () => {
  const [time, proxy] = [new LockTime(), await bed.proxy(0)];
  const [late, next] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const replied = Promise.withResolvers<void>();
  const lock = await bed.lock({
    ...time,
    nodes: [proxy.url],
    nodeTimeoutMs: TIMEOUT_MS,
    heartbeatMs: LEASE_MS,
    factsMs: LEASE_MS,
    observer: { nodeReply: () => lock.health().up === 0 && replied.resolve() },
  });
  await until(
    "the clock is read",
    () => lock.health().nodes[0]?.facts?.clockOffsetMs !== undefined,
  );
  proxy.faults.holdRequests = late.promise;
  // No delete follows it.
  await passUntil(time, lock.inspect(freshKey()));
  expect(lock.health().up).toBe(0);
  proxy.faults.holdRequests = next.promise;
  late.resolve();
  await replied.promise;
  await new Promise(setImmediate);
  expect(lock.health().up).toBe(0);
  next.resolve();
  await allUp(lock);
});

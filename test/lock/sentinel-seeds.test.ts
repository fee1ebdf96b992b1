/** `sentinels` as ioredis takes it: addresses that lead to any members of the group. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis";
import { afterEach, describe, expect, it } from "vitest";
import type { QuorumLock, SentinelNodeOptions } from "../../src/lock/index.ts";
import { connectSentinels, type Master, TRUST_MS } from "../../src/lock/node/sentinel.ts";
import { AWAY_MS } from "../../src/lock/node/sentinels/members.ts";
import { testLock } from "../../src/operator/redis-check.ts";
import { startProxy } from "../../tools/redis/proxy.ts";
import {
  peersOf,
  type SentinelGroup,
  type SentinelGroupOptions,
  startSentinelGroup,
} from "../../tools/redis/sentinel.ts";
import { freePort, type RedisServer, startRedis } from "../../tools/redis/server.ts";
import { makeCertificate } from "../../tools/redis/tls.ts";
import { until } from "../../tools/until.ts";
import { itInAll } from "../harness/long.ts";
import { freshKey, LockTime, PATIENT, redisBed } from "./fixture.ts";
import { replaceResolver } from "./resolver.ts";

const bed = redisBed(0);
const NOWHERE = "127.0.0.1:1";
let stack = new AsyncDisposableStack();
let time = new LockTime();

afterEach(async () => {
  await stack.disposeAsync();
  stack = new AsyncDisposableStack();
  time = new LockTime();
});

async function start(sentinels = 3, more: SentinelGroupOptions = {}): Promise<SentinelGroup> {
  const group = await startSentinelGroup("main", { replicas: 0, sentinels, ...more });
  stack.defer(() => group.stop());
  await bed.settle({ nodes: [nodeOf(group.sentinels)] });
  return group;
}

/** Each connection goes to the next of these servers. */
async function service(servers: readonly { readonly port: number }[]) {
  let turn = 0;
  const proxy = await startProxy(() => servers[turn++ % servers.length]!.port);
  stack.defer(() => proxy.close());
  return proxy;
}

type Listed = readonly { readonly url: string }[];
type More = Partial<SentinelNodeOptions>;
const nodeOf = (listed: Listed, more: More = {}): SentinelNodeOptions => ({
  masterName: "main",
  sentinels: listed.map(({ url }) => url),
  ...more,
});
const open = (listed: Listed, more?: More) => bed.lock({ ...time, nodes: [nodeOf(listed, more)] });
const leading = (servers: readonly RedisServer[], to: string): More => ({
  natMap: Object.fromEntries(servers.map(({ port }) => [`127.0.0.1:${port}`, to])),
});
const health = (lock: QuorumLock) => lock.health().nodes[0]!;
const reset = (sentinel: RedisServer) => sentinel.command("SENTINEL", "RESET", "main");

/** What the sentinels say now, because their earlier answers have expired. */
async function anew(lock: QuorumLock, expected: RegExp): Promise<void> {
  time.pass(TRUST_MS + 1);
  await lock.tryLock(freshKey()).catch(() => undefined);
  await until(
    String(expected),
    () => [health(lock).state, health(lock).reason, health(lock).message].join(" "),
    (text) => expected.test(text),
  );
}

async function expectLock(lock: QuorumLock): Promise<void> {
  expect(health(lock)).toMatchObject({ state: "up" });
  expect(await lock.tryLock(freshKey())).not.toBeNull();
}

/** @returns one round of questions by a running process, which asks at no other time */
function rounds(listed: readonly { readonly port: number }[]): () => Promise<Master> {
  const sentinels = listed.map(({ port }) => ({ host: "127.0.0.1", port }));
  const locator = connectSentinels({ masterName: "main", sentinels, access: {} }, time.clock);
  const closing = new AbortController();
  stack.defer(() => {
    closing.abort();
    locator.close();
  });
  return () => locator.locate({ timeoutMs: PATIENT.nodeTimeoutMs, signal: closing.signal });
}

/** Waits until these sentinels have missed the peer for long enough, if they know it. None may flag it as down. */
async function untilAway(peer: RedisServer, sentinels: readonly RedisServer[]): Promise<void> {
  for (const sentinel of sentinels) {
    await until("the peer is away without a flag", async () =>
      (await peersOf(sentinel, "main"))
        .filter(({ port }) => Number(port) === peer.port)
        .every(
          (one) => one["flags"] === "sentinel" && Number(one["last-ok-ping-reply"]) >= AWAY_MS,
        ),
    );
  }
}

describe("one address", () => {
  it("of the master itself is said to be no sentinel", async () => {
    const { servers } = await start();
    expect(health(await open(servers)).message).toMatch(/these are no sentinels: .* 26379/);
  });

  it("of an ioredis client leads to the group, which outlasts that sentinel", async () => {
    const [seed] = (await start()).sentinels;
    const sentinels = [{ host: "127.0.0.1", port: seed!.port }];
    const client = new Redis({ lazyConnect: true, name: "main", sentinels });
    const lock = await bed.lock({ ...time, nodes: [client] });
    await expectLock(lock);
    await seed!.kill();
    await anew(lock, /^up/);
    expect(await lock.tryLock(freshKey())).not.toBeNull();
  });

  it("that leads to a minority is refused with the way out, and a Service or a whole list works from there", async () => {
    const { sentinels } = await start();
    const outside = leading(sentinels, NOWHERE);
    const lock = await open([sentinels[0]!, await service([sentinels[0]!])], outside);
    const text =
      /only 1 of 3 sentinels can be reached, and 2 are needed: .*:1 ECONNREFUSED.* list them by addresses .* SENTINEL RESET main/;
    expect(health(lock)).toMatchObject({
      reason: "MINORITY",
      message: expect.stringMatching(text),
    });
    await expect(lock.check()).rejects.toThrow(text);
    await expect(lock.tryLock(freshKey())).rejects.toThrow(text);
    await expect(testLock({ ...lock, ready: () => lock.ready(1) }, "test")).rejects.toThrow(text);

    await expectLock(await open([await service([sentinels[0]!, ...sentinels])], outside));
    await expectLock(await open(sentinels, outside));
  });

  itInAll(
    "of a group with a password, TLS and only the name of its Service in the certificate",
    async () => {
      stack.use(replaceResolver());
      const certificate = makeCertificate("sentinel.test");
      stack.defer(() => certificate.remove());
      const masterPort = await freePort();
      const master = await startRedis({ args: certificate.serverArgs(masterPort) });
      stack.defer(() => master.stop());
      const ports = [await freePort(), await freePort(), await freePort()];
      for (const [i, port] of ports.entries()) {
        const configFile = join(master.dir, `${port}.conf`);
        const announced = i === 1 ? "sentinel announce-ip localhost\n" : "";
        writeFileSync(
          configFile,
          `sentinel resolve-hostnames yes\nsentinel announce-hostnames yes\n${announced}sentinel monitor main 127.0.0.1 ${masterPort} 3\n`,
        );
        const args = [
          ...certificate.serverArgs(port),
          "--tls-replication",
          "yes",
          "--requirepass",
          "word",
        ];
        const sentinel = await startRedis({
          program: "sentinel",
          configFile,
          args,
          password: "word",
        });
        stack.defer(() => sentinel.stop());
        await sentinel.command("SENTINEL", "DEBUG", "publish-period", 100);
      }
      const { ca } = certificate;
      const lock = await open([{ url: `rediss://sentinel.test:${ports[0]}` }], {
        tls: { ca, servername: "sentinel.test" },
        sentinelTls: () => ({ ca }),
        sentinelPassword: "word",
      });
      await anew(lock, /^up/);
      await expectLock(lock);
    },
  );

  itInAll(
    "does not lead to another group that has got the addresses of its sentinels",
    async () => {
      const [own, other] = [await start(), await start()];
      const natMap = Object.fromEntries(
        own.sentinels.map(({ port }, i) => [
          `127.0.0.1:${port}`,
          `127.0.0.1:${other.sentinels[i]!.port}`,
        ]),
      );
      const lock = await open(own.sentinels.slice(0, 1), { natMap });
      expect(health(lock).message).toMatch(/^only 1 of 3 .* STRANGER/);
    },
  );
});

describe("sentinels that were replaced at new addresses", () => {
  for (const [what, order, kill] of [
    ["all in turn", [0, 1, 2], "before"],
    ["all in turn, each ending after its successor has started", [0, 1, 2], "after"],
    ["one of them four times", [0, 0, 0, 0], "before"],
  ] as const) {
    itInAll(`are followed from one address, and found by new processes: ${what}`, async () => {
      const group = await start();
      const running = await open(group.sentinels.slice(0, 1));
      for (const i of order) {
        await group.replace(i, kill);
        await anew(running, /^up/);
      }
      await expectLock(running);
      for (const seed of group.sentinels) {
        const lock = await open([seed]);
        await anew(lock, /^up/);
        await expectLock(lock);
      }
    });
  }

  it("do not count for a process that has seen their successors, and count for others until a reset", async () => {
    const group = await start();
    await group.replace(0);
    await group.replace(0);
    const running = rounds(group.sentinels);
    await running();
    await group.sentinels[0]!.kill();
    await expect(running()).resolves.toMatchObject({ port: group.servers[0]!.port });
    const later = await open(group.sentinels.slice(1));
    expect(health(later).message).toMatch(/^only 2 of 5 .* SENTINEL RESET main on each/);
    for (const sentinel of group.sentinels.slice(1)) await reset(sentinel);
    await anew(later, /^up/);
  });
});

describe("sentinels that fall silent, as deleted pods do,", () => {
  it("stop counting for a running process once their successors were reset", async () => {
    const group = await start();
    const old = [...group.sentinels];
    const successors = await Promise.all(old.map(() => group.add()));
    await group.introduce(group.sentinels);
    const running = await open([await service(successors)]);
    await expectLock(running);
    for (const one of old) one.pause();
    for (const one of successors) await reset(one);
    await group.introduce(successors);
    await anew(running, /^up/);
    expect(await running.tryLock(freshKey())).not.toBeNull();
  });

  for (const order of ["before", "after"] as const) {
    itInAll(
      `leave a majority at each step of a rollout, each ending ${order} its successor starts`,
      async () => {
        const group = await start();
        const ready = [...group.sentinels];
        const running = rounds([await service(ready)]);
        const expectMaster = () =>
          expect(running()).resolves.toMatchObject({ port: group.servers[0]!.port });
        const add = async (): Promise<void> => {
          ready.push(await group.add());
          await group.introduce(ready);
        };
        const remove = async (): Promise<void> => {
          const old = ready.shift()!;
          old.pause();
          await expectMaster();
          await untilAway(old, ready);
        };
        await expectMaster();
        for (const change of ready.flatMap(() =>
          order === "before" ? [remove, add] : [add, remove],
        )) {
          await change();
          await expectMaster();
        }
      },
    );
  }
});

describe("sentinels that announce host names", () => {
  it("are found by those, and count once if they are also listed by address", async () => {
    const { sentinels } = await start(3, { hostName: "localhost" });
    const [first, ...others] = sentinels;
    expect(await rounds([first!])()).toMatchObject({ host: "localhost" });
    const lock = await open([first!, { url: `redis://localhost:${first!.port}` }]);
    await expectLock(lock);
    for (const one of others) await one.kill();
    await anew(lock, /only 1 of 3 .* localhost:\d+ ECONNREFUSED/);
  });

  itInAll("are followed through a rollout and a failover", async () => {
    const group = await start(3, { hostName: "localhost", replicas: 1 });
    const running = rounds(group.sentinels.slice(0, 1));
    for (const i of [0, 1, 2]) {
      await running();
      await group.replace(i);
    }
    const { port } = await group.failover();
    expect(await running()).toMatchObject({ port });
  });
});

describe("sentinels on the side of a minority", () => {
  it("are no majority with a new one, before or after its first hello", async () => {
    const group = await start();
    const [alone, ...far] = group.sentinels;
    for (const one of far) await one.kill();
    const near = [alone!, await group.add()];
    const lock = await open([await service(near)]);
    expect(await peersOf(alone!, "main")).toHaveLength(2);
    await expect(lock.tryLock(freshKey())).rejects.toThrow(/only 2 of 4 sentinels/);
    await group.introduce(near);
    await expect(rounds(near)()).rejects.toThrow(/only 2 of 4 sentinels/);
  });

  itInAll(
    "are no majority if one of them was reset, or for a running process if all were",
    async () => {
      const { sentinels } = await start(5);
      const near = sentinels.slice(0, 2);
      const running = await open(near);
      await expectLock(running);
      for (const far of sentinels.slice(2)) await far.kill();
      await reset(near[0]!);
      expect(health(await open(near)).message).toMatch(/^only 2 of 5 sentinels/);
      await reset(near[1]!);
      await anew(running, /^unsafe MINORITY only 2 of 5 .* restart this process/);
      expect(health(await open(sentinels)).message).toMatch(/^only 2 of 5 sentinels/);
    },
  );

  it("are no majority if they know fewer than their quorum", async () => {
    const [alone, ...far] = (await start()).sentinels;
    for (const one of far) await one.kill();
    await reset(alone!);
    const lock = await open([alone!]);
    expect(health(lock).message).toMatch(/^only 1 of 3 .* their quorum of 2: .* lower the quorum/);
    await alone!.command("SENTINEL", "SET", "main", "quorum", 1);
    await anew(lock, /^up/);
  });
});

itInAll(
  "a user of the sentinels with fewer rights works where that is safe, and is told its missing rights otherwise",
  async () => {
    const { sentinels } = await start();
    async function withRights(listed: Listed, ...rights: string[]): Promise<QuorumLock> {
      const user = freshKey();
      for (const one of sentinels)
        await one.command("ACL", "SETUSER", user, "on", ">word", ...rights);
      return open(listed, { sentinelUsername: user, sentinelPassword: "word" });
    }
    const seed = sentinels.slice(0, 1);
    const wayOut = /give the user (\+sentinel\|master \+sentinel\|myid \+sentinel\|sentinels)/;
    await expectLock(await withRights(sentinels, "+sentinel|master"));
    const blind = await withRights(seed, "+sentinel|master", "+sentinel|sentinels");
    expect(health(blind)).toMatchObject({
      reason: "MINORITY",
      message: expect.stringMatching(wayOut),
    });
    await expectLock(
      await withRights(seed, ...wayOut.exec(health(blind).message!)![1]!.split(" ")),
    );
    // As Redis before 6.2, which has no SENTINEL MYID.
    await expectLock(await withRights(seed, "+sentinel|master", "+sentinel|sentinels", "+info"));
    await expectLock(await withRights(sentinels, "+sentinel|master", "+sentinel|myid"));
    const short = await withRights(seed, "+sentinel|master", "+sentinel|myid");
    expect(health(short)).toMatchObject({
      reason: "MINORITY",
      message: expect.stringMatching(wayOut),
    });
  },
);

/** The operator's high-water marks, on real servers with the user that the chart makes. */
import { readFileSync } from "node:fs";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { MarkStore } from "../../src/controller/ports/interfaces.ts";
import { parseLedger, serializeLedger } from "../../src/domain/formats/ledger-json.ts";
import { markText, parseMark } from "../../src/domain/formats/mark-json.ts";
import { markOf } from "../../src/domain/restore/mark.ts";
import type { QuorumLockOptions } from "../../src/lock/index.ts";
import { createLockAndNodes } from "../../src/lock/quorum-lock.ts";
import { CHUNK_BYTES, createMarkStore, MOST_BYTES } from "../../src/operator/redis-marks.ts";
import type { LogFields } from "../../src/telemetry/logger.ts";
import { until } from "../../tools/until.ts";
import { allUp, freshKey, LockTime, passUntil, redisBed } from "./fixture.ts";
import { largestLedger } from "./largest-ledger.ts";
import { LEASE_MS, LIST, PATIENT, TIMEOUT_MS } from "./options.ts";

const bed = redisBed(3);
const TTL_MS = 86_400_000;

const START = new URL("../../charts/lockedcron/files/redis/start.sh", import.meta.url);
const RIGHTS = /^user lockedcron on .*?\) (~.*)$/m
  .exec(readFileSync(START, "utf8"))![1]!
  .replace("$LOCK_PREFIX", "test")
  .split(" ");
const makeUser = () => bed.all("ACL", "SETUSER", "lockedcron", "reset", "on", ">pw", ...RIGHTS);

const closers: (() => Promise<unknown>)[] = [];
beforeEach(makeUser);
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

function open(options: Partial<QuorumLockOptions> = {}, ports = bed.servers.map((s) => s.port)) {
  const nodes = ports.map((port) => `redis://lockedcron:pw@127.0.0.1:${port}`);
  const { lock, group } = createLockAndNodes({ nodes, listId: LIST, ...PATIENT, ...options });
  closers.push(() => lock.close());
  const warnings: LogFields[] = [];
  const warn = (_: string, fields: LogFields = {}) => void warnings.push(fields);
  const store = createMarkStore(group, { warn, error: warn, info: warn, debug: warn });
  return { lock, store, warnings };
}

async function opened(...args: Parameters<typeof open>) {
  const all = open(...args);
  await allUp(all.lock);
  return all;
}

const evalCalls = async (): Promise<number> =>
  Number(
    /cmdstat_eval:calls=(\d+)/.exec(
      String(await bed.servers[0]!.command("INFO", "commandstats")),
    )?.[1],
  );

test("a mark is on each node, expires, and is read by a process that has just started", async () => {
  const key = freshKey();
  await (await opened()).store.raise(key, "7 3 {}", TTL_MS);
  await bed.everywhere(key, "7 3 {}");
  for (const left of await bed.all("PTTL", key)) expect(left).toBeGreaterThan(TTL_MS / 2);

  const { store } = open();
  const [found, none] = await Promise.all([store.read(key), store.read(freshKey())]);
  expect([new Set(found.texts), found.isSure]).toEqual([new Set(["7 3 {}"]), true]);
  expect(none).toEqual({ texts: [], isSure: true });
});

test.each([
  ["9 1 a", "10 1 b", undefined, true],
  ["10 1 a", "9 5 b", undefined, false],
  ["7 9 a", "7 10 b", undefined, true],
  ["7 10 a", "7 9 b", undefined, false],
  ["7 3 a", "7 3 b", undefined, true],
  ["4503599627370495 1 a", "4503599627370494 2 b", undefined, false],
  ["4503599627370494 2 a", "4503599627370495 1 b", undefined, true],
  ["9 1 a", "2 1 b", "9 1 a", true],
  ["9 2 a", "2 1 b", "9 1 a", false],
  ["no mark", "1 1 b", undefined, true],
  ["99999999999999999999 1 a", "1 1 b", undefined, true],
])("over %j, %j that replaces %j is taken: %s", async (old, text, replaces, isTaken) => {
  const { store } = await opened();
  const key = freshKey();
  await bed.all("SET", key, old);
  await store.raise(key, text, TTL_MS, replaces);
  expect(new Set((await store.read(key)).texts)).toEqual(new Set([isTaken ? text : old]));
});

test("a value of another type, and a huge one, are not read, and are replaced", async () => {
  const { store } = await opened();
  const keys = [freshKey(), freshKey()] as const;
  await bed.all("LPUSH", keys[0], "x");
  await bed.all("SET", keys[1], `9 9 ${"x".repeat(MOST_BYTES)}`);
  for (const key of keys) {
    expect(await store.read(key)).toEqual({ texts: [], isSure: true });
    await store.raise(key, "1 1 {}", TTL_MS);
    await until(
      "each node has a text",
      () => bed.all("TYPE", key),
      (types) => types.every((type) => type === "string"),
    );
    await bed.everywhere(key, "1 1 {}");
  }
});

test("the calls of one turn share commands, and a lock does not wait for 10,000 of them", async () => {
  const { store, lock } = await opened();
  const prefix = freshKey();
  const keys = Array.from({ length: 10_000 }, (_, i) => `${prefix}:${i}`);
  const before = await evalCalls();
  let sent = 0;
  const raises = keys.map((key, i) => store.raise(key, `${i} 1 {}`, TTL_MS).then(() => sent++));
  await raises[0];
  expect((await lock.tryAcquire(freshKey(), "mine", LEASE_MS)).outcome).toBe("acquired");
  expect(sent).toBeLessThan(keys.length);
  await Promise.all(raises);

  const found = await Promise.all(keys.map((key) => store.read(key)));
  expect(found.filter(({ texts }, i) => texts[0] !== `${i} 1 {}`)).toEqual([]);
  expect((await evalCalls()) - before).toBeLessThan(keys.length / 20);
});

test("another node answers for one that hangs, and without a majority a read ends with the time-out", async () => {
  const time = new LockTime();
  const { store } = await opened({ ...time, nodeTimeoutMs: TIMEOUT_MS });
  const key = freshKey();
  bed.servers[0]!.pause();
  await store.raise(key, "1 1 {}", TTL_MS);
  expect(await store.read(key)).toEqual({ texts: ["1 1 {}", "1 1 {}"], isSure: true });

  bed.servers[1]!.pause();
  await store.raise(key, "2 1 {}", TTL_MS);
  expect((await passUntil(time, store.read(key))).isSure).toBe(false);
  // The time stands still again: nothing waits for a silent node.
  expect((await store.read(key)).isSure).toBe(false);
});

test("the last node tells what it has, and without any node a read is empty", async () => {
  const proxies = await Promise.all([0, 1, 2].map((i) => bed.proxy(i)));
  const { store, lock, warnings } = await opened(
    {},
    proxies.map(({ port }) => port),
  );
  const key = freshKey();
  await bed.all("SET", key, "1 1 {}");
  await Promise.all(proxies.slice(1).map((proxy) => proxy.close()));
  expect(await store.read(key)).toEqual({ texts: ["1 1 {}"], isSure: false });

  await proxies[0]!.close();
  await until("no node is up", () => lock.health().up === 0);
  await store.raise(key, "2 1 {}", TTL_MS);
  expect(await store.read(key)).toEqual({ texts: [], isSure: false });
  expect(warnings).toEqual([]);
});

test("nodes in quarantine take marks, and tell them", async () => {
  const { store, lock } = await opened();
  await Promise.all(bed.servers.slice(1).map((server) => server.wipe()));
  await makeUser();
  const quarantined = () => lock.health().nodes.filter(({ state }) => state === "quarantined");
  await until("two nodes are in quarantine", () => quarantined().length === 2);
  const key = freshKey();
  await store.raise(key, "1 1 {}", TTL_MS);
  await bed.everywhere(key, "1 1 {}");
  expect((await store.read(key)).isSure).toBe(true);
});

test("a user that may not touch the key is told of once for each node, which stays up", async () => {
  const { store, lock, warnings } = await opened();
  for (const key of ["other:1", "other:2"]) {
    await store.raise(key, "1 1 {}", TTL_MS);
    expect(await store.read(key)).toEqual({ texts: [], isSure: false });
  }
  expect(warnings.map(({ reason }) => reason)).toEqual(["NOPERM", "NOPERM", "NOPERM"]);
  expect(warnings[0]?.next).toContain("ACL user");
  expect(lock.health().up).toBe(3);
});

test.each([
  ["OOM", "raise maxmemory", ["CONFIG", "SET", "maxmemory", 1], ["CONFIG", "SET", "maxmemory", 0]],
  ["READONLY", "master", ["REPLICAOF", "127.0.0.1", "port"], ["REPLICAOF", "NO", "ONE"]],
] as const)("%s is told of once, and ends no connection", async (reason, way, begin, end) => {
  // The lock does not look at its nodes meanwhile, so only a mark could end a connection.
  const { store, lock, warnings } = await opened({ factsMs: LEASE_MS });
  const [server, master] = [bed.servers[0]!, await bed.proxy(1)];
  master.faults.refuse = true;
  const [name, ...args] = begin;
  await server.command(name, ...args.map((arg) => (arg === "port" ? master.port : arg)));
  closers.push(() => server.command(end[0], ...end.slice(1)));
  await bed.servers[2]!.kill();

  const key = freshKey();
  for (const text of ["1 1 {}", "2 1 {}"]) {
    await store.raise(key, text, TTL_MS);
    expect(await store.read(key)).toEqual({ texts: [text], isSure: true });
  }
  expect(warnings).toMatchObject([{ reason, next: expect.stringContaining(way) as string }]);
  expect(lock.health().nodes[0]?.state).toBe("up");
});

const refusalOf = (store: MarkStore, key: string, text = "1 1 {}"): Promise<string | undefined> =>
  new Promise((resolve) => void store.raise(key, text, TTL_MS, undefined, resolve));

test("the checkpoint of the largest ledger is stored and read, and is shorter than the request for that ledger", async () => {
  const { store } = await opened();
  const [key, ledger] = [freshKey(), largestLedger()];
  const [text, stored] = [markText(markOf(ledger, 1)), serializeLedger(ledger)];
  expect(parseLedger(stored)).toMatchObject({ ledger: { token: ledger.token } });
  expect(Buffer.byteLength(text)).toBeLessThan(Buffer.byteLength(JSON.stringify(stored)));

  expect(await refusalOf(store, key, text)).toBeUndefined();
  const { texts, isSure } = await store.read(key);
  expect([new Set(texts).size, texts[0] === text, isSure]).toEqual([1, true, true]);
  expect(parseMark(text)?.openTimes).toEqual(ledger.openTimes);
});

test("a mark as large as a request to the API server fits, and one more byte is refused", async () => {
  const { store } = await opened();
  const [key, text] = [freshKey(), "2 1 é".padEnd(MOST_BYTES - 1, "x")];
  expect(await refusalOf(store, key, text)).toBeUndefined();
  expect(await refusalOf(store, key, `${text}x`)).toContain("larger than");
  await store.raise(key, "1 1 {}", TTL_MS);
  expect((await store.read(key)).texts.map((one) => one === text)).toEqual([true, true]);
});

test("large marks do not share a command or a reply, and each read gets its own", async () => {
  const { store } = await opened();
  const prefix = freshKey();
  const marks = [CHUNK_BYTES, 10, CHUNK_BYTES, CHUNK_BYTES, 10].map((bytes, i) => ({
    key: `${prefix}:${i}`,
    text: `${i} 1 `.padEnd(bytes, "x"),
  }));
  const before = (await evalCalls()) || 0;
  await Promise.all(marks.map(({ key, text }) => refusalOf(store, key, text)));
  await until("the first node has had five calls", async () => (await evalCalls()) >= before + 5);
  // The nodes end their replies at different keys.
  await bed.servers[1]!.command("DEL", marks[0]!.key);

  const written = await evalCalls();
  const found = await Promise.all(marks.map(({ key }) => store.read(key)));
  expect(found.map(({ texts }, i) => texts[0] === marks[i]?.text)).not.toContain(false);
  await until("it has had four more", async () => (await evalCalls()) >= written + 4);
});

test("a refusal counts if it keeps a mark from a majority, and ends with its cause", async () => {
  const { store } = await opened({ factsMs: LEASE_MS });
  const limit = (node: number, bytes: number) =>
    bed.servers[node]!.command("CONFIG", "SET", "maxmemory", bytes);
  closers.push(() => Promise.all([limit(0, 0), limit(1, 0)]));
  await limit(0, 1);
  expect(await refusalOf(store, freshKey())).toBeUndefined();
  await limit(1, 1);
  expect(await refusalOf(store, freshKey())).toMatch(/OOM.*Runs still start.*raise maxmemory/);
  await limit(1, 0);
  expect(await refusalOf(store, freshKey())).toBeUndefined();
  expect(await refusalOf(store, "other:1")).toMatch(/NOPERM.*ACL user/);
});

test("a replica still counts as a refusal after the lock has dropped it", async () => {
  const [server, master] = [bed.servers[0]!, await bed.proxy(1)];
  master.faults.refuse = true;
  await server.command("REPLICAOF", "127.0.0.1", master.port);
  closers.push(() => server.command("REPLICAOF", "NO", "ONE"));
  const { store, lock } = open({}, [server.port]);
  await until("the lock has dropped it", () => lock.health().nodes[0]?.reason === "READONLY");
  expect(await refusalOf(store, freshKey())).toMatch(/READONLY.*address of the master/);
});

test("a majority that is away is no refusal, whatever the last node says", async () => {
  const proxies = await Promise.all([0, 1, 2].map((i) => bed.proxy(i)));
  const { store } = await opened(
    {},
    proxies.map(({ port }) => port),
  );
  await Promise.all(proxies.slice(1).map((proxy) => proxy.close()));
  expect(await refusalOf(store, "other:1")).toBeUndefined();
});

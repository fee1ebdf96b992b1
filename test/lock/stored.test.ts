/** The keys that each release wrote (stored/record.ts) keep their meaning. */
import { describe, expect, it } from "vitest";
import { listIdOf } from "../../src/lock/options/list.ts";
import { parseNodes } from "../../src/lock/options/node-config.ts";
import { until } from "../../tools/until.ts";
import { clientsOn, MARKER } from "./clients.ts";
import { LEASE_MS, redisBed, SEAT, WAIT } from "./fixture.ts";
import { type Recording, recordingOf, RELEASES, restore } from "./stored/recording.ts";

const bed = redisBed(3);
const open = clientsOn(bed);
const { time } = open;

/** The servers have other ports now. `listId` is the name that we make of the recorded ones. */
async function load(release: string): Promise<Recording & { listId: string }> {
  const recording = recordingOf(release);
  await Promise.all(recording.nodes.map((node, i) => restore(bed.servers[i]!, node)));
  return { ...recording, listId: listIdOf(parseNodes(recording.nodes.map(({ url }) => url))) };
}

async function flush(count: number): Promise<void> {
  await Promise.all(bed.servers.slice(0, count).map((server) => server.command("FLUSHALL")));
}

describe.each(RELEASES)("the keys of %s", (release) => {
  it("are kept, with their lock and their token", async () => {
    const { key, value, token, nodes, listId } = await load(release);
    const stored = () => bed.all("MGET", ...nodes[0]!.keys.map((one) => one.key));
    const before = await stored();
    const lock = await open.library({ listId });
    // The library waits for new seats, as on any node without one.
    if (release === "75173a8") time.pass(10_001);
    expect(lock.health().up).toBe(3);
    expect(await stored()).toEqual(before);

    expect(await lock.extend(key, value, 10_000)).toMatchObject({ outcome: "renewed" });
    expect(await lock.tryLock(key)).toBeNull();
    expect(await lock.nextToken(key)).toBeGreaterThan(BigInt(token));
    await lock.release(key, value);
    expect(await lock.tryLock(key)).not.toBeNull();
  });

  it("refuse a client with another list of nodes", async () => {
    await load(release);
    const lock = await open.library({ listId: "other" });
    await expect(lock.check()).rejects.toThrow(/NODELIST.*another list.*delete lockedcron:probe:/);
  });

  it("stop a client that starts after two nodes lost them", async () => {
    const { listId } = await load(release);
    await flush(2);
    const lock = await open.library({ listId });
    time.pass(release === "75173a8" ? 29_700 : 9_900);
    expect(lock.health().quorum).toBe(false);
    time.pass(30_000);
    expect(lock.health().up).toBe(3);
  });
});

it.each(RELEASES.filter((release) => recordingOf(release).once))(
  "a scheduled time that %s has started does not start again",
  async (release) => {
    const { once, listId } = await load(release);
    // Nodes vote only on the times of the last hour, so the mark moves to the present.
    const now = new Date(Math.floor(Date.now() / 1000) * 1000);
    const [mark] = (await bed.servers[0]!.command("KEYS", `*${once!.time}`)) as [string];
    await bed.all("RENAME", mark, mark.replace(once!.time, now.toISOString()));
    const lock = await open.library({ listId });
    expect(await lock.once(once!.name, now, () => {})).toBe(false);
  },
);

describe("a holder of 75173a8 with its lease of 30 s", () => {
  it.each([2, 3])("stays the only one when %i nodes lose their data", async (count) => {
    const { key, listId } = await load("75173a8");
    let tries = 0;
    const lock = await open.library({ listId, observer: { attempt: () => void (tries += 1) } });
    time.pass(10_001);
    await flush(count);
    const waiting = lock.acquire(key);
    await until("the loss is seen", () => !lock.health().quorum);
    await lock.inspect(key);
    time.pass(29_700);
    expect(lock.health().quorum).toBe(false);
    const before = tries;
    await Promise.race([waiting, until("it tries on", () => tries > before + 1)]);
    time.pass(301);
    expect((await waiting).isHeld()).toBe(true);
  });

  it("is waited for by a new client that reaches only the empty nodes", async () => {
    const { key, listId } = await load("75173a8");
    await flush(2);
    await bed.servers[2]!.kill();
    const lock = await open.library({ listId });
    const first = lock.acquire(key);
    await lock.inspect(key);
    time.pass(29_700);
    expect(lock.health().up).toBe(0);
    time.pass(301);
    expect((await first).isHeld()).toBe(true);
  });

  it("is waited for when another client began a shorter wait", async () => {
    const { listId } = await load("75173a8");
    await open.library({ listId });
    await bed.all("SET", MARKER, `a.run.1 ${listId}`);
    await bed.all("SET", WAIT, 10_000, "PX", LEASE_MS);
    const lock = await open.library({ listId });
    time.pass(29_700);
    expect(lock.health().up).toBe(0);
  });

  it("gets no more votes when the library replaces its list", async () => {
    const { listId } = await load("75173a8");
    const lock = await open.library({ listId: "next", previous: { listId } });
    expect(await bed.values(MARKER)).toEqual(Array(3).fill(expect.stringMatching(/ next\?$/)));
    time.pass(29_700);
    expect(lock.health().up).toBe(0);
  });
});

it("new nodes beside one that is away keep to maxLeaseMs", async () => {
  await bed.servers[2]!.kill();
  const library = await open.library({ maxLeaseMs: 1_000 });
  time.pass(1_001);
  expect(library.health().up).toBe(2);
});

it("a marker of a list that users of seats have left behind does not stop them", async () => {
  const { listId } = await load("d0ec88d");
  await bed.all("SET", MARKER, "a.run.1 former");
  await bed.servers[0]!.command("DEL", SEAT);
  const lock = await open.library({ listId });
  expect(await lock.check()).toMatchObject({ quorum: true });
});

/** The keys that each release wrote (stored/record.ts) keep their meaning. */
import { describe, expect, it } from "vitest";
import { listIdOf } from "../../src/lock/options/list.ts";
import { parseNodes } from "../../src/lock/options/node-config.ts";
import { clientsOn } from "./clients.ts";
import { redisBed } from "./fixture.ts";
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

  it("stop a client that starts after two nodes lost them", async () => {
    const { listId } = await load(release);
    await flush(2);
    const lock = await open.library({ listId });
    time.pass(9_900);
    expect(lock.health().quorum).toBe(false);
    time.pass(30_000);
    expect(lock.health().up).toBe(3);
  });
});

// The keys of 75173a8 have no seats.
it.each(RELEASES.filter((release) => release !== "75173a8"))(
  "the seats of %s refuse a client with another list of nodes",
  async (release) => {
    await load(release);
    const lock = await open.library({ listId: "other" });
    await expect(lock.check()).rejects.toThrow(/NODELIST.*another list.*delete lockedcron:probe:/);
  },
);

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

it.each([
  [{}, 10_000],
  [{ maxLeaseMs: 1_000 }, 1_000],
])("new nodes beside one that is away wait one lease, with %j", async (options, leaseMs) => {
  await bed.servers[2]!.kill();
  const library = await open.library(options);
  expect(library.health().up).toBe(0);
  time.pass(leaseMs + 1);
  expect(library.health().up).toBe(2);
});

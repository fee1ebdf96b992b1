/** During a rollout, processes with either import of 0.4.0 use the same nodes. Their code comes from the git history. */
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { createQuorumLock, QuorumLock } from "../../src/lock/index.ts";
import { clientsOn } from "./clients.ts";
import { freshKey, LEASE_MS, redisBed } from "./fixture.ts";
import { type ReleasedSource, sourceOf } from "./stored/source.ts";

const bed = redisBed(3);
const open = clientsOn(bed);
const IMPORTS = {
  "lockedcron-lock": "src/lock/index.ts",
  "lockedcron/lock": "src/lock/compat/index.ts",
};

describe("beside 0.4.0", () => {
  let source: ReleasedSource;
  beforeAll(() => {
    source = sourceOf("182d52b2");
  });
  afterAll(() => source[Symbol.dispose]());

  async function released(name: keyof typeof IMPORTS): Promise<QuorumLock> {
    const module = (await import(path.join(source.dir, IMPORTS[name]))) as {
      createQuorumLock: typeof createQuorumLock;
    };
    return open.library({}, module.createQuorumLock);
  }

  it.each(["lockedcron-lock", "lockedcron/lock"] as const)(
    "a lock excludes %s in both directions, and tokens rise",
    async (name) => {
      const [old, lock, key] = [await released(name), await open.library(), freshKey()];
      open.time.pass(30_001);
      const counting = old as Partial<QuorumLock> & {
        counter(): { next: QuorumLock["nextToken"] };
      };
      const oldToken = counting.nextToken ?? counting.counter().next;

      const theirs = await old.acquire(key);
      const first = await oldToken(key);
      expect(await lock.tryLock(key)).toBeNull();
      await theirs.release();
      await bed.everywhere(key, null);

      await using _ours = await lock.acquire(key);
      const second = await lock.nextToken(key);
      expect(await old.tryLock(key)).toBeNull();
      expect(second).toBeGreaterThan(first);
      expect(await oldToken(key)).toBeGreaterThan(second);
    },
  );

  it("a long lease of lockedcron/lock outlasts a loss of data", async () => {
    const held = await (await released("lockedcron/lock")).acquire("a", { leaseMs: LEASE_MS });
    await bed.everywhere("a", held.value);
    for (const server of bed.servers.slice(1)) await server.command("FLUSHALL");
    const rival = await open.library();
    open.time.pass(held.remainingMs() - 1);
    expect([held.isHeld(), rival.health().quorum]).toEqual([true, false]);
  });

  it("a long lease of lockedcron/lock is not shortened", async () => {
    await (await released("lockedcron/lock")).acquire("a", { leaseMs: LEASE_MS });
    const rival = await open.library();
    open.time.pass(10_001);
    expect(await rival.tryLock("a")).toBeNull();
    expect((await rival.inspect("a")).holder?.pttlMs).toBeGreaterThan(10_000);
  });
});

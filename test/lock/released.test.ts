/** During a rollout, processes with the library of 0.5.0 use the same nodes. Their code comes from the git history. */
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { createQuorumLock } from "../../src/lock/index.ts";
import { clientsOn } from "./clients.ts";
import { freshKey, redisBed } from "./fixture.ts";
import { LAST_RELEASE, sourceOf } from "./stored/source.ts";

const bed = redisBed(3);
const open = clientsOn(bed);
const { time } = open;
const DEFAULT_LEASE_MS = 10_000;

const source = sourceOf(LAST_RELEASE);
afterAll(() => source[Symbol.dispose]());
const { createQuorumLock: released } = (await import(
  path.join(source.dir, "src/lock/index.ts")
)) as { createQuorumLock: typeof createQuorumLock };

describe.each([
  { founder: "0.5.0", first: released, second: createQuorumLock },
  { founder: "this version", first: createQuorumLock, second: released },
])("on nodes that $founder has used first", ({ first, second }) => {
  async function both() {
    const locks = [await open.library({}, first), await open.library({}, second)] as const;
    time.pass(DEFAULT_LEASE_MS + 1);
    return locks;
  }

  it("a lock excludes the other version in both directions, and tokens rise", async () => {
    const [[one, other], key] = [await both(), freshKey()];
    const held = await one.acquire(key);
    const before = await one.nextToken(key);
    expect(await other.tryLock(key)).toBeNull();
    await held.release();
    await bed.everywhere(key, null);

    await using _next = await other.acquire(key);
    const after = await other.nextToken(key);
    expect(await one.tryLock(key)).toBeNull();
    expect(after).toBeGreaterThan(before);
    expect(await one.nextToken(key)).toBeGreaterThan(after);
  });

  it("the other version waits for a lock that two nodes have lost", async () => {
    const [holder, key] = [await open.library({}, first), freshKey()];
    time.pass(DEFAULT_LEASE_MS + 1);
    const held = await holder.acquire(key, { leaseMs: DEFAULT_LEASE_MS });
    await bed.everywhere(key, held.value);
    for (const server of bed.servers.slice(1)) await server.command("FLUSHALL");
    const rival = await open.library({}, second);
    time.pass(held.remainingMs() - 1);
    expect([held.isHeld(), rival.health().quorum]).toEqual([true, false]);
    time.pass(DEFAULT_LEASE_MS);
    expect(await rival.tryLock(key)).not.toBeNull();
  });
});

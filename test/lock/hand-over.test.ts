/** A process gives the value of its lock to another one, which renews it. */
import { expect, it } from "vitest";
import { clientsOn } from "./clients.ts";
import { freshKey, LEASE_MS, redisBed } from "./fixture.ts";

const bed = redisBed(3);
const open = clientsOn(bed);
const client = () => open.library({ maxLeaseMs: LEASE_MS, fenced: true });

it.each(["signal", "release", "assertHeld"] as const)(
  "a handle that is over deletes nothing at %s",
  async (how) => {
    const [a, b, c] = [await client(), await client(), await client()];
    const key = freshKey();
    const held = await a.acquire(key, { leaseMs: LEASE_MS / 2 });
    expect(await b.extend(key, held.value, LEASE_MS)).toMatchObject({ outcome: "renewed" });
    open.time.pass(LEASE_MS / 2);
    if (how === "signal") expect(held.signal.aborted).toBe(true);
    if (how === "assertHeld") expect(() => held.assertHeld()).toThrow(/lease ran out/);
    expect(await held.release()).toBe("expired");
    // Its answers come behind all that the handle has sent.
    await a.inspect(key);
    expect(await c.tryLock(key)).toBeNull();
  },
);

it("a try that fails deletes nothing when it has met its own value", async () => {
  const lock = await client();
  const key = freshKey();
  await bed.servers[0]!.command("SET", key, "given", "PX", LEASE_MS);
  // The answers come after the lease.
  const attempt = lock.tryAcquire(key, "given", LEASE_MS);
  bed.servers[2]!.pause();
  await new Promise(process.nextTick);
  open.time.pass(LEASE_MS);
  expect(await attempt).toMatchObject({ outcome: "noQuorum", reason: "tooSlow" });
  bed.servers[2]!.resume();
  await lock.inspect(key);
  expect(await bed.values(key)).toEqual(["given", "given", "given"]);
});

/** A process that does not run for a while: it is frozen, or its event loop is blocked. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LockLostError } from "../../src/lock/index.ts";
import { TRUST_MS } from "../../src/lock/node/sentinel.ts";
import { type SentinelGroup, startSentinelGroup } from "../../tools/redis/sentinel.ts";
import { allUp, freshKey, LEASE_MS, LockTime, redisBed } from "./fixture.ts";

const bed = redisBed(3);
let group: SentinelGroup;
beforeAll(async () => {
  group = await startSentinelGroup("main", { replicas: 0 });
});
afterAll(() => group.stop());

it("the first call after a pause works, when servers have closed its connections and the last answer of the sentinels has expired", async () => {
  const sentinel = [{ sentinels: group.sentinels.map(({ url }) => url), masterName: "main" }];
  await bed.settle({ nodes: sentinel });
  const locks = await Promise.all([bed.lock(), bed.lock({ nodes: sentinel })]);
  const [byValue, forToken] = await Promise.all([bed.lock(), bed.lock()]);
  await Promise.all([...locks, byValue, forToken].map(allUp));
  await bed.all("CONFIG", "SET", "timeout", 2);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TRUST_MS + 100);
  try {
    const [result, token, ...held] = await Promise.all([
      byValue.tryAcquire(freshKey(), "a", LEASE_MS),
      forToken.nextToken(freshKey()),
      ...locks.map((lock) => lock.tryLock(freshKey())),
    ]);
    expect([result.outcome, token > 0n]).toEqual(["acquired", true]);
    expect(held.map((one) => one?.isHeld())).toEqual([true, true]);
  } finally {
    await bed.all("CONFIG", "SET", "timeout", 0);
  }
});

describe("the signal of a lock whose deadline has passed, before any timer has run,", () => {
  it.each([
    ["is aborted", (signal: AbortSignal) => expect(signal.aborted).toBe(true)],
    [
      "has its reason",
      (signal: AbortSignal) => expect(signal.reason).toBeInstanceOf(LockLostError),
    ],
    ["throws", (signal: AbortSignal) => expect(() => signal.throwIfAborted()).toThrow(/ran out/)],
    [
      "aborts a new one",
      (signal: AbortSignal) => expect(AbortSignal.any([signal]).aborted).toBe(true),
    ],
  ])("%s", async (_, check) => {
    const time = new LockTime();
    const lock = await bed.lock(time);
    let events = 0;
    const using = lock.using(freshKey(), { leaseMs: LEASE_MS }, async (signal) => {
      signal.addEventListener("abort", () => (events += 1));
      signal.throwIfAborted();
      time.pass(LEASE_MS);
      check(signal);
    });
    await expect(using).rejects.toThrow(LockLostError);
    expect(events).toBe(1);
  });
});

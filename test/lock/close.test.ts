/** `close({ waitMs })`. The waits pass by the timers of the test. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import type { CloseOptions } from "../../src/lock/index.ts";
import { until } from "../../tools/until.ts";
import { freshKey, LEASE_MS, LockTime, passUntil, redisBed, takeStock } from "./fixture.ts";
import { catchWarnings, comingTime, nextTime, openWork, outcomeOf } from "./once/instances.ts";

const bed = redisBed(3);
const warnings = catchWarnings();
const WAIT = { waitMs: 25_000 };

it("lets open work finish and frees its lock, and leaves no timer or socket", async () => {
  const nothingLeft = takeStock();
  const [lock, key, { work, begun, end }] = [await bed.lock(), freshKey(), openWork()];
  const running = lock.using(key, async (signal, held) => {
    await work(signal);
    await held.extend(LEASE_MS);
    await held.reenter().release();
  });
  const signal = await begun;
  const closed = lock.close({ waitMs: LEASE_MS });
  await lock.inspect(key);
  end();
  await Promise.all([running, closed]);
  expect(signal.aborted).toBe(false);
  await bed.everywhere(key, null);
  await nothingLeft();
});

it("waits for work that has lost its lock", async () => {
  const time = new LockTime();
  const [lock, { work, begun, end }] = [await bed.lock({ ...time }), openWork()];
  const running = lock.using(freshKey(), work).catch(String);
  const signal = await begun;
  time.pass(10_000);
  expect(signal.aborted).toBe(true);
  const closed = lock.close(WAIT);
  await lock.inspect(freshKey());
  await lock.inspect(freshKey());
  expect(lock.health().up).toBe(3);
  end();
  await Promise.all([running, closed]);
});

it("takes no new locks, and ends the calls that wait for one", async () => {
  const [lock, key] = [await bed.lock({ ...new LockTime() }), freshKey()];
  const held = await lock.acquire(key, { leaseMs: LEASE_MS });
  const waiting = lock.acquire(key, { waitMs: Infinity }).catch(String);
  const waitingTime = outcomeOf(lock.once(key, comingTime(), () => undefined));
  const closed = lock.close(WAIT);
  await expect(lock.tryLock(freshKey())).rejects.toThrow("close() was called before");
  expect(await outcomeOf(lock.once(freshKey(), comingTime(), () => undefined))).toBe("closed");
  expect([await waiting, await waitingTime]).toEqual([
    expect.stringContaining("close()"),
    "closed",
  ]);
  expect(await held.release()).toBe("released");
  await closed;
});

it("lets a call that waits hear that its time has started elsewhere", async () => {
  const [lock, other, key] = [await bed.lock(), await bed.lock(), freshKey()];
  const at = await nextTime();
  await other.once(key, at, () => undefined);
  const calls = [1, 2, 3].map(() => lock.once(key, at, () => undefined));
  await lock.close({ waitMs: LEASE_MS });
  expect(await Promise.all(calls)).toEqual([false, false, false]);
});

it("waits for a lock that was granted in the same turn", async () => {
  let closed: Promise<void> | undefined;
  const observer = { attempt: () => void (closed ??= lock.close({ waitMs: LEASE_MS })) };
  const [lock, key] = [await bed.lock({ observer }), freshKey()];
  const held = await lock.acquire(key, { leaseMs: LEASE_MS });
  await held.extend(LEASE_MS);
  expect(await held.release()).toBe("released");
  await closed;
  await bed.everywhere(key, null);
});

it("aborts the signal after waitMs, and frees the lock of work that then stops", async () => {
  const time = new LockTime();
  const [lock, key, { work, begun, end }] = [await bed.lock({ ...time }), freshKey(), openWork()];
  const running = lock.using(key, { leaseMs: LEASE_MS }, work);
  const signal = await begun;
  const closed = lock.close(WAIT);
  time.pass(WAIT.waitMs - 1);
  await nextTurn();
  await nextTurn();
  expect(signal.aborted).toBe(false);
  time.pass(1);
  await until("the signal aborts", () => signal.aborted);
  end();
  await expect(running).rejects.toThrow("stopped by close(), which has waited for 25000 ms");
  await closed;
  await bed.everywhere(key, null);
});

it("leaves the lock to work that ignores its signal", async () => {
  const time = new LockTime();
  const [lock, key] = [await bed.lock({ ...time }), freshKey()];
  const held = await lock.acquire(key, { leaseMs: LEASE_MS });
  await passUntil(time, lock.close(WAIT), 5_000);
  expect([held.signal.aborted, held.isHeld()]).toEqual([true, true]);
  await bed.everywhere(key, held.value);
});

it.each([undefined, "SIGTERM", null])("is ended at once by close(%j)", async (argument) => {
  const lock = await bed.lock({ ...new LockTime() });
  const held = await lock.acquire(freshKey(), { leaseMs: LEASE_MS });
  await Promise.all([lock.close(WAIT), lock.close(argument as unknown as CloseOptions)]);
  expect([lock.health().up, held.signal.aborted]).toEqual([0, false]);
  expect(warnings).toEqual([]);
});

it.each([25_000, { wait: 25_000 }])("warns if close(%j) leaves open work", async (argument) => {
  const [idle, busy] = [await bed.lock(), await bed.lock()];
  await busy.acquire(freshKey(), { leaseMs: LEASE_MS });
  await idle.close(argument as unknown as CloseOptions);
  expect(warnings).toEqual([]);
  await busy.close(argument as unknown as CloseOptions);
  expect([busy.health().up, warnings]).toEqual([0, [expect.stringContaining("close({ waitMs")]]);
});

it("refuses a wait that is no number, and stays open", async () => {
  const lock = await bed.lock();
  const closing = lock.close({ waitMs: "25s" as unknown as number });
  await expect(closing).rejects.toThrow(/^waitMs: "25s" is not a number of milliseconds/);
  expect(await lock.tryLock(freshKey())).not.toBeNull();
});

import { getEventListeners } from "node:events";
import { describe, expect, it } from "vitest";
import { LockConfigError, LockLostError, NotAcquiredError } from "../../src/lock/index.ts";
import { until } from "../../tools/until.ts";
import { freshKey, freshValue, LEASE_MS, LockTime, redisBed } from "./fixture.ts";

const bed = redisBed(5);
const HELD = { leaseMs: LEASE_MS, waitMs: 0 };
const WATCHED = { ...HELD, autoRenew: true };
const WAITING = { ...HELD, waitMs: LEASE_MS, retryIntervalMs: 10 };

async function refusal(attempt: Promise<unknown>): Promise<NotAcquiredError> {
  const error = await attempt.then(
    () => new Error("was acquired"),
    (e: unknown) => e,
  );
  if (error instanceof NotAcquiredError) return error;
  throw error;
}

function aborted(signal: AbortSignal): Promise<LockLostError> {
  return new Promise((resolve) => {
    const done = () => resolve(signal.reason as LockLostError);
    if (signal.aborted) done();
    else signal.addEventListener("abort", done, { once: true });
  });
}

describe("acquire", () => {
  it("holds until it is released, renewed by the watchdog beyond its lease", async () => {
    const time = new LockTime();
    const [lock, other] = [await bed.lock(time), await bed.lock()];
    const key = freshKey();
    const held = await lock.acquire(key, WATCHED);
    const full = held.remainingMs();
    await bed.everywhere(key, held.value);
    for (const server of bed.servers) await server.command("PEXPIRE", key, LEASE_MS / 2);
    for (const passed of [0.5, 1, 1.5]) {
      time.pass(LEASE_MS / 2);
      await until(`renewed after ${passed} leases`, () => held.remainingMs() === full);
    }
    for (const server of bed.servers) {
      await until(
        "renewed on the node",
        () => server.command("PTTL", key),
        (pttl) => Number(pttl) > LEASE_MS / 2,
      );
    }
    expect(await other.tryLock(key, HELD)).toBeNull();
    expect([held.isHeld(), held.signal.aborted]).toEqual([true, false]);
    expect(await held.release()).toBe("released");
    expect(held.isHeld()).toBe(false);
    await bed.everywhere(key, null);
  });

  it("with an explicit lease ends on time, and the signal says so", async () => {
    const time = new LockTime();
    const lock = await bed.lock(time);
    const held = await lock.acquire(freshKey(), HELD);
    const { signal } = held;
    time.pass(LEASE_MS);
    const error = await aborted(signal);
    expect(error).toBeInstanceOf(LockLostError);
    expect(error.reason).toBe("deadline");
    expect(held.isHeld()).toBe(false);
    expect(held.remainingMs()).toBe(0);
    expect(await held.release()).toBe("expired");
  });

  it("waits for the holder, and takes over when it releases", async () => {
    const lock = await bed.lock();
    const key = freshKey();
    const first = await lock.acquire(key, HELD);
    const second = lock.acquire(key, WAITING);
    await first.release();
    const held = await second;
    expect(held.isHeld()).toBe(true);
    await held.release();
  });

  it("takes over from a holder that died, within its lease and one retry", async () => {
    const dead = await bed.lock();
    const lock = await bed.lock();
    const key = freshKey();
    await dead.tryAcquire(key, freshValue(), 500);
    await dead.close();
    const held = await lock.acquire(key, WAITING);
    expect(held.isHeld()).toBe(true);
    await held.release();
  });

  it("goes on renewing after an extension that is refused", async () => {
    const time = new LockTime();
    const strict = { ...time, fenced: false };
    await bed.settle(strict);
    const held = await (await bed.lock(strict)).acquire(freshKey(), WATCHED);
    const full = held.remainingMs();
    await expect(held.extend(LEASE_MS + 1)).rejects.toMatchObject({ field: "leaseMs" });
    time.pass(LEASE_MS / 2);
    await until("renewed", () => held.remainingMs() === full);
  });

  it("can be released after an extension with a wrong number", async () => {
    const lock = await bed.lock();
    const held = await lock.acquire(freshKey(), WATCHED);
    for (const wrong of [Number.NaN, 2_200.5]) {
      await expect(held.extend(wrong)).rejects.toMatchObject({ field: "leaseMs" });
    }
    expect(await held.release()).toBe("released");
    await bed.everywhere(held.keys[0]!, null);
  });

  it("ends when the lock is closed, and leaves nothing behind", async () => {
    const [lock, other] = [await bed.lock(), await bed.lock()];
    const [key, free] = [freshKey(), freshKey()];
    const first = await other.acquire(key, HELD);
    const waiting = refusal(lock.acquire(key, { waitMs: Infinity }));
    const released = lock.using(free, HELD, async () => undefined);
    await released;
    await lock.close();
    expect(await waiting).toMatchObject({ name: "NotAcquiredError" });
    await bed.everywhere(free, null);
    await first.release();
  });

  it("says how long the nodes are quarantined", async () => {
    await Promise.all(bed.servers.map((server) => server.wipe()));
    const lock = await bed.lock({ fenced: false });
    const error = await refusal(lock.acquire(freshKey(), HELD));
    expect(error.message).toMatch(/may have forgotten locks.*quarantined, 3600 s left/);
  });

  it("gives up when the wait is over, and says who has it and what each node said", async () => {
    const time = new LockTime();
    let tries = 0;
    const observer = { attempt: () => (tries += 1) };
    const lock = await bed.lock({ ...time, observer });
    const key = freshKey();
    const first = await lock.acquire(key, HELD);
    const waiting = refusal(lock.acquire(key, { waitMs: 1_000, retryIntervalMs: 20 }));
    await until("it has tried twice", () => tries > 2);
    time.pass(1_000);
    const error = await waiting;
    expect(error).toMatchObject({ reason: "held", key, holder: { value: first.value } });
    expect(error.perNode).toHaveLength(5);
    expect(error.tries).toBeGreaterThan(1);
    expect(error.waitedMs).toBe(1_000);
    expect((await refusal(lock.acquire(key, HELD))).tries).toBe(1);
    expect(await lock.tryLock(key)).toBeNull();
    await first.release();
  });

  it("names a missing majority", async () => {
    const lock = await bed.lock();
    await Promise.all([0, 1, 2].map((i) => bed.servers[i]!.kill()));
    const error = await refusal(lock.acquire(freshKey(), { waitMs: 50 }));
    expect(error.reason).toBe("noQuorum");
    expect(error.message).toMatch(/too few nodes answered/);
    expect(await refusal(lock.tryLock(freshKey()))).toMatchObject({ reason: "noQuorum" });
  });

  it("names an unsafe majority", async () => {
    for (const server of bed.servers.slice(0, 3)) {
      await server.command("CONFIG", "SET", "maxmemory", "100mb");
      await server.command("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    }
    const lock = await bed.lock();
    const error = await refusal(lock.acquire(freshKey(), HELD));
    for (const server of bed.servers.slice(0, 3)) {
      await server.command("CONFIG", "SET", "maxmemory-policy", "noeviction");
      await server.command("CONFIG", "SET", "maxmemory", "0");
    }
    expect(error.reason).toBe("unsafe");
  });

  it("can be aborted while it waits and while its sets are under way, and leaves nothing", async () => {
    const lock = await bed.lock();
    const key = freshKey();
    const first = await lock.acquire(key, HELD);
    const waiting = new AbortController();
    const attempt = lock.acquire(key, { ...WAITING, signal: waiting.signal });
    waiting.abort(new Error("no longer wanted"));
    expect(await refusal(attempt)).toMatchObject({ reason: "aborted" });
    await first.release();

    const flying = new AbortController();
    const second = lock.acquire(key, { signal: flying.signal });
    expect(getEventListeners(flying.signal, "abort")).toHaveLength(1);
    flying.abort();
    expect((await refusal(second)).reason).toBe("aborted");
    await bed.everywhere(key, null);
    expect(getEventListeners(waiting.signal, "abort")).toEqual([]);
    expect(getEventListeners(flying.signal, "abort")).toEqual([]);
  });

  it("listens to a signal no longer than it tries", async () => {
    const lock = await bed.lock();
    const { signal } = new AbortController();
    const held = await lock.acquire(freshKey(), { ...HELD, signal });
    await refusal(lock.acquire(held.keys[0]!, { signal, waitMs: 60, retryIntervalMs: 20 }));
    expect(getEventListeners(signal, "abort")).toEqual([]);
    await held.release();
  });

  it.each([
    { leaseMs: 10 },
    { leaseMs: NaN },
    { waitMs: -1 },
    { waitMs: NaN },
    { retryIntervalMs: Infinity },
  ])("refuses %j before anything is sent", async (options) => {
    const lock = await bed.lock();
    await expect(lock.acquire(freshKey(), options)).rejects.toThrow(LockConfigError);
  });
});

describe("loss", () => {
  it("is signalled at the deadline although every node hangs", async () => {
    const time = new LockTime();
    const lock = await bed.lock(time);
    const held = await lock.acquire(freshKey(), WATCHED);
    const { signal } = held;
    for (const server of bed.servers) server.pause();
    time.pass(LEASE_MS);
    expect((await aborted(signal)).reason).toBe("deadline");
    expect(held.isHeld()).toBe(false);
  });

  it("is seen when a majority has another value, and release() clears what is left", async () => {
    const time = new LockTime();
    const lock = await bed.lock(time);
    const key = freshKey();
    const held = await lock.acquire(key, WATCHED);
    await bed.everywhere(key, held.value);
    await Promise.all(
      bed.servers.slice(0, 3).map((s) => s.command("SET", key, "thief", "PX", LEASE_MS)),
    );
    time.pass(LEASE_MS / 2);
    const error = await aborted(held.signal);
    expect(error.reason).toBe("taken");
    expect(error.perNode.some((v) => v.outcome === "held" && v.holder === "thief")).toBe(true);
    expect(await held.release()).toBe("expired");
    await until(
      "cleared",
      () => bed.values(key),
      (all) => all.slice(3).every((v) => v === null),
    );
  });

  it("is terminal: nothing re-acquires under the old handle", async () => {
    const time = new LockTime();
    const lock = await bed.lock(time);
    const key = freshKey();
    const held = await lock.acquire(key, HELD);
    await bed.everywhere(key, held.value);
    time.pass(LEASE_MS);
    await aborted(held.signal);
    expect(() => held.assertHeld()).toThrow(LockLostError);
    await bed.all("DEL", key);
    await expect(held.extend(1_000)).rejects.toThrow(LockLostError);
    await lock.inspect(key);
    expect(new Set(await bed.values(key))).toEqual(new Set([null]));
  });

  it("a forced release takes the lock from its holder, who learns of it", async () => {
    const time = new LockTime();
    const lock = await bed.lock(time);
    const key = freshKey();
    const held = await lock.acquire(key, WATCHED);
    await bed.everywhere(key, held.value);
    expect((await lock.forceRelease(key)).outcome).toBe("released");
    expect((await lock.forceRelease(key)).outcome).toBe("expired");
    time.pass(LEASE_MS / 2);
    expect((await aborted(held.signal)).reason).toBe("taken");
  });

  it("is seen by isHeld at once when the wall clock jumps over the lease", async () => {
    let ahead = 0;
    const clock = { now: () => Date.now() + ahead, monotonic: () => performance.now() };
    const lock = await bed.lock({ clock });
    const held = await lock.acquire(freshKey(), HELD);
    expect(held.isHeld()).toBe(true);
    ahead = LEASE_MS;
    expect(held.isHeld()).toBe(false);
    expect((await aborted(held.signal)).reason).toBe("deadline");
  });
});

describe("a lock", () => {
  it("excludes other acquisitions of the same process", async () => {
    const lock = await bed.lock();
    const key = freshKey();
    await using held = await lock.acquire(key, HELD);
    expect(await lock.tryLock(key)).toBeNull();
    expect(held.isHeld()).toBe(true);
  });
});

describe("using", () => {
  it("releases after the work, also when it throws", async () => {
    const lock = await bed.lock();
    const key = freshKey();
    expect(await lock.using(key, HELD, async (_, held) => held.isHeld())).toBe(true);
    await bed.everywhere(key, null);
    await expect(
      lock.using(key, HELD, async () => {
        throw new Error("the work failed");
      }),
    ).rejects.toThrow("the work failed");
    await bed.everywhere(key, null);
  });

  it("tells the work, and whoever called, that the lock was lost", async () => {
    const time = new LockTime();
    const lock = await bed.lock(time);
    let told: unknown;
    const run = lock.using(freshKey(), HELD, async (signal) => {
      time.pass(LEASE_MS);
      told = await aborted(signal);
    });
    await expect(run).rejects.toThrow(LockLostError);
    expect(told).toBeInstanceOf(LockLostError);
  });
});

describe("multi", () => {
  it("takes all or none, in any order of the callers, without a deadlock", async () => {
    const lock = await bed.lock();
    const [a, b] = [freshKey(), freshKey()];
    let inside = 0;
    let most = 0;
    const job = (keys: string[]) =>
      lock.using(keys, WAITING, async () => {
        inside += 1;
        most = Math.max(most, inside);
        await new Promise((resolve) => {
          setImmediate(resolve);
        });
        inside -= 1;
      });
    await Promise.all(Array.from({ length: 10 }, (_, i) => job(i % 2 === 0 ? [a, b] : [b, a])));
    expect(most).toBe(1);
    await bed.everywhere(a, null);
    await bed.everywhere(b, null);
  });

  it("gives back what it got when one is taken", async () => {
    const lock = await bed.lock();
    const [free, taken] = [freshKey(), freshKey()];
    const other = await lock.acquire(taken, HELD);
    const error = await refusal(lock.acquire([free, taken], HELD));
    expect(error).toMatchObject({ reason: "held", key: taken });
    await bed.everywhere(free, null);
    await other.release();
  });

  it("is lost as a whole when one key is lost", async () => {
    const time = new LockTime();
    const lock = await bed.lock(time);
    const [a, b] = [freshKey(), freshKey()];
    const held = await lock.acquire([a, b, a], WATCHED);
    expect(held.keys).toHaveLength(2);
    await bed.everywhere(b, held.value);
    await Promise.all(bed.servers.map((s) => s.command("DEL", b)));
    time.pass(LEASE_MS / 2);
    expect((await aborted(held.signal)).reason).toBe("taken");
    expect(await held.release()).toBe("expired");
    await bed.everywhere(a, null);
  });

  it("of nothing is refused", async () => {
    const lock = await bed.lock();
    await expect(lock.acquire([])).rejects.toThrow(/keys: is empty/);
  });
});

describe("fencing tokens", () => {
  it("from the nodes' counter only increase, with nodes lost in between", async () => {
    const lock = await bed.lock();
    const key = freshKey();
    const tokens: bigint[] = [];
    for (let i = 0; i < 30; i += 1) {
      if (i === 10) await Promise.all([0, 1].map((n) => bed.servers[n]!.kill()));
      if (i === 20) await bed.servers[0]!.start();
      const held = await lock.acquire(key, WAITING);
      tokens.push(await held.token());
      await held.release();
    }
    expect(tokens).toEqual(tokens.toSorted((a, b) => Number(a - b)));
    expect(new Set(tokens).size).toBe(30);
  });

  it("are not given to a holder that lost its lock", async () => {
    const time = new LockTime();
    const held = await (await bed.lock(time)).acquire(freshKey(), HELD);
    time.pass(LEASE_MS);
    await expect(held.token()).rejects.toThrow(LockLostError);
  });
});

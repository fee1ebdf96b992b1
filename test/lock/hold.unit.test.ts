import { performance } from "node:perf_hooks";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { type Alarm, createAlarms } from "../../src/lock/hold/alarms.ts";
import { Hold } from "../../src/lock/hold/hold.ts";
import { createLocker } from "../../src/lock/hold/locker.ts";
import type { AcquireOptions, LockEntry } from "../../src/lock/index.ts";
import { grantFrom } from "../../src/lock/validity.ts";
import { stampOf, systemClock } from "../../src/base/clock.ts";

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] });
  vi.spyOn(performance, "now").mockImplementation(() => Date.now());
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

describe("one timer for many holds", () => {
  const rung: string[] = [];
  const alarm = (name: string, inMs: number, ring = () => undefined as void): Alarm => ({
    dueAt: performance.now() + inMs,
    place: -1,
    interrupt: () => undefined,
    ring() {
      rung.push(name);
      ring();
    },
  });
  beforeEach(() => {
    rung.length = 0;
  });

  it("wakes each when it is due, in whatever order they were set", () => {
    const alarms = createAlarms();
    for (const ms of [300, 100, 200]) alarms.set(alarm(`${ms}`, ms));
    expect(vi.getTimerCount()).toBe(1);
    vi.advanceTimersByTime(99);
    expect(rung).toEqual([]);
    vi.advanceTimersByTime(1);
    expect(rung).toEqual(["100"]);
    vi.advanceTimersByTime(200);
    expect(rung).toEqual(["100", "200", "300"]);
    expect(vi.getTimerCount()).toBe(0);
  });

  it("does not wake what was called off, also by one that rings at the same moment", () => {
    const alarms = createAlarms();
    const off = alarm("off", 100);
    const one = alarm("one of two", 200, () => alarms.cancel(two));
    const two = alarm("one of two", 200, () => alarms.cancel(one));
    for (const each of [off, one, two]) alarms.set(each);
    alarms.cancel(off);
    alarms.cancel(off);
    vi.advanceTimersByTime(1_000);
    expect(rung).toEqual(["one of two"]);
  });

  it("wakes again what sets itself again, and what was set anew at its new time only", () => {
    const alarms = createAlarms();
    const again = alarm("again", 100, () => {
      if (rung.length > 2) return;
      again.dueAt += 100;
      alarms.set(again);
    });
    const moved = alarm("moved", 50);
    alarms.set(again);
    alarms.set(moved);
    alarms.cancel(moved);
    moved.dueAt = performance.now() + 250;
    alarms.set(moved);
    vi.advanceTimersByTime(1_000);
    expect(rung).toEqual(["again", "again", "moved", "again"]);
  });

  it("keeps all apart while a thousand come and go", () => {
    const alarms = createAlarms();
    const all = Array.from({ length: 1_000 }, (_, i) => alarm(String(i), 10 + ((i * 37) % 500)));
    for (const one of all) alarms.set(one);
    const gone = all.filter((_, i) => i % 3 === 0);
    for (const one of gone) alarms.cancel(one);
    vi.advanceTimersByTime(600);
    const left = all.flatMap((_, i) => (i % 3 === 0 ? [] : [String(i)]));
    expect(rung.toSorted()).toEqual(left.toSorted());
  });
});

describe("several keys under one handle", () => {
  const grant = (key: string, leaseMs: number) =>
    grantFrom({ key, value: "v", leaseMs }, stampOf(systemClock), systemClock)!;

  it("are valid for as long as the least of them, and the signal says so then", () => {
    const port = {
      nextToken: async () => 1n,
      extend: async () => NO_QUORUM,
      release: async () => ({ outcome: "released" as const, perNode: [] }),
    };
    const handle = new Hold({
      port,
      clock: systemClock,
      alarms: createAlarms(),
      grants: [grant("a", 9_000), grant("b", 3_000), grant("c", 6_000)],
      autoRenew: false,
    });
    expect(handle.remainingMs()).toBe(3_000 - 32);
    vi.advanceTimersByTime(2_967);
    expect([handle.isHeld(), handle.signal.aborted]).toEqual([true, false]);
    vi.advanceTimersByTime(1);
    expect([handle.isHeld(), handle.signal.aborted]).toEqual([false, true]);
    expect(handle.signal.reason).toMatchObject({ reason: "deadline", keys: ["a", "b", "c"] });
  });
});

const NO_QUORUM = { outcome: "noQuorum", reason: "nodes", perNode: [] } as const;

describe("the watchdog", () => {
  /** A lock on nodes that grant everything at once, but for the renewals with these numbers. */
  const held = async (options: AcquireOptions, failing: readonly number[] = []) => {
    const began = performance.now();
    const renewals: { atMs: number; leaseMs: number }[] = [];
    const granted = (entry: LockEntry) => ({
      grant: grantFrom(entry, stampOf(systemClock), systemClock)!,
      perNode: [],
    });
    const port = {
      nextToken: async () => 1n,
      tryAcquire: async (key: string, value: string, leaseMs: number) => ({
        outcome: "acquired" as const,
        ...granted({ key, value, leaseMs }),
      }),
      extend: async (key: string, value: string, leaseMs: number) => {
        const number = renewals.push({ atMs: performance.now() - began, leaseMs });
        if (failing.includes(number)) return NO_QUORUM;
        return { outcome: "renewed" as const, ...granted({ key, value, leaseMs }) };
      },
      release: async () => ({ outcome: "released" as const, perNode: [] }),
    };
    const locker = createLocker(
      {
        port,
        defaultLeaseMs: 30_000,
        clock: systemClock,
        alarms: createAlarms(),
        random: Math.random,
      },
      { waitFor: (call) => call },
    );
    return { handle: await locker.acquire("k", options), renewals };
  };

  it("renews a lock of thirty seconds every ten, unless a lease is given", async () => {
    const [watched, given] = [await held({}), await held({ leaseMs: 30_000 })];
    expect(watched.handle.remainingMs()).toBe(30_000 - 302);
    await vi.advanceTimersByTimeAsync(29_000);
    expect(watched.renewals).toEqual([
      { atMs: 10_000, leaseMs: 30_000 },
      { atMs: 20_000, leaseMs: 30_000 },
    ]);
    expect(given.renewals).toEqual([]);
    expect(given.handle.isHeld()).toBe(true);
  });

  it("saves a lock by the next renewal when one has failed", async () => {
    const { handle, renewals } = await held({ leaseMs: 3_000, autoRenew: true }, [1]);
    await vi.advanceTimersByTimeAsync(3_100);
    expect(renewals.map(({ atMs }) => atMs)).toEqual([1_000, 1_200, 2_200]);
    expect([handle.isHeld(), handle.signal.aborted]).toEqual([true, false]);
  });

  describe("names the event loop in its error", () => {
    const ALL = Array.from({ length: 100 }, (_, i) => i + 1);
    let idleMs = 0;
    beforeEach(() => {
      vi.spyOn(performance.nodeTiming, "idleTime", "get").mockImplementation(() => idleMs);
    });
    const block = (ms: number) => vi.setSystemTime(Date.now() + ms);
    const errorOf = ({ signal }: { signal: AbortSignal }) => String(signal.reason);
    const PLAIN = /ran out before a majority renewed it$/;

    it("after a block beyond the deadline", async () => {
      const { handle } = await held({});
      block(31_000);
      expect(errorOf(handle)).toContain("event loop was blocked for at least 30000 ms");
    });

    it("after a block that left no time for the renewal", async () => {
      const { handle } = await held({}, ALL);
      block(28_000);
      await vi.advanceTimersByTimeAsync(2_000);
      expect(errorOf(handle)).toContain("event loop was blocked");
    });

    it("not after a short block during an outage", async () => {
      const { handle } = await held({}, ALL);
      await vi.advanceTimersByTimeAsync(29_000);
      block(2_000);
      expect(errorOf(handle)).toMatch(PLAIN);
    });

    it("not for a block that a renewal has followed", async () => {
      const { handle } = await held({}, ALL.slice(1));
      block(20_000);
      await vi.advanceTimersByTimeAsync(40_000);
      expect(errorOf(handle)).toMatch(PLAIN);
    });

    it("not for a process that was stopped while it waited", async () => {
      const { handle } = await held({});
      block(31_000);
      idleMs += 31_000;
      expect(errorOf(handle)).toMatch(PLAIN);
    });

    it("not for a lock that is not renewed", async () => {
      const { handle } = await held({ leaseMs: 30_000 });
      block(31_000);
      expect(errorOf(handle)).toMatch(PLAIN);
    });
  });
});

describe("a hold that is not renewed", () => {
  const made = (leaseMs: number, autoRenew: boolean) => {
    const asked: number[] = [];
    const released: number[] = [];
    const port = {
      nextToken: async () => 1n,
      extend: async (_key: string, _value: string, ms: number) => {
        asked.push(ms);
        return NO_QUORUM;
      },
      release: async (_key: string, _value: string, ms: number) => {
        released.push(ms);
        return { outcome: "unknown" as const, perNode: [] };
      },
    };
    const first = grantFrom({ key: "k", value: "v", leaseMs }, stampOf(systemClock), systemClock)!;
    const handle = new Hold({
      port,
      clock: systemClock,
      alarms: createAlarms(),
      grants: [first],
      autoRenew,
    });
    return { handle, asked, released };
  };

  it("goes on with its own lease, and is released for the longest one that was asked for", async () => {
    const { handle, asked, released } = made(3_000, true);
    handle.extend(60_000).catch(() => undefined);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(asked).toEqual(expect.arrayContaining([60_000, 3_000]));
    await handle.release();
    expect(released).toEqual([60_000]);

    const early = made(3_000, false);
    early.handle.extend(60_000).catch(() => undefined);
    await early.handle.release();
    expect(early.released).toEqual([60_000]);
  });

  it("is extended for the whole lease, also after the wall clock went forward", async () => {
    let jumpMs = 0;
    const clock = { ...systemClock, now: () => Date.now() + jumpMs };
    const grant = (leaseMs: number) =>
      grantFrom({ key: "k", value: "v", leaseMs }, stampOf(clock), clock)!;
    const port = {
      nextToken: async () => 1n,
      extend: async (_key: string, _value: string, leaseMs: number) => ({
        outcome: "renewed" as const,
        grant: grant(leaseMs),
        perNode: [],
      }),
      release: async () => ({ outcome: "released" as const, perNode: [] }),
    };
    const alarms = createAlarms();
    const handle = new Hold({ port, clock, alarms, grants: [grant(10_000)], autoRenew: false });
    jumpMs = 6_000;
    await handle.extend(5_000);
    expect(handle.remainingMs()).toBeGreaterThan(4_900);
  });

  it("lets an extension fail when the lock is lost, and not before", async () => {
    const { handle } = made(60_000, false);
    const told = vi.fn<(error: unknown) => void>();
    handle.extend(3_000).catch(told);
    await vi.advanceTimersByTimeAsync(59_000);
    expect([handle.isHeld(), told.mock.calls.length]).toEqual([true, 0]);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(told).toHaveBeenCalledWith(expect.objectContaining({ reason: "deadline" }));
  });

  it("is lost for whoever looks at the signal after its deadline, before any timer", () => {
    const { handle } = made(3_000, false);
    expect(handle.signal.aborted).toBe(false);
    // The event loop was kept busy: the clock has gone on, no timer has rung.
    vi.setSystemTime(Date.now() + 3_000);
    expect(handle.signal.reason).toMatchObject({ reason: "deadline" });
  });
});

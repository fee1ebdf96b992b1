import * as fc from "fast-check";
import { describe, expect, it } from "vitest";

import { again, done } from "../../../src/controller/queue/workqueue.ts";
import { manualTime } from "../manual-time.ts";
import { immediately, setUp } from "./harness.ts";

describe("wake-ups", () => {
  it("addAfter waits, and add does not cancel it", async () => {
    const { queue, started, time } = setUp(immediately);
    queue.addAfter("a", 500);
    queue.add("a");
    await time.pass(499);
    expect(started).toEqual(["a"]);
    await time.pass(1);
    expect(started).toEqual(["a", "a"]);
  });

  it("keeps the earliest of several", async () => {
    const { queue, started, time } = setUp(immediately);
    queue.addAfter("a", 500);
    queue.addAfter("a", 200);
    queue.addAfter("a", 900);
    await time.pass(200);
    expect(started).toEqual(["a"]);
    await time.pass(5000);
    expect(started).toEqual(["a"]);
  });

  it("keeps one that is urgent, although something less urgent comes before it", async () => {
    let isPaused = true;
    const { queue, started, time } = setUp(immediately, { isPaused: () => isPaused });
    queue.add("b", 50);
    queue.addAfter("a", 5_000, 90);
    queue.addAfter("a", 75, 10);
    await time.pass(5_000);
    isPaused = false;
    queue.resume();
    await time.pass(0);
    expect(started).toEqual(["a", "b"]);
  });

  it("merges what looks at a key again and again, whatever its priority", async () => {
    const time = manualTime();
    let looks = 0;
    const { queue } = setUp(
      async () => {
        looks++;
        return again(time.clock.now() + 1_000);
      },
      { ...time },
    );
    for (const priority of [10, 20, 90, 100]) {
      queue.add("a", priority);
      await time.pass(100);
    }
    looks = 0;
    await time.pass(60_000);
    // They merge in the first seconds.
    expect(looks).toBeLessThanOrEqual(70);
  });

  it("wakes keys of one moment in the order in which they asked", async () => {
    const { queue, started, time } = setUp(immediately);
    const keys = Array.from({ length: 20 }, (_, i) => `k${i}`);
    for (const key of keys) queue.addAfter(key, 100);
    await time.pass(100);
    expect(started).toEqual(keys);
  });

  it("sleeps longer than setTimeout can", async () => {
    const { queue, started, time } = setUp(immediately);
    const year = 365 * 24 * 3_600_000;
    queue.addAfter("a", year);
    await time.pass(year - 1);
    expect(started).toEqual([]);
    await time.pass(1);
    expect(started).toEqual(["a"]);
  });

  it("wakes any set of keys in the order of their moments", async () => {
    const moments = fc.array(
      fc.tuple(fc.integer({ min: 0, max: 40 }), fc.integer({ min: 0, max: 500 })),
      { maxLength: 300 },
    );
    await fc.assert(
      fc.property(moments, async (script) => {
        const time = manualTime();
        const woken: [string, number][] = [];
        const { queue } = setUp(
          (key) => {
            woken.push([key, time.clock.monotonic()]);
            return Promise.resolve(done());
          },
          {},
          time,
        );
        const want = new Map<string, number>();
        for (const [id, ms] of script) {
          const key = `k${id}`;
          queue.addAfter(key, ms);
          want.set(key, Math.min(ms, want.get(key) ?? Infinity));
        }
        await time.pass(500);
        expect(new Map(woken)).toEqual(want);
        expect(woken).toHaveLength(want.size);
        const at = woken.map(([, ms]) => ms);
        expect(at).toEqual([...at].sort((a, b) => a - b));
      }),
      { numRuns: 200, seed: 20_261_130 },
    );
  });
});

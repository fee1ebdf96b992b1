import { describe, expect, it } from "vitest";
import { done } from "../../../src/controller/queue/workqueue.ts";
import { manualTime, settle } from "../manual-time.ts";
import { keysOf, setUp } from "./harness.ts";

/** Each reconcile of so many namespaces hangs for ten seconds, and all their runs are due. */
function beside(count: number) {
  const time = manualTime();
  const hanging = new Set<string>();
  async function reconcile(key: string) {
    if (key.startsWith("calm")) return done();
    hanging.add(key);
    await new Promise<void>((resolve) => void time.timers.after(10_000, resolve));
    hanging.delete(key);
    return done();
  }
  const all = setUp(reconcile, { concurrency: 16 }, time);
  for (const namespace of keysOf("slow", count))
    for (const key of keysOf(`${namespace}/job`, 50)) all.queue.add(key, 100);
  return { ...all, hanging };
}

describe.each([
  [3, 0],
  [5, 500],
  [16, 500],
  [100, 5_500],
])("beside %i slow namespaces", (count, lateMs) => {
  it(`a run that is due when they all begin to hang waits ${lateMs} ms`, async () => {
    const { queue, started, time } = beside(count);
    await settle();
    queue.add("calm/billing", 100);
    await time.pass(lateMs);
    expect(started).toContain("calm/billing");
  });

  it("later work of any priority starts at once, and they go on within the workers", async () => {
    const { queue, started, time, hanging } = beside(count);
    await time.pass(6_000);
    for (const key of keysOf("calm/job", 100)) {
      await time.pass(250);
      queue.add(key);
      await settle();
      expect(started).toContain(key);
    }
    expect(hanging.size).toBeGreaterThanOrEqual(12);
    expect(hanging.size).toBeLessThanOrEqual(16);
  });
});

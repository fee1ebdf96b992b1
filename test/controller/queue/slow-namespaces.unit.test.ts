import { expect, it } from "vitest";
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
  function addAll(jobs: number) {
    for (const namespace of keysOf("slow", count))
      for (const key of keysOf(`${namespace}/job`, jobs)) all.queue.add(key, 100);
    return settle();
  }
  return { ...all, hanging, addAll };
}

it.each([
  [3, 0],
  [5, 500],
  [23, 500],
  [40, 20_000],
])("when %i namespaces begin to hang, the run of another waits %i ms", async (count, lateMs) => {
  const { queue, started, time, addAll } = beside(count);
  await addAll(50);
  queue.add("calm/billing", 100);
  await time.pass(lateMs);
  expect(started).toContain("calm/billing");
});

it("no more than 24 requests hang, however many namespaces are slow", async () => {
  const { time, hanging, addAll } = beside(100);
  await addAll(5);
  await time.pass(9_000);
  expect(hanging.size).toBe(24);
});

async function anHourLater(count: number) {
  const all = beside(count);
  await all.addAll(1);
  await all.time.pass(3_600_000);
  await all.addAll(50);
  return all;
}

it.each([16, 100])(
  "%i namespaces that hung an hour ago get no spare worker, and other work starts at once",
  async (count) => {
    const { queue, started, time, hanging } = await anHourLater(count);
    for (const key of keysOf("calm/job", 30)) {
      queue.add(key);
      await settle();
      expect([started.at(-1), hanging.size]).toEqual([key, 16]);
      await time.pass(1_000);
    }
  },
);

it("a namespace is no longer slow when one of its Jobs is admitted", async () => {
  const { queue, hanging } = await anHourLater(100);
  expect(hanging).not.toContain("slow-99/job-0");
  queue.admitted("slow-99/job-0");
  queue.resume();
  await settle();
  expect(hanging).toContain("slow-99/job-0");
});

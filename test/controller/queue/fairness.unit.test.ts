import { describe, expect, it } from "vitest";
import { burstOf } from "../../../src/controller/queue/burst.ts";
import { createReports } from "../../../src/controller/queue/reports.ts";
import { done } from "../../../src/controller/queue/workqueue.ts";
import { manualTime, settle } from "../manual-time.ts";
import { held, immediately, setUp } from "./harness.ts";

const largeSizeOf = (key: string) => (key.includes("large") ? 262_144 : 0);

async function withKeys(...keys: string[]) {
  const { runs, reconcile } = held();
  const all = setUp(reconcile, { concurrency: 16, largeSizeOf });
  for (const key of keys) all.queue.add(key);
  await settle();
  const endAfter = async (ms: number, i = 0) => {
    await all.time.pass(ms);
    runs[i]!.end(done());
    await settle();
  };
  return { ...all, endAfter };
}

describe("large jobs", () => {
  it("start one at a time in each namespace, and hold back no small one", async () => {
    const { started } = await withKeys("a/large-1", "a/large-2", "a/1", "a/2", "b/large", "b/1");
    expect(started).toEqual(["a/large-1", "a/1", "b/large", "b/1", "a/2"]);
  });

  it.each([
    ["pause by their size and their time", 20, 80],
    ["pause less when the API server is slow", 400, 112],
  ])("%s", async (_, runMs, pauseMs) => {
    const { started, time, endAfter } = await withKeys("a/large-1", "a/large-2");
    await endAfter(runMs);
    await time.pass(pauseMs - 1);
    expect(started).toHaveLength(1);
    await time.pass(1);
    expect(started).toHaveLength(2);
  });

  it("do not wait for one that hangs, whose late end starts no further one", async () => {
    const { started, time, endAfter } = await withKeys("a/large-1", "a/large-2", "a/large-3");
    await time.pass(512);
    expect(started).toHaveLength(2);
    await endAfter(10);
    expect(started).toHaveLength(2);
  });

  it("do not pause while there is only one", async () => {
    const { queue, started, endAfter } = await withKeys("a/large");
    queue.add("a/large");
    await endAfter(100);
    expect(started).toEqual(["a/large", "a/large"]);
  });

  it("do not pause when they have nothing to do", async () => {
    const { queue, started } = setUp(immediately, { largeSizeOf });
    for (const n of [1, 2, 3]) queue.add(`a/large-${n}`);
    await settle();
    expect(started).toHaveLength(3);
  });

  it("are known as such when they grow while they wait", async () => {
    let size = 0;
    const { queue, started } = setUp(held().reconcile, {
      concurrency: 16,
      largeSizeOf: () => size,
    });
    for (size of [0, 262_144]) for (const key of ["a/1", "a/2"]) queue.add(key);
    await settle();
    expect([started, queue.waiting()]).toEqual([["a/1"], 1]);
  });

  it("leave no timer behind", async () => {
    const { queue, time, endAfter } = await withKeys("a/large-1", "a/large-2");
    await endAfter(20);
    await queue.drain(0);
    expect(time.pendingTimers()).toBe(0);
  });
});

it("reports wait only for the due runs of their own namespace", async () => {
  const { queue: runs } = await withKeys("a/large-1", "a/large-2");
  const time = manualTime();
  const reports = held();
  const queue = createReports(
    { ...time, random: () => 0 },
    {
      ...reports,
      busy: (namespace = "") => runs.hasWaiting(namespace, 0),
      failed: () => undefined,
    },
  );
  for (const key of ["a/1", "b/1"]) queue.addAfter(key, 0);
  await time.pass(5_000);
  expect(reports.runs.map(({ key }) => key)).toEqual(["b/1"]);
  expect(runs.hasWaiting("a", 1)).toBe(false);
});

it("a burst lasts for a namespace until the turn of its last run", () => {
  const keys = Object.entries({ many: 1_000, some: 10, same: 10, one: 1 }).flatMap(
    ([name, length]) => Array.from({ length }, (_, i) => `${name}/${i}`),
  );
  const names = ["many", "some", "same", "one", "absent"];
  expect(names.map((name) => burstOf(keys).sizeFor(`${name}/0`))).toEqual([1_021, 31, 31, 4, 4]);
});

it("a namespace has a quarter of the workers while another one has work, and three quarters later", async () => {
  const crowd = Array.from({ length: 30 }, (_, i) => `crowd/${i}`);
  const { started, endAfter } = await withKeys("team/1", ...crowd);
  await endAfter(10);
  expect(started).toHaveLength(1 + 4);
  await endAfter(2_000, 1);
  expect(started).toHaveLength(2 + 12);
});

import { expect, it } from "vitest";
import { watchProgress } from "../../src/controller/health/progress.ts";
import { createWorkQueue, done } from "../../src/controller/queue/workqueue.ts";
import { MINUTE } from "../../tools/samples/objects.ts";
import { manualTime } from "./manual-time.ts";

/** A replica with a real queue. The reconcile of `team/hangs` never ends. */
function aReplica() {
  const time = manualTime();
  const world = { members: 2, silentMs: 0, isPaused: false };
  const queue = createWorkQueue(
    { ...time, random: () => 0.5 },
    {
      concurrency: 4,
      isPaused: () => world.isPaused,
      reconcile: async (key) => (key === "team/hangs" ? new Promise(() => {}) : done()),
    },
  );
  const members = { count: () => world.members };
  const progress = watchProgress(time.clock, members, { silentMs: () => world.silentMs }, queue);
  return { ...time, ...progress, world, queue };
}

it("a reconcile that never ends fails the probe, though other keys go on", async () => {
  const { queue, pass, standstill } = aReplica();
  queue.add("team/hangs");
  await pass(5 * MINUTE);
  expect(standstill()).toBeUndefined();
  queue.add("team/other");
  await pass(1);
  expect(standstill()).toContain("has stalled for 5 minutes");
});

it("so do keys that never get their turn, counted from when they came", async () => {
  const { queue, pass, standstill, world } = aReplica();
  queue.add("team/other");
  await pass(60 * MINUTE);
  world.isPaused = true;
  queue.add("team/other");
  await pass(5 * MINUTE);
  expect(standstill()).toBeUndefined();
  queue.add("team/third");
  await pass(1);
  expect(standstill()).toContain("has stalled");
});

it("so does a silent watch", async () => {
  const { pass, standstill, world } = aReplica();
  await pass(6 * MINUTE);
  world.silentMs = 6 * MINUTE;
  expect(standstill()).toContain("a watch has been silent");
});

it("the time without the API server does not count", async () => {
  const { queue, pass, beat, standstill, world } = aReplica();
  queue.add("team/hangs");
  world.members = 0;
  await pass(60 * MINUTE);
  beat();
  world.members = 2;
  await pass(5 * MINUTE);
  expect(standstill()).toBeUndefined();
  await pass(1);
  expect(standstill()).toBeDefined();
});

import { expect, it } from "vitest";
import { createLingeringPods } from "../../../src/controller/status/lingering.ts";
import { createJobState } from "../../../src/controller/caches/job-state.ts";
import type { JobView } from "../../../src/domain/job/job.ts";
import { aRecord } from "../../builders/context.ts";
import { aJobView, aLedger, aStartedRun } from "../../../tools/samples/objects.ts";

const KEY = "team/report";
const run = aStartedRun();

function setUp(jobs: JobView[]) {
  const world = { lists: 0, pods: async () => [aJobView()] };
  const pods = createLingeringPods({
    jobState: createJobState(),
    ledgers: { cached: () => aRecord(aLedger({ runs: [run] })) },
    jobs: {
      cached: () => jobs,
      livePods() {
        world.lists++;
        return world.pods();
      },
    },
  });
  const look = () => pods.look(KEY).then(() => pods.has(KEY));
  return { world, look };
}

it("no pods are listed for a Job that runs", async () => {
  const { world, look } = setUp([aJobView()]);
  expect([await look(), world.lists]).toEqual([false, 0]);
});

it.each([
  ["has failed", [aJobView({ outcome: "Failed" })]],
  ["is being deleted", [aJobView({ deleting: true })]],
  ["is gone", []],
])("a pod of a Job that %s counts until it has ended", async (_, jobs) => {
  const { world, look } = setUp(jobs);
  expect(await look()).toBe(true);
  world.pods = async () => [];
  expect(await look()).toBe(false);
});

it("pods that cannot be listed excuse no wait", async () => {
  const { world, look } = setUp([]);
  await look();
  world.pods = () => Promise.reject(new Error("forbidden"));
  expect(await look()).toBe(false);
});

import { namesWith, NO_MARKS } from "../builders/context.ts";
import { expect, it } from "vitest";
import { createClocks } from "../../src/controller/ports/clocks.ts";
import { jobFacts } from "../../src/controller/status/job-facts.ts";
import type { Caches } from "../../src/controller/wiring/caches.ts";
import { createScheduleCache } from "../../src/controller/caches/schedules.ts";
import { aLockedCronJob, NOON } from "../../tools/samples/objects.ts";

it("a namespace with many LockedCronJobs does not keep the others out of the metrics", () => {
  const owners = new Map(
    ["big/a", "big/b", "big/c", "small/a", "small/b"].map((key) => {
      const [namespace = "", name = ""] = key.split("/");
      return [key, aLockedCronJob({}, { namespace, name })];
    }),
  );
  const caches = {
    watches: {
      owners: { keys: () => owners.keys(), cached: (key: string) => owners.get(key) },
      knows: () => true,
    },
    jobs: { cached: () => [] },
    ledgers: { cached: () => undefined },
    members: { rank: () => 0 },
    clusterPause: () => undefined,
  } as unknown as Caches;
  const clock = { now: () => NOON, monotonic: () => 0 };
  const context = { ...createClocks(clock), names: namesWith(NO_MARKS) };
  const found = [...jobFacts(context, caches, createScheduleCache(), () => false)];
  const namespaces = found.map(({ owner }) => owner.metadata.namespace);
  expect(namespaces).toEqual(["big", "small", "big", "small", "big"]);
});

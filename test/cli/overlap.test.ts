import { expect, it } from "vitest";
import type { LockedCronJobSpec } from "../../src/api/types.ts";
import { overlapText } from "../../src/client/text/overlap.ts";
import { aLockedCronJob } from "../../tools/samples/objects.ts";

const ALLOWED: LockedCronJobSpec = { cronJobRef: { name: "bill" }, concurrencyPolicy: "Allow" };

it("a reference says that its CronJob lets runs overlap, and where to change that", () => {
  expect(overlapText(aLockedCronJob(ALLOWED))).toMatch(/CronJob bill .* set Forbid in the CronJob/);
});

it.each<LockedCronJobSpec>([
  { concurrencyPolicy: "Allow" },
  { ...ALLOWED, concurrencyPolicy: "Replace" },
  { ...ALLOWED, maxActiveRuns: 1 },
  { ...ALLOWED, lock: { mutexes: ["db"] } },
  { ...ALLOWED, lock: { semaphores: [{ name: "db", slots: 1 }] } },
])("%j says nothing of overlap", (spec) => {
  expect(overlapText(aLockedCronJob(spec))).toBeUndefined();
});

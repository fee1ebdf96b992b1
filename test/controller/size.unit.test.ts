import { expect, it } from "vitest";
import { keptOfLockedCronJob } from "../../src/controller/caches/kept.ts";
import { largeSizeOf } from "../../src/controller/caches/size.ts";
import { keptOfCronJob } from "../../src/controller/takeover/kept.ts";
import { aLockedCronJob } from "../../tools/samples/objects.ts";

const text = "x".repeat(100_000);
const plain = aLockedCronJob();
const jobTemplate = { ...plain.spec.jobTemplate!, metadata: { annotations: { text } } };
const withMetadata = (more: object) => ({ ...plain, metadata: { ...plain.metadata, ...more } });
const nested: unknown = JSON.parse(`${'{"f:data":'.repeat(10_000)}0${"}".repeat(10_000)}`);

it("an ordinary job is not large", () => {
  expect(largeSizeOf(keptOfLockedCronJob(plain))).toBe(0);
});

it.each([
  ["template", aLockedCronJob({ jobTemplate })],
  ["other fields", aLockedCronJob({ excludes: [{ calendar: "holidays", only: [text] }] })],
  ["annotations", withMetadata({ annotations: { text } })],
  ["managedFields", withMetadata({ managedFields: [{ manager: "a", fieldsV1: nested }] })],
])("a job is large by its %s, also after a change of its status", (_, object) => {
  const kept = keptOfLockedCronJob(object, keptOfLockedCronJob(object));
  expect(largeSizeOf(kept) / text.length).toBeCloseTo(1, 1);
});

it("a reference is as large as its CronJob", () => {
  const object = keptOfCronJob(aLockedCronJob({ jobTemplate }) as never);
  expect(largeSizeOf({ ...plain, provider: { object } as never }) / text.length).toBeCloseTo(1, 1);
});

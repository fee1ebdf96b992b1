import { expect, it } from "vitest";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import * as NAMES from "../../src/api/names.ts";
import {
  keptOfEvent,
  keptOfJob,
  keptOfListedPod,
  keptOfLockedCronJob,
  keptOfPod,
  readLockedCronJob,
} from "../../src/controller/caches/kept.ts";
import { keptOfCronJob } from "../../src/controller/takeover/kept.ts";
import { specHash, withTemplate } from "../../src/controller/caches/templates.ts";
import { hash32 } from "../../src/base/hash.ts";
import { queuedTriggers } from "../../src/domain/requests/annotations.ts";
import { GROUP, NAME_LABEL, RUN_ID_ANNOTATION, TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import type { Job } from "../../src/api/types.ts";
import { viewOf } from "../../src/domain/job/job.ts";
import { aLockedCronJob } from "../../tools/samples/objects.ts";

/** What a user may write into metadata. */
const ballast = {
  labels: { team: "x".repeat(1_000), [NAME_LABEL]: "report" },
  annotations: { "kubectl.kubernetes.io/last-applied-configuration": "x".repeat(1_000) },
  finalizers: Array.from({ length: 100 }, (_, i) => `example.com/${i}`),
};

it("a LockedCronJob keeps its template, and parses it only for a launch", () => {
  const object = aLockedCronJob({ schedule: "@daily" }, ballast);
  object.metadata.annotations![TRIGGER_ANNOTATION] = "now";
  const { metadata, spec } = keptOfLockedCronJob(object);
  expect(spec.jobTemplate).toEqual(object.spec.jobTemplate);
  expect(metadata.annotations).toEqual({ [TRIGGER_ANNOTATION]: "now" });
  expect({ ...spec }).not.toHaveProperty("jobTemplate");
});

it("a LockedCronJob keeps its spec until its generation changes", () => {
  const edited = (generation: number, schedule: string) =>
    aLockedCronJob({ schedule }, { generation });
  const known = keptOfLockedCronJob(edited(1, "@daily"));
  expect(keptOfLockedCronJob(edited(1, "@daily"), known).spec).toBe(known.spec);
  expect(keptOfLockedCronJob(edited(2, "@hourly"), known).spec.schedule).toBe("@hourly");
});

it("a template that would need too much memory is refused with its size and the way out", () => {
  const tolerations = Array.from({ length: 100_000 }, () => ({}));
  const template = { spec: { template: { spec: { containers: [], tolerations } } } };
  const { spec } = keptOfLockedCronJob(aLockedCronJob({ jobTemplate: template }));
  expect(() => spec.jobTemplate).toThrow(/jobTemplate has 300\d+ characters.*262144.*ConfigMap/);
});

it("a pod keeps only its name and whose it is", () => {
  const { metadata } = aLockedCronJob({}, ballast);
  const owner = { apiVersion: "v1", kind: "Job", uid: "1", controller: true };
  const ownerReferences = [{ ...owner, name: "x".repeat(1_000) }];
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { ...metadata, ownerReferences } };
  expect(JSON.stringify(keptOfPod(pod)).length).toBeLessThan(300);
});

it("a Job keeps what its run needs, and nothing that only its user needs", () => {
  const { metadata } = aLockedCronJob({}, ballast);
  const job: Job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      ...metadata,
      annotations: { ...metadata.annotations, [RUN_ID_ANNOTATION]: "run-1" },
      finalizers: [...ballast.finalizers, `${GROUP}/launch`],
    },
    status: { startTime: "2026-01-01T12:00:00Z", conditions: [] },
  };
  const kept = keptOfJob(job);
  expect(viewOf(kept)).toEqual(viewOf(job));
  expect(JSON.stringify(kept).length).toBeLessThan(1_000);
});

const templateWith = (value: string) => ({
  spec: { template: { spec: { containers: [{ name: "main", image: value }] } } },
});
const LARGE = templateWith("x".repeat(100_000));

it("a large template is read when a Job is built, and only from the same object", async () => {
  const object = aLockedCronJob({ jobTemplate: LARGE });
  const kept = keptOfLockedCronJob(object);
  const answering = (live: object) => ({ get: () => Promise.resolve(live as never) });
  expect(() => kept.spec.jobTemplate).toThrow(/withTemplate/);
  expect((await withTemplate(answering(object), kept)).spec.jobTemplate).toEqual(LARGE);
  const namesake = { ...object, metadata: { ...object.metadata, uid: "other" } };
  await expect(withTemplate(answering(namesake), kept)).rejects.toMatchObject({
    outcome: "rejected",
  });
});

it("a large template keeps the hash that clusters of earlier releases report for its spec", () => {
  const object = aLockedCronJob({ jobTemplate: LARGE });
  const { jobTemplate, ...rest } = object.spec;
  const released = hash32(`${JSON.stringify(rest)} ${JSON.stringify(jobTemplate)}`);
  expect(specHash(keptOfLockedCronJob(object).spec)).toBe(released);
});

it("a spec has the same hash with and without the defaults that release 0.4.0 has stored", () => {
  const object = aLockedCronJob();
  const hashOf = (spec: object): number => specHash(keptOfLockedCronJob({ ...object, spec }).spec);
  const stored = {
    concurrencyPolicy: "Forbid",
    failedJobsHistoryLimit: 1,
    schedule: "@daily",
    successfulJobsHistoryLimit: 3,
    suspend: false,
  };
  expect(hashOf({ schedule: "@daily", suspend: false })).toBe(hashOf(stored));
});

it("of many long triggers the first ones are kept, in their order, and a live read has all", () => {
  const ids = Array.from({ length: 100 }, (_, i) => String(100 + i));
  const annotations = Object.fromEntries(
    ids
      .toReversed()
      .map((id) => [
        `${TRIGGER_ANNOTATION}.${id}`,
        JSON.stringify({ id, args: ["x".repeat(1_900)] }),
      ]),
  );
  const kept = queuedTriggers(keptOfLockedCronJob(aLockedCronJob({}, { annotations })));
  expect(kept.map(({ trigger }) => trigger.ok && trigger.value.id)).toEqual(ids.slice(0, 16));
  expect(queuedTriggers(readLockedCronJob(aLockedCronJob({}, { annotations })))).toHaveLength(100);
});

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as () => void;

/** All that the API server accepts, and more: it limits the annotations of one object to 256 KiB. */
function largest(): Record<string, never> {
  const text = "x".repeat(250_000);
  const names = Object.values(NAMES).filter((name) => String(name).startsWith(`${GROUP}/`));
  const annotations = Object.fromEntries([
    ...names.map((name) => [name, text.slice(0, 20_000)]),
    ...Array.from({ length: 500 }, (_, i) => [`${GROUP}/a${i}`, text.slice(0, 500)]),
    ...Array.from({ length: 100 }, (_, i) => [`${TRIGGER_ANNOTATION}.${i}`, text.slice(0, 2_500)]),
  ]);
  const metadata = {
    ...aLockedCronJob().metadata,
    annotations,
    finalizers: Array.from({ length: 20_000 }, () => "orphan"),
    ownerReferences: [{ apiVersion: "v1", kind: text, name: "a", uid: text, controller: true }],
  };
  const spec = {
    schedule: text,
    jobTemplate: templateWith(text),
    containers: [{ name: "a", image: text }],
  };
  const status = { message: text, containerStatuses: [{ name: "a", image: text }] };
  return { metadata, spec, status, involvedObject: { name: "a" }, message: text } as never;
}

it.each<[string, (object: never) => unknown]>([
  [
    "LockedCronJob",
    ({ metadata, spec: { jobTemplate } }) =>
      keptOfLockedCronJob({ metadata, spec: { jobTemplate } } as never),
  ],
  [
    "CronJob",
    ({ metadata, spec: { schedule, jobTemplate } }) =>
      keptOfCronJob({ metadata, spec: { schedule, jobTemplate } } as never),
  ],
  ["Job", keptOfJob],
  ["pod", keptOfListedPod],
  ["event", keptOfEvent],
])("the largest %s needs less than 200 kB of the heap", (_, keep) => {
  const text = JSON.stringify(largest());
  collect();
  const before = process.memoryUsage().heapUsed;
  const kept = Array.from({ length: 30 }, () => keep(JSON.parse(text) as never));
  collect();
  expect((process.memoryUsage().heapUsed - before) / kept.length).toBeLessThan(200_000);
});

/** `lockedcron lint` beside the API server, which gets the LockedCronJob and then a Job of its template. */
import { expect, test } from "vitest";
import { resourceType } from "../../src/kube/index.ts";
import { call } from "../../tools/lab/call.ts";
import { CHANGES, errorsOf } from "../cli/job-mistakes.ts";
import { lockedCronJobs, refusals, type Manifest } from "../../tools/lab/fixture.ts";
import { useCrd } from "./suite.ts";

const client = useCrd();
const jobs = resourceType<Manifest>("batch/v1", "Job", "jobs");
const HOW = { dryRun: true, fieldValidation: "Strict" } as const;

// The API server says only that such a namespace does not exist.
const changes = CHANGES.filter(({ object }) => object.metadata.namespace === "default");

test.each(changes)("lint fails exactly if the API server refuses: $what", async ({ object }) => {
  const { metadata, spec } = (object as Manifest).spec.jobTemplate;
  const job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { ...metadata, name: "report", namespace: "default" },
    spec,
  };
  const refused = [
    ...(await refusals(client().create(lockedCronJobs, object, HOW))),
    ...(await refusals(client().create(jobs, job, HOW))),
  ];
  const errors = await errorsOf(object);
  expect({ errors, refused }).toSatisfy(() => errors.length > 0 === refused.length > 0);
});

const TEMPLATE = (changes[0]!.object as Manifest).spec.jobTemplate;

test.each([
  [{}, undefined],
  [
    { concurrencyPolicy: "Queue", queueLimit: 5, suspend: true, lock: { mutexes: ["a"] } },
    undefined,
  ],
  [{ concurrencyPolicy: "Forbid", successfulJobsHistoryLimit: 3 }, undefined],
  [{ cronJobRef: undefined, schedule: "@daily" }, "spec.jobTemplate"],
  [{ cronJobRef: {} }, "spec.cronJobRef.name"],
  [{ cronJobRef: { name: "team/report" } }, "spec.cronJobRef.name"],
  [{ jobTemplate: TEMPLATE }, "spec.jobTemplate"],
  [{ schedule: "@daily" }, "spec.schedule"],
  [{ schedules: [{ schedule: "@daily" }] }, "spec.schedules"],
  [{ timeZone: "Etc/UTC" }, "spec.timeZone"],
  [{ startingDeadlineSeconds: 10 }, "spec.startingDeadlineSeconds"],
  [{ concurrencyPolicy: "Allow" }, "spec.concurrencyPolicy"],
  [{ concurrencyPolicy: "Replace" }, "spec.concurrencyPolicy"],
  [{ successfulJobsHistoryLimit: 0 }, "spec.successfulJobsHistoryLimit"],
  [{ failedJobsHistoryLimit: 5 }, "spec.failedJobsHistoryLimit"],
])("both refuse the same field of a reference: %j", async (more, field) => {
  const spec = { cronJobRef: { name: "report" }, ...more };
  const metadata = { name: "report", namespace: "default" };
  const object = { apiVersion: "lockedcron.io/v1alpha1", kind: "LockedCronJob", metadata, spec };
  const answer = client().create(lockedCronJobs, object, HOW);
  for (const said of [await answer.then(() => "", String), (await errorsOf(object)).join()]) {
    expect(said).toMatch(field === undefined ? /^$/ : `${field}: `);
  }
});

test("lint and the API server accept Forbid in a reference", async () => {
  const spec = { cronJobRef: { name: "report" }, concurrencyPolicy: "Forbid" };
  const metadata = { name: "report", namespace: "default" };
  const object = { apiVersion: "lockedcron.io/v1alpha1", kind: "LockedCronJob", metadata, spec };
  const lint = async (one: object) => (await call(["lint", "-"], JSON.stringify(one))).out;
  expect(await lint(object)).not.toContain("warning:");
  expect(await lint(await client().create(lockedCronJobs, object, HOW))).not.toContain("warning:");
});

/** `lockedcron lint` beside the API server, which gets the LockedCronJob and then a Job of its template. */
import { expect, test } from "vitest";
import { resourceType } from "../../src/kube/index.ts";
import { CHANGES, errorsOf } from "../cli/job-mistakes.ts";
import { lockedCronJobs, refusals, type Manifest } from "./fixture.ts";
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

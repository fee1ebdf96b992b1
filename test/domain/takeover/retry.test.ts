import { describe, expect, it } from "vitest";
import type { CronJob } from "../../../src/api/cron-job.ts";
import type { JobTemplate, LockedCronJob } from "../../../src/api/types.ts";
import { keptOfLockedCronJob } from "../../../src/controller/caches/kept.ts";
import { keptOfCronJob } from "../../../src/controller/takeover/kept.ts";
import { decideLabel } from "../../../src/domain/takeover/label.ts";
import { hasSeveralPods, retryOfMove } from "../../../src/domain/takeover/retry.ts";

const RETRY = { limit: 6, delaySeconds: 10 };

function templateOf(job: object, variables: string[] = [], restartPolicy = "Never"): JobTemplate {
  const containers = [{ name: "main", args: variables.map((name) => `$(LOCKEDCRON_${name})`) }];
  return { spec: { ...job, template: { spec: { restartPolicy, containers } } } };
}

it.each([
  ["has no word on retries", templateOf({}), RETRY],
  ["has backoffLimit: null", templateOf({ backoffLimit: null }), RETRY],
  ["names only its run", templateOf({}, ["RUN_ID", "SCHEDULED_TIME"]), RETRY],
  ["begins at its last success", templateOf({}, ["PREVIOUS_TIME", "LAST_SUCCESS_TIME"]), RETRY],
  ["has backoffLimit: 0", templateOf({ backoffLimit: 0 }), undefined],
  ["has backoffLimit: 6", templateOf({ backoffLimit: 6 }), undefined],
  ["has a limit per index", templateOf({ backoffLimitPerIndex: 1 }), undefined],
  ["has a podFailurePolicy", templateOf({ podFailurePolicy: { rules: [] } }), undefined],
  ["has OnFailure", templateOf({}, [], "OnFailure"), undefined],
  ["names its date", templateOf({}, ["SCHEDULED_DATE"]), undefined],
  ["names its period", templateOf({}, ["PREVIOUS_TIME"]), undefined],
])("a CronJob that %s gets its retry, or none", (_, jobTemplate, retry) => {
  expect(retryOfMove({ jobTemplate })).toEqual(retry);
});

it.each([
  [{}, false],
  [{ completions: 1, parallelism: 3 }, false],
  [{ completions: 2 }, true],
  [{ parallelism: 2 }, true],
])("a Job with %j has several pods: %s", (job, isSo) => {
  expect(hasSeveralPods({ jobTemplate: templateOf(job) })).toBe(isSo);
});

describe("the retry of a reference that the label has made", () => {
  const ONCE = templateOf({ backoffLimit: 0 });

  /** Both objects are as a replica keeps them. @param writers the managers of spec.retry */
  function stepOf(jobTemplate: JobTemplate, retry: object, writers: string[]): string | undefined {
    const fieldsV1 = { "f:spec": { "f:retry": { "f:limit": {} } } };
    const reference = {
      metadata: {
        name: "report",
        uid: "r",
        ownerReferences: [
          { apiVersion: "batch/v1", kind: "CronJob", name: "report", uid: "c", controller: true },
        ],
        managedFields: writers.map((manager) => ({ manager, operation: "Update", fieldsV1 })),
      },
      spec: { cronJobRef: { name: "report" }, retry },
    } as unknown as LockedCronJob;
    const cronJob = { metadata: { uid: "c" }, spec: { schedule: "@daily", jobTemplate } };
    return decideLabel({
      cronJob: keptOfCronJob(cronJob as CronJob),
      users: [keptOfLockedCronJob(reference)],
      isNamespaceLabelled: true,
      now: 0,
    })?.do;
  }

  it.each([
    ["backoffLimit: 0", ONCE],
    ["OnFailure", templateOf({}, [], "OnFailure")],
    ["its date", templateOf({}, ["SCHEDULED_DATE"])],
    ["its date among much text", templateOf({}, ["SCHEDULED_DATE", "x".repeat(20_000)])],
  ])("goes when the CronJob gets %s", (_, jobTemplate) => {
    expect(stepOf(jobTemplate, RETRY, ["lockedcron"])).toBe("removeRetry");
  });

  it.each([
    ["the CronJob still needs it", templateOf({}), RETRY, ["lockedcron"]],
    ["a person has written the same values", ONCE, RETRY, ["kubectl-patch"]],
    ["a person has applied it too", ONCE, RETRY, ["lockedcron", "kubectl"]],
    ["it has no manager", ONCE, RETRY, []],
    ["a person has removed its delay", ONCE, { limit: 6 }, ["lockedcron"]],
    ["a person has bounded its delay", ONCE, { ...RETRY, maxDelaySeconds: 60 }, ["lockedcron"]],
  ])("stays if %s", (_, jobTemplate, retry, writers) => {
    expect(stepOf(jobTemplate, retry, writers)).toBeUndefined();
  });
});

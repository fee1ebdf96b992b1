import { expect, it } from "vitest";
import { keptOfJob } from "../../../src/controller/caches/kept.ts";
import { viewOf } from "../../../src/domain/job/job.ts";
import { reportOf, type PodReport } from "../../../src/domain/job/pod-report.ts";
import { podFailuresOf } from "../../../src/domain/job/pod-failures.ts";
import { aJob } from "../../../tools/samples/objects.ts";

/** Its sidecar and its injected proxy have restarted too. */
function podOf(phase: string, restartCount = 0): PodReport {
  const env = [{ name: "LOCKEDCRON_RUN_ID" }];
  return reportOf({
    metadata: {},
    spec: {
      initContainers: [{ name: "sidecar", env }],
      containers: [{ name: "main", env }, { name: "proxy" }],
    },
    status: {
      phase,
      initContainerStatuses: [{ name: "sidecar", restartCount: 10 }],
      containerStatuses: [
        { name: "main", restartCount },
        { name: "proxy", restartCount: 100 },
      ],
    },
  } as never);
}

const NEVER = { template: { spec: { restartPolicy: "Never" } } };
const ON_FAILURE = { template: { spec: { restartPolicy: "OnFailure" } } };
const OWN_POLICY = { template: { spec: { containers: [{ restartPolicy: "OnFailure" }] } } };
const IGNORING = { ...NEVER, podFailurePolicy: { rules: [{ action: "Ignore" }] } };
const SUCCEEDED = podOf("Succeeded");

it.each([
  ["no failed pod", 0, NEVER, 0, []],
  ["two failed pods that are gone", 2, NEVER, 2, []],
  ["a failed pod that is still there", 1, NEVER, 1, [podOf("Failed"), SUCCEEDED]],
  ["restarts of helper containers only", 0, ON_FAILURE, 0, [SUCCEEDED]],
  ["a failed pod and two restarts", 3, ON_FAILURE, 1, [podOf("Succeeded", 2)]],
  ["OnFailure and a pod that is gone", undefined, ON_FAILURE, 0, []],
  ["OnFailure and a pod last seen running", undefined, ON_FAILURE, 0, [podOf("Running")]],
  ["a container's own policy and a pod that is gone", undefined, OWN_POLICY, 0, []],
  ["an ignored pod", 1, IGNORING, 0, [podOf("Failed"), SUCCEEDED]],
  ["a rule that may have ignored a pod", undefined, IGNORING, 0, [SUCCEEDED]],
])("a complete Job with %s has %s pod failures", (_, failures, spec, failed, pods) => {
  const conditions = [{ type: "Complete", status: "True" }];
  const job = { ...aJob(), spec, status: { conditions, succeeded: 1, failed } };
  expect(podFailuresOf(viewOf(job), pods)).toBe(failures);
  expect(podFailuresOf(viewOf(keptOfJob(job)), pods)).toBe(failures);
});

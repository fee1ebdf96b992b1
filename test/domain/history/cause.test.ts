import { expect, it } from "vitest";
import { causeOf } from "../../../src/domain/history/cause.ts";

const LIMIT = "BackoffLimitExceeded";

it.each([
  [LIMIT, 3, "Error", "exit code 3"],
  [LIMIT, 137, "OOMKilled", "exit code 137, OOMKilled"],
  [LIMIT, undefined, undefined, "its pod failed"],
  ["PodFailurePolicy", 3, "Error", "PodFailurePolicy, exit code 3"],
  [LIMIT, 143, "EvictionByEvictionAPI", "its pod was evicted, as in a node drain"],
  [LIMIT, 143, "PreemptionByScheduler", "its pod was preempted by a pod with a higher priority"],
  [LIMIT, 137, "ContainerStatusUnknown", "the kubelet did not find its container"],
  ["NeverStarted", 137, "ContainerStatusUnknown", "its pod did not start"],
  ["AtMostExceeded", 143, "Error", "it ran longer than lock.atMostSeconds"],
  [LIMIT, 137, "MayHaveFinished", "its work may be done, so it is in doubt"],
  ["MayHaveFinished", undefined, "MayHaveFinished", "its work may be done, so it is in doubt"],
])("the cause of %s with %s and %s is: %s", (reason, exitCode, exitReason, cause) => {
  expect(
    causeOf({ reason, ...(exitCode && { exitCode }), ...(exitReason && { exitReason }) }),
  ).toBe(cause);
});

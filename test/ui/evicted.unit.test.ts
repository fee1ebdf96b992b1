/** From a pod's last status to the sentence of the page. test/run-locks/evictions.ts has real evictions. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import type { DetailedPod } from "../../src/api/pod.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import { present } from "../../src/base/present.ts";
import { firstExitOf } from "../../src/controller/jobs/pods.ts";
import { blocksOf } from "../../src/domain/job/pods.ts";
import { sentenceOf } from "../../src/ui/why/explain.ts";
import { aLockedCronJob, at, MINUTE, NOON } from "../../tools/samples/objects.ts";

const BY_API = "EvictionByEvictionAPI";
const FAILED = {
  tick: NOON,
  state: "Failed",
  reason: "BackoffLimitExceeded",
  replica: "a",
} as const;

function explained(reason: string, end: object = {}, object = aLockedCronJob()): string {
  const terminated = { exitCode: 143, reason: "Error", finishedAt: at(NOON), ...end };
  const pod = {
    metadata: { name: "p", deletionTimestamp: at(NOON) },
    status: {
      conditions: [
        { type: "DisruptionTarget", status: "True", reason, lastTransitionTime: at(NOON) },
      ],
      containerStatuses: [{ name: "main", state: { terminated } }],
    },
  } as unknown as DetailedPod;
  const { exitCode, exitReason } = firstExitOf(pod)!.exit;
  return sentenceOf({
    object,
    run: { ...FAILED, ...present({ exitCode, exitReason }) },
    now: NOON,
  });
}

it("an evicted run names the annotations of both autoscalers", () => {
  expect(explained(BY_API)).toMatch(
    /was evicted.*safe-to-evict: "false" and .*do-not-disrupt: "true"\.$/,
  );
});

it.each<[string, string, object]>([
  ["node pressure or a shutdown", "TerminationByKubelet", {}],
  ["a preemption", "PreemptionByScheduler", {}],
  ["a lost node", "DeletionByPodGC", {}],
  ["a taint", "DeletionByTaintManager", {}],
  ["a failure before the drain", BY_API, { finishedAt: at(NOON - MINUTE) }],
  ["a lack of memory during the drain", BY_API, { reason: "OOMKilled" }],
])("they are not advised after %s", (_, reason, end) => {
  expect(explained(reason, end)).not.toContain("autoscaler");
});

it.each(["month-end/billing", "fencing/postgres"])(
  "each job of the example %s has them",
  (name) => {
    const text = readFileSync(new URL(`../../examples/${name}.yaml`, import.meta.url), "utf8");
    for (const document of parseAllDocuments(text)) {
      expect(explained(BY_API, {}, document.toJS() as LockedCronJob)).not.toContain("annotate");
    }
  },
);

it("a time limit stays the cause of a run that has outlived an eviction", () => {
  const run = { ...FAILED, reason: "DeadlineExceeded", exitCode: 143, exitReason: BY_API };
  expect(sentenceOf({ object: aLockedCronJob(), run, now: NOON })).toContain(
    "activeDeadlineSeconds",
  );
});

it("a Job whose evicted pod is gone does not count as unable to start", () => {
  const warning = { metadata: {}, involvedObject: { name: "j" }, reason: FAILED.reason };
  expect(blocksOf({ pods: [], warnings: [warning] }).size).toBe(0);
});

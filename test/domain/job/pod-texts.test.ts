/** What people read of pods that end, and of runs without a log. */
import { describe, expect, it } from "vitest";
import type { Job, Pod } from "../../../src/api/types.ts";
import {
  addLogs,
  crashOf,
  isKubeletError,
  workOf,
} from "../../../src/domain/history/failed-log.ts";
import { backlogText } from "../../../src/client/text/backlog.ts";
import { whyNotKept } from "../../../src/domain/history/container-log.ts";
import { JOB_LABEL, podTrouble, whyPodsAreGone } from "../../../src/domain/job/pods.ts";
import { aLockedCronJob } from "../../../tools/samples/objects.ts";

const runs = (name: string) => ({ name, state: { running: {} } });
const ended = (name: string, exitCode: number, finishedAt = "") => ({
  name,
  state: { terminated: { exitCode, finishedAt } },
});

function aPod(containers: { name: string }[], more: Record<string, object> = {}): Pod {
  return {
    metadata: { name: "p", labels: { [JOB_LABEL]: "j" }, ...more["metadata"] },
    spec: { containers, ...more["spec"] },
    status: { phase: "Running", containerStatuses: containers, ...more["status"] },
  } as unknown as Pod;
}

describe("the trouble of a pod", () => {
  const target = (reason: string) => [{ type: "DisruptionTarget", status: "True", reason }];
  const metadata = { deletionTimestamp: "2026-01-01T00:00:00Z" };
  const chosen = { annotations: { "kubectl.kubernetes.io/default-container": "b" } };
  const advice = "has ended. Move a sidecar to initContainers, with restartPolicy: Always";

  it.each<[string | undefined, Pod]>([
    [
      "pod p was preempted by a pod with a higher priority. It is terminating",
      aPod([], { metadata, status: { conditions: target("PreemptionByScheduler") } }),
    ],
    [undefined, aPod([runs("a")], { status: { conditions: target("EvictionByEvictionAPI") } })],
    [
      "pod p was evicted: No memory",
      aPod([ended("a", 137)], {
        status: { phase: "Failed", reason: "Evicted", message: "No memory. " },
      }),
    ],
    [
      "OutOfcpu: no room",
      aPod([], { status: { phase: "Failed", reason: "OutOfcpu", message: "no room" } }),
    ],
    [
      `containers a, c keep the run active after b ${advice}`,
      aPod([runs("a"), ended("b", 0), runs("c")], { metadata: chosen }),
    ],
    [
      `container a ended with exit code 1; container b keeps the run active after a ${advice}`,
      aPod([ended("a", 1), runs("b")]),
    ],
    [
      "container a ended with exit code 1",
      aPod([ended("a", 1), runs("b")], { spec: { restartPolicy: "OnFailure" } }),
    ],
    [undefined, aPod([runs("a"), ended("b", 0)])],
  ])("is %s", (text, pod) => {
    expect(podTrouble({ pods: [pod], warnings: [] }, "j", 0)).toBe(text);
  });
});

it.each([
  ["Never", "BackoffLimitExceeded", true],
  ["OnFailure", "BackoffLimitExceeded", false],
  ["Never", "DeadlineExceeded", false],
])("with %s and %s, an eviction may have taken the pods: %s", (restartPolicy, reason, may) => {
  const status = { conditions: [{ type: "Failed", status: "True", reason }] };
  const job = { spec: { template: { spec: { restartPolicy } } }, status } as unknown as Job;
  expect(whyPodsAreGone(job).includes("eviction")).toBe(may);
});

describe("the log that is kept", () => {
  it("is that of the first failure, not of a sidecar that fails after it", () => {
    const status = { initContainerStatuses: [ended("proxy", 143, "1")] };
    const pod = aPod([ended("a", 1, "1"), ended("b", 1, "2")], { status });
    expect(crashOf(pod)?.container).toBe("a");
  });

  it("is that from before the restart", () => {
    const restarted = { ...runs("a"), restartCount: 1, lastState: ended("a", 3).state };
    expect(crashOf(aPod([restarted]))).toMatchObject({ container: "a", isPrevious: true });
  });

  it("is that of the main container, also when only a proxy still runs", () => {
    expect(workOf(aPod([runs("proxy"), ended("a", 0)]))?.container).toBe("a");
    expect(workOf(aPod([ended("a", 1)]))).toBeUndefined();
  });

  it("is no error of the kubelet", () => {
    const error = "unable to retrieve container logs for containerd://1\n";
    expect([error, `${error}more\n`].map(isKubeletError)).toEqual([true, false]);
  });

  it("is not pushed out by runs that have none", () => {
    const log = (job: string, container: string) => ({ job, container, text: "" });
    const kept = addLogs([log("1", "main"), log("2", "")], [log("3", "")], 1);
    expect(kept.map(({ job }) => job)).toEqual(["1", "3"]);
  });
});

it("names keepFailedLogs only while nothing shows that it is set, and a history limit only without the Job", () => {
  const run = { job: "old", outcome: "Failed" };
  const logs = [{ job: "new", container: "main", text: "" }];
  expect(whyNotKept({ ...run, logs: [] }).join()).toMatch(/HistoryLimit.*keepFailedLogs/);
  expect(whyNotKept({ ...run, logs, hasJob: true })).toEqual([
    expect.stringMatching(/^The operator keeps the last lines of the newest/),
  ]);
});

it.each([
  ["BackoffLimitExceeded", { template: { spec: { restartPolicy: "OnFailure" } } }, ["Never"]],
  ["BackoffLimitExceeded", {}, ["HistoryLimit"]],
  ["BackoffLimitExceeded", { ttlSecondsAfterFinished: 0 }, ["HistoryLimit", "ttlSeconds"]],
  ["BackoffLimitExceeded", undefined, ["HistoryLimit", "Never"]],
  ["NeverStarted", {}, []],
  ["DeadlineExceeded", { template: { spec: { restartPolicy: "OnFailure" } } }, []],
])("after %s with %j, the advice for a lost log names %j", (reason, spec, settings) => {
  const text = whyNotKept({ job: "j", outcome: "Failed", reason, spec, logs: [] }).join();
  expect(text.match(/HistoryLimit|ttlSeconds|Never|keepFailedLogs/g)).toEqual([
    ...settings,
    "keepFailedLogs",
  ]);
});

it.each([
  ["Forbid", 1, " The 2 runs before it will not start: only the newest one waits."],
  ["Queue", 3, ""],
] as const)("of three runs that are due with %s, %i wait", (concurrencyPolicy, waiting, others) => {
  expect(backlogText(aLockedCronJob({ concurrencyPolicy }).spec, 3)).toEqual({ waiting, others });
});

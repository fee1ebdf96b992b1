/** The states of pods that test/run-locks/pod-ends.ts does not have. */
import { expect, it } from "vitest";
import { reportOf, workOfRun } from "../../../src/domain/job/pod-end.ts";

const exited = (exitCode: number, reason = "Error") => ({ terminated: { exitCode, reason } });
const LOST = exited(137, "ContainerStatusUnknown");

function podOf(containers: Record<string, object>, more: Record<string, unknown> = {}) {
  const { uid = "a", manager = "kubelet", restartPolicy = "Never", ...status } = more;
  return reportOf({
    metadata: { uid, managedFields: [{ manager, fieldsV1: { "f:status": { "f:phase": {} } } }] },
    spec: {
      nodeName: "node",
      restartPolicy,
      containers: Object.keys(containers).map((name) => ({
        name,
        env: name === "injected" ? [] : [{ name: "LOCKEDCRON_RUN_ID" }],
      })),
    },
    status: {
      phase: "Failed",
      containerStatuses: Object.entries(containers).map(([name, one]) => ({ name, ...one })),
      ...status,
    },
  } as never);
}

const jobOf = (failed: number, rules: object[] = [], annotations = {}) =>
  ({
    metadata: { annotations },
    spec: { podFailurePolicy: { rules } },
    status: { failed },
  }) as never;
const FAILED = { main: { state: exited(1) } };
const WAITING = { main: { state: { waiting: {} } } };
const manager = "kube-controller-manager";

it.each([
  [
    "one of two containers has exited with 0",
    podOf({ ...FAILED, bill: { state: exited(0) } }),
    "Finished",
  ],
  [
    "an injected proxy has exited with 0",
    podOf({ ...FAILED, injected: { state: exited(0) } }),
    "Unfinished",
  ],
  ["the kubelet has refused the pod", podOf({ main: {} }, { reason: "OutOfcpu" }), "Unfinished"],
  [
    "the kubelet has lost the container",
    podOf({ main: { state: LOST, containerID: "c" } }),
    "Unknown",
  ],
  [
    "the kubelet has evicted the pod and lost the container",
    podOf({ main: { state: LOST, lastState: LOST } }, { reason: "Evicted" }),
    "Unknown",
  ],
  ["the node was lost before it reported the start", podOf(WAITING, { manager }), "Unknown"],
  [
    "the node was lost before a restart",
    podOf(FAILED, { manager, restartPolicy: "OnFailure" }),
    "Unknown",
  ],
  ["the node was lost after the failure", podOf(FAILED, { manager }), "Unfinished"],
  [
    "a built-in kubelet has failed the pod",
    podOf(WAITING, { manager: "k3s", conditions: [{ reason: "PodFailed" }] }),
    "Unfinished",
  ],
  ["the pod was last seen without a node", reportOf({ metadata: { uid: "a" } } as never), "Unseen"],
])("%s", (_, pod, work) => expect(workOfRun(jobOf(1), [pod])).toBe(work));

it("each failed pod needs an end, from this replica or from the Job", () => {
  const running = podOf({ main: { state: { running: {} } } }, { uid: "b", phase: "Running" });
  const stored = (end: string) => jobOf(2, [], { "lockedcron.io/pod.b": end });
  expect(workOfRun(jobOf(2), [podOf(FAILED)])).toBe("Unseen");
  expect(workOfRun(jobOf(1), [podOf(FAILED), running])).toBe("Unseen");
  expect(workOfRun(stored("Unfinished"), [podOf(FAILED), running])).toBe("Unfinished");
  expect(workOfRun(stored("Finished"), [podOf(FAILED)])).toBe("Finished");
  expect(workOfRun(stored("Newer"), [podOf(FAILED)])).toBe("Unknown");
  expect([0, 1].map((least) => workOfRun(undefined, [], least))).toEqual(["Unfinished", "Unseen"]);
});

it.each([
  [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] }, "Unseen"],
  [{ action: "Ignore", onExitCodes: { operator: "NotIn", values: [42] } }, "Unseen"],
  [{ action: "FailIndex", onExitCodes: { operator: "In", values: [1] } }, "Fatal"],
  [
    { action: "FailIndex", onExitCodes: { containerName: "other", operator: "In", values: [1] } },
    "Unfinished",
  ],
])("with the rule %j, the work is %s", (rule, work) => {
  const pod = podOf(FAILED, { conditions: [{ type: "DisruptionTarget", status: "True" }] });
  expect(workOfRun(jobOf(1, [rule]), [pod])).toBe(work);
});

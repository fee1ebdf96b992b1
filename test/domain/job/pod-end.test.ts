/** The states of pods that test/run-locks/pod-ends.ts does not have. */
import { expect, it } from "vitest";
import { doubtOfSuccess, workOfRun } from "../../../src/domain/job/pod-end.ts";
import { reportOf, withOtherVersion } from "../../../src/domain/job/pod-report.ts";

const exited = (exitCode: number, reason = "Error") => ({ terminated: { exitCode, reason } });
const LOST = exited(137, "ContainerStatusUnknown");

function podOf(containers: Record<string, object>, more: Record<string, unknown> = {}) {
  const {
    uid = "a",
    manager = "kubelet",
    restartPolicy = "Never",
    deletionTimestamp,
    deletionGracePeriodSeconds,
    ...status
  } = more;
  return reportOf({
    metadata: {
      uid,
      deletionTimestamp,
      deletionGracePeriodSeconds,
      managedFields: [
        { manager, time: "2026-01-01T12:00:00Z", fieldsV1: { "f:status": { "f:phase": {} } } },
      ],
    },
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
const disrupted = (reason: string) => ({
  conditions: [{ type: "DisruptionTarget", status: "True", reason }],
});
const manager = "kube-controller-manager";
const refusedSince = (time: string) =>
  podOf(
    { main: {} },
    { reason: "OutOfcpu", startTime: `2026-01-01T${time}Z`, containerStatuses: [] },
  );
const exitedWith255 = (runtime: string, reason: string) =>
  podOf({ main: { state: exited(255, reason), containerID: `${runtime}://c` } });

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
  ["the kubelet has refused the pod", podOf({ main: {} }, { reason: "OutOfcpu" }), "Unknown"],
  ["the refusal is the kubelet's first status", refusedSince("11:59:59"), "Unstarted"],
  ["a rebooted kubelet has refused the pod", refusedSince("11:59:30"), "Unknown"],
  [
    "a restarted kubelet has refused a pod that it had just accepted",
    withOtherVersion(refusedSince("11:59:59"), podOf(WAITING, { phase: "Pending" })),
    "Unknown",
  ],
  [
    "an init container has run",
    podOf(WAITING, {
      initContainerStatuses: [{ name: "dump", containerID: "c", state: exited(0) }],
    }),
    "Unfinished",
  ],
  ["containerd has seen the exit code 255", exitedWith255("containerd", "Error"), "Unfinished"],
  ["containerd has made 255 up", exitedWith255("containerd", "Unknown"), "Unknown"],
  ["CRI-O reports 255", exitedWith255("cri-o", "Error"), "Unknown"],
  [
    "the kubelet has refused the pod, and then ended it",
    podOf({ main: { state: LOST } }, { reason: "NodeAffinity" }),
    "Unknown",
  ],
  [
    "the kubelet has evicted the pod before its start",
    podOf({ main: { state: LOST } }, { reason: "Evicted", ...disrupted("TerminationByKubelet") }),
    "Unstarted",
  ],
  [
    "an unreachable node returns without the container",
    podOf({ main: { state: LOST } }, disrupted("DeletionByTaintManager")),
    "Unknown",
  ],
  [
    "the kubelet has lost a restarted container",
    podOf({ main: { state: LOST, lastState: exited(1) } }),
    "Unknown",
  ],
  [
    "the kubelet waits to create a lost container again",
    podOf({ main: { ...WAITING.main, lastState: exited(1) } }),
    "Unknown",
  ],
  [
    "a failed container waits for its restart",
    podOf({ main: { ...WAITING.main, lastState: exited(1), containerID: "c" } }),
    "Unfinished",
  ],
  [
    "a container has failed after a reboot had ended it",
    podOf({ main: { state: exited(1), lastState: exited(255, "Unknown") } }),
    "Unknown",
  ],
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
    "Unstarted",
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

it.each([
  [1, "Error", "Unfinished"],
  [254, "Error", "Unfinished"],
  [137, "OOMKilled", "Unfinished"],
  [128, "StartError", "Unfinished"],
  [159, "seccomp killed", "Unfinished"],
  [255, "Unknown", "Unknown"],
  [255, "Error", "Unknown"],
  [255, "OOMKilled", "Unknown"],
  [-1, "Error", "Unknown"],
  [137, "RestartingAllContainers", "Unknown"],
  [1, "OfAnotherRuntime", "Unknown"],
  [1, "", "Unknown"],
])("after exit code %i with the reason %j, the work is %s", (code, reason, work) => {
  expect(podOf({ main: { state: exited(code, reason) } }).work).toBe(work);
});

const succeeded = (more = {}) =>
  podOf(
    { main: { state: { terminated: { exitCode: 0, finishedAt: "2026-01-01T12:00:00Z" } } } },
    { phase: "Succeeded", ...more },
  );
const DRAINED = succeeded({ uid: "b", deletionTimestamp: "2026-01-01T12:00:01Z" });
const CHECKED = { "lockedcron.io/check-pods": "true" };
const complete = (count: number, metadata = {}, reason = "CompletionsReached") =>
  ({
    metadata: { annotations: CHECKED, ...metadata },
    status: { succeeded: count, conditions: [{ reason }] },
  }) as never;
const storing = (end: string) =>
  complete(1, { annotations: { ...CHECKED, "lockedcron.io/pod.b": end } });

it.each([
  ["its pod has finished", complete(1), [succeeded()], undefined],
  [
    "its pod was cleaned up later",
    complete(1),
    [succeeded({ deletionTimestamp: "2026-01-01T12:05:00Z" })],
    undefined,
  ],
  ["another pod has replaced a drained one", complete(1), [DRAINED, succeeded()], undefined],
  [
    "its successPolicy has stopped a pod",
    complete(2, {}, "SuccessPolicy"),
    [DRAINED, succeeded()],
    undefined,
  ],
  ["a replica saw the pod finish before its deletion", storing("Finished"), [DRAINED], undefined],
  ["it is deleted with its pods", complete(1, { deletionTimestamp: "now" }), [], undefined],
  ["it is gone", undefined, [], undefined],
  [
    "it has more pods than are kept",
    complete(9_000),
    Array.from({ length: 1_000 }, (_, uid) => succeeded({ uid })),
    undefined,
  ],
  ["one of two pods was drained", complete(2), [DRAINED, succeeded()], "Interrupted"],
  [
    "its node was shut down",
    complete(1),
    [succeeded(disrupted("TerminationByKubelet"))],
    "Interrupted",
  ],
  ["only the Job knows of the drain", storing("Interrupted"), [], "Interrupted"],
  [
    "the pod that it counts is gone",
    complete(1),
    [podOf({ ...FAILED, bill: { state: exited(0) } })],
    "Unseen",
  ],
])("the doubt about a complete Job when %s", (_, job, pods, doubt) => {
  expect(doubtOfSuccess(job, pods)).toBe(doubt);
});

const IGNORING = {
  podFailurePolicy: {
    rules: [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] }],
  },
};
const failedPod = (state: object, more = {}) => podOf({ main: { state } }, { uid: "b", ...more });
const RAN_ON = { running: {} };

it.each([
  ["has failed", {}, 1, [failedPod(exited(1))], undefined],
  ["was lost", {}, 1, [failedPod(RAN_ON, { manager })], "Repeated"],
  ["is gone unseen", {}, 1, [], "Repeated"],
  ["ran in another cluster", { managedBy: "multikueue" }, 1, [], "Repeated"],
  [
    "was lost and ignored",
    IGNORING,
    0,
    [failedPod(RAN_ON, disrupted("DeletionByPodGC"))],
    "Repeated",
  ],
  [
    "was drained and ignored",
    IGNORING,
    0,
    [failedPod(exited(143), disrupted("Eviction"))],
    undefined,
  ],
  [
    "was lost, with TerminatingOrFailed",
    { podReplacementPolicy: "TerminatingOrFailed" },
    1,
    [failedPod(RAN_ON)],
    undefined,
  ],
])("the doubt about a success after a pod that %s", (_, more, failed, pods, doubt) => {
  const spec = { podReplacementPolicy: "Failed", ...more };
  // Without the annotation, as for a template that writes podReplacementPolicy: Failed.
  const job = { metadata: {}, spec, status: { succeeded: 1, failed } } as never;
  expect(doubtOfSuccess(job, [...pods, succeeded()])).toBe(doubt);
});

const sandbox = (status: string, time: string) => ({
  conditions: [
    { type: "PodReadyToStartContainers", status, lastTransitionTime: `2026-01-01T${time}Z` },
  ],
});
const ranUntilNoon = (more: object) =>
  podOf(
    {
      main: {
        state: {
          terminated: {
            exitCode: 0,
            startedAt: "2026-01-01T11:00:00Z",
            finishedAt: "2026-01-01T12:00:00Z",
          },
        },
      },
    },
    { phase: "Succeeded", ...more },
  );
const runningWith = (more: object) =>
  podOf({ main: { state: RAN_ON } }, { phase: "Running", ...more });

it.each([
  ["after its program", "12:00:01", [sandbox("True", "11:00:00")], "Finished"],
  ["in the same second", "12:00:00", [sandbox("True", "11:00:00")], "Finished"],
  ["before its program", "11:59:58", [], "Interrupted"],
  ["while its program ran", "12:00:00", [sandbox("False", "12:00:00")], "Interrupted"],
  [
    "once, before a restart",
    "12:00:01",
    [sandbox("False", "11:00:00"), sandbox("True", "11:00:00")],
    "Finished",
  ],
])("a pod whose sandbox has ended %s, at %s", (_, time, earlier, work) => {
  const versions = [...earlier.map(runningWith), ranUntilNoon(sandbox("False", time))];
  expect(versions.reduce((older, newer) => withOtherVersion(newer, older)).work).toBe(work);
});

const evictedAt = (time: string) => ({
  conditions: [{ type: "DisruptionTarget", lastTransitionTime: `2026-01-01T${time}Z` }],
});

it.each([
  ["deleted after its end", "Unseen", {}],
  ["evicted after its end", "Unseen", evictedAt("12:00:20")],
  ["evicted in the second of its end", "Interrupted", evictedAt("12:00:00")],
  [
    "given a grace period, whatever the clocks say",
    "Interrupted",
    { deletionGracePeriodSeconds: 5 },
  ],
  ["stopped by its kubelet", "Interrupted", { reason: "Evicted" }],
])("by its last version alone, a pod that was %s is %s", (_, doubt, more) => {
  const deletion = { deletionTimestamp: "2026-01-01T12:00:20Z", deletionGracePeriodSeconds: 0 };
  expect(doubtOfSuccess(complete(1), [succeeded({ ...deletion, ...more })])).toBe(doubt);
});

it("a limit of ephemeral storage is a disk limit, and one of memory is not", () => {
  const limited = (name: string) =>
    reportOf({
      metadata: {},
      spec: { containers: [{ resources: { limits: { [name]: "1Gi" } } }] },
    } as never).hasDiskLimit;
  expect(["ephemeral-storage", "memory"].map(limited)).toEqual([true, false]);
});

it("the eviction of another pod leaves a success alone", () => {
  const after = (uid: string) => doubtOfSuccess(complete(1), [succeeded()], [uid]);
  expect(["a", "other"].map(after)).toEqual(["Interrupted", undefined]);
});

/** Whether the pods of a run fail to start. */
import { describe, expect, it } from "vitest";
import type { Pod } from "../../../src/api/types.ts";
import { viewOf } from "../../../src/domain/job/job.ts";
import { pendingOf } from "../../../src/domain/job/pending.ts";
import { aJob, aJobView, NOON } from "../../../tools/samples/objects.ts";

const job = aJobView();
const labels = { "batch.kubernetes.io/job-name": job.name };
const aPod = (status?: object, spec?: object, name = "p1") =>
  ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: aJob({ name, labels }).metadata,
    status,
    spec,
  }) as Pod;
const pending = (...pods: Pod[]) => pendingOf(job, pods, [], NOON);

const waiting = aPod({ phase: "Pending" });
const failed = aPod({ phase: "Failed" }, undefined, "p0");
const running = { running: {} };
const terminated = { terminated: { exitCode: 0 } };
const initContainers = [{ name: "proxy", restartPolicy: "Always" }, { name: "setup" }];
const inInit = (name: string, state: object, spec: object = { initContainers }) =>
  aPod(
    {
      initContainerStatuses: [
        { name: "first", state: terminated },
        { name, state },
      ],
    },
    spec,
  );
const withContainer = (status: object) =>
  aPod({ containerStatuses: [{ name: "a" }, { name: "b", ...status }] });

describe("a run gets on", () => {
  it.each([
    ["while one of its pods runs", [waiting, aPod({ phase: "Running" })]],
    ["while an init container runs", [waiting, inInit("setup", running)]],
    ["while one runs in a pod without sidecars", [inInit("setup", running, {})]],
    ["between two pods", [failed]],
  ])("%s", (_, pods) => {
    expect(pending(...pods)).toBeUndefined();
  });

  it("between two pods, also when the first one is deleted", () => {
    expect(pendingOf({ ...job, hasEndedPods: true }, [], [], NOON)).toBeUndefined();
  });
});

describe("a run waits", () => {
  it("without a pod", () => {
    expect(pending()).toEqual({
      pod: undefined,
      cause: undefined,
      hasBegun: false,
      isRefused: false,
      failsToStart: false,
      isBlocked: false,
    });
  });

  it.each([
    ["with a pod that has no status", [aPod()], false],
    ["while only a sidecar runs", [inInit("proxy", running)], false],
    [
      "while only one of two sidecars runs",
      [
        inInit("b", running, {
          initContainers: ["a", "b"].map((name) => ({ name, restartPolicy: "Always" })),
        }),
      ],
      false,
    ],
    ["while an init container waits", [inInit("setup", { waiting: {} })], false],
    ["while no container has started", [withContainer({ state: { waiting: {} } })], false],
    ["for its second pod", [failed, waiting], true],
    ["though one container runs", [withContainer({ state: running })], true],
    ["though one container has ended", [withContainer({ state: terminated })], true],
    ["though one container ran before", [withContainer({ lastState: terminated })], true],
  ])("%s", (_, pods, hasBegun) => {
    expect(pending(...pods)).toMatchObject({ pod: "p1", hasBegun });
  });
});

it("a run that does not get on has the cause in the words of Kubernetes", () => {
  const state = { waiting: { reason: "ImagePullBackOff", message: "no such image" } };
  expect(pending(withContainer({ state }))?.cause).toContain("ImagePullBackOff");
});

describe("a new template", () => {
  const waitsWith = (reason: string) => ({ state: { waiting: { reason } } });
  const noImage = withContainer(waitsWith("ImagePullBackOff"));
  const afterInit = (status: object): Pod =>
    aPod(
      { ...noImage.status, initContainerStatuses: [{ name: "proxy", ...status }] },
      { initContainers },
    );
  const refusal = { metadata: {}, involvedObject: { name: job.name }, reason: "FailedCreate" };

  function mayEnd(pods: Pod[], fields: object = {}): boolean | undefined {
    const view = viewOf({ ...aJob(), status: { active: pods.length }, ...fields });
    return pendingOf(view, pods, [refusal], NOON)?.failsToStart;
  }

  it.each<[string, Pod[]]>([
    ["whose pod is refused", []],
    ["whose image cannot be pulled", [noImage]],
    ["whose container cannot be created", [withContainer(waitsWith("CreateContainerError"))]],
    ["that lacks a Secret", [withContainer(waitsWith("CreateContainerConfigError"))]],
    [
      "whose init container has a wrong image",
      [aPod({ initContainerStatuses: [waitsWith("InvalidImageName")] })],
    ],
  ])("may end a run %s", (_, pods) => {
    expect(mayEnd(pods)).toBe(true);
  });

  it.each<[string, Pod[], object]>([
    ["that waits for a node", [waiting], {}],
    ["that waits for a pull", [withContainer(waitsWith("ContainerCreating"))], {}],
    ["of which one pod may still start", [noImage, waiting], {}],
    ["whose init container has finished", [afterInit({ state: terminated })], {}],
    ["whose init container ran before", [afterInit({ lastState: terminated })], {}],
    ["whose sidecar runs", [afterInit({ state: running })], {}],
    ["whose first pod is gone", [noImage], { status: { active: 1, failed: 1 } }],
    ["whose pod is gone, and not counted yet", [], { status: { active: 1 } }],
    [
      "whose Job may have been suspended",
      [noImage],
      { metadata: aJob({ generation: 3 }).metadata },
    ],
    [
      "whose Job does not count each pod",
      [],
      { spec: { podFailurePolicy: { rules: [{ action: "Ignore" }] } } },
    ],
  ])("ends no run %s", (_, pods, fields) => {
    expect(mayEnd(pods, fields)).toBe(false);
  });

  const unschedulable = aPod({
    conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }],
  });
  const creating = withContainer(waitsWith("ContainerCreating"));

  it.each([
    ["that no node can take", unschedulable, [], true],
    ["whose volume is missing", creating, ["FailedMount"], true],
    ["that pulls its image", creating, [], false],
  ])("replaces a pod %s, if the run then starts again", (_, pod, reasons, isBlocked) => {
    const warnings = reasons.map((reason) => ({ ...refusal, reason }));
    const found = pendingOf({ ...job, firstPods: 1 }, [pod], warnings, NOON);
    expect(found).toMatchObject({ isBlocked, failsToStart: false });
  });

  it("ends no run that has no pod for an unknown reason", () => {
    expect(pendingOf({ ...job, firstPods: 0 }, [], [], NOON)?.failsToStart).toBe(false);
  });
});

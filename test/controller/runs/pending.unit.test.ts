/** A run whose pods do not start. */
import { describe, expect, it } from "vitest";
import type { Event, LockedCronJob, Pod } from "../../../src/api/types.ts";
import { keptOfLockedCronJob } from "../../../src/controller/caches/kept.ts";
import { lookAtPods } from "../../../src/controller/runs/pending.ts";
import { templateHash } from "../../../src/domain/job/build.ts";
import type { JobView } from "../../../src/domain/job/job.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { aContext, aStepInput, ledgersInto } from "../../builders/context.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aStartedRun,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";

const JOB = aJobView().name;
const aPod = (status: Pod["status"], spec: Pod["spec"] = {}): Pod =>
  ({
    metadata: { name: "pod", labels: { "batch.kubernetes.io/job-name": JOB } },
    spec,
    status: { phase: "Pending", ...status },
  }) as unknown as Pod;
const waits = (reason: string, name = "main") => ({ name, state: { waiting: { reason } } });
const runs = (name: string) => ({ name, state: { running: {} } });
const noImage = { containerStatuses: [waits("ImagePullBackOff")] };
const warning = (name: string, reason: string): Event => ({
  metadata: {},
  involvedObject: { name },
  reason,
});

interface Scene {
  pods: Pod[];
  events?: Event[];
  job?: Partial<JobView>;
  live?: Partial<JobView>;
  pending?: string;
  ageMs?: number;
  /** The cache says that the Job is outdated, and the API server has this object. */
  owner?: LockedCronJob;
  /** In a fleet: the answer to the patch that ends a Job without a pod. */
  expire?: () => Promise<void>;
}

async function look(
  { pods, events = [], job, live, pending, ageMs = MINUTE, expire, owner }: Scene,
  isLate = false,
) {
  const written: Ledger[] = [];
  const told: string[] = [];
  const context = aContext({
    clock: { now: () => NOON + ageMs },
    ledgers: ledgersInto(written),
    events: { event: (_, __, reason) => void told.push(reason) },
    owners: { read: async () => owner && keptOfLockedCronJob(owner) },
    jobs: {
      podsOf: async () => pods,
      warningsAbout: async (_, name) => events.filter((one) => one.involvedObject.name === name),
      read: async () => aJobView(live),
      delete: async () => undefined,
      ...(expire && { expire }),
    },
    podEnds: { expect: async () => undefined },
  });
  const run = aStartedRun(pending === undefined ? {} : { pending });
  const step = { run, job: aJobView({ unready: true, ...job }), isLate, message: "" };
  const subject = aStepInput(aLedger({ runs: [run] }));
  const result = await lookAtPods(context, subject, {
    ...step,
    do: "lookAtPods",
    ...(expire && { moves: true }),
    isOutdated: owner !== undefined,
    reason: "PodsPending",
  });
  return { result, told, writes: written.length, run: written.at(-1)?.runs[0] ?? run };
}

describe("a suspended Job whose time limit is over", () => {
  const job = { suspended: true } as const;

  it("is stopped, whatever pods it had", async () => {
    expect((await look({ pods: [aPod({ phase: "Running" })], job }, true)).run.stop).toBeDefined();
  });

  it("is not stopped by an old copy, because it may have been resumed", async () => {
    const live = { resourceVersion: "newer" };
    expect(await look({ pods: [], job, live }, true)).toMatchObject({ writes: 0 });
  });
});

describe("a run that never began names its cause, and fails at its limit", () => {
  const noNode = { type: "PodScheduled", status: "False", reason: "Unschedulable" };
  const sidecar = { initContainers: [{ name: "mesh", restartPolicy: "Always" }] };
  it.each<[string, Scene]>([
    ["ImagePullBackOff", { pods: [aPod(noImage)] }],
    ["Unschedulable", { pods: [aPod({ conditions: [noNode] })] }],
    [
      "FailedMount",
      {
        pods: [aPod({ containerStatuses: [waits("ContainerCreating")] })],
        events: [warning("pod", "FailedMount")],
      },
    ],
    ["FailedCreate", { pods: [], events: [warning(JOB, "FailedCreate")] }],
    [
      "main: ImagePullBackOff",
      { pods: [aPod({ ...noImage, initContainerStatuses: [runs("mesh")] }, sidecar)] },
    ],
    ["its pod pod is pending", { pods: [aPod({})], ageMs: 5 * MINUTE }],
    ["it has no pod", { pods: [], ageMs: 5 * MINUTE }],
  ])("%s", async (cause, scene) => {
    const message = expect.stringContaining(cause);
    expect(await look(scene)).toMatchObject({ run: { pending: message }, told: ["PodsPending"] });
    expect(await look(scene, true)).toMatchObject({
      run: { stop: { reason: "NeverStarted", message } },
      told: ["NeverStarted", "SuccessfulDelete"],
    });
  });
});

describe("the limit ends no run", () => {
  it.each<[string, Scene, isTold: boolean]>([
    [
      "whose pod runs and is not ready",
      { pods: [aPod({ phase: "Running" }), aPod(noImage)] },
      false,
    ],
    [
      "whose init container works",
      { pods: [aPod({ initContainerStatuses: [runs("dump")] })], ageMs: 60 * MINUTE },
      false,
    ],
    ["that is between two pods", { pods: [aPod({ phase: "Failed" })], ageMs: 60 * MINUTE }, false],
    [
      "of which one container runs",
      { pods: [aPod({ containerStatuses: [runs("main"), waits("ErrImagePull", "b")] })] },
      true,
    ],
    ["whose second pod does not start", { pods: [aPod({ phase: "Failed" }), aPod(noImage)] }, true],
    ["whose first pod is gone", { pods: [aPod(noImage)], job: { hasEndedPods: true } }, true],
  ])("%s", async (_, scene, isTold) => {
    const { run, result } = await look(scene, true);
    expect([run.stop, run.pending !== undefined, result.next]).toEqual([
      undefined,
      isTold,
      "pause",
    ]);
  });
});

it("an image that takes some minutes is no trouble", async () => {
  const pods = [aPod({ containerStatuses: [waits("ContainerCreating")] })];
  expect(await look({ pods, ageMs: 4 * MINUTE })).toMatchObject({
    writes: 0,
    told: [],
    result: { ms: MINUTE },
  });
});

it("a cause is written once, and goes when the pod starts", async () => {
  const { pending } = (await look({ pods: [aPod(noImage)] })).run as { pending: string };
  expect(await look({ pods: [aPod(noImage)], pending })).toMatchObject({ writes: 0, told: [] });
  const { run } = await look({ pods: [aPod({ phase: "Running" })], pending });
  expect(run).not.toHaveProperty("pending");
});

it("the limit does not judge by an old copy of the Job", async () => {
  expect(await look({ pods: [], live: { resourceVersion: "2" } }, true)).toMatchObject({
    writes: 0,
  });
});

it("a Job without a pod that cannot be ended says why it stays in this cluster", async () => {
  const error = new Error("a webhook denies it");
  const scene = { pods: [], events: [warning(JOB, "FailedCreate")] };
  const { run, result } = await look({ ...scene, expire: () => Promise.reject(error) });
  expect(run.pending).toMatch(/FailedCreate.*No other cluster gets the run.*activeDeadlineSeconds/);
  expect(result).toMatchObject({ next: "pause", error });
  expect((await look({ ...scene, expire: async () => undefined })).writes).toBe(0);
});

it("a Job without a pod stays in this cluster while no event says that its pod is refused", async () => {
  let patches = 0;
  const expire = async () => void patches++;
  await look({ pods: [], expire });
  await look({ pods: [], events: [warning(JOB, "FailedDelete")], expire });
  expect(patches).toBe(0);
});

it("an old copy of the template ends no Job that has the present one", async () => {
  const owner = aLockedCronJob();
  const stopOf = async (hash: string) =>
    (await look({ pods: [aPod(noImage)], job: { firstPods: 1, templateHash: hash }, owner })).run
      .stop;
  expect(await stopOf(templateHash(JSON.stringify(owner.spec.jobTemplate)))).toBeUndefined();
  expect(await stopOf("old")).toMatchObject({ reason: "NeverStarted" });
});

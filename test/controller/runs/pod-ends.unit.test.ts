import { expect, it, onTestFinished, vi } from "vitest";
import { createPodEnds } from "../../../src/controller/jobs/pod-ends.ts";
import { errorOfStatus } from "../../../src/kube/errors.ts";
import { replay } from "../../../src/kube/index.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { aJobView } from "../../../tools/samples/objects.ts";
import { until } from "../../../tools/until.ts";

const REF = { namespace: "team", name: "bill-1", uid: "job" };
const podOf = (uid: string, exitCode: number, namespace = "team") => ({
  metadata: {
    namespace,
    name: uid,
    uid,
    resourceVersion: "5",
    labels: { "batch.kubernetes.io/controller-uid": "job" },
  },
  spec: { nodeName: "node", restartPolicy: "Never", containers: [{ name: "main" }] },
  status: {
    phase: "Failed",
    containerStatuses: [{ name: "main", state: { terminated: { exitCode, reason: "Error" } } }],
  },
});
const aJob = () => ({ metadata: { ...REF, annotations: {} }, status: { failed: 1 } });

/** Its watch reports the deletion of these pods, and the API server refuses each replay. */
function replicaOf(job: ReturnType<typeof aJob>, deleted: object[] = [], listed: object[] = []) {
  let now = 0;
  const client = {
    get: async () => job,
    list: async (_type: unknown, { map }: { map(pod: object): object }) => ({
      items: listed.map(map),
    }),
    patch: vi.fn(async (_type, _key, { body }) =>
      Object.assign(job.metadata.annotations, body.metadata.annotations),
    ),
    watch: vi.fn(async (_type, { resourceVersion, onEvent, signal }) => {
      if (resourceVersion !== undefined) throw errorOfStatus({ code: 403, message: "forbidden" });
      const annotations = { "k8s.io/initial-events-end": "true" };
      onEvent({ type: "BOOKMARK", object: { metadata: { resourceVersion: "4", annotations } } });
      for (const object of deleted)
        for (const type of ["ADDED", "DELETED"]) onEvent({ type, object });
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
    }),
  };
  const ends = createPodEnds(
    {
      client,
      localClock: { monotonic: () => (now += 1_000) },
      watchNamespaces: [],
      hooks: {},
    } as never,
    { cached: () => [{ ...REF, deleting: false } as never], sawDeleted: () => false },
    () => undefined,
  );
  onTestFinished(async () => ends[Symbol.asyncDispose]());
  return { ends, client };
}

it.each([
  [0, "Finished"],
  [143, "Unfinished"],
])("the exit code %i of a deleted pod outlives the replica that saw it", async (code, work) => {
  const job = aJob();
  const first = replicaOf(job, [podOf("a", code)]);
  first.ends.watch("team", Promise.resolve());
  await until("the Job has it", () => first.client.patch.mock.calls.length > 0);
  expect(job.metadata.annotations).toEqual({ "lockedcron.io/pod.a": work });
  expect(await replicaOf(job).ends.of(REF)).toEqual({ work });
});

it.each([
  ["before", "4", undefined],
  ["only with", undefined, "Interrupted"],
])("a pod that has succeeded %s its deletion", async (_, resourceVersion, work) => {
  const pod = { ...podOf("a", 0), status: { phase: "Succeeded" } };
  const versionWith = (more: object) => ({ ...pod, metadata: { ...pod.metadata, ...more } });
  const metadata = { ...REF, annotations: { "lockedcron.io/check-pods": "true" } };
  const { ends, client } = replicaOf({ metadata, status: { succeeded: 1 } as never }, [
    ...(resourceVersion ? [versionWith({ resourceVersion })] : []),
    versionWith({ deletionTimestamp: "2026-01-01T12:00:00Z" }),
  ]);
  ends.watch("team", Promise.resolve());
  await until("the Job has it", () => client.patch.mock.calls.length > 0);
  const found = await until("the search is over", () => ends.of({ ...REF, outcome: "Complete" }));
  expect(found?.work).toBe(work);
});

const SUCCEEDED = { phase: "Succeeded" };

it.each([
  ["a finished pod after a failed one", [podOf("", 1).status, SUCCEEDED], 1, true],
  ["a finished pod after a lost one", [{ phase: "Failed" }, SUCCEEDED], 1, false],
  ["a pod that still runs", [{ phase: "Running" }, SUCCEEDED], 1, false],
  ["an interrupted pod", [{ ...SUCCEEDED, reason: "Evicted" }], 1, false],
  ["fewer pods than the Job counts", [SUCCEEDED], 2, false],
])("whether a list with %s shows a success", async (_, statuses, succeededPods, shows) => {
  const pods = statuses.map((status, i) => ({ ...podOf(`pod-${i}`, 0), status }));
  const { ends } = replicaOf(aJob(), [], pods);
  expect(await ends.showSuccess(aJobView({ ...REF, succeededPods }))).toBe(shows);
});

const at = (second: number) => `2026-01-01T12:00:${second}Z`;
const ran = (from: number, to: number) => ({
  terminated: { exitCode: 0, startedAt: at(from), finishedAt: at(to) },
});
const PROBE = { livenessProbe: {} };
const HOOK = { lifecycle: { postStart: {} } };

/** The program has run from :20 to :30, after a start that ended at :20. Its proxy has ended at :35. */
it.each([
  ["main", 25, 1, PROBE, false],
  ["main", 30, 1, HOOK, false],
  ["main", 20, 2, HOOK, false],
  ["main", 20, 1, PROBE, true],
  ["main", 15, 1, PROBE, true],
  ["main", 25, 1, {}, true],
  ["proxy", 25, 1, PROBE, false],
  ["proxy", 30, 1, PROBE, true],
  ["istio-proxy", 25, 1, PROBE, true],
])(
  "after a stop of %s at :%i, which is number %i, a pod with %j is a success: %s",
  async (container, second, count, fields, shows) => {
    const spec = { containers: [{ name: "main", ...fields }, { name: "proxy" }] };
    const containerStatuses = [
      { name: "main", state: ran(20, 30), lastState: ran(10, 20) },
      { name: "proxy", state: ran(10, 35) },
    ];
    const pod = { ...podOf("a", 0), spec, status: { ...SUCCEEDED, containerStatuses } };
    const eventOf = (uid: string, name: string, when: number) => ({
      involvedObject: { uid, fieldPath: `spec.containers{${name}}` },
      lastTimestamp: at(when),
      count,
    });
    const { ends, client } = replicaOf(aJob(), [], [pod]);
    const listPods = client.list;
    client.list = async (type, selection) =>
      type === resources.events
        ? {
            items: [eventOf("a", container, second), eventOf("other", "main", 25)].map(
              selection.map,
            ),
          }
        : listPods(type, selection);
    expect(await ends.showSuccess(aJobView({ ...REF, succeededPods: 1 }))).toBe(shows);
  },
);

it("a pod that is listed twice counts once", async () => {
  const { ends } = replicaOf(aJob(), [], [{ ...podOf("a", 0), status: SUCCEEDED }]);
  await ends.expect(REF);
  expect(await ends.showSuccess(aJobView({ ...REF, succeededPods: 2 }))).toBe(false);
});

it("a replica forgets the oldest of too many pods", async () => {
  const others = Array.from({ length: 5_000 }, (_, i) => podOf(`pod-${i}`, 1, "other"));
  const { ends } = replicaOf(aJob(), [], [{ ...podOf("a", 0), status: SUCCEEDED }, ...others]);
  await ends.expect(REF);
  expect(ends.reportsOf(REF)).toEqual([]);
});

it("a pod of another namespace proves nothing, and the search ends with its error", async () => {
  const { ends } = replicaOf(aJob(), [podOf("a", 1, "other")]);
  ends.watch("other", Promise.resolve());
  expect(await ends.of(REF)).toBeUndefined();
  expect(await until("the end", () => ends.of(REF))).toEqual({
    work: "Unseen",
    error: expect.stringContaining("forbidden"),
  });
});

it("a replay catches up with a watch cache that moves on", async () => {
  let oldest = 1_000;
  const watch = vi.fn(async (_type, { resourceVersion }) => {
    oldest += 7;
    const message = `too old resource version: ${resourceVersion} (${oldest})`;
    if (Number(resourceVersion) < oldest) throw errorOfStatus({ code: 410, message });
  });
  await replay({ watch }, resources.pods, { onEvent: () => undefined });
  expect(watch.mock.calls.map(([, one]) => one.resourceVersion)).toEqual(["1", "1007", "1028"]);
});

/** Deprecated names and calls against a real API server. The operator runs inside this program, as `lockedcron` exports it. */
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import { BACKFILL_ANNOTATION, TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import type { KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { createOperator } from "../../src/operator/deprecated.ts";
import { createHealth, createMetrics, type Metrics } from "../../src/telemetry/index.ts";
import { call } from "../../tools/lab/call.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { until } from "../../tools/until.ts";
import { clientOf, lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";

/** No operator watches the first one. */
const [STORED, EMBEDDED] = ["deprecated-stored", "deprecated-embedded"];
const TICK = "2026-01-01T00:00:00Z";
const LATER_METRICS = ["addJobs", "paused", "notification", "fleetVoteUp", "fleetSilence"];

let cluster: ControlPlaneCluster;
let admin: KubeClient;

beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  admin = clientOf(cluster.adminKubeconfig);
  for (const name of [STORED, EMBEDDED]) await cluster.kubectl(["create", "namespace", name]);
});
afterAll(() => admin?.[Symbol.asyncDispose]());

const command = (namespace: string, ...argv: string[]): ReturnType<typeof call> =>
  call([...argv, "-n", namespace, "--kubeconfig", cluster.kubeconfigPath], "", Date.now);

const read = (namespace: string, name: string): Promise<LockedCronJob> =>
  admin.get(resources.lockedCronJobs, { namespace, name });

async function create(namespace: string, name: string, status: object = {}): Promise<void> {
  const object = manifest(({ metadata, spec }) => {
    metadata.name = name;
    Object.assign(spec, { schedule: "0 0 * * *", suspend: true });
    spec.jobTemplate.spec.suspend = true;
  });
  await admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, namespace));
  const patch = { type: "merge", body: { status } } as const;
  await admin.patch(lockedCronJobs, { namespace, name }, patch, { subresource: "status" });
}

test("a status with tick, renewedBy and validUntil stays whole through an edit, and is shown", async () => {
  const missed = { decision: "Missed", reason: "MutexClash", message: "gave up", replica: "a" };
  const status = {
    lock: { key: "k", holder: "r", renewedBy: "a", validUntil: TICK },
    decisions: [{ time: "2026-01-01T00:00:09.000Z", tick: TICK, ...missed }],
  };
  await create(STORED, "old", status);
  expect((await command(STORED, "resume", "old")).code).toBe(0);
  expect(JSON.parse((await command(STORED, "status", "old", "-o", "json")).out)).toMatchObject(
    status,
  );
  expect((await command(STORED, "status", "old")).out).toContain(`${TICK}   Missed`);
});

test("list --not-ready goes by the condition Ready alone", async () => {
  const ready = { type: "Ready", reason: "Some", message: "", lastTransitionTime: TICK };
  await create(STORED, "is-failing", {
    consecutiveFailures: 2,
    conditions: [{ ...ready, status: "True" }],
  });
  await create(STORED, "is-stuck", { conditions: [{ ...ready, status: "False" }] });
  await create(STORED, "is-unseen");
  const { out } = await command(STORED, "list", "--not-ready");
  expect(out.match(/^is-\w+/gm)).toEqual(["is-stuck", "is-unseen"]);
});

test("a backfill into the future ends at the present", async () => {
  await create(STORED, "daily");
  const range = [`--from=${TICK}`, "--to=9999-01-01T00:00:00Z"];
  expect((await command(STORED, "backfill", "daily", ...range, "--yes")).code).toBe(0);
  const { annotations = {} } = (await read(STORED, "daily")).metadata;
  const { to } = JSON.parse(annotations[BACKFILL_ANNOTATION] ?? "") as { to: string };
  expect(Date.parse(to)).toBeLessThanOrEqual(Date.now());
});

test("a user who may only patch can trigger and backfill, with --yes", async () => {
  await create(STORED, "blind");
  const make = (words: string): Promise<string> =>
    cluster.kubectl(["create", "-n", STORED, ...words.split(" ")]);
  await make("role patcher --verb=patch --resource=lockedcronjobs");
  await make("rolebinding patcher --role=patcher --user=patcher");
  const flags = [
    "-n",
    STORED,
    "--kubeconfig",
    (await cluster.userKubeconfig({ user: "patcher" })).path,
  ];
  await until("the role works", () =>
    cluster
      .kubectl(["auth", "can-i", "patch", "lockedcronjobs", "-n", STORED, "--as=patcher"])
      .then(
        () => true,
        () => false,
      ),
  );
  for (const words of [["trigger"], ["backfill", `--from=${TICK}`, `--to=${TICK}`]]) {
    const argv = [...words, "blind", "--id=one", ...flags];
    const { resourceVersion } = (await read(STORED, "blind")).metadata;
    expect(await call(argv)).toMatchObject({
      code: 1,
      error: expect.stringContaining("not known"),
    });
    expect((await read(STORED, "blind")).metadata.resourceVersion).toBe(resourceVersion);
    expect((await call([...argv, "--yes"])).code).toBe(0);
  }
  expect((await read(STORED, "blind")).metadata.annotations).toMatchObject({
    [TRIGGER_ANNOTATION]: "one",
    [BACKFILL_ANNOTATION]: expect.stringContaining('"id":"one"'),
  });
});

/** A replica of a program that knows neither the later settings nor the later metrics. */
async function embed(replica: string, metrics: Metrics): Promise<AsyncDisposableStack> {
  const nothing = (): void => undefined;
  const log = { error: nothing, warn: nothing, info: nothing, debug: nothing };
  const operator = createOperator({
    config: {
      lockBackend: "kubernetes",
      redis: [],
      kubeconfig: cluster.kubeconfigPath,
      kubeTimeoutMs: 30_000,
      namespace: EMBEDDED,
      watchNamespaces: [EMBEDDED],
      sharedMutexNamespaces: [],
      replica,
      bindAddress: { port: 0 },
      logLevel: "info",
      logFormat: "json",
      workers: 32,
      rankDelayMs: 75,
      electionLeaseMs: 60_000,
      takeOverAfterMs: 600_000,
      membershipLeaseSeconds: 300,
      shutdownGraceSeconds: 20,
      lockPrefix: "lockedcron",
    },
    log: { ...log, child: () => log },
    metrics: Object.fromEntries(
      Object.entries(metrics).filter(([name]) => !LATER_METRICS.includes(name)),
    ) as Metrics,
    health: { ...createHealth(), ready: () => true },
    onSuperseded: nothing,
  });
  const running = new AsyncDisposableStack();
  running.defer(() => operator.stop());
  await operator.start(new AbortController().signal);
  return running;
}

test("an embedded operator runs Jobs, measures their locks, and names a live replica as renewer", async () => {
  const metrics = createMetrics({ processMetrics: false });
  const status = async (): Promise<LockedCronJob["status"]> =>
    (await read(EMBEDDED, "report")).status;
  await create(EMBEDDED, "report");
  await command(EMBEDDED, "trigger", "report");
  await using a = await embed("a", metrics);
  await until("the run has started", async () => (await status())?.active?.[0]?.uid !== undefined);
  expect(await status()).toMatchObject({
    lock: { renewedBy: "a" },
    decisions: [{ tick: expect.any(String) }],
  });
  await using _b = await embed("b", metrics);
  await a.disposeAsync();
  await until("b renews the lock", async () => (await status())?.lock?.renewedBy === "b");
  await cluster.kubectl(["delete", "jobs", "--all", "-n", EMBEDDED]);
  await until("the hold is measured", async () =>
    (await metrics.text()).includes('lockedcron_lock_hold_seconds_count{end="released"} 1'),
  );
  expect(await metrics.text()).toContain(
    'lockedcron_lock_wait_seconds_count{outcome="acquired"} 1',
  );
});

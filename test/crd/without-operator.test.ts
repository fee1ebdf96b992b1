/** Commands against a real API server, in a namespace that no operator watches. */
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import { queuedBackfills } from "../../src/domain/requests/queued-request.ts";
import { requestsOf } from "../../src/domain/requests/taken.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import { withMigratedStatus } from "../../src/domain/migrations/status.ts";
import type { KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { call } from "../../tools/lab/call.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { until } from "../../tools/until.ts";
import { clientOf, lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";

const STORED = "without-operator";
const TICK = "2026-01-01T00:00:00Z";

let cluster: ControlPlaneCluster;
let admin: KubeClient;

beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  admin = clientOf(cluster.adminKubeconfig);
  await cluster.kubectl(["create", "namespace", STORED]);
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

test("the API server keeps the times that 75173a8 has stored in a status, for the rebuild of a ledger", async () => {
  const missed = { decision: "Missed", reason: "MutexClash", message: "gave up", replica: "a" };
  await create(STORED, "old", {
    decisions: [{ time: "2026-01-01T00:00:09.000Z", tick: TICK, ...missed }],
  });
  expect((await command(STORED, "resume", "old")).code).toBe(0);
  expect(withMigratedStatus(await read(STORED, "old")).status?.decisions).toMatchObject([
    { scheduledTime: TICK },
  ]);
  expect((await command(STORED, "status", "old")).code).toBe(0);
});

test("a backfill into the future ends at the present", async () => {
  await create(STORED, "daily");
  const range = [`--from=${TICK}`, "--to=9999-01-01T00:00:00Z"];
  expect((await command(STORED, "backfill", "daily", ...range, "--yes")).code).toBe(0);
  const [asked] = queuedBackfills(await read(STORED, "daily"));
  expect(asked?.to).toBeLessThanOrEqual(Date.now());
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
  expect(requestsOf(await read(STORED, "blind"))).toEqual([
    { kind: "backfill", id: "one" },
    { kind: "trigger", id: "one" },
  ]);
});

/** One replica without Redis dies, and nobody declares anything. On a real etcd, a restore puts its runs in doubt, and an outage does not. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { GAP_LEASE } from "../../src/api/names.ts";
import type { Lease } from "../../src/api/types.ts";
import { memberLeaseName, microTime } from "../../src/controller/membership/lease.ts";
import { rfc3339 } from "../../src/base/text.ts";
import { resources, undefinedIfGone } from "../../src/kube/index.ts";
import { startCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { restoreSnapshot, takeSnapshot } from "../../tools/cluster/snapshot.ts";
import { call } from "../../tools/lab/call.ts";
import { installCrd } from "../../tools/lab/fixture.ts";
import { openWorld, type Lab, type World } from "../../tools/lab/lab.ts";
import type { Replica } from "../../tools/lab/replica.ts";
import { openWitness } from "../../tools/lab/ticks.ts";
import { until } from "../../tools/until.ts";

const HOUR = 3_600_000;
const EVERY_MS = 5_000;

let cluster: ControlPlaneCluster;
let world: World;

beforeAll(async () => {
  cluster = await startCluster({ mode: "control-plane" });
  await installCrd(cluster);
  world = await openWorld(cluster, { redis: [] });
});
afterAll(async () => {
  await world[Symbol.asyncDispose]();
  await cluster.stop();
});

/** It needs every run, and has had one. */
async function begin(lab: Lab): Promise<Replica> {
  const replica = await lab.replica("a");
  await lab.create("bill", {
    schedule: `*/${EVERY_MS / 1000} * * * * *`,
    concurrencyPolicy: "Allow",
    catchUp: { policy: "All", limit: 1_000 },
    successfulJobsHistoryLimit: 1_000,
  });
  await lab.seen.created("bill", 1);
  return replica;
}

const leaseOf = (lab: Lab, name: string): Promise<Lease | undefined> =>
  undefinedIfGone(world.client.get(resources.leases, { namespace: lab.system, name }));

/** No test can wait for days, and the API server would keep the time of the creation. So this writes to etcd itself. */
async function ageLease(lab: Lab, ms: number): Promise<void> {
  const { metadata, spec, ...type } = (await leaseOf(lab, memberLeaseName("a")))!;
  const { resourceVersion: _, ...rest } = metadata;
  const then = Date.now() - ms;
  const aged = {
    ...type,
    metadata: { ...rest, creationTimestamp: rfc3339(then) },
    spec: { ...spec, renewTime: microTime(then) },
  };
  const key = btoa(`/registry/leases/${lab.system}/${metadata.name}`);
  const url = `${String(cluster.etcd.flags["listen-client-urls"])}/v3/kv/put`;
  const body = JSON.stringify({ key, value: btoa(JSON.stringify(aged)) });
  expect((await fetch(url, { method: "POST", body })).status).toBe(200);
}

it.each([
  { how: "with --bump-revision", bump: true, ageMs: 0, sign: "RevisionJumped" },
  { how: "as it is after a day", bump: false, ageMs: 24 * HOUR, sign: "NothingStored" },
])("a snapshot that is restored $how repeats no run", async ({ bump, ageMs, sign }) => {
  await using lab = await world.lab();
  await (await begin(lab)).kill();
  if (ageMs > 0) await ageLease(lab, ageMs);
  const snapshot = await takeSnapshot(cluster);
  const lost = await lab.replica("a");
  await lab.more("bill", 2);
  await lost.kill();
  const before = lab.seen.jobs("bill");
  await lab.seen[Symbol.asyncDispose]();
  await restoreSnapshot(cluster, snapshot, { bump });

  await using seen = await openWitness(world.client, lab.namespace);
  const after = (): number[] =>
    seen
      .jobs("bill")
      .flatMap(({ uid, tick }) => (before.some((job) => job.uid === uid) ? [] : tick));
  const replica = await lab.replica("a");
  expect(await replica.line("finds the gap", ({ event }) => event === "GapFound")).toMatchObject({
    sign,
  });
  await seen.until("the job goes on", () => after().length > 0);
  const lastLost = Math.max(...before.map(({ tick }) => tick));
  expect(Math.min(...after())).toBeGreaterThan(lastLost);

  const argv = ["restored", "bill", "--start", "--all", `--namespace=${lab.namespace}`];
  const started = await call([...argv, "--kubeconfig", cluster.kubeconfigPath], "", Date.now);
  expect(started).toMatchObject({ code: 0 });
  await seen.until("a person has started a run in doubt", () => Math.min(...after()) <= lastLost);
});

/** In place of the two hours in which an API server without nodes renews its Lease each 10 seconds. */
async function sleepForTwoHours(lab: Lab): Promise<void> {
  await ageLease(lab, 2 * HOUR);
  const key = { namespace: lab.namespace, name: "bill" };
  for (let n = 0; n < (2 * HOUR) / 10_000; n++) {
    const body = { metadata: { annotations: { n: String(n) } } };
    await world.client.patch(resources.lockedCronJobs, key, { type: "merge", body });
  }
}

it.each<[string, (lab: Lab) => Promise<unknown>]>([
  ["the only pod has restarted", async () => undefined],
  ["the API server has restarted too", () => cluster.apiServer.restart({ how: "SIGKILL" })],
  ["the nodes have slept under a control plane that went on", sleepForTwoHours],
])("each overdue run starts by itself when %s", async (_, meanwhile) => {
  await using lab = await world.lab();
  await (await begin(lab)).kill();
  const overdue = Math.ceil(Date.now() / EVERY_MS) * EVERY_MS;
  await meanwhile(lab);
  await until("a run is overdue", () => Date.now() > overdue);
  await lab.replica("a");
  await lab.seen.until("it starts", () =>
    lab.seen.jobs("bill").some(({ tick }) => tick === overdue),
  );
  expect(await leaseOf(lab, GAP_LEASE)).toBeUndefined();
});

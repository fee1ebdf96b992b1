/** What the real API server and garbage collector do with the History of a job that has a deadline. The test moves the clock. */
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import type { LockedCronJob } from "../../src/api/types.ts";
import { keptOfLockedCronJob } from "../../src/controller/caches/kept.ts";
import { createRemainsKeeper } from "../../src/controller/history/remains.ts";
import { remainsIn } from "../../src/domain/formats/remains.ts";
import { namespaces, undefinedIfGone, type KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { clientOf, lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { aLedger } from "../../tools/samples/objects.ts";
import { until } from "../../tools/until.ts";
import { manualTime } from "../controller/manual-time.ts";
import { OPERATOR } from "./rights.ts";

let cluster: ControlPlaneCluster;
let admin: KubeClient;
beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  admin = clientOf(cluster.adminKubeconfig);
});
afterAll(() => admin?.[Symbol.asyncDispose]());

/** The job `bill` in a new namespace, once a replica with the operator's rights has written its History. */
async function openSite(namespace: string) {
  const place = { namespace, name: "bill" };
  await admin.create(namespaces, { metadata: { name: namespace } });
  const wanted = manifest((m) => {
    Object.assign(m.metadata, { name: "bill", labels: { app: "bill" } });
    Object.assign(m.spec, { successDeadlineSeconds: 600 });
  });
  const made = await admin.create(lockedCronJobs, objectOf(lockedCronJobs, wanted, namespace));
  let cached: LockedCronJob | undefined = keptOfLockedCronJob(made as LockedCronJob);
  const ledger = aLedger({ owner: cached.metadata.uid });
  const client = clientOf((await cluster.userKubeconfig({ user: OPERATOR })).text);
  const time = manualTime();
  const troubles: unknown[] = [];
  const job = () => undefinedIfGone(admin.get(resources.lockedCronJobs, place));
  const history = async () =>
    (await undefinedIfGone(admin.get(resources.histories, place)))?.metadata;
  const names = { job: () => undefined, ledger: () => ledger, mark: () => undefined };
  const keeper = createRemainsKeeper(
    {
      client,
      correctedClock: time.correctedClock,
      timers: time.timers,
      random: Math.random,
      watchNamespaces: [namespace],
      hooks: { historyFailed: (_, error) => void troubles.push(error) },
    },
    {
      owners: { cached: () => cached, read: job },
      names: { beside: () => ({ ...names, jobs: () => [], claimants: () => [] }) },
      members: { rank: () => 0 },
      knows: () => true,
      busy: () => false,
      isOnWayBack: () => false,
    },
  );
  const passUntil = (what: string, holds: () => Promise<boolean> | boolean) =>
    until(what, async () => (await time.pass(60_000), holds()));
  keeper.changed(`${namespace}/bill`);
  keeper.start();
  await passUntil("it owns itself", async () => (await history())?.ownerReferences?.length === 2);
  return {
    troubles,
    history,
    passUntil,
    alerts: () => keeper.deletedJobs().length > 0,
    async deleteJob(): Promise<void> {
      await admin.delete(lockedCronJobs, place);
      await until("the job is gone", async () => (await job()) === undefined);
      cached = undefined;
      keeper.changed(`${namespace}/bill`);
    },
    async [Symbol.asyncDispose]() {
      await keeper.stop(60_000);
      await client[Symbol.asyncDispose]();
    },
  };
}

test("the History outlives the job with its labels, and the deletion of the namespace ends the alert", async () => {
  const namespace = "history-remains";
  await using site = await openSite(namespace);
  await site.deleteJob();
  await site.passUntil("it alerts", site.alerts);
  await until(
    "only it is its owner",
    async () => (await site.history())?.ownerReferences?.length === 1,
  );
  const history = (await site.history())!;
  expect(history.labels).toEqual({ "lockedcron.io/remains": "deleted" });
  expect(remainsIn(history)).toMatchObject({ labels: { app: "bill" }, hasDeadline: true });

  await admin.delete(namespaces, { name: namespace });
  await until("the History is gone", async () => (await site.history()) === undefined);
  await site.passUntil("the alert ends", () => !site.alerts());
  expect(site.troubles).toEqual([]);
});

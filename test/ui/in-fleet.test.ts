/** The page in one cluster of a fleet, while another one has the active run. No operator runs here. */
import { afterAll, beforeAll, expect, inject, it } from "vitest";
import type { KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { BUSY, inFleet } from "../builders/in-fleet.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { clientOf } from "../../tools/lab/fixture.ts";
import { barriersOf, pagesWith } from "./pages.ts";
import { objectOfSample } from "../../tools/samples/jobs.ts";

const SPACE = "ui-fleet";

let cluster: ControlPlaneCluster;
let admin: KubeClient;
beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  admin = clientOf(cluster.adminKubeconfig);
  await cluster.kubectl(["create", "namespace", SPACE]);
  const object = objectOfSample({ key: `${SPACE}/report`, schedule: "0 0 * * *", minutes: 1 });
  await admin.create(resources.lockedCronJobs, { ...object, spec: { ...object.spec, fleet: {} } });
  const { status } = inFleet({ ...BUSY, status: { nextScheduleTime: "2999-01-01T00:00:00Z" } });
  const patch = { type: "merge", body: { status } } as const;
  await admin.patch(resources.lockedCronJobs, object.metadata, patch, { subresource: "status" });
});
const pages = pagesWith(() => [`--kubeconfig=${cluster.kubeconfigPath}`, `--namespace=${SPACE}`]);
afterAll(() => admin?.[Symbol.asyncDispose]());

it("the job and its dialogs name the other clusters", async () => {
  await using page = await pages.open(`/jobs/${SPACE}/report`);
  await page.getByText("shows only its own runs: this is cluster us-1").waitFor();
  const dialog = page.getByRole("dialog");
  await page.getByRole("button", { name: "Run now" }).click();
  await dialog.getByText("It starts when the run in cluster eu-1 has ended.").waitFor();
  await dialog.getByLabel("Start it beside active runs").check();
  await dialog.getByText("So the new one starts there").waitFor();
  await dialog.getByRole("button", { name: "Cancel" }).click();
  await page.getByRole("button", { name: "Suspend" }).click();
  await dialog.getByText("report continues in clusters as-1 and eu-1").waitFor();
  expect(await barriersOf(page)).toEqual([]);
});

/** Real PriorityClasses and rights. With one worker, the Jobs appear in the order of their launches. */
import { beforeAll, expect, inject, it } from "vitest";
import { NAME_LABEL, TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import { PRIORITY_CLASSES } from "../../src/controller/caches/priorities.ts";
import { createReflector } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { until } from "../../tools/until.ts";
import { manifest, NEVER_FINISHES, useWorld, type Lab } from "./world.ts";

const world = useWorld();
const CLASSES = { backup: "order-low", report: "order-missing", tax: "order-high" };
const NAMES = Object.keys(CLASSES);

beforeAll(async () => {
  for (const [name, value] of Object.entries({ "order-low": -5, "order-high": 5 }))
    await world().client.create(PRIORITY_CLASSES, { metadata: { name }, value });
});

/** Jobs with ledgers, which were triggered while no replica was there. */
async function withWaitingRuns(lab: Lab) {
  for (const [name, priorityClassName] of Object.entries(CLASSES)) {
    const object = manifest(lab.namespace, name, { schedule: "@manual", job: NEVER_FINISHES });
    Object.assign(object.spec.jobTemplate!.spec.template.spec, { priorityClassName });
    await world().client.create(resources.lockedCronJobs, object);
  }
  const first = await lab.replica("a");
  await until("all have ledgers", () => NAMES.every((name) => lab.seen.ledger(name)));
  await first.stop();
  const body = { metadata: { annotations: { [TRIGGER_ANNOTATION]: "now" } } };
  for (const name of NAMES) {
    const key = { namespace: lab.namespace, name };
    await world().client.patch(resources.lockedCronJobs, key, { type: "merge", body });
  }
}

/** @returns the jobs in the order in which a watch shows their Jobs */
async function orderOf(lab: Lab, start: () => Promise<unknown>) {
  const order = new Set<string | undefined>();
  await using jobs = createReflector({
    client: world().client,
    type: resources.jobs,
    namespace: lab.namespace,
    changed: ({ metadata }) => void order.add(metadata.labels?.[NAME_LABEL]),
  });
  jobs.start();
  await jobs.synced();
  await start();
  await until("all have started", () => order.size === NAMES.length);
  return [...order];
}

it("a new replica starts the waiting runs by their classes", async () => {
  await using lab = await world().lab();
  await withWaitingRuns(lab);
  const start = () => lab.replica("a", { redis: [], flags: ["--workers=1"] });
  expect(await orderOf(lab, start)).toEqual(["tax", "report", "backup"]);
});

it("without the right to list them, it starts all runs, is ready, and names the way out", async () => {
  await using lab = await world().lab();
  await withWaitingRuns(lab);
  const cluster = await openCluster(inject("cluster").name);
  const grant = ["--clusterrole=cluster-admin", `--user=${lab.namespace}`, "-n", lab.namespace];
  await cluster.kubectl(["create", "rolebinding", "operator", ...grant]);
  const { path: kubeconfig } = await cluster.userKubeconfig({ user: lab.namespace });
  await orderOf(lab, async () => {
    const replica = await lab.replica("a", { kubeconfig, flags: ["--cluster-id=order"] });
    const { next } = await replica.line("warns", ({ event }) => event === "PriorityTrouble");
    expect(next).toContain("rbac.priorityClasses=true");
    await replica.ready();
  });
});

/** The page for people with few rights, and for people who read what others have written. No operator runs here. */
import { afterAll, beforeAll, expect, inject, it } from "vitest";
import type { LockedCronJob } from "../../src/api/types.ts";
import { resourceType, type KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { JOB_LABEL } from "../../src/domain/job/pods.ts";
import { statusOf } from "../builders/status.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { clientOf, type Manifest } from "../../tools/lab/fixture.ts";
import { until } from "../../tools/until.ts";
import { startUi } from "../../tools/lab/browser.ts";
import { copyOf } from "./kubeconfigs.ts";
import { startKubelet } from "./kubelet.ts";
import { excessOf, pagesWith, PHONE } from "./pages.ts";
import { objectOfSample } from "../../tools/samples/jobs.ts";
import { itInAll } from "../harness/long.ts";

const SPACE = "ui-people";
const KEY = { namespace: SPACE, name: "report" };
const JOB = "report-1";
const pods = resourceType<Manifest>("v1", "Pod", "pods");

/** It would turn the letters behind it around. */
const TURN = "\u202E";
const HOSTILE = `<img src=x onerror="hacked=1"><script>hacked=1</script> ${"W".repeat(500)} ${TURN}gpj.exe`;

let cluster: ControlPlaneCluster;
let admin: KubeClient;
beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  admin = clientOf(cluster.adminKubeconfig);
  await cluster.kubectl(["create", "namespace", SPACE]);
  const sample = { key: `${SPACE}/report`, schedule: "0 0 * * *", minutes: 1, command: HOSTILE };
  const object = objectOfSample(sample);
  object.metadata.annotations = { "lockedcron.io/suspend-note": HOSTILE };
  await admin.create(resources.lockedCronJobs, object);
  await admin.patch(
    resources.lockedCronJobs,
    KEY,
    { type: "merge", body: { status: hostileStatus() } },
    { subresource: "status" },
  );
});
const pages = pagesWith(() => [`--kubeconfig=${cluster.kubeconfigPath}`, `--namespace=${SPACE}`]);
afterAll(() => admin?.[Symbol.asyncDispose]());

/** Its run waits for a hostile reason. */
function hostileStatus(): LockedCronJob["status"] {
  const status = statusOf({ now: Date.now() });
  const time = new Date().toISOString().replace(/\.\d+/, "");
  const run = { time, scheduledTime: time, message: HOSTILE, replica: HOSTILE, reason: "Invalid" };
  return {
    ...status,
    nextScheduleTime: time,
    conditions: (status.conditions ?? []).map((one) => ({
      ...one,
      ...(one.type === "Ready" && { status: "False" as const, reason: "Invalid" }),
      message: HOSTILE,
    })),
    requests: [
      {
        id: "again",
        kind: "Backfill",
        state: "Open",
        acceptedTime: time,
        from: time,
        to: time,
        total: 3,
        remaining: 2,
        message: HOSTILE,
      },
    ],
    decisions: [
      {
        ...run,
        scheduledTime: "2026-01-01T00:00:00Z",
        decision: "Launched",
        message: `Job ${JOB}`,
        job: JOB,
      },
      { ...run, decision: "Waiting" },
    ],
  };
}

it("shows HTML, long words and marks of others as text", async () => {
  await using page = await pages.open("/", { viewport: PHONE });
  await page.getByRole("gridcell", { name: "Waiting" }).first().click();
  const chosen = page.getByRole("complementary", { name: "The chosen run" });
  await chosen.getByText("Details").click();
  await chosen.getByText("<script>hacked=1</script>").first().waitFor();
  expect(await chosen.evaluate((panel) => panel.scrollWidth - panel.clientWidth)).toBe(0);
  const run = new URL(page.url()).hash;
  for (const address of [run, `#/jobs/${SPACE}/report`, "#/next", "#/locks"]) {
    await page.goto(`${new URL(page.url()).origin}/${address}`);
    await page.getByRole("heading", { level: 1 }).waitFor();
    const found = await page.evaluate(() => ({
      hacked: "hacked" in globalThis,
      images: document.querySelectorAll("img, main script").length,
    }));
    expect(found).toEqual({ hacked: false, images: 0 });
    expect(await excessOf(page)).toBe(0);
  }
});

/** A pod of the Job, as the kubelet of this node would tell of it. */
async function createPod(nodeName: string): Promise<void> {
  const { apiVersion, kind } = pods;
  const metadata = { namespace: SPACE, name: `${JOB}-a`, labels: { [JOB_LABEL]: JOB } };
  const spec = { nodeName, containers: [{ name: "main", image: "busybox:1.36" }] };
  await admin.create(pods, { apiVersion, kind, metadata, spec });
  const running = { startedAt: "2026-01-01T00:00:00Z" };
  const container = { name: "main", image: "", imageID: "", ready: true, restartCount: 0 };
  const status = { phase: "Running", containerStatuses: [{ ...container, state: { running } }] };
  await admin.patch(pods, metadata, { type: "merge", body: { status } }, { subresource: "status" });
}

it("shows the log of a run as it grows", async () => {
  await using node = await startKubelet(cluster, admin, "ui-people");
  await createPod("ui-people");
  await using page = await pages.open(`/jobs/${SPACE}/report/runs/${JOB}`, { viewport: PHONE });
  const log = await until("the log is asked for", () => node.logs[0]);
  for (const line of ["the first line", HOSTILE, "the last line"]) {
    log.write(`${line}\n`);
    await page.getByText(line).waitFor();
  }
  log.end();
  expect(await page.evaluate(() => "hacked" in globalThis)).toBe(false);
  expect(await excessOf(page)).toBe(0);
});

/** `lockedcron ui` for a person with this role in the namespace, which is also that of the context. */
async function startAs(user: string, role: readonly string[]) {
  if (role.length > 0) {
    const binding = ["create", "rolebinding", user, ...role, `--user=${user}`];
    await cluster.kubectl([...binding, `--namespace=${SPACE}`]);
  }
  const { text } = await cluster.userKubeconfig({ user });
  const file = await copyOf(
    cluster,
    user,
    ({ contexts: [one] }) => {
      if (one !== undefined) one.context.namespace = SPACE;
    },
    text,
  );
  return startUi([`--kubeconfig=${file}`]);
}

it("shows the namespace of the context to a person who may only view that, and offers no change", async () => {
  await using ui = await startAs("ui-viewer", ["--clusterrole=view"]);
  await using page = await pages.open("/", {}, ui);
  // Whether the person may change something.
  await page.waitForResponse((answer) => {
    const asked = answer.request().postData() ?? "";
    return asked.includes('"patch"') && asked.includes(SPACE);
  });
  await page.getByRole("row", { name: "report" }).waitFor();
  expect(await page.getByRole("button", { name: /Suspend|Resume/ }).count()).toBe(0);
  expect(await page.locator(".namespaces li").allTextContents()).toEqual([`${SPACE} `]);
  await page.getByRole("link", { name: `${SPACE}/report` }).click();
  await page.getByText("Open: 1 of 3 runs started").waitFor();
  expect(await page.getByRole("button", { name: "Cancel" }).count()).toBe(0);
});

it("shows the namespaces of all contexts with the same cluster and user", async () => {
  const { text } = await cluster.userKubeconfig({ user: "ui-two" });
  const file = await copyOf(
    cluster,
    "ui-two",
    ({ contexts }) => {
      const [own] = contexts;
      if (own === undefined) return;
      own.context.namespace = "one";
      const others = [
        { namespace: "two" },
        { namespace: "a", user: "b" },
        { namespace: "c", cluster: "d" },
      ];
      contexts.push(
        ...others.map((other) => ({
          name: other.namespace,
          context: { ...own.context, ...other },
        })),
      );
    },
    text,
  );
  pages.allow(/status of 403/);
  await using ui = await startUi([`--kubeconfig=${file}`]);
  await using page = await pages.open("/", {}, ui);
  expect(await page.getByRole("heading", { level: 1 }).innerText()).toMatch(
    /in namespaces one, two$/,
  );
});

itInAll("shows what the status tells to a person who may read nothing else", async () => {
  pages.allow(/status of 403/);
  const rights = ["--verb=get,list,watch", "--resource=lockedcronjobs.lockedcron.io"];
  await cluster.kubectl(["create", "role", "only-jobs", ...rights, `--namespace=${SPACE}`]);
  await using ui = await startAs("ui-reader", ["--role=only-jobs"]);
  await using page = await pages.open("/", {}, ui);
  await page.getByText("You may not read the Ledgers").waitFor();
  const runs = page.getByRole("row", { name: "report" }).getByRole("gridcell");
  await runs.first().waitFor();
  expect(await runs.count()).toBeGreaterThan(1);
});

itInAll("says what to ask for to a person who may see nothing", async () => {
  pages.allow(/status of 403/);
  await using ui = await startAs("ui-stranger", []);
  await using page = await pages.open("/", {}, ui);
  const heading = `cannot read the LockedCronJobs in namespace ${SPACE}`;
  await page.getByRole("heading", { name: heading }).waitFor();
  await page.getByText(`Ask an administrator of the cluster for the role view`).waitFor();
  expect(await page.getByRole("heading", { level: 1 }).count()).toBe(1);
});

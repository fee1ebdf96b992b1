/** No view has good news without evidence. With a cluster of its own, because it has a Lease, and a pause of the whole cluster. */
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { COMPONENT_LABEL, REPLICA_COMPONENT } from "../../src/api/names.ts";
import { JOB_LABEL } from "../../src/domain/job/pods.ts";
import type { KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { startCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { startUi } from "../../tools/lab/browser.ts";
import { startCutProxy, type CutProxy } from "../../tools/lab/cut-proxy.ts";
import { clientOf, installCrd } from "../../tools/lab/fixture.ts";
import { WAITING } from "../../tools/lab/minutes.ts";
import { objectOfSample } from "../../tools/samples/jobs.ts";
import { at, HOUR, MINUTE } from "../../tools/samples/objects.ts";
import { until } from "../../tools/until.ts";
import { copyOf } from "./kubeconfigs.ts";
import { startKubelet } from "./kubelet.ts";
import { barriersOf, excessOf, pagesWith, PHONE } from "./pages.ts";

const KEY = { namespace: "default", name: "report" };
const JOB = "report-1";
const VIEWS = ["/", "/jobs/default/report", `/jobs/default/report/runs/${JOB}`, "/next", "/locks"];
const STARTED = Math.floor(Date.now() / 1000) * 1000;
const READY = {
  type: "Ready",
  status: "True",
  reason: "Scheduled",
  message: "as scheduled",
  lastTransitionTime: at(STARTED),
};

let cluster: ControlPlaneCluster;
let admin: KubeClient;
/** Between `lockedcron ui` and the API server. */
let proxy: CutProxy;
let kubeconfig: string;

beforeAll(async () => {
  cluster = await startCluster({ mode: "control-plane" });
  admin = clientOf(cluster.adminKubeconfig);
  await installCrd(cluster);
  proxy = await startCutProxy(cluster.server);
  kubeconfig = await copyOf(cluster, "ui-proxy", ({ clusters: [one] }) => {
    if (one !== undefined) one.cluster.server = `https://127.0.0.1:${proxy.port}`;
  });
  await admin.create(
    resources.lockedCronJobs,
    objectOfSample({ key: "default/report", schedule: WAITING, minutes: 1 }),
  );
  const time = at(STARTED);
  const launch = { time, scheduledTime: time, reason: "Due", message: `Job ${JOB}`, replica: "a" };
  await setStatus({
    observedGeneration: 1,
    nextScheduleTime: at(STARTED + HOUR),
    lastSuccessfulTime: at(STARTED - MINUTE),
    conditions: [READY],
    activeCount: 1,
    active: [{ name: JOB, uid: "1" }],
    decisions: [{ ...launch, decision: "Launched", job: JOB }],
  });
  const labels = { [COMPONENT_LABEL]: REPLICA_COMPONENT };
  await admin.create(resources.leases, {
    metadata: { namespace: "kube-system", name: "replica", labels },
    spec: { renewTime: time.replace("Z", ".000000Z"), leaseDurationSeconds: 86_400 },
  } as never);
});
const pages = pagesWith(() => [`--kubeconfig=${kubeconfig}`]);
afterAll(async () => {
  await proxy?.[Symbol.asyncDispose]();
  await admin?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

const setStatus = (status: object): Promise<unknown> =>
  admin.patch(
    resources.lockedCronJobs,
    KEY,
    { type: "merge", body: { status } },
    { subresource: "status" },
  );

const heading = (page: Page, name: string): Promise<void> =>
  page.getByRole("heading", { level: 1, name }).waitFor();

/** Without a reload, and with all that the view reads. */
async function show(page: Page, address: string): Promise<void> {
  const before = await page.getByRole("heading", { level: 1 }).innerText();
  await page.evaluate((hash) => (location.hash = hash), address);
  await page.getByRole("heading", { level: 1 }).filter({ hasNotText: before }).waitFor();
}

it("while the connection is lost, no view has good news, counts on, or calls a run overdue", async () => {
  pages.allow(/status of 50\d/);
  await using page = await pages.open("/");
  await page.clock.install();
  await page.reload();
  await heading(page, "All is well: 1 job");
  await page.waitForLoadState("networkidle");
  await proxy.refuse();
  onTestFinished(() => proxy.listen());
  await heading(page, "The state is unknown since");
  expect(await barriersOf(page)).toEqual([]);
  const settled = [
    "Succeeded",
    "Last known success",
    "The pods cannot be read",
    "report",
    "cannot tell",
  ];
  for (const [i, address] of VIEWS.entries()) {
    if (i > 0) await show(page, address);
    await page.getByText(settled[i]!).first().waitFor();
    const text = await page.locator("main").innerText();
    expect(text).toContain("What has happened since then is unknown.");
    expect(`${await page.title()} ${text}`).not.toMatch(/is well|works|No run waits|overdue/i);
    expect(await page.locator("[data-tone]:not([data-tone=Unknown])").count()).toBe(0);
    await page.clock.setSystemTime(STARTED + (i + 2) * HOUR);
    await page.clock.runFor(6_000);
    expect(await page.locator("main").innerText()).toBe(text);
  }
  await page.clock.setSystemTime(Date.now());
  await proxy.listen();
  await heading(page, "No run waits");
  await show(page, "/");
  await heading(page, "All is well: 1 job");
});

it("a person who gets a role sees the jobs and the buttons, and that the operator is unknown", async () => {
  pages.allow(/status of 403/);
  const { path } = await cluster.userKubeconfig({ user: "tenant" });
  await using ui = await startUi([`--kubeconfig=${path}`]);
  await using page = await pages.open("/", { viewport: PHONE }, ui);
  await page.getByText("Ask an administrator").waitFor();
  const grant = async (role: string, verbs: string): Promise<void> => {
    const resource = "--resource=lockedcronjobs,ledgers,histories,mutexes,pods,events";
    await cluster.kubectl(["create", "role", role, `--verb=${verbs}`, resource]);
    await cluster.kubectl(["create", "rolebinding", role, `--role=${role}`, "--user=tenant"]);
  };
  await grant("read", "get,list,watch");
  await heading(page, "No problem is known in 1 job");
  await page.getByText("cannot tell whether the operator runs, because you may not").waitFor();
  await show(page, "/locks");
  await page.getByText("cannot tell whether the operator runs. No run is overdue").waitFor();
  await show(page, "/jobs/default/report");
  const button = page.getByRole("button", { name: "Run now" });
  expect(await button.count()).toBe(0);
  await grant("change", "patch");
  await button.waitFor();
});

it("each view names the pause of the cluster, until it is over", async () => {
  await setStatus({
    pauses: [{ scope: "Cluster", until: at(STARTED + HOUR / 2), note: "upgrade" }],
  });
  onTestFinished(async () => void (await setStatus({ pauses: null })));
  await using page = await pages.open("/", { viewport: PHONE });
  await heading(page, "The cluster is paused");
  const notice = page.getByText(/has paused the whole cluster until .*"upgrade"/);
  for (const address of VIEWS.slice(1)) {
    await show(page, address);
    expect(await notice.isVisible()).toBe(true);
    expect(await excessOf(page)).toBe(0);
  }
  await page.clock.setFixedTime(STARTED + HOUR / 2 + MINUTE);
  await notice.waitFor({ state: "detached" });
});

it("the row of a job without a recent success leads to the log of the run that hangs", async () => {
  const overdue = { ...READY, type: "SuccessOverdue", reason: "NoRecentSuccess" };
  await setStatus({ conditions: [READY, overdue] });
  onTestFinished(async () => void (await setStatus({ conditions: [READY] })));
  await using page = await pages.open();
  const row = page.getByRole("row", { name: "report" });
  await row.getByText("has been active for").waitFor();
  await row.getByRole("link", { name: "Read its log" }).click();
  await page.getByRole("heading", { name: "Log", exact: true }).waitFor();
  expect(new URL(page.url()).hash).toBe(`#/jobs/default/report/runs/${JOB}`);
});

it("a log says that its kubelet has broken off, and then has each line once", async () => {
  await using node = await startKubelet(cluster, admin, "node");
  const metadata = { namespace: "default", name: `${JOB}-a`, labels: { [JOB_LABEL]: JOB } };
  const spec = { nodeName: "node", containers: [{ name: "main", image: "busybox:1.36" }] };
  await admin.create(resources.pods, { metadata, spec } as never);
  const container = { name: "main", image: "", imageID: "", ready: true, restartCount: 0 };
  const state = { running: { startedAt: at(STARTED) } };
  const status = { phase: "Running", containerStatuses: [{ ...container, state }] };
  await admin.patch(
    resources.pods,
    metadata,
    { type: "merge", body: { status } },
    { subresource: "status" },
  );

  await using page = await pages.open(`/jobs/default/report/runs/${JOB}`);
  const lines = page.getByRole("region", { name: "Log of container main" });
  const first = await until("the log is asked for", () => node.logs[0]);
  first.write("one\ntwo\n");
  await lines.getByText("two").waitFor();
  first.destroy();
  const notice = page.getByText("The log broke off");
  await notice.waitFor();
  (await until("it is asked for again", () => node.logs[1])).write("one\ntwo\nthree\n");
  await lines.getByText("three").waitFor();
  expect((await lines.innerText()).trim().split("\n")).toEqual(["one", "two", "three"]);
  expect(await notice.count()).toBe(0);
});

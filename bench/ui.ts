/**
 * How fast the page of `lockedcron ui` is: from opening its address to the first runs on the screen, and the longest task while it scrolls.
 * Beside it, the same first view from one replica of `lockedcron ui-server` behind TLS, and that replica's memory with many tabs.
 *
 *   node bench/ui.ts [--n 1000] [--runs 100] [--tabs 20]
 *
 * Prints the figures and writes bench/out/ui.json.
 */
import { readdirSync, readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { gzipSync } from "node:zlib";
import type { Page } from "playwright-core";
import { keyOf } from "../src/api/names.ts";
import type { LockedCronJob } from "../src/api/types.ts";
import { addRuns } from "../src/domain/history/history.ts";
import { EMPTY_HISTORY } from "../src/domain/formats/history.ts";
import { serializeLedger } from "../src/domain/formats/ledger-json.ts";
import { newLedger } from "../src/domain/formats/ledger.ts";
import { specText } from "../src/domain/schedule/index.ts";
import { objectWith } from "../src/kube/history.ts";
import { resources } from "../src/kube/kinds.ts";
import { usualRuns } from "../tools/samples/past-runs.ts";
import { startCluster } from "../tools/cluster/cluster.ts";
import { clientOf, installCrd } from "../tools/lab/fixture.ts";
import { startBrowser, startUi } from "../tools/lab/browser.ts";
import { usualJob } from "../tools/samples/company.ts";
import { objectOfSample } from "../tools/samples/jobs.ts";
import { buildPage } from "../tools/ui/build.ts";
import { inParallel } from "./lib/jobs.ts";
import { writeResult } from "./lib/out.ts";
import { round, quantile } from "./lib/stats.ts";
import { bundleReplicas } from "../tools/lab/bundle.ts";
import { logIn } from "../tools/lab/oidc.ts";
import { openTeam } from "../tools/lab/team.ts";
import { PATIENCE_MS } from "../tools/until.ts";

const { values: flags } = parseArgs({
  options: {
    n: { type: "string", default: "1000" },
    runs: { type: "string", default: "100" },
    tabs: { type: "string", default: "20" },
  },
});
const n = Number(flags.n);
const PAGE = new URL("../dist/ui/", import.meta.url).pathname;
await buildPage(PAGE);

await using cluster = await startCluster({ mode: "control-plane" });
await installCrd(cluster);
await bundleReplicas(`${cluster.dir}/bundle`);
await using client = clientOf(cluster.adminKubeconfig);
const lines = usualRuns(Number(flags.runs));

/** With what the operator writes for it. */
async function create(i: number): Promise<void> {
  const usual = usualJob(i);
  const sample = { ...usual, key: `default/${usual.key.split("/")[1]?.slice(0, 47)}-${i}` };
  const object = await client.create(resources.lockedCronJobs, objectOfSample(sample));
  const { name, namespace, uid } = object.metadata;
  const ledger = newLedger({ owner: uid, schedule: specText(object.spec), anchor: Date.now() });
  const past = { count: lines.length, lines: lines.slice(-10) };
  const history = { ...addRuns(EMPTY_HISTORY, lines), logs: [] };
  const { apiVersion, kind } = resources.ledgers;
  await Promise.all([
    client.create(resources.ledgers, {
      apiVersion,
      kind,
      metadata: { name, namespace },
      spec: { contents: serializeLedger({ ...ledger, past }) },
    } as never),
    client.create(
      resources.histories,
      await objectWith(history, keyOf(namespace, name), uid, undefined),
    ),
    client.patch(
      resources.lockedCronJobs,
      { name, namespace },
      { type: "merge", body: { status: statusOf(i) } },
      { subresource: "status" },
    ),
  ]);
}

function statusOf(i: number): LockedCronJob["status"] {
  const time = new Date(Date.now() + i * 60_000).toISOString().replace(/\.\d+/, "");
  const condition = {
    status: "True",
    message: "runs start as scheduled",
    lastTransitionTime: time,
  } as const;
  const decision = {
    time,
    scheduledTime: time,
    decision: "Finished",
    reason: "JobFinished",
    message: `Job job-${i}-29454480: Complete`,
    replica: "lockedcron-6d5f8b7c9-x2x4k",
  } as const;
  return {
    decisions: Array.from({ length: 10 }, () => decision),
    nextScheduleTime: time,
    consecutiveFailures: i % 100 === 0 ? 1 : 0,
    conditions: [{ ...condition, type: "Ready", reason: "Scheduled" }],
  };
}

await inParallel(n, 16, create);
await using ui = await startUi(["--kubeconfig", cluster.kubeconfigPath]);
await using browser = await startBrowser();

const groups = Array.from({ length: 200 }, (_, i) => `group-${i}`);
const listed = groups.slice(0, 3).map((name) => ({ name, role: "operate", namespaces: ["*"] }));
await using team = await openTeam(
  cluster,
  "default",
  { groups: listed },
  { person: { claims: { email: "person@example.com", groups } } },
);
const replica = await team.startReplica();
team.balancer.backends = [replica];
const screen = { viewport: { width: 1440, height: 900 }, ignoreHTTPSErrors: true };
const login = await browser.newPage(screen);
await login.goto(`${team.url}/login`);
await logIn(login, "person");
await login.waitForSelector(".cell.Succeeded");
const storageState = await login.context().storageState();
await login.close();

async function openTab(address: string): Promise<Page> {
  const page = await browser.newPage({ ...screen, storageState });
  page.setDefaultTimeout(PATIENCE_MS);
  // Playwright looks for an element only every 500 ms by then.
  await page.addInitScript(`new MutationObserver(() => {
    if (document.querySelector(".cell.Succeeded")) globalThis.firstMs ??= performance.now();
  }).observe(document, { subtree: true, childList: true })`);
  await page.goto(address);
  await page.waitForSelector(".cell.Succeeded");
  return page;
}

/** ms from the start of the navigation until there are rows with runs of the past. */
async function firstPicture(address: string): Promise<number> {
  const page = await openTab(address);
  const ms = await page.evaluate("firstMs");
  await page.close();
  return ms as number;
}

/** All tabs open at once, and see a change of each job. While they are open, both servers take turns at a first view. */
async function withTabs(): Promise<object> {
  const tabs = await Promise.all(
    Array.from({ length: Number(flags.tabs) }, () => openTab(`${team.url}/`)),
  );
  const local = { address: ui.address, ms: [] as number[] };
  const shared = { address: `${team.url}/`, ms: [] as number[] };
  for (let i = 0; i < 9; i++) {
    for (const { address, ms } of i % 2 === 0 ? [local, shared] : [shared, local])
      ms.push(round(await firstPicture(address)));
  }
  await cluster.kubectl(["annotate", "lockedcronjobs", "--all", "changed=yes"]);
  const [, peakKiB] =
    /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${replica.pid}/status`, "utf8")) ?? [];
  await Promise.all(tabs.map((tab) => tab.close()));
  return {
    tabs: tabs.length,
    local_ms: local.ms,
    in_cluster_ms: shared.ms,
    ratio_of_medians: round(quantile(shared.ms, 0.5) / quantile(local.ms, 0.5), 2),
    peak_resident_mib: round(Number(peakKiB) / 1024),
  };
}

/** The longest task while a person does something, ms; 0 when none was longer than 50 ms. */
async function longestTask(act: (page: Page) => Promise<unknown>): Promise<number> {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await page.goto(ui.address);
  await page.waitForSelector(".cell.Succeeded");
  await page.evaluate(`globalThis.tasks = [];
    new PerformanceObserver((list) => tasks.push(...list.getEntries().map((one) => one.duration))).observe({ type: "longtask" })`);
  await act(page);
  return page.evaluate<number>("Math.max(0, ...tasks)");
}

async function scroll(page: Page): Promise<void> {
  const isAtEnd = "scrollY + innerHeight > document.body.scrollHeight - 800";
  while (!(await page.evaluate<boolean>(isAtEnd))) await page.mouse.wheel(0, 600);
}

/** The view is computed again each minute. */
async function lookAhead(page: Page): Promise<void> {
  await page.getByRole("link", { name: "Upcoming" }).click();
  await page.waitForSelector(".plan .bars");
  await page.waitForTimeout(61_000);
}

const pictures: number[] = [];
for (let i = 0; i < 5; i++) pictures.push(await firstPicture(ui.address));
const files = readdirSync(PAGE).map((file) => gzipSync(readFileSync(PAGE + file)).length);
const result = {
  n,
  runs: n * lines.length,
  first_picture_ms: pictures.map((ms) => round(ms)),
  with_tabs: await withTabs(),
  longest_task_scrolling_ms: round(await longestTask(scroll)),
  longest_task_next_24_hours_ms: round(await longestTask(lookAhead)),
  compressed_kb: round(files.reduce((a, b) => a + b, 0) / 1024),
};
process.stdout.write(writeResult("ui.json", result));

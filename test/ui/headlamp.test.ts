/** The plugin for Headlamp in a real browser, with a real API server. headlamp-host.ts stands for Headlamp. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import type { Browser, Page } from "playwright-core";
import { rolldown } from "rolldown";
import { afterAll, beforeAll, expect, inject, it } from "vitest";
import type { KubeClient } from "../../src/kube/index.ts";
import { isAllowed } from "../../src/kube/auth/rights.ts";
import { makeHeadlampPackage } from "../../tools/package/headlamp.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { run } from "../../tools/cluster/run.ts";
import { clientOf, lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { blockWith } from "../../tools/docs/blocks.ts";
import { PATIENCE_MS, until } from "../../tools/until.ts";
import { startBrowser } from "../../tools/lab/browser.ts";

const TEAM = "headlamp";
const EMPTY = "headlamp-empty";
const HTML = `<!doctype html><nav></nav><main style="height: 90vh; overflow: auto"></main>
<script src="host.js"></script><script src="main.js"></script>`;

const started = new AsyncDisposableStack();
let admin: KubeClient;
let browser: Browser;
let address: string;
let addressOfViewer: string;
/** Of a reader, and also the clone. */
let home: string;

beforeAll(async () => {
  const cluster = await openCluster(inject("cluster").name);
  admin = started.use(clientOf(cluster.adminKubeconfig));
  await cluster.kubectl(["create", "namespace", TEAM]);
  await create("first");
  home = await mkdtemp(path.join(tmpdir(), "lockedcron-headlamp-"));
  started.defer(() => rm(home, { recursive: true }));
  await makeHeadlampPackage(path.join(home, "dist"));
  await installOn("Linux");
  const dir = path.join(home, ".config/Headlamp/plugins/lockedcron");
  await using host = await rolldown({
    input: path.join(import.meta.dirname, "headlamp-host.ts"),
    tsconfig: path.join(import.meta.dirname, "tsconfig.json"),
    platform: "browser",
  });
  await host.write({ file: path.join(dir, "host.js"), format: "iife" });
  await writeFile(path.join(dir, "index.html"), HTML);
  address = await serve(cluster, cluster.kubeconfigPath, dir);
  const viewer = await cluster.userKubeconfig({ user: TEAM });
  await cluster.kubectl(["create", "namespace", EMPTY]);
  for (const namespace of [EMPTY, TEAM]) {
    const binding = ["rolebinding", TEAM, "--clusterrole=view", `--user=${TEAM}`];
    await cluster.kubectl(["create", ...binding, "-n", namespace]);
  }
  await using asViewer = clientOf(viewer.text);
  await until("the role is in force", () =>
    isAllowed(asViewer, {
      namespace: TEAM,
      verb: "list",
      group: "lockedcron.io",
      resource: "lockedcronjobs",
    }),
  );
  addressOfViewer = await serve(cluster, viewer.path, dir);
  browser = started.use(await startBrowser());
});
afterAll(() => started.disposeAsync());

/** @returns the address of the page, for the user of this kubeconfig */
async function serve(
  cluster: { kubectlPath: string },
  kubeconfig: string,
  dir: string,
): Promise<string> {
  const proxy = spawn(
    cluster.kubectlPath,
    [
      `--kubeconfig=${kubeconfig}`,
      "proxy",
      "--port=0",
      "--api-prefix=/clusters/main/",
      `--www=${dir}`,
      "--www-prefix=/page/",
    ],
    { stdio: ["ignore", "pipe", "inherit"] },
  );
  started.defer(async () => {
    proxy.kill();
    await once(proxy, "exit");
  });
  const [line] = (await once(createInterface(proxy.stdout), "line")) as [string];
  return `http://${line.split(" ").at(-1)}/page/`;
}

/** By the commands of docs/web-ui.md. Of `make package`, only the part for Headlamp has run. */
async function installOn(system: string): Promise<void> {
  const block = blockWith("docs/web-ui.md", "Headlamp/plugins");
  const script = `make() { test "$*" = package; }; uname() { echo ${system}; }\n${block}`;
  await run("sh", ["-euc", script], { cwd: home, env: { HOME: home } });
}

async function create(name: string): Promise<void> {
  const object = objectOf(
    lockedCronJobs,
    manifest((m) => (m.metadata.name = name)),
    TEAM,
  );
  await admin.create(lockedCronJobs, object);
}

async function open(hash: string, at = address): Promise<Page> {
  const page = await browser.newPage();
  page.setDefaultTimeout(PATIENCE_MS);
  await page.goto(at + hash);
  return page;
}

const hashOf = (page: Page): Promise<string> => page.evaluate(() => location.hash);

it("is unpacked where Headlamp looks on macOS", async () => {
  await installOn("Darwin");
  const dir = path.join(home, "Library/Application Support/Headlamp/plugins/lockedcron");
  expect(await readdir(dir)).toEqual(expect.arrayContaining(["main.js", "package.json"]));
});

it("shows what changes in the cluster", async () => {
  // Other tests have jobs in this cluster, and only those on the screen are drawn.
  const page = await open(`#/?search=${TEAM}`);
  await page.getByRole("link", { name: `${TEAM}/first` }).waitFor();
  await create("second");
  const second = page.getByRole("link", { name: `${TEAM}/second` });
  expect(await second.getAttribute("href")).toBe(`#/jobs/${TEAM}/second`);
});

it.each([
  ["the web version", "#", "?"],
  ["the desktop app", "#/c/main/lockedcronjobs", ";"],
])("has addresses for Back and for other people in %s", async (_, before, mark) => {
  const page = await open(`${before}/${mark}search=${TEAM}`);
  const job = page.getByRole("link", { name: `${TEAM}/first` });
  await job.click();
  await job.waitFor({ state: "detached" });
  expect(await hashOf(page)).toBe(`${before}/jobs/${TEAM}/first`);
  await page.goBack();
  await page.getByRole("searchbox").fill("first");
  const shared = await hashOf(page);
  expect(shared).toBe(`${before}/${mark}search=first`);
  const other = await open(shared);
  expect(await other.getByRole("searchbox").inputValue()).toBe("first");
});

async function add(page: Page, namespace: string): Promise<void> {
  await page.getByLabel("Menu: main").click();
  await page.getByLabel("Add a namespace").fill(namespace);
  await page.getByRole("button", { name: "Add", exact: true }).click();
}

it("lets a person with a role in one namespace add it, and remembers that", async () => {
  await using page = await open("#/", addressOfViewer);
  await page.getByText("cannot read the LockedCronJobs in namespace default").waitFor();
  await add(page, TEAM);
  await page.getByRole("link", { name: "first" }).first().waitFor();
  await page.reload();
  await page.getByRole("link", { name: "first" }).first().waitFor();
  expect(await page.locator(".namespaces li").count()).toBe(1);
});

it("shows all namespaces of Headlamp's settings, and names a forbidden one", async () => {
  await using page = await open("#/", addressOfViewer);
  const stored = {
    cluster_settings: {
      allowedNamespaces: ["other"],
      allowedNamespacesSelector: "a=b",
      defaultNamespace: TEAM,
    },
    cluster_allowed_namespaces_selector_cache: { selector: "a=b", namespaces: [EMPTY] },
  };
  await page.evaluate((all) => {
    for (const [key, value] of all) localStorage.setItem(`${key}.main`, JSON.stringify(value));
  }, Object.entries(stored));
  await page.reload();
  await page.getByRole("link", { name: "first" }).first().waitFor();
  await page.getByText("the jobs in namespace other. You may not read them").waitFor();
  expect(await page.locator(".namespaces li").count()).toBe(3);
});

it("follows a link into another namespace, and says that it is forbidden", async () => {
  await using page = await open(`#/jobs/${TEAM}/first`, addressOfViewer);
  await page.getByRole("heading", { name: "first" }).waitFor();
  await page.goto(`${addressOfViewer}#/jobs/other/first`);
  await page.getByText("cannot read the LockedCronJobs in namespace other").waitFor();
  await page.getByLabel("Menu: main").click();
  await page.getByRole("button", { name: "Hide other" }).click();
  await page.getByRole("link", { name: "first" }).first().waitFor();
  expect(await hashOf(page)).toBe("#/");
});

it("fits into the ConfigMap of the manual", async () => {
  const cluster = await openCluster(inject("cluster").name);
  const script = `kubectl() { "${cluster.kubectlPath}" "$@"; }\n${blockWith("docs/web-ui.md", "configmap")}`;
  const env = { HOME: home, TMPDIR: home, KUBECONFIG: cluster.kubeconfigPath };
  await run("sh", ["-euc", script], { cwd: home, env });
  const stored = await admin.raw({
    method: "GET",
    path: "/api/v1/namespaces/headlamp/configmaps/lockedcron-headlamp",
  });
  expect(Object.keys((stored as { data: object }).data)).toEqual(
    expect.arrayContaining(["main.js", "package.json"]),
  );
});

it.each([
  ["#/", ""],
  ["#/c/main/lockedcronjobs", " --context main"],
])("names a context only where it is from the person's kubeconfig: %s", async (hash, flag) => {
  await using page = await open(hash, addressOfViewer);
  await add(page, EMPTY);
  expect(await page.getByText("kubectl apply").innerText()).toBe(
    `kubectl apply -f examples/every-minute.yaml${flag}`,
  );
});

it("says that it leaves a second cluster out, and leads there", async () => {
  await using page = await open("#/c/main+east/lockedcronjobs/next");
  await page.getByText("shows only cluster main").waitFor();
  await page.getByRole("button", { name: "Show east" }).click();
  await page.getByText("shows only cluster east").waitFor();
  expect(await hashOf(page)).toBe("#/c/east+main/lockedcronjobs/next");
});

it.each([
  [401, "Unauthorized"],
  [403, 'forbidden: User "system:anonymous" cannot get path "/api"'],
])(
  "asks for a new login when sockets are refused, and a request gets %i",
  async (status, message) => {
    await using page = await open("#/c/main+east/lockedcronjobs/next");
    await page.addInitScript(() => {
      window.WebSocket = new Proxy(WebSocket, {
        construct: (Socket) => new Socket("/page/refused"),
      });
    });
    await page.route("**/clusters/main/api", (route) =>
      route.fulfill({ status, json: { message } }),
    );
    await page.reload();
    await page.getByRole("heading", { name: "Your login has expired" }).waitFor();
    await page.unrouteAll();
    await page.getByRole("button", { name: "Sign in again" }).click();
    await page.getByRole("heading", { name: "The next 24 hours" }).waitFor();
    expect(await hashOf(page)).toBe("#/c/main/lockedcronjobs/next");
  },
);

it("shows a viewer's namespaces when the cluster answers at last", async () => {
  await using page = await open(`#/jobs/${TEAM}/first`, addressOfViewer);
  await page.route("**/clusters/main/**", (route) =>
    route.fulfill({ status: 503, json: { message: "starting" } }),
  );
  await page.reload();
  await page.getByRole("heading", { name: "cannot read the LockedCronJobs" }).waitFor();
  await page.unrouteAll();
  await page.getByRole("heading", { name: "first" }).waitFor();
  expect(await page.locator(".namespaces li").count()).toBe(1);
});

it("says that the state is unknown when Headlamp loses the cluster", async () => {
  await using page = await open(`#/?search=${TEAM}`);
  const cuts: (() => Promise<void>)[] = [];
  let isDown = false;
  await page.routeWebSocket(/clusters/, (socket) => {
    if (isDown) return socket.close();
    const server = socket.connectToServer();
    cuts.push(() => server.close());
  });
  await page.reload();
  await page.getByRole("link", { name: `${TEAM}/first` }).waitFor();
  isDown = true;
  await page.route("**/clusters/main/**", (route) => route.abort());
  await Promise.all(cuts.map((cut) => cut()));
  await page.getByRole("heading", { name: "The state is unknown since" }).waitFor();
  expect(
    await page
      .getByRole("row", { name: `${TEAM}/first` })
      .locator(".badge")
      .innerText(),
  ).toBe("Unknown");
});

it("opens a job at the top of the part of Headlamp that scrolls", async () => {
  await using page = await open(`#/?search=${TEAM}`);
  await page.setViewportSize({ width: 390, height: 150 });
  await page.getByRole("link", { name: `${TEAM}/first` }).click();
  await page.getByRole("heading", { name: "first" }).waitFor();
  const scrolled = () => page.evaluate(() => document.querySelector("main")?.scrollTop);
  expect(await until("the top", scrolled, (y) => y === 0)).toBe(0);
});

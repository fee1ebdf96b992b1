/** What people read when `lockedcron ui` or its cluster does not answer. */
import { afterAll, beforeAll, expect, inject, it, onTestFinished } from "vitest";
import type { KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { clientOf } from "../../tools/lab/fixture.ts";
import { startCutProxy, type CutProxy } from "../../tools/lab/cut-proxy.ts";
import { newNamespace } from "../kube/support.ts";
import { startProxy } from "../../tools/redis/proxy.ts";
import { freePort } from "../../tools/redis/server.ts";
import { startUi } from "../../tools/lab/browser.ts";
import { copyOf } from "./kubeconfigs.ts";
import { pagesWith } from "./pages.ts";
import { objectOfSample } from "../../tools/samples/jobs.ts";

let cluster: ControlPlaneCluster;
let admin: KubeClient;
let space: string;
/** Between `lockedcron ui` and the API server. */
let proxy: CutProxy;
let kubeconfig: string;
beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  admin = clientOf(cluster.adminKubeconfig);
  space = await newNamespace(admin, "ui-trouble");
  proxy = await startCutProxy(cluster.server);
  kubeconfig = await copyOf(cluster, "ui-proxy", ({ clusters: [one] }) => {
    if (one !== undefined) one.cluster.server = `https://127.0.0.1:${proxy.port}`;
  });
});
const pages = pagesWith(() => [`--kubeconfig=${kubeconfig}`, `--namespace=${space}`]);
afterAll(async () => {
  await proxy?.[Symbol.asyncDispose]();
  await admin?.[Symbol.asyncDispose]();
});

const create = (name: string) =>
  admin.create(
    resources.lockedCronJobs,
    objectOfSample({ key: `${space}/${name}`, schedule: "0 0 * * *", minutes: 1 }),
  );

it("the page follows the cluster through a forwarded port, as behind ssh -L", async () => {
  const address = new URL(pages.ui.address);
  const port = Number(address.port);
  const tunnel = await startProxy(() => port);
  onTestFinished(() => tunnel.close());
  address.port = String(tunnel.port);
  await create("near");
  await using page = await pages.open("/", {}, { ...pages.ui, address: address.href });
  await page.getByRole("row", { name: "near" }).waitFor();
  await create("distant");
  await page.getByRole("row", { name: "distant" }).waitFor();
  expect(new URL(page.url()).port).toBe(address.port);
});

it("the page says that the cluster does not answer, and catches up later", async () => {
  pages.allow(/status of 50\d/);
  await create("before");
  await using page = await pages.open();
  await page.getByRole("row", { name: "before" }).waitFor();
  // The row comes before the other lists. The browser complains of an answer that is cut in the middle.
  await page.waitForLoadState("networkidle");
  await proxy.refuse();
  const trouble = page.getByText("Not up to date: no answer from the API server");
  await trouble.waitFor();
  expect(await page.getByRole("row", { name: "before" }).isVisible()).toBe(true);

  await using other = await pages.open();
  await other.getByRole("heading", { name: "cannot read the LockedCronJobs" }).waitFor();

  await create("meanwhile");
  await proxy.listen();
  for (const one of [page, other]) await one.getByRole("row", { name: "meanwhile" }).waitFor();
  await trouble.waitFor({ state: "detached" });
});

it("the page says that lockedcron ui has ended, and works again when its new address is open", async () => {
  // The command may end in the middle of an answer.
  pages.allow(/net::ERR_|^WebSocket connection/);
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    `--namespace=${space}`,
    `--port=${await freePort()}`,
  ];
  const first = await startUi(flags);
  await using page = await pages.open("/next", {}, first);
  // The heading comes before the cluster has answered.
  await page.getByText("before").first().waitFor();
  expect(await first.interrupt()).toBe("SIGINT");
  const trouble = page.getByText("Not up to date: lockedcron ui does not answer. Start it again");
  await trouble.waitFor();

  await using second = await startUi(flags);
  await using other = await page.context().newPage();
  await other.goto(second.address);
  await other.getByRole("row").first().waitFor();
  await trouble.waitFor({ state: "detached" });
  await page.getByRole("heading", { name: "24 hours" }).waitFor();
});

it("the command says what is wrong, and starts nothing", async () => {
  await using gone = await startCutProxy(cluster.server);
  await gone.refuse();
  const files = await Promise.all([
    copyOf(cluster, "ui-none", (config) => (config["current-context"] = "")),
    copyOf(cluster, "ui-gone", ({ clusters: [one] }) => {
      if (one !== undefined) one.cluster.server = `https://127.0.0.1:${gone.port}`;
    }),
    copyOf(cluster, "ui-expired", ({ users: [one] }) => {
      if (one !== undefined) one.user = { token: "expired" };
    }),
  ]);
  const port = new URL(pages.ui.address).port;
  const said = await Promise.all(
    [[kubeconfig, port], ...files.map((file) => [file])].map(([file, onPort]) =>
      startUi([`--kubeconfig=${file}`, ...(onPort === undefined ? [] : [`--port=${onPort}`])]).then(
        async (ui) => {
          await ui[Symbol.asyncDispose]();
          return "it has started";
        },
        (error: unknown) => String(error),
      ),
    ),
  );
  expect(said).toEqual([
    expect.stringContaining(`port ${port} is in use. Choose another one with --port`),
    expect.stringContaining("the kubeconfig has no current context; set --context to one of"),
    expect.stringContaining("no answer from the API server: connect ECONNREFUSED"),
    expect.stringContaining("does not accept the credentials of your kubeconfig. Log in again"),
  ]);
});

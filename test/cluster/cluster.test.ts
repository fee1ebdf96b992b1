/** One cluster with simulated pods, started as people do, and all that can be done with it. */
import { existsSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { openCluster, startCluster } from "../../tools/cluster/cluster.ts";
import type { Cluster, SimulatedCluster } from "../../tools/cluster/cluster.ts";
import { hireGuardian, type Guardian } from "../../tools/cluster/guardian.ts";
import { KUBECTL_PATIENCE } from "../../tools/cluster/lifecycle.ts";
import { clusterDir } from "../../tools/cluster/paths.ts";
import { isAlive, processesOf, signal } from "../../tools/cluster/proc.ts";
import { until } from "../../tools/until.ts";
import { RunError } from "../../tools/cluster/run.ts";
import { EXIT_CODE, RUN_FOR } from "../../tools/cluster/simulation.ts";
import { listRecords } from "../../tools/cluster/state.ts";
import { CONTROL_PLANE_TOOLS, toolStatus } from "../../tools/cluster/tools.ts";
import { mustIdentify, say, startElsewhere, useOwnRunDir } from "./testing.ts";

useOwnRunDir();

const UP = ["up", "--mode", "simulated", "--nodes", "2", "--name", "stay"];
let up: Awaited<ReturnType<typeof say>>;
let cluster: SimulatedCluster;
/** A cluster that was started by hand outlives the process that did it. This one must not outlive the tests. */
let guardian: Guardian;
beforeAll(async () => {
  up = await say(...UP);
  guardian = await hireGuardian("stay");
  cluster = await openCluster("stay", "simulated");
});
afterAll(() => guardian?.dismiss());

const job = (name: string, annotations: Record<string, string>, exitCode?: string): string =>
  JSON.stringify({
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name },
    spec: {
      backoffLimit: 0,
      template: {
        metadata: { annotations },
        spec: {
          restartPolicy: "Never",
          containers: [
            { name: "main", image: "any", env: exitCode && [{ name: EXIT_CODE, value: exitCode }] },
          ],
        },
      },
    },
  });

test("up says how to use it, and can be said twice", async () => {
  expect(up).toMatchObject({ code: 0, out: expect.stringContaining("export KUBECONFIG=") });
  expect((await say(...UP)).out).toMatch(/up already/);
  expect(await say("up", "--mode", "control-plane", "--name", "stay")).toMatchObject({
    code: 1,
    err: expect.stringContaining("exists already, in mode simulated"),
  });
  await expect(startCluster({ mode: "control-plane", name: "stay" })).rejects.toThrow(
    "cluster stay exists already",
  );
});

test("status names its servers and how long it stays", async () => {
  const { out } = await say("status");
  expect(out).toMatch(/stay {2}mode simulated, .* stays until cluster-down/);
  expect(out).toContain(`kube-apiserver            ${cluster.apiServer.pid}`);
});

test("reports the real version", async () => {
  const tools = await toolStatus(CONTROL_PLANE_TOOLS);
  const gitVersion = tools.find(({ tool }) => tool === "kube-apiserver")?.version;
  expect(JSON.parse(await cluster.kubectl(["version", "-o", "json"]))).toMatchObject({
    serverVersion: { gitVersion, major: "1", minor: gitVersion?.split(".")[1] },
  });
});

test("plays Jobs to their end, well and badly", async () => {
  const manifest = [job("good", {}), job("zero", {}, "0"), job("bad", {}, "3")].join("\n");
  await cluster.kubectl(["apply", "-f", "-"], { stdin: manifest });
  await cluster.kubectl([
    "wait",
    "--for=condition=complete",
    "job/good",
    "job/zero",
    KUBECTL_PATIENCE,
  ]);
  await cluster.kubectl(["wait", "--for=condition=failed", "job/bad", KUBECTL_PATIENCE]);
  const end = "{.status.phase},{.status.containerStatuses[0].state.terminated.exitCode}";
  const phases = `jsonpath={range .items[*]}{.metadata.labels.job-name}=${end} {end}`;
  const said = await cluster.kubectl(["get", "pods", "-l", "job-name", "-o", phases]);
  expect(said.trim().split(" ").toSorted()).toEqual([
    "bad=Failed,3",
    "good=Succeeded,0",
    "zero=Succeeded,0",
  ]);
});

test("pods last as long as they are told, and go when deleted", async () => {
  await cluster.kubectl(["apply", "-f", "-"], { stdin: job("long", { [RUN_FOR]: "1h" }) });
  const pods = ["pod", "-l", "job-name=long"];
  await cluster.kubectl(["wait", "--for=create", ...pods, KUBECTL_PATIENCE]);
  await cluster.kubectl(["wait", "--for=condition=Ready", ...pods, KUBECTL_PATIENCE]);
  await cluster.kubectl(["delete", "job", "long", "--cascade=foreground", KUBECTL_PATIENCE]);
  expect(await cluster.kubectl(["get", ...pods, "-o", "name"])).toBe("");
});

test("gives users what RBAC gives them and no more", async () => {
  const ann = await cluster.userKubeconfig({ user: "ann/1", groups: ["team+a"] });
  const asAnn = { kubeconfig: ann.path };
  await expect(cluster.kubectl(["get", "pods"], asAnn)).rejects.toThrow(
    /User "ann\/1" cannot list resource "pods"/,
  );
  const binding = ["rolebinding", "team", "--clusterrole=view", "--group=team+a"];
  await cluster.kubectl(["create", ...binding]);
  // The authorizer sees the binding through a watch.
  const listed = () =>
    cluster.kubectl(["get", "pods", "-o", "name"], asAnn).catch((error: unknown) => {
      if (error instanceof RunError) return undefined;
      throw error;
    });
  expect(await until("binding in force", listed)).toContain("pod/");
  await expect(cluster.kubectl(["get", "secrets"], asAnn)).rejects.toThrow(/cannot list/);
});

describe("given as an existing one", () => {
  let given: Cluster;
  beforeAll(async () => {
    given = await startCluster({ mode: "existing", kubeconfig: cluster.kubeconfigPath });
  });

  test("gives users by signing requests, of which none is left", async () => {
    const bob = await given.userKubeconfig({ user: "bob", groups: ["team"] });
    const who = ["auth", "whoami", "-o", "jsonpath={.status.userInfo}"];
    const info = JSON.parse(await given.kubectl(who, { kubeconfig: bob.path })) as unknown;
    expect(info).toMatchObject({ username: "bob", groups: ["team", "system:authenticated"] });
    expect(await given.kubectl(["get", "csr", "-o", "name"])).toBe("");
  });

  test("is left as it was", async () => {
    const things = ["get", "nodes,jobs,namespaces", "-A", "-o", "name"];
    const before = await cluster.kubectl(things);
    expect(given.server).toBe(cluster.server);
    await given.stop();
    expect(await cluster.kubectl(things)).toBe(before);
    await expect(openCluster(given.name, "existing")).rejects.toThrow(/no cluster/);
  });
});

test("a restarted API server keeps its address, its data and its new flags", async () => {
  const pid = cluster.apiServer.pid;
  await cluster.kubectl(["create", "namespace", "kept"]);
  await cluster.apiServer.restart({ flags: { "max-requests-inflight": 300 }, how: "SIGKILL" });
  expect(cluster.apiServer.pid).not.toBe(pid);
  expect(await cluster.kubectl(["get", "namespace", "kept", "-o", "name"])).toBe(
    "namespace/kept\n",
  );
  expect(cluster.apiServer.flags).toMatchObject({ "max-requests-inflight": 300 });
});

test("a paused etcd stops writes until it is resumed", async () => {
  cluster.etcd.pause();
  await expect(
    cluster.kubectl(["create", "namespace", "late", "--request-timeout=1s"]),
  ).rejects.toThrow(RunError);
  cluster.etcd.resume();
  await cluster.apiServer.ready();
  await cluster.kubectl(["create", "namespace", "later"]);
});

test("a server that cannot start is named, with the end of its log, and nothing is left", async () => {
  const wrong = { apiServer: { "no-such-flag": 1 } };
  await expect(startCluster({ mode: "control-plane", flags: wrong })).rejects.toThrow(
    /^kube-apiserver ended while starting; the end of its log:[^]*unknown flag: --no-such-flag/,
  );
  expect((await listRecords()).map(({ name }) => name)).toEqual(["stay"]);
});

test("another process can open it, and leaves it running", async () => {
  const server = mustIdentify(cluster.apiServer.pid);
  const other = await openCluster("stay", "simulated");
  await other.stop();
  expect(isAlive(server)).toBe(true);
  expect(existsSync(cluster.dir)).toBe(true);
});

test("the next start removes what a crash left when the guardian died as well", async () => {
  const { owner, name } = await startElsewhere({ mode: "control-plane" });
  const record = (await listRecords()).find((entry) => entry.name === name);
  if (!record?.guardian) throw new Error("the record names no guardian");
  signal(record.guardian, "SIGKILL");
  await until("end of the guardian", () => !isAlive(record.guardian ?? owner));
  signal(owner, "SIGKILL");
  await until("end of the owner", () => !isAlive(owner));
  const left = processesOf(clusterDir(name));
  expect(left).not.toEqual([]);

  await using next = await startCluster({
    mode: "existing",
    kubeconfig: cluster.kubeconfigPath,
  });
  expect(left.filter(isAlive)).toEqual([]);
  expect(existsSync(clusterDir(name))).toBe(false);
  expect(existsSync(next.dir)).toBe(true);
});

test("down ends it and leaves nothing of it", async () => {
  const server = mustIdentify(cluster.apiServer.pid);
  const down = ["down", "--name", "stay"];
  expect(await say(...down)).toMatchObject({ code: 0, out: "cluster stay is down" });
  expect(isAlive(server)).toBe(false);
  expect(processesOf(cluster.dir)).toEqual([]);
  expect(existsSync(cluster.dir)).toBe(false);
  expect((await say(...down)).out).toBe("no cluster stay");
});

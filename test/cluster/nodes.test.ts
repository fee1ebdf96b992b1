import { existsSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { expect, test } from "vitest";
import { openCluster, startCluster } from "../../tools/cluster/cluster.ts";
import { openComponent } from "../../tools/cluster/component.ts";
import { kubectlOf } from "../../tools/cluster/lifecycle.ts";
import { clusterDir } from "../../tools/cluster/paths.ts";
import { processesOf, signal } from "../../tools/cluster/proc.ts";
import { until } from "../../tools/until.ts";
import { loadRecord } from "../../tools/cluster/state.ts";
import { startElsewhere, useOwnRunDir } from "./testing.ts";

useOwnRunDir();

const mountsOf = (dir: string): string[] =>
  readFileSync("/proc/self/mountinfo", "utf8")
    .split("\n")
    .filter((line) => line.includes(`${dir}/`));

/** What a cluster holds of the host. */
async function holdings(cluster: { name: string; dir: string }) {
  const record = await loadRecord(cluster.name);
  const { subnet, host } = record ?? {};
  const look = () => ({
    namespaces: (host?.netns ?? []).filter((name) => existsSync(`/run/netns/${name}`)),
    link: existsSync(`/sys/class/net/lc${subnet}`),
    mounts: mountsOf(cluster.dir),
    processes: processesOf(cluster.dir),
    folder: existsSync(cluster.dir),
    logLinks: readdirSync("/var/log/containers")
      .map((name) => targetOf(`/var/log/containers/${name}`))
      .filter((target) => target.startsWith(`${cluster.dir}/`)),
  });
  return { before: look(), after: look };
}

/** Another cluster may take its own away between the look at the folder and the look at the link. */
function targetOf(link: string): string {
  try {
    return readlinkSync(link);
  } catch {
    return "";
  }
}

const NOTHING = {
  namespaces: [],
  link: false,
  mounts: [],
  processes: [],
  folder: false,
  logLinks: [],
};

test("killing the owner of a cluster gives back all that it held of the host", async () => {
  const { owner, name } = await startElsewhere({ mode: "nodes" });
  const cluster = await openCluster(name, "nodes");
  const held = await holdings(cluster);
  expect(held.before.namespaces).toHaveLength(2);
  expect(held.before.mounts.length).toBeGreaterThan(3);
  signal(owner, "SIGKILL");
  await until("removal of the cluster", () => !existsSync(cluster.dir));
  // The kernel takes links apart some time after their namespace was deleted.
  await until("its link is gone", () => !held.after().link);
  expect(held.after()).toEqual(NOTHING);
});

test("kube-proxy starts when its Node is ready, and a server that ends fails the start with its log", async () => {
  const name = "server-ends";
  const dir = clusterDir(name);
  const server = (part: string) => openComponent(dir, part, async () => true);
  const [kubelet, proxy] = [server("node-1-kubelet"), server("node-1-kube-proxy")];
  const starting = startCluster({ mode: "nodes", name }).then(() => "it has started", String);
  await until("the kubelet runs", () => kubelet.pid);
  // CoreDNS gets no node. So the start cannot end before the test has acted.
  server("kube-scheduler").pause();
  await until("kube-proxy runs", () => proxy.pid);
  const nodes = await kubectlOf(dir, `${dir}/admin.kubeconfig`)(["get", "nodes"]);
  expect(nodes).toMatch(/^node-1 +Ready /m);

  await server("kube-scheduler").kill();
  expect(await starting).toMatch(/kube-scheduler has ended; the end of its log:\n./);
  expect(existsSync(dir)).toBe(false);
});

import type { TestProject } from "vitest/node";
import { installCrd, RBAC } from "../../tools/lab/fixture.ts";
import { keepLogsOfProject } from "../../tools/lab/logs.ts";
import { startCluster } from "../../tools/cluster/cluster.ts";

/** What the suites of a project read by `inject("cluster")`. `openCluster(inject("cluster").name)` gives the rest. */
export interface SharedCluster {
  readonly name: string;
  readonly server: string;
  readonly kubeconfigPath: string;
  readonly kubectlPath: string;
}

declare module "vitest" {
  interface ProvidedContext {
    cluster: SharedCluster;
  }
}

/**
 * Global set-up of a vitest project: one control plane for the whole run. Suites share it, each in namespaces of its own;
 * one that stops or changes servers starts a cluster of its own instead.
 */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  keepLogsOfProject(project.name);
  const cluster = await startCluster({
    mode: "control-plane",
    log: (line) => console.error(`[cluster] ${line}`),
    flags: {
      // As it is by default, the native CronJob controller would take ten seconds for a tick of so many.
      controllerManager: { "kube-api-qps": 500, "kube-api-burst": 1_000 },
    },
  });
  // Once, for all: two that apply them at the same time can refuse one another. No suite changes them.
  await installCrd(cluster);
  await cluster.kubectl(["apply", "--filename", RBAC]);
  const { name, server, kubeconfigPath, kubectlPath } = cluster;
  project.provide("cluster", { name, server, kubeconfigPath, kubectlPath });
  return () => cluster.stop();
}

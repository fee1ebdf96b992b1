import { readFileSync } from "node:fs";
import { parse, parseAllDocuments } from "yaml";
import type { KubeObject } from "../../src/kube/index.ts";
import type { ControlPlaneCluster } from "../../tools/cluster/types.ts";

/** The benchmarks run these programs as processes. */
const WORKLOADS: ReadonlySet<unknown> = new Set(["Deployment", "StatefulSet", "Job", "CronJob"]);

const read = (file: string): string =>
  readFileSync(new URL(`../../deploy/install/${file}`, import.meta.url), "utf8");

/** All that the chart installs with its default values, except for its workloads. */
function objectsOfChart(): KubeObject[] {
  const { resources } = parse(read("kustomization.yaml")) as { resources: string[] };
  return resources
    .flatMap((file) => parseAllDocuments(read(file)))
    .flatMap((document) => (document.toJS() as KubeObject | null) ?? [])
    .filter(({ kind }) => !WORKLOADS.has(kind));
}

/** The API server evaluates the admission policies on writes, so a benchmark without them would flatter us. */
export async function installChart(cluster: ControlPlaneCluster): Promise<void> {
  const stdin = JSON.stringify({ apiVersion: "v1", kind: "List", items: objectsOfChart() });
  await cluster.kubectl(["create", "-f", "-"], { stdin });
}

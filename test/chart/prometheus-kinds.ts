/** The kinds of the Prometheus operator, without their schemas. In the shared cluster, they would change what the chart renders for other tests. */
import type { ControlPlaneCluster } from "../../tools/cluster/cluster.ts";

export const GROUP = "monitoring.coreos.com";
export const PLURALS = {
  Prometheus: "prometheuses",
  ThanosRuler: "thanosrulers",
  ServiceMonitor: "servicemonitors",
  PrometheusRule: "prometheusrules",
} as const;

export const applyAll = (cluster: ControlPlaneCluster, items: readonly object[]): Promise<string> =>
  cluster.kubectl(["apply", "-f-"], {
    stdin: JSON.stringify({ apiVersion: "v1", kind: "List", items }),
  });

export async function addPrometheusKinds(cluster: ControlPlaneCluster): Promise<void> {
  const schema = {
    openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
  };
  const crds = Object.entries(PLURALS).map(([kind, plural]) => ({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${GROUP}` },
    spec: {
      group: GROUP,
      names: { kind, plural },
      scope: "Namespaced",
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  }));
  await applyAll(cluster, crds);
  await cluster.kubectl(["wait", "crd", "--all", "--for=condition=Established", "--timeout=-1s"]);
}

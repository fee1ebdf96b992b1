/** The pod of `helm test` that asks whether a Prometheus selects the chart's objects. */
import { writeFile } from "node:fs/promises";
import { expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { openHelm, render } from "../../tools/chart/helm.ts";
import { startCluster } from "../../tools/cluster/cluster.ts";
import { call } from "../../tools/lab/call.ts";
import { until } from "../../tools/until.ts";
import { addPrometheusKinds, applyAll, GROUP, PLURALS } from "./prometheus-kinds.ts";

const SYSTEM = "lockedcron-system";
const NAME = "lockedcron-check-prometheus";
const KNOWN = Object.keys(PLURALS).map((kind) => `--api-versions=${GROUP}/v1/${kind}`);

async function objectsOf(values: object, flags = KNOWN) {
  const text = await render(await openHelm(), { crds: { install: false }, ...values }, flags);
  return parseAllDocuments(text)
    .flatMap((one) => one.toJS() ?? [])
    .filter(({ apiVersion, metadata }) => metadata.name === NAME || apiVersion.startsWith(GROUP));
}

it("the pod and its rights exist only with monitoring, and where the chart may grant them", async () => {
  expect(await objectsOf({}, [])).toEqual([]);
  for (const values of [{ rbac: { create: false } }, { watchNamespaces: ["team-a"] }])
    expect((await objectsOf(values)).filter(({ metadata }) => metadata.name === NAME)).toEqual([]);
});

it("with its own account, it names the label of kube-prometheus-stack, and passes with that label", async () => {
  // In the shared cluster, these kinds would change what the chart renders for other tests.
  await using cluster = await startCluster({ mode: "control-plane" });
  const apply = (items: object[]) => applyAll(cluster, items);
  await addPrometheusKinds(cluster);
  await apply([{ apiVersion: "v1", kind: "Namespace", metadata: { name: SYSTEM } }]);
  const config = JSON.parse(cluster.adminKubeconfig);
  const kubeconfig = `${cluster.kubeconfigPath}.${NAME}`;

  async function test(values: object) {
    const objects = await objectsOf(values);
    await apply(objects.filter(({ kind }) => kind !== "Pod"));
    const { serviceAccountName, containers } = objects.find(({ kind }) => kind === "Pod").spec;
    config.users[0].user.as = `system:serviceaccount:${SYSTEM}:${serviceAccountName}`;
    await writeFile(kubeconfig, JSON.stringify(config));
    return await until("the API server knows the roles", async () => {
      const result = await call([...containers[0].args.slice(1), `--kubeconfig=${kubeconfig}`]);
      return !/forbidden/i.test(result.error) && result;
    });
  }

  expect(await test({})).toMatchObject({
    code: 0,
    out: expect.stringContaining("has no Prometheus"),
  });
  const labels = { release: "kps" };
  const spec = {
    ruleSelector: { matchLabels: labels },
    ruleNamespaceSelector: {},
    serviceMonitorSelector: { matchLabels: labels },
    serviceMonitorNamespaceSelector: {},
  };
  const metadata = { namespace: "default", name: "kps" };
  await apply([{ apiVersion: `${GROUP}/v1`, kind: "Prometheus", metadata, spec }]);
  const { code, error } = await test({});
  expect(code).toBe(1);
  for (const value of ["serviceMonitor", "prometheusRule"])
    expect(error).toContain(`monitoring.${value}.labels, add the label release=kps.`);
  const monitoring = { serviceMonitor: { labels }, prometheusRule: { labels } };
  expect(await test({ monitoring })).toEqual({
    code: 0,
    out: expect.stringContaining(
      "alerts: Prometheus default/kps selects PrometheusRule lockedcron",
    ),
    error: "",
  });
});

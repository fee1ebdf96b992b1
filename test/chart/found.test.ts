/** What the chart makes of the Prometheus objects that it finds: real Helm on a real API server. */
import { writeFile } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { CHART, HELMS, openHelm, type HelmName } from "../../tools/chart/helm.ts";
import { startCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { blockWith } from "../../tools/docs/blocks.ts";
import { until } from "../../tools/until.ts";
import { addPrometheusKinds, applyAll, GROUP } from "./prometheus-kinds.ts";

const NAME_LABEL = "kubernetes.io/metadata.name";
const FOR_USERS = "openshift-user-workload-monitoring";
const PLACES = ["a", "b", "monitoring", "openshift-monitoring", FOR_USERS];
let cluster: ControlPlaneCluster;

beforeAll(async () => {
  cluster = await startCluster({ mode: "control-plane" });
  await addPrometheusKinds(cluster);
  const namespaces = PLACES.map((name) => ({
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name },
  }));
  await applyAll(cluster, namespaces);
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

const labelled = (matchLabels: object): object => ({ matchLabels });
const needs = (...all: [key: string, operator: string, ...values: string[]][]): object => ({
  matchExpressions: all.map(([key, operator, ...values]) => ({ key, operator, values })),
});

function instance(namespace: string, selector: object, more = {}, kind = "Prometheus"): object {
  const rules = { ruleSelector: selector, ruleNamespaceSelector: {} };
  const monitors = { serviceMonitorSelector: selector, serviceMonitorNamespaceSelector: {} };
  const spec = { ...rules, ...(kind === "Prometheus" && monitors), ...more };
  return { apiVersion: `${GROUP}/v1`, kind, metadata: { namespace, name: "main" }, spec };
}

const watching = (selector: object | undefined): object => ({
  ruleNamespaceSelector: selector,
  serviceMonitorNamespaceSelector: selector,
});

const STACK = instance("monitoring", labelled({ release: "kps" }));
const USUAL = { release: "kube-prometheus-stack" };
const PLATFORM = instance(
  "openshift-monitoring",
  {},
  watching(labelled({ "openshift.io/cluster-monitoring": "true" })),
);
const SCOPE = "openshift.io/prometheus-rule-evaluation-scope";

async function have(...instances: object[]): Promise<void> {
  await cluster.kubectl(["delete", "prometheuses,thanosrulers", "--all", "--all-namespaces"]);
  if (instances.length > 0) await applyAll(cluster, instances);
}

interface Outcome {
  /** The labels that the chart gives no other object. */
  readonly monitor: object;
  readonly rule: object;
  /** The namespaces that may read the metrics. Undefined: all. */
  readonly readers: string[] | undefined;
  readonly notes: string;
}

interface Peer {
  readonly namespaceSelector?: { matchLabels: Record<string, string> };
}

/** Installs or upgrades the release in a namespace of the same name. */
async function deploy(
  helmName: HelmName,
  namespace: string,
  values: object = {},
  ...flags: string[]
): Promise<Outcome> {
  const helm = await openHelm(helmName);
  // The releases share a cluster, so none has the objects whose names are fixed.
  const own = { crds: { install: false }, rbac: { aggregate: false }, ...values };
  const how = ["--install", "--create-namespace", "--no-hooks", "--values=-", "--output=json"];
  const said = await helm(["upgrade", namespace, CHART, "-n", namespace, ...how, ...flags], {
    kubeconfig: cluster.kubeconfigPath,
    stdin: JSON.stringify(own),
  });
  const { manifest, info } = JSON.parse(said);
  const all = parseAllDocuments(manifest).flatMap((document) => document.toJS() ?? []);
  const find = (kind: string) =>
    all.find((one) => one.kind === kind && one.metadata.name === `${namespace}-lockedcron`);
  const common = find("Deployment").metadata.labels;
  const labelsOf = (kind: string): object =>
    Object.fromEntries(
      Object.entries(find(kind).metadata.labels).filter(([key, value]) => common[key] !== value),
    );
  const readers = find("NetworkPolicy")
    ?.spec.ingress.flatMap(({ from }: { from: Peer[] }) => from)
    .map(({ namespaceSelector }: Peer) => namespaceSelector?.matchLabels[NAME_LABEL] ?? "own");
  const [monitor, rule] = [labelsOf("ServiceMonitor"), labelsOf("PrometheusRule")];
  return { monitor, rule, readers, notes: info.notes };
}

const both = (labels: object) => ({ monitor: labels, rule: labels });
const given = (labels: object): object => ({
  monitoring: { serviceMonitor: { labels }, prometheusRule: { labels } },
});

type Row = [what: string, instances: object[], wanted: Partial<Outcome>, values?: object];

const ROWS: Row[] = [
  [
    "kube-prometheus-stack",
    [STACK],
    {
      ...both({ release: "kps" }),
      readers: ["monitoring", "own"],
      notes:
        "PrometheusRule is selected by Prometheus monitoring/main. The chart has added release=kps",
    },
  ],
  ["no Prometheus", [], { ...both(USUAL), readers: undefined, notes: "so no alert fires" }],
  [
    "a selector for each object, one of which wants another value of the chart's own label",
    [
      instance("a", labelled({ team: "a" }), {
        ruleSelector: labelled({ "app.kubernetes.io/part-of": "a" }),
      }),
    ],
    { monitor: { team: "a" }, rule: { "app.kubernetes.io/part-of": "a" } },
  ],
  [
    "expressions",
    [
      instance(
        "a",
        needs(
          ["tier", "Exists"],
          ["tier", "In", "1", "2"],
          ["tier", "NotIn", "1"],
          ["on", "Exists"],
          ["off", "DoesNotExist"],
        ),
      ),
    ],
    both({ tier: "2", on: "true" }),
  ],
  [
    "one that selects everything, and one of a team",
    [instance("a", labelled({ team: "a" })), instance("b", {})],
    { ...both({}), readers: ["b", "own"] },
  ],
  [
    "one that selects everything, and the stack",
    [instance("a", {}), STACK],
    { ...both({ release: "kps" }), readers: ["a", "monitoring", "own"] },
  ],
  [
    "two that watch other namespaces, and one that watches ours before it exists",
    [
      instance("a", labelled({ release: "a" }), watching(undefined)),
      instance("b", labelled({ release: "b" }), watching(labelled({ team: "b" }))),
      instance("monitoring", labelled({ to: "m" }), watching(labelled({ [NAME_LABEL]: "first" }))),
    ],
    { ...both({ to: "m" }), readers: ["monitoring", "own"] },
  ],
  [
    "only one that watches other namespaces",
    [instance("a", labelled({ to: "a" }), watching(labelled({ team: "a" })))],
    { ...both({ to: "a" }), readers: ["a", "own"], notes: "WARNING: no Prometheus selects" },
  ],
  [
    "one that takes no rules, one that takes no monitors, and one that takes both",
    [
      instance("a", labelled({ release: "a" }), { ruleSelector: undefined }),
      instance("b", labelled({ release: "b" }), { serviceMonitorSelector: undefined }),
      instance("monitoring", labelled({ to: "m" })),
    ],
    both({ to: "m" }),
  ],
  [
    "the user's labels for one of two",
    [instance("a", labelled({ to: "a" })), STACK],
    { ...both({ to: "a" }), readers: ["a", "own"] },
    given({ to: "a" }),
  ],
  ["other labels of the user", [STACK], both({ a: "b", release: "kps" }), given({ a: "b" })],
  [
    "a wrong label of the user",
    [STACK],
    { ...both(USUAL), notes: "WARNING: no Prometheus selects" },
    given(USUAL),
  ],
  [
    "the user's own list of scrapers",
    [STACK],
    { readers: ["datadog"] },
    parse(blockWith("docs/install.md", "metricsFrom")),
  ],
  [
    "one in the network of its node",
    [instance("a", {}, { hostNetwork: true })],
    { readers: undefined, notes: "Any pod may read them" },
  ],
  [
    "OpenShift",
    [PLATFORM],
    { readers: [FOR_USERS, "own"], notes: "turn on user workload monitoring" },
  ],
  [
    "OpenShift with user workload monitoring",
    [
      PLATFORM,
      instance(FOR_USERS, {}, { ruleSelector: needs([SCOPE, "In", "leaf-prometheus"]) }),
      instance(FOR_USERS, needs([SCOPE, "NotIn", "leaf-prometheus"]), {}, "ThanosRuler"),
    ],
    { ...both({}), readers: [FOR_USERS, "own"], notes: "is selected by ThanosRuler" },
  ],
];

describe.each(HELMS)("%s", (helm) => {
  it.each(ROWS)("installs beside %s", async (_, instances, { notes = "", ...wanted }, values) => {
    await have(...instances);
    const outcome = await deploy(helm, "first", values, "--dry-run=server");
    expect(outcome).toEqual({ ...outcome, ...wanted });
    expect(outcome.notes).toContain(notes);
  });

  it("keeps its choice and its readers through upgrades, adds a scraper as its notes say, and follows a move", async () => {
    const upgrade = (...flags: string[]) => deploy(helm, `kept-${helm}`, {}, ...flags);
    const chosen = instance("b", labelled({ to: "b" }));
    const kept = { ...both({ to: "b" }), readers: ["b", "own"] };
    await have(chosen);
    const { notes } = await upgrade();
    await have(instance("a", {}), chosen, STACK);
    expect(await upgrade()).toMatchObject(kept);
    const option = /--set-json '(.*)'/.exec(notes)?.[1]?.replace("NAMESPACE", "datadog");
    expect((await upgrade(`--set-json=${option}`)).readers).toEqual(["b", "own", "datadog"]);
    await have();
    expect((await upgrade("--reset-values")).readers).toEqual(kept.readers);
    await have(STACK);
    expect(await upgrade()).toMatchObject({
      ...both({ release: "kps" }),
      readers: ["monitoring", "own"],
    });
  });

  it("cuts nobody off in an upgrade of an installation that all could read", async () => {
    await have();
    await deploy(helm, `open-${helm}`);
    await have(STACK);
    expect(await deploy(helm, `open-${helm}`)).toMatchObject({
      ...both({ release: "kps" }),
      readers: undefined,
    });
  });

  it("does not fail for an installer that has rights only in its own namespace", async () => {
    await have(STACK);
    const namespace = `tenant-${helm}`;
    const kubectl = (line: string) => cluster.kubectl([...line.split(" "), "-n", namespace]);
    await kubectl(`create namespace ${namespace}`);
    await kubectl("create rolebinding owner --clusterrole=cluster-admin --user=owner");
    await until("the API server knows the binding", () =>
      kubectl("auth can-i create secrets --as=owner").catch(() => false),
    );
    const config = JSON.parse(cluster.adminKubeconfig);
    config.users[0].user.as = "owner";
    const file = `${cluster.kubeconfigPath}.owner`;
    await writeFile(file, JSON.stringify(config));
    const flags = [`--kubeconfig=${file}`, "--create-namespace=false"];
    expect(await deploy(helm, namespace, { watchNamespaces: [namespace] }, ...flags)).toEqual({
      ...both(USUAL),
      readers: undefined,
      notes: expect.stringContaining("could not look"),
    });
  });
});

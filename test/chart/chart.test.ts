/** The chart: what it refuses, what it renders, and that a real API server takes it. */
import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, inject, it } from "vitest";
import { parse } from "yaml";
import { variants } from "../../tools/ci/scope.ts";
import { namespaces } from "../../src/kube/index.ts";
import { flagOf, variableOf } from "../../src/config/option-kinds.ts";
import type { Field } from "../../src/config/options.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { clientOf, RBAC } from "../../tools/lab/fixture.ts";
import {
  CHART,
  HELMS,
  openHelm,
  render,
  type Helm,
  type HelmName,
} from "../../tools/chart/helm.ts";
import { MATRIX, REFUSED } from "./matrix.ts";
import { STATIC_CRDS, STATIC_MANIFEST, staticManifest } from "../../tools/chart/static.ts";
import { itInAll, describeInAll } from "../harness/long.ts";

interface Manifest {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly rules?: readonly object[];
  readonly spec?: Template;
}

interface Template {
  readonly activeDeadlineSeconds?: number;
  readonly template?: { readonly spec: PodSpec };
  readonly volumeClaimTemplates?: readonly { readonly metadata: { readonly name: string } }[];
}

interface PodSpec {
  readonly volumes?: readonly object[];
  readonly containers: readonly {
    readonly image: string;
    readonly args?: readonly string[];
    readonly env?: readonly object[];
    readonly envFrom?: readonly object[];
    readonly volumeMounts?: readonly object[];
  }[];
}

const SYSTEM = "lockedcron-system";
const MONITORING = [
  "--api-versions=monitoring.coreos.com/v1/ServiceMonitor",
  "--api-versions=monitoring.coreos.com/v1/PrometheusRule",
];

let helms: Record<HelmName, Helm>;
let cluster: ControlPlaneCluster;

beforeAll(async () => {
  helms = { helm: await openHelm("helm"), helm3: await openHelm("helm3") };
  cluster = await openCluster(inject("cluster").name);
  await using client = clientOf(cluster.adminKubeconfig);
  const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
  const body = { metadata: { labels } };
  await client.patch(namespaces, { name: SYSTEM }, { type: "merge", body });
  for (const name of ["team-a", "team-b"]) {
    await client.create(namespaces, { metadata: { name, labels } });
  }
});

const rendered = new Map<string, Promise<string>>();

/** Each set of values is rendered once by each Helm, for all tests. */
function textOf(name: HelmName, values: object = {}): Promise<string> {
  const key = `${name} ${JSON.stringify(values)}`;
  const text = rendered.get(key) ?? render(helms[name], values);
  rendered.set(key, text);
  return text;
}

/** What the API server has taken: most objects are the same with many values. */
const taken = new Set<string>();
const untaken = (objects: readonly object[]): object[] =>
  objects.filter((object) => !taken.has(JSON.stringify(object)));

/** By the text of each document: most are the same with all values, and the CRDs take longer to parse than to render. */
const parsed = new Map<string, Manifest | null>();

function manifests(text: string): Manifest[] {
  return text.split(/^---$/m).flatMap((document) => {
    if (!parsed.has(document)) parsed.set(document, parse(document) as Manifest | null);
    return parsed.get(document) ?? [];
  });
}

describe.each(variants(HELMS, (name) => name === "helm"))("%s", (name) => {
  it("finds nothing to complain about", async () => {
    const said = await helms[name](["lint", "--strict", CHART]);
    expect(said).toContain("1 chart(s) linted, 0 chart(s) failed");
  });

  it.each(variants(REFUSED, (_, index) => index % 8 === 0))(
    "refuses %s and says what to write",
    async (_, values, says) => {
      await expect(render(helms[name], values)).rejects.toThrow(says);
    },
  );

  it("passes on what is global, whatever it is", async () => {
    const text = await render(helms[name], { global: { storageClass: "x", other: { y: 1 } } });
    expect(text).toBe(await textOf(name));
  });
});

const SETS = variants(Object.keys(MATRIX), (what) => /Sentinel,|^everything/.test(what));

describe.each(SETS)("with values for: %s", (what) => {
  // The CRD is by far the largest object, and the same with all values.
  const values = what === "defaults" ? {} : { crds: { install: false }, ...MATRIX[what] };

  it("the same objects come from both Helms", async () => {
    const key = ({ kind, metadata }: Manifest): string => `${kind} ${metadata.name}`;
    const sorted = (all: Manifest[]) => all.toSorted((a, b) => key(a).localeCompare(key(b)));
    const objects = sorted(manifests(await textOf("helm", values)));
    expect(sorted(manifests(await textOf("helm3", values)))).toEqual(objects);
  });

  it("the API server would take every object, and admit every pod", async () => {
    const all = manifests(await textOf("helm", values));
    const list = (items: readonly object[]): string =>
      JSON.stringify({ apiVersion: "v1", kind: "List", items });
    const apply = ["apply", "--server-side", "--dry-run=server", "--validate=strict"];
    // A pod is refused while its service account is not there; so it is asked for without, below.
    const objects = untaken(all.filter(({ kind }) => kind !== "Pod"));
    if (objects.length > 0) {
      await cluster.kubectl([...apply, "--filename=-"], { stdin: list(objects) });
    }
    const pods = all.flatMap(({ kind, metadata, spec }) => {
      const podSpec = kind === "Pod" ? spec : spec?.template?.spec;
      return podSpec === undefined ? [] : [podOf(metadata.name, podSpec, spec)];
    });
    expect(pods.length).toBeGreaterThan(0);
    // A Deployment is only warned of what its pods may not do; so the pods are asked for.
    const create = ["create", "--dry-run=server", "--validate=strict", "--filename=-"];
    const fresh = untaken(pods);
    if (fresh.length > 0) {
      const created = await cluster.kubectl(create, { stdin: list(fresh) });
      expect(created.trim().split("\n")).toHaveLength(fresh.length);
    }
    for (const object of [...objects, ...pods]) taken.add(JSON.stringify(object));
  });
});

/** The pod that a controller would make, volumes of a StatefulSet's claims included. */
function podOf(
  name: string,
  podSpec: object,
  { volumeClaimTemplates = [] }: Template = {},
): object {
  const {
    serviceAccountName: _,
    priorityClassName: __,
    ...rest
  } = podSpec as PodSpec & {
    serviceAccountName?: string;
    priorityClassName?: string;
  };
  const claimed = volumeClaimTemplates.map(({ metadata }) => ({
    name: metadata.name,
    emptyDir: {},
  }));
  const spec = { ...rest, volumes: [...(rest.volumes ?? []), ...claimed] };
  return { apiVersion: "v1", kind: "Pod", metadata: { name, namespace: SYSTEM }, spec };
}

describe("secrets and rights", () => {
  it("no secret, and a Job for each one that the chart has to create", async () => {
    const made = async (values: object) => {
      const all = manifests(await textOf("helm", values));
      const secrets = all.filter(({ kind }) => kind === "Secret");
      expect(secrets.filter((secret) => "data" in secret || "stringData" in secret)).toEqual([]);
      const job = all.find(({ metadata }) => /-credentials-/.test(metadata.name));
      return {
        secrets: secrets.map(({ metadata }) => metadata.name),
        jobs: job?.spec?.template?.spec.containers.map(({ args }) => args?.[1]) ?? [],
        renewed: all.some(({ kind }) => kind === "CronJob"),
        issued: all.flatMap(({ kind, spec }) => (kind === "Certificate" ? [spec] : [])),
      };
    };
    const password = { secrets: ["lockedcron-redis"], jobs: ["redis-password"], renewed: false };
    expect(await made({})).toEqual({
      secrets: ["lockedcron-redis-tls", "lockedcron-redis"],
      jobs: ["redis-certificate", "redis-password"],
      renewed: true,
      issued: [],
    });
    expect(await made({ redis: { tls: { enabled: false } } })).toEqual({ ...password, issued: [] });
    const issuerRef = { kind: "ClusterIssuer", name: "internal" };
    expect(await made({ redis: { tls: { issuerRef } } })).toEqual({
      ...password,
      issued: [
        {
          secretName: "lockedcron-redis-issued",
          dnsNames: ["*.lockedcron-redis.lockedcron-system.svc"],
          issuerRef,
        },
      ],
    });
    const own = MATRIX["password and certificate of one's own"] ?? {};
    expect(await made(own)).toEqual({ secrets: [], jobs: [], renewed: false, issued: [] });
  });

  it("with a list of namespaces nothing grants rights beyond them", async () => {
    const values = { watchNamespaces: ["team-a", "team-b"], rbac: { aggregate: false } };
    const all = manifests(await render(helms.helm, values));
    expect(all.filter(({ kind }) => kind.startsWith("ClusterRole"))).toEqual([]);
    const places = all
      .filter(({ kind }) => kind === "Role")
      .map(({ metadata }) => metadata.namespace);
    expect(new Set(places)).toEqual(new Set([SYSTEM, "team-a", "team-b"]));
  });

  it("the operator has the same rights as by deploy/rbac.yaml", async () => {
    const rulesOf = (text: string, kind: string, name: string) =>
      manifests(text).find((m) => m.kind === kind && m.metadata.name === name)?.rules;
    const [chart, file] = [await textOf("helm"), readFileSync(RBAC, "utf8")];
    const everywhere = rulesOf(chart, "ClusterRole", "lockedcron-operator");
    expect(everywhere).toEqual(rulesOf(file, "ClusterRole", "lockedcron-operator"));
    const own = rulesOf(chart, "Role", "lockedcron");
    expect(own).toEqual(rulesOf(file, "Role", "lockedcron-operator"));
    expect(everywhere).toBeDefined();
    expect(own).toBeDefined();
  });
});

describeInAll("what is rendered", () => {
  it.each(["defaults", "everything that can be added"])(
    "the same bytes come out twice, with values for: %s",
    async (what) => {
      const values = MATRIX[what];
      expect(await render(helms.helm, values)).toBe(await textOf("helm", values));
    },
  );

  it.each([
    [{}, true],
    [{ watchNamespaces: ["team-a"] }, true],
    [{ crds: { install: false } }, true],
    // Its administrator may have no rights outside of these namespaces.
    [{ crds: { install: false }, watchNamespaces: ["team-a"] }, false],
    [
      { crds: { install: false }, watchNamespaces: ["team-a"], admissionPolicy: { enabled: true } },
      true,
    ],
    [{ admissionPolicy: { enabled: false } }, false],
  ])("the admission policy, with %j: %s", async (values, isThere) => {
    const all = manifests(await textOf("helm", values));
    expect(all.some(({ kind }) => kind === "ValidatingAdmissionPolicyBinding")).toBe(isThere);
    const operate = all.filter(({ metadata }) => metadata.name === "lockedcron-operate");
    expect(operate, "the role, its policy and the binding of that").toHaveLength(isThere ? 3 : 0);
  });

  it("kinds of the Prometheus operator only where there are such, or where asked for", async () => {
    const kinds = async (values: object, more: string[] = []) =>
      manifests(await render(helms.helm, values, more))
        .map(({ kind }) => kind)
        .filter((kind) => /Monitor|PrometheusRule/.test(kind))
        .toSorted();
    expect(await kinds({})).toEqual([]);
    expect(await kinds({}, MONITORING)).toEqual(["PrometheusRule", "ServiceMonitor"]);
    const on = { enabled: true };
    const all = { serviceMonitor: on, podMonitor: on, prometheusRule: on };
    expect(await kinds({ monitoring: all })).toEqual([
      "PodMonitor",
      "PrometheusRule",
      "ServiceMonitor",
    ]);
    const off = { serviceMonitor: { enabled: false }, prometheusRule: { enabled: false } };
    expect(await kinds({ monitoring: off }, MONITORING)).toEqual([]);
  });

  it("only the operator and helm test reach Redis, and all may read the metrics", async () => {
    const policies = async (values: object) =>
      manifests(await textOf("helm", values)).flatMap(({ kind, spec }) =>
        kind === "NetworkPolicy" ? [spec] : [],
      );
    const podsOf = (component: string) => ({
      matchLabels: {
        "app.kubernetes.io/name": "lockedcron",
        "app.kubernetes.io/instance": "lockedcron",
        "app.kubernetes.io/component": component,
      },
    });
    const clients = ["operator", "check"].map((component) => ({ podSelector: podsOf(component) }));
    const restricted = { podSelector: podsOf("redis"), policyTypes: ["Ingress"] };
    expect(await policies({})).toEqual([{ ...restricted, ingress: [{ from: clients }] }]);
    expect(await policies({ redis: { exporter: { enabled: true } } })).toEqual([
      { ...restricted, ingress: [{ from: clients }, { ports: [{ port: "metrics" }] }] },
    ]);
    const from = [{ namespaceSelector: {} }];
    expect(await policies({ networkPolicy: { metricsFrom: from } })).toContainEqual({
      podSelector: podsOf("operator"),
      policyTypes: ["Ingress"],
      ingress: [{ ports: [{ port: "metrics" }], from }],
    });
    expect(await policies({ networkPolicy: { redisFrom: from } })).toEqual([
      { ...restricted, ingress: [{ from: clients }, { ports: [{ port: "redis" }], from }] },
    ]);
    expect(await policies({ networkPolicy: { enabled: false } })).toEqual([]);
  });

  it("the namespaces whose mutexes all may use reach the operator and the uninstallation, with rights there", async () => {
    const values = MATRIX["mutexes of another namespace"];
    const all = manifests(await textOf("helm", values));
    const args = all.flatMap(({ spec }) => spec?.template?.spec.containers[0]?.args ?? []);
    expect(args.filter((arg) => arg === "--shared-mutex-namespaces=team-a,team-b")).toHaveLength(2);
    // In team-a, which it watches, it has its rights anyway.
    const rolesIn = (objects: Manifest[]) =>
      objects
        .filter(({ kind, metadata }) => kind === "Role" && metadata.namespace === "team-b")
        .map(({ rules }) => rules);
    const [mutexes, leases] = ["mutexes", "leases"].map((resource) =>
      expect.objectContaining({ resources: [resource] }),
    );
    // Release 75173a8 keeps these mutexes in Leases.
    const both = [mutexes, leases];
    expect(rolesIn(all)).toEqual([[mutexes], [mutexes]]);
    const migrating = await render(helms.helm, { ...values, rbac: { leaseMigration: true } });
    expect(rolesIn(manifests(migrating))).toEqual([both, both]);
  });

  it("the URLs for reports come from their Secrets, as settings that exist", async () => {
    const all = manifests(await textOf("helm", MATRIX["reports to the world outside"]));
    const env = all.flatMap(({ spec }) => spec?.template?.spec.containers[0]?.env ?? []);
    const variable = (field: Field, secretKeyRef: object) => ({
      name: variableOf(field),
      valueFrom: { secretKeyRef },
    });
    expect(env).toContainEqual(variable("heartbeatUrl", { name: "healthchecks", key: "url" }));
    expect(env).toContainEqual(variable("cloudEventsUrl", { name: "sink", key: "address" }));
  });

  it("the operator and helm test know the cluster and the votes of its fleet", async () => {
    const all = manifests(await textOf("helm", MATRIX["a cluster of a fleet"]));
    const folder = "/etc/lockedcron/fleet";
    const items = [{ key: "kubeconfig", path: "kubeconfig" }];
    for (const wanted of ["Deployment", "Pod"]) {
      const { spec } = all.find(({ kind }) => kind === wanted) ?? {};
      const pod = (wanted === "Pod" ? spec : spec?.template?.spec) as PodSpec | undefined;
      const { args, volumeMounts } = pod?.containers[0] ?? {};
      expect(args).toContain(`${flagOf("fleetCluster" satisfies Field)}=eu-1`);
      expect(args).toContain(`${flagOf("fleetVotes" satisfies Field)}=${folder}/kubeconfig`);
      // The whole folder, because the kubelet does not update a file that is mounted alone.
      expect(volumeMounts).toContainEqual({ name: "fleet", mountPath: folder, readOnly: true });
      const secret = { secretName: "lockedcron-fleet", items };
      expect(pod?.volumes).toContainEqual({ name: "fleet", secret });
    }
  });

  it("the Job that cleans up after an uninstallation runs when it has its rights", async () => {
    const all = manifests(await render(helms.helm, { watchNamespaces: ["team-a"] }));
    const weightOf = ({ metadata }: Manifest): number =>
      Number(metadata.annotations?.["helm.sh/hook-weight"] ?? 0);
    const hooks = all.filter(
      ({ metadata }) => metadata.annotations?.["helm.sh/hook"] === "post-delete",
    );
    const [jobs, rights] = [
      hooks.filter(({ kind }) => kind === "Job"),
      hooks.filter(({ kind }) => kind !== "Job"),
    ];
    expect(rights.some(({ metadata }) => metadata.namespace === "team-a")).toBe(true);
    expect(jobs.map(weightOf)).toEqual([0]);
    expect(new Set(rights.map(weightOf))).toEqual(new Set([-1]));
  });

  it("that Job outlasts its own wait for the replicas, also with a long grace period", async () => {
    const values = { crds: { install: false }, terminationGracePeriodSeconds: 3_600 };
    const job = manifests(await textOf("helm", values)).find(
      ({ kind, metadata }) => kind === "Job" && metadata.name.endsWith("-uninstall"),
    );
    const args = job?.spec?.template?.spec.containers[0]?.args?.join(" ") ?? "";
    const waitSeconds = Number(/--wait-seconds=(\d+)/.exec(args)?.[1]);
    expect(job?.spec?.activeDeadlineSeconds).toBeGreaterThan(waitSeconds);
  });

  it("helm test reads the settings from the same places as the operator", async () => {
    const values = MATRIX["everything that can be added"] as Readonly<Record<string, object[]>>;
    const all = manifests(await textOf("helm", values));
    const check = all.find(({ kind }) => kind === "Pod")?.spec as PodSpec | undefined;
    expect(check?.containers[0]?.envFrom).toEqual(values["extraEnvFrom"]);
    expect(check?.containers[0]?.volumeMounts).toEqual(
      expect.arrayContaining(values["extraVolumeMounts"] ?? []),
    );
    expect(check?.volumes).toEqual(expect.arrayContaining(values["extraVolumes"] ?? []));
  });

  it("images come from where they are mirrored", async () => {
    const all = manifests(await textOf("helm", MATRIX["air gap"]));
    const images = all.flatMap(({ kind, spec }) => {
      const pod = (kind === "Pod" ? spec : spec?.template?.spec) as PodSpec | undefined;
      return pod?.containers.map(({ image }) => image) ?? [];
    });
    const digest = `sha256:${"0".repeat(64)}`;
    expect(new Set(images)).toEqual(
      new Set([
        `registry.example.com/mirror/lockedcron/lockedcron@${digest}`,
        `other.example.com/valkey/valkey@${digest}`,
      ]),
    );
  });
});

const FOR_GITOPS = {
  "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
  "kustomize.toolkit.fluxcd.io/prune": "disabled",
};

describe("an uninstall or a prune", () => {
  const forEachCrd = (annotations: object | undefined) =>
    Array.from({ length: 5 }, () => annotations);
  const annotationsIn = (text: string) =>
    manifests(text)
      .filter(({ kind }) => kind === "CustomResourceDefinition")
      .map(({ metadata }) => metadata.annotations);

  it("keeps each CRD, with Helm, Argo CD and Flux", async () => {
    const kept = { ...FOR_GITOPS, "helm.sh/resource-policy": "keep" };
    expect(annotationsIn(await textOf("helm"))).toEqual(forEachCrd(kept));
    const files = STATIC_CRDS.map((file) => readFileSync(file, "utf8"));
    expect(files.flatMap(annotationsIn)).toEqual(forEachCrd(FOR_GITOPS));
  });

  itInAll("keeps none with crds.keep false", async () => {
    const text = await textOf("helm", { crds: { keep: false } });
    expect(annotationsIn(text)).toEqual(forEachCrd(undefined));
  });
});

describe("deploy/install", () => {
  it("is what the chart renders", async () => {
    const want = await staticManifest(helms.helm);
    expect(readFileSync(STATIC_MANIFEST, "utf8") === want, "stale: run make manifests").toBe(true);
  });

  it("has the CRDs and the namespace, and deploy/operator has all else", async () => {
    const built = async (base: string) =>
      manifests(await cluster.kubectl(["kustomize", `${STATIC_MANIFEST}/../../${base}`]));
    const [all, operator] = [await built("install"), await built("operator")];
    const kept = all.filter(({ kind }) => /^(CustomResourceDefinition|Namespace)$/.test(kind));
    expect(kept.map(({ metadata }) => metadata.annotations)).toEqual(
      Array.from({ length: 6 }, () => FOR_GITOPS),
    );
    expect(operator).toEqual(all.filter((one) => !kept.includes(one)));
  });

  itInAll("is accepted by kubectl alone", async () => {
    const folder = `${STATIC_MANIFEST}/..`;
    const said = await cluster.kubectl(["apply", "--dry-run=server", "--kustomize", folder]);
    expect(said).toContain("deployment.apps/lockedcron created (server dry run)");
  });
});

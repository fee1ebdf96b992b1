/** Who gets rights for Leases outside of the operator's namespace, and what the pods of the chart's Jobs get. */
import { expect, inject, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { CHART, openHelm, render } from "../../tools/chart/helm.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { variants } from "../../tools/ci/scope.ts";
import { itInAll } from "../harness/long.ts";
import { recordingOf } from "../compat/stored.ts";

const objectsIn = (text: string) => parseAllDocuments(text).flatMap((one) => one.toJS() ?? []);

const mayUseAllLeases = (text: string): boolean =>
  objectsIn(text).some(
    ({ kind, rules }) => kind === "ClusterRole" && JSON.stringify(rules).includes('"leases"'),
  );

const kinds = (...names: string[]): string[] =>
  names.map((kind) => `--api-versions=lockedcron.io/v1alpha1/${kind}`);

const INSTALLATIONS: [string, object, string[], boolean][] = [
  ["a new installation", {}, [], false],
  ["an upgrade from a release with Ledgers", {}, kinds("LockedCronJob", "Ledger"), false],
  ["an upgrade from a release without them", {}, kinds("LockedCronJob"), true],
  ["the same with leaseMigration false", { leaseMigration: false }, kinds("LockedCronJob"), false],
];

it.each(variants(INSTALLATIONS, (_, i) => i === 0))(
  "rights for all Leases in %s",
  async (_, rbac, flags, expected) => {
    const values = { rbac, crds: { install: false } };
    expect(mayUseAllLeases(await render(await openHelm(), values, flags))).toBe(expected);
  },
);

itInAll(
  "Helm finds release 75173a8 by the Lease of a replica, and later by that of the migration",
  async () => {
    const [helm, cluster] = [await openHelm(), await openCluster(inject("cluster").name)];
    const namespace = "signs-of-leases";
    await cluster.kubectl(["create", "namespace", namespace]);
    const withLease = async (metadata: object): Promise<boolean> => {
      const stdin = JSON.stringify({
        apiVersion: "coordination.k8s.io/v1",
        kind: "Lease",
        metadata,
      });
      await cluster.kubectl(["create", "-n", namespace, "-f-"], { stdin });
      const how = [
        "-n",
        namespace,
        "--dry-run=server",
        "--set=crds.install=false",
        ...kinds("Ledger"),
      ];
      const text = await helm(["template", "signs", CHART, ...how], {
        kubeconfig: cluster.kubeconfigPath,
      });
      await cluster.kubectl(["delete", "-n", namespace, "-f-"], { stdin });
      return mayUseAllLeases(text);
    };
    const replicaOf = (release: string): object => {
      const lease = recordingOf(release)
        .all("Lease")
        .find(({ metadata }) => metadata.labels?.["lockedcron.io/component"] === "replica");
      return {
        name: "replica",
        labels: lease!.metadata.labels,
        annotations: lease!.metadata.annotations,
      };
    };
    expect(await withLease(replicaOf("bd616cb6"))).toBe(false);
    expect(await withLease(replicaOf("3fed74e7"))).toBe(false);
    expect(await withLease(replicaOf("75173a8"))).toBe(true);
    expect(await withLease({ name: "lockedcron.migration" })).toBe(true);
  },
);

it("each pod that must end gets podAnnotations, except those that ask for a sidecar or name a container", async () => {
  const wanted = { "linkerd.io/inject": "disabled", "example.com/team": "shop" };
  const podAnnotations = {
    ...wanted,
    "vault.hashicorp.com/agent-inject": "true",
    "container.apparmor.security.beta.kubernetes.io/operator": "runtime/default",
  };
  const all = objectsIn(
    await render(await openHelm(), { podAnnotations, crds: { install: false } }),
  );
  const pods = all
    .filter(({ kind }) => ["Job", "CronJob", "Pod"].includes(kind))
    .map((one) => (one.spec.jobTemplate ?? one).spec.template ?? one);
  expect(pods).toHaveLength(4);
  for (const { metadata } of pods) {
    expect(metadata.annotations).toMatchObject(wanted);
    expect(Object.keys(metadata.annotations).join()).not.toMatch(/agent-inject|apparmor/);
  }
});

const CLASSES: [unknown, string[], boolean][] = [
  [true, ["shop"], true],
  ["auto", ["shop"], false],
  ["auto", [], true],
  // As after an upgrade with --reuse-values.
  [null, [], true],
  [false, [], false],
];

it.each(variants(CLASSES, (_, i) => i === 0))(
  "with rbac.priorityClasses %s and watchNamespaces %j, the right to list them is %s",
  async (priorityClasses, watchNamespaces, isGranted) => {
    const values = { rbac: { priorityClasses }, watchNamespaces, crds: { install: false } };
    const granted = objectsIn(await render(await openHelm(), values))
      .filter(({ kind, metadata }) => kind === "ClusterRole" && metadata.name.endsWith("-operator"))
      .flatMap(({ rules }) => rules.flatMap(({ resources }: { resources: string[] }) => resources));
    expect(granted.includes("priorityclasses")).toBe(isGranted);
    expect(granted.includes("jobs")).toBe(watchNamespaces.length === 0);
  },
);

/** The values that the manual shows for other programs do what it says. */
import { copyFile, mkdir, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, inject, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { loadConfig } from "../../src/config.ts";
import { blockWith } from "../../tools/docs/blocks.ts";
import { openHelm, render } from "../../tools/chart/helm.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { EXAMPLES } from "../../tools/lab/fixture.ts";

const recipe = (page: string, word: string) => parse(blockWith(page, word));

async function rendered(values: object, more: string[] = []) {
  const text = await render(await openHelm(), { crds: { install: false }, ...values }, more);
  const all = parseAllDocuments(text).map((document) => document.toJS());
  return (kind: string) => all.find((one) => one?.kind === kind);
}

it("Sentinel groups reach the operator with their passwords, and a change restarts it", async () => {
  const values = recipe("docs/install.md", "masterName");
  const find = await rendered(values);
  const { metadata, spec } = find("Deployment").spec.template;
  const [{ args, volumeMounts }] = spec.containers;
  const files: Record<string, string> = {};
  for (const { name, mountPath } of volumeMounts) {
    const { secret, configMap } = spec.volumes.find((one: { name: string }) => one.name === name);
    for (const { key, path } of secret?.items ?? []) files[`${mountPath}/${path}`] = key;
    if (configMap?.name === find("ConfigMap").metadata.name) {
      files[`${mountPath}/redis.yaml`] = find("ConfigMap").data["redis.yaml"];
    }
  }
  const argv = args.slice(args.indexOf("/app/dist/main.js") + 1);
  const fileOf = (key: string) => Object.keys(files).find((file) => files[file] === key) ?? "none";
  const redis = values.externalRedis.nodes.map((group: object) => ({
    ...group,
    passwordFile: fileOf("password"),
    sentinelPasswordFile: fileOf(values.externalRedis.sentinelPasswordKey),
  }));
  const readFile = (file: string) => files[file] ?? "";
  expect(loadConfig({ argv, env: {}, readFile })).toMatchObject({ config: { redis } });

  values.externalRedis.nodes[0].masterName = "other";
  expect((await rendered(values))("Deployment").spec.template.metadata).not.toEqual(metadata);
});

it.each([
  ["the usual label of kube-prometheus-stack", {}, "kube-prometheus-stack"],
  ["the label of the manual", recipe("docs/monitoring.md", "serviceMonitor"), "prometheus"],
])("under Argo CD, the metrics and the alerts have %s", async (_, values, release) => {
  const kinds = ["ServiceMonitor", "PrometheusRule"];
  const known = [...kinds, "Prometheus"].map((k) => `--api-versions=monitoring.coreos.com/v1/${k}`);
  const find = await rendered(values, known);
  for (const kind of kinds) expect(find(kind).metadata.labels.release).toBe(release);
  expect(find("NetworkPolicy").metadata.name, "no scraper is cut off").toBe("lockedcron-redis");
});

const namesIn = (text: string): string[] =>
  parseAllDocuments(text).flatMap((document) => document.toJS()?.metadata.name ?? []);

it("the chart of the customers has one job for each, and none with the values of staging", async () => {
  const helm = await openHelm();
  const jobsWith = async (stdin: string) =>
    namesIn(await helm(["template", join(EXAMPLES, "customers"), "--values=-"], { stdin }));
  expect(await jobsWith("{}")).toEqual(["bill-acme", "bill-globex", "bill-initech"]);
  expect(await jobsWith(blockWith("docs/recipes.md", "enabled: false"))).toEqual([]);
});

it("a customer of that chart can join and leave", async () => {
  const helm = await openHelm();
  const dates = { notBefore: "2027-02-15T00:00:00Z", notAfter: "2027-06-30T23:59:59Z" };
  const stdin = JSON.stringify({ customers: [{ name: "acme", ...dates }] });
  const text = await helm(["template", join(EXAMPLES, "customers"), "--values=-"], { stdin });
  expect(parseAllDocuments(text)[0]?.toJS().spec).toMatchObject(dates);
});

it("the overlay of staging removes one job, and keeps the others", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "lockedcron-staging-"));
  const at = (name: string): string => join(folder.path, name);
  const files = ["billing.yaml", "cleanup.yaml"];
  for (const name of ["base", "staging"]) await mkdir(at(name));
  for (const file of files) await copyFile(join(EXAMPLES, "recipes", file), at(`base/${file}`));
  await writeFile(at("base/kustomization.yaml"), JSON.stringify({ resources: files }));
  await writeFile(at("staging/kustomization.yaml"), blockWith("docs/recipes.md", "$patch"));
  const { kubectl } = await openCluster(inject("cluster").name);
  expect(namesIn(await kubectl(["kustomize", at("staging")]))).toEqual(["cleanup"]);
});

/** examples/kustomize with the Kustomize that is part of kubectl. */
import { copyFile, cp, mkdir, mkdtemp, mkdtempDisposable, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, inject, test } from "vitest";
import { parseAllDocuments, stringify } from "yaml";
import { call } from "../../tools/lab/call.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { EXAMPLES, type Manifest } from "../../tools/lab/fixture.ts";

const inEnv = [
  { name: "A", valueFrom: { configMapKeyRef: { name: "settings", key: "a" } } },
  { name: "B", valueFrom: { secretKeyRef: { name: "passwords", key: "b" } } },
];
const container = {
  name: "main",
  image: "busybox:1.36",
  env: inEnv,
  envFrom: [{ configMapRef: { name: "settings" } }, { secretRef: { name: "passwords" } }],
};
const pod = {
  restartPolicy: "Never",
  serviceAccountName: "robot",
  priorityClassName: "high",
  imagePullSecrets: [{ name: "passwords" }],
  initContainers: [container],
  containers: [container],
  volumes: [
    { name: "a", configMap: { name: "settings" } },
    { name: "b", secret: { secretName: "passwords" } },
    { name: "c", persistentVolumeClaim: { claimName: "disk" } },
    {
      name: "d",
      projected: {
        sources: [{ configMap: { name: "settings" } }, { secret: { name: "passwords" } }],
      },
    },
  ],
};
const spec = { schedule: "@daily", jobTemplate: { spec: { template: { spec: pod } } } };
const metadata = { name: "report" };
const objects = [
  { apiVersion: "batch/v1", kind: "CronJob", metadata, spec },
  { apiVersion: "lockedcron.io/v1alpha1", kind: "LockedCronJob", metadata, spec },
  {
    apiVersion: "scheduling.k8s.io/v1",
    kind: "PriorityClass",
    metadata: { name: "high" },
    value: 9,
  },
  { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "robot" } },
  { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "disk" }, spec: {} },
];

test.each([
  { commonLabels: { team: "a" } },
  { commonAnnotations: { team: "a" } },
  { labels: [{ pairs: { team: "a" }, includeTemplates: true }] },
])("Kustomize changes names and labels in a LockedCronJob as in a CronJob: %j", async (labels) => {
  const folder = await mkdtemp(path.join(tmpdir(), "lockedcron-kustomize-"));
  try {
    const own = "lockedcronjob.yaml";
    await copyFile(path.join(EXAMPLES, "kustomize", own), path.join(folder, own));
    await writeFile(
      path.join(folder, "jobs.yaml"),
      objects.map((object) => stringify(object, { aliasDuplicateObjects: false })).join("---\n"),
    );
    const kustomization = {
      namePrefix: "test-",
      ...labels,
      resources: ["jobs.yaml"],
      configurations: [own],
      configMapGenerator: [{ name: "settings", literals: ["a=1"] }],
      secretGenerator: [{ name: "passwords", literals: ["b=2"] }],
    };
    await writeFile(path.join(folder, "kustomization.yaml"), stringify(kustomization));

    const { kubectl } = await openCluster(inject("cluster").name);
    const built = parseAllDocuments(await kubectl(["kustomize", folder])).map(
      (document) => document.toJS() as Manifest & { kind: string },
    );
    const templateOf = (kind: string) =>
      built.find((object) => object.kind === kind)?.spec.jobTemplate;
    const template = templateOf("CronJob");
    expect(JSON.stringify(template)).toMatch(
      /"team":"a".*"test-high".*"test-robot".*"test-passwords-\w+"/,
    );
    expect(templateOf("LockedCronJob")).toEqual(template);
  } finally {
    await rm(folder, { recursive: true });
  }
});

const native = { apiVersion: "batch/v1", kind: "CronJob", metadata };
const inPod = (fields: object): object => ({ template: { spec: fields } });
const oneMore = { containers: [{ name: "main", env: [{ name: "C", value: "$(WHEN)" }] }] };
const operation = (at: string, value: unknown): string =>
  stringify([{ op: "add", path: at, value }]);
const yaml = (value: unknown): string => stringify(value, { aliasDuplicateObjects: false });

/** A base and an overlay, with each way to name a CronJob. The lists of the Deployment must still merge. */
const TREE: Record<string, unknown> = {
  "base/kustomization.yaml": { resources: ["job.yaml", "web.yaml"] },
  "base/job.yaml": { ...native, spec: { ...spec, concurrencyPolicy: "Replace" } },
  "base/web.yaml": { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: inPod(pod) },
  "prod/job.yaml": {
    ...native,
    spec: { schedule: "@hourly", jobTemplate: { spec: inPod(oneMore) } },
  },
  "prod/web.yaml": { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: inPod(oneMore) },
  "prod/labels.yaml": {
    apiVersion: "builtin",
    kind: "LabelTransformer",
    metadata,
    labels: { by: "transformer" },
    fieldSpecs: [{ group: "batch", kind: "CronJob", path: "metadata/labels", create: true }],
  },
  "prod/copy.yaml": [
    {
      source: { kind: "CronJob", fieldPath: "spec.schedule" },
      targets: [
        {
          select: { group: "batch", version: "v1", kind: "CronJob" },
          fieldPaths: ["metadata.annotations.when"],
          options: { create: true },
        },
      ],
    },
  ],
  "prod/kustomization.yaml": {
    resources: ["../base"],
    commonAnnotations: { mesh: "none" },
    transformers: ["labels.yaml"],
    replacements: [{ path: "copy.yaml" }],
    vars: [
      {
        name: "WHEN",
        objref: { apiVersion: "batch/v1", kind: "CronJob", ...metadata },
        fieldref: { fieldpath: "spec.schedule" },
      },
    ],
    patchesStrategicMerge: [yaml({ ...native, spec: { failedJobsHistoryLimit: 4 } })],
    patchesJson6902: [
      {
        target: { group: "batch", version: "v1", kind: "CronJob", ...metadata },
        patch: operation("/spec/timeZone", "UTC"),
      },
    ],
    patches: [
      { path: "job.yaml" },
      { path: "web.yaml" },
      { target: { kind: "CronJob" }, patch: operation("/spec/suspend", true) },
      { patch: yaml({ ...native, spec: { successfulJobsHistoryLimit: 5 } }) },
    ],
  },
};

test("an overlay gives the same objects after convert, and after the way back", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "lockedcron-kustomize-"));
  const at = (name: string): string => path.join(folder.path, name);
  const { kubectl } = await openCluster(inject("cluster").name);
  const build = async (): Promise<Record<string, object>> => {
    const documents = parseAllDocuments(await kubectl(["kustomize", at("prod")]));
    const built = documents.map((document) => document.toJS() as { kind: string });
    return Object.fromEntries(built.map((object) => [object.kind, object]));
  };
  const convert = async (to: string): Promise<void> => {
    for (const file of Object.keys(TREE).map(at)) {
      const { code, out, error } = await call(["convert", "--to", to, file]);
      expect({ code, error }).toMatchObject({ code: 0 });
      await writeFile(file, out);
    }
  };
  for (const name of ["base", "prod"]) await mkdir(at(name));
  for (const [name, value] of Object.entries(TREE)) await writeFile(at(name), yaml(value));
  const before = await build();

  await convert("lockedcronjob");
  await cp(path.join(EXAMPLES, "kustomize"), at("lockedcron"), { recursive: true });
  await writeFile(at("base/kustomization.yaml"), "components: [../lockedcron]\n", { flag: "a" });
  const ours = { apiVersion: "lockedcron.io/v1alpha1", kind: "LockedCronJob" };
  const { CronJob, Deployment } = before;
  const moved = { ...(CronJob as { spec: object }).spec, retry: { limit: 6, delaySeconds: 10 } };
  const after = { Deployment, LockedCronJob: { ...CronJob, ...ours, spec: moved } };
  expect(await build()).toEqual(after);

  // Here the schema takes the place of the built-in one.
  await copyFile(at("lockedcron/openapi.json"), at("prod/openapi.json"));
  await writeFile(at("prod/kustomization.yaml"), "openapi: {path: openapi.json}\n", { flag: "a" });
  expect(await build()).toEqual(after);

  await convert("cronjob");
  expect(await build()).toEqual(before);
});

test("a reference follows the new name of its CronJob, and gets no template", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "lockedcron-kustomize-"));
  const inFolder = (file: string) => path.join(folder.path, file);
  await copyFile(path.join(EXAMPLES, "kustomize/cronjobref.yaml"), inFolder("cronjobref.yaml"));
  const reference = { ...objects[1], spec: { cronJobRef: metadata } };
  const texts = [objects[0], reference].map((object) => JSON.stringify(object));
  await writeFile(inFolder("jobs.yaml"), texts.join("\n---\n"));
  const kustomization = {
    namePrefix: "test-",
    commonLabels: { team: "a" },
    resources: ["jobs.yaml"],
    configurations: ["cronjobref.yaml"],
  };
  await writeFile(inFolder("kustomization.yaml"), stringify(kustomization));
  const { kubectl } = await openCluster(inject("cluster").name);
  const built = parseAllDocuments(await kubectl(["kustomize", folder.path]));
  expect(built.at(-1)?.toJS().spec).toEqual({ cronJobRef: { name: "test-report" } });
});

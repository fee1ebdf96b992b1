/** What `convert` does with text that names a CronJob and is none. test/crd/kustomize.test.ts gives the result to Kustomize. */
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { call } from "../../tools/lab/call.ts";

const target = (fields: string): string => `patches:\n- path: a.yaml\n  target: {${fields}}\n`;

test.each([
  ["lockedcronjob", "kind: CronJob, name: a", 'kind: "CronJob|LockedCronJob", name: a'],
  ["lockedcronjob", "kind: Job|CronJob", 'kind: "Job|CronJob|LockedCronJob"'],
  [
    "lockedcronjob",
    "group: batch, version: v1",
    'group: "batch|lockedcron.io", version: "v1|v1alpha1"',
  ],
  ["cronjob", "kind: LockedCronJob", 'kind: "LockedCronJob|CronJob"'],
])("to %s, the target %s selects both kinds", async (to, before, after) => {
  const { code, out, error } = await call(["convert", "-", "--to", to], target(before));
  expect({ code, out }).toEqual({ code: 0, out: target(after) });
  expect(error).toMatch(/^-:3: patches\[0\]\.target: now selects [^\n]*\n$/);
});

test.each([
  "group: batch, kind: Job",
  "kind: .*CronJob",
  "name: a",
  "group: example.com, kind: CronJob",
])("the target %s stays, and convert says that it has converted nothing", async (fields) => {
  expect(await call(["convert", "-"], target(fields))).toEqual({
    code: 0,
    out: target(fields),
    error: "-: nothing was converted: found no CronJob of batch/v1\n",
  });
});

test.each([
  ["a target with only a version", target("version: v1"), "-:3: patches[0].target: may select"],
  [
    "a replacement for a group",
    "- targets:\n  - select: {group: batch}\n",
    "-:2: [0].targets[0].select: may",
  ],
  [
    "a patch that removes the policy",
    "- {op: remove, path: /spec/concurrencyPolicy}\n",
    "the default is Allow",
  ],
  [
    "another schema",
    "resources: []\nopenapi: {path: a.json}\n",
    "-:2: openapi: Kustomize uses only one",
  ],
  ["the values of a chart", "resources: {}\nbackup: {kind: CronJob}\n", "-:2: backup.kind: names"],
  ["a misspelt kind", "apiVersion: batch/v1\nkind: Cronjob\n", 'not converted: it is "Cronjob"'],
  [
    "a CronJob in a template",
    "apiVersion: a/v1\nobjects:\n- kind: CronJob\n",
    "-:3: objects[0].kind: names",
  ],
  [
    "a CronJob in a text",
    "apiVersion: v1\ndata:\n  a: 'kind: CronJob'\n",
    "-:3: data.a: has a CronJob",
  ],
  [
    "a patch of Flux",
    "apiVersion: kustomize.toolkit.fluxcd.io/v1\nspec:\n  patches:\n  - target: {kind: CronJob}\n",
    "-:4: spec.patches[0].target.kind: names a CronJob",
  ],
])("%s stays, and is named", async (_, text, message) => {
  expect(await call(["convert", "-"], text)).toEqual({
    code: 0,
    out: text,
    error: expect.stringContaining(message),
  });
});

test("the kustomization beside a file says whether it is a patch, which gets no policy", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "references-"));
  const at = (name: string): string => join(folder.path, name);
  const head = "apiVersion: batch/v1\nkind: CronJob\nspec:\n  schedule: '@daily'\n";
  await writeFile(
    at("kustomization.yaml"),
    "resources: [base.yaml]\npatches: [{path: patch.yaml}]",
  );
  await writeFile(at("base.yaml"), head);
  await writeFile(at("patch.yaml"), `${head}  jobTemplate: {}\n`);
  const base = await call(["convert", at("base.yaml")]);
  expect(base.out).toContain("concurrencyPolicy: Allow");
  expect(base.error).toMatch(/kustomization\.yaml: lists a LockedCronJob now\. Also convert/);
  const patch = await call(["convert", at("patch.yaml")]);
  expect(patch.out).toContain("kind: LockedCronJob");
  expect(patch.out).not.toContain("concurrencyPolicy");
});

test("convert does not deny the CronJob in an OpenShift Template", async () => {
  const objects = [{ apiVersion: "batch/v1", kind: "CronJob" }];
  const { error } = await call(["convert", "-"], JSON.stringify({ kind: "Template", objects }));
  expect(error).toMatch(/objects\[0\].*\n-: nothing was converted: see the lines above\n$/);
});

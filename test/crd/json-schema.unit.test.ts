import { globSync, readFileSync } from "node:fs";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { JSON_SCHEMA } from "../../tools/crd/json-schema.ts";
import { blockWith } from "../../tools/docs/blocks.ts";
import { lockedCronJob } from "../../tools/lab/call.ts";
import { startLanguageServer, type LanguageServer } from "./language-server.ts";

const LINE = blockWith("docs/manifests.md", "yaml-language-server");
const OTHER = "apiVersion: v1\nkind: Service\nmetadata: { name: web }\nspec: { ports: [] }\n";
const job = (...spec: string[]) => lockedCronJob('schedule: "@daily"', ...spec);
const withContainer = (field: string) => `${job()}              ${field}\n`;

let folder: string;
let server: LanguageServer;
let files = 0;
const newFile = (where = "jobs") => `${where}/${files++}.yaml`;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "editor-"));
  await cp(JSON_SCHEMA, join(folder, "schemas/lockedcronjob.json"));
  server = await startLanguageServer(folder, { "./schemas/lockedcronjob.json": "mapped/*.yaml" });
});

afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

describe.concurrent("with the JSON Schema, the YAML language server", () => {
  test.each([
    ["timezone", job("timezone: UTC")],
    ["calendar", job("businessDays: { calendar: holidays }")],
    ["Queue", job("concurrencyPolicy: queue")],
    ["60", job("businessDays: { offset: 61 }")],
    ["limit", job("retry: {}")],
    ["comand", withContainer("comand: [date]")],
    ["pattern", withContainer("resources: { limits: { memory: 1GB } }")],
    ["namspace", job().replace("namespace", "namspace")],
    ["v1alpha1", job().replace("v1alpha1", "v1")],
    ["LockedCronJob", job().replace("LockedCronJob", "LockedCronjob")],
  ])("marks one mistake, and names %s", async (word, text) => {
    expect(await server.open(newFile(), LINE + text)).toEqual([expect.stringContaining(word)]);
  });

  test.each([
    "resources: { limits: { cpu: 0.5, memory: 1Gi } }",
    "livenessProbe: { tcpSocket: { port: 80 }, httpGet: { port: web } }",
    "env:",
  ])("accepts %s", async (field) => {
    expect(await server.open(newFile(), LINE + withContainer(field))).toEqual([]);
  });

  test("accepts all examples", async () => {
    const examples = globSync(join(ROOT, "examples/**/*.yaml")).filter(
      (file) => !file.includes("/templates/"),
    );
    expect(examples).not.toEqual([]);
    const found = examples.map((file) =>
      server.open(newFile("mapped"), readFileSync(file, "utf8")),
    );
    expect((await Promise.all(found)).flat()).toEqual([]);
  });

  test.each([
    ["mapped", ""],
    ["jobs", LINE],
  ])("checks only the LockedCronJobs among several documents in %s", async (where, line) => {
    const text = [OTHER, job(), job("retries: 3"), OTHER, ""]
      .map((one) => line + one)
      .join("---\n");
    const at = text.split("\n").indexOf("  retries: 3") + 1;
    expect(await server.open(newFile(where), text)).toEqual([
      `${at}: Property retries is not allowed.`,
    ]);
  });

  test.each([
    [/business day/, job("businessDays: { off‸set: 2 }")],
    [/working directory/, withContainer("working‸Dir: /")],
  ])("explains a field with %s", async (words, text) => {
    expect(JSON.stringify(await server.ask("hover", newFile(), LINE + text))).toMatch(words);
  });

  test.each([
    ["businessDays", job("bus‸")],
    ["ModifiedFollowing", job("businessDays:", "  roll: ‸")],
    ["calendar", job("excludes:", "  - ‸")],
    ["LockedCronJob", "kind: ‸"],
  ])("completes %s", async (label, text) => {
    const { items } = await server.ask<{ items: { label: string }[] }>(
      "completion",
      newFile(),
      LINE + text,
    );
    expect(items.map((item) => item.label)).toContain(label);
  });
});

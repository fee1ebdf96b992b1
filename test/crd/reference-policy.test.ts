/** A reference with Forbid, whose CronJob has Allow. What the operator can know of that depends on the tool that has written it. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { managersOf } from "../../src/domain/objects/managed-fields.ts";
import { conditionOf } from "../../src/domain/objects/conditions.ts";
import type { Manifest } from "../../tools/lab/fixture.ts";
import { until } from "../../tools/until.ts";
import { cronJob, NEVER, openSite, reference, type Site } from "../takeover/site.ts";
import { byApply, byHelm, type Deploy } from "./deploy-tools.ts";

const namespace = "reference-policy";
const FORBID = { concurrencyPolicy: "Forbid" };

let site: Site;
beforeAll(async () => {
  site = await openSite(namespace);
  await site.replica("a");
});
afterAll(() => site?.close());

const inGit = (name: string, spec: object = {}): Manifest => ({
  ...reference(name, spec),
  metadata: { name, namespace },
});

const hasNoConflict = async (name: string): Promise<boolean> =>
  conditionOf(await site.get(name), "FieldsConflict") === undefined;

async function takeOver(name: string, deploy: Deploy, spec?: object): Promise<void> {
  await site.create(cronJob(name, { schedule: NEVER }));
  await deploy(inGit(name, spec));
  await site.says(name, "Ready", "Scheduled");
}

it.concurrent.each<[string, Deploy]>([
  ["client-side", byApply()],
  ["server-side", byApply("--server-side")],
  ["helm4", byHelm("helm")],
])("with %s, FieldsConflict warns while the manifest states Forbid", async (name, deploy) => {
  await takeOver(name, deploy);
  expect(await hasNoConflict(name)).toBe(true);
  await deploy(inGit(name, FORBID));
  expect(await site.says(name, "FieldsConflict", "FieldsConflict")).toContain("has Allow");
  await deploy(inGit(name));
  await until("the warning is gone", () => hasNoConflict(name));
});

it.concurrent.each<[string, Deploy]>([
  ["create", (object) => site.create(object)],
  ["helm3", byHelm("helm3")],
])(
  "with %s, a written Forbid looks like the default, and only status warns",
  async (name, deploy) => {
    const plain = `${name}-plain`;
    await Promise.all([takeOver(name, deploy, FORBID), takeOver(plain, deploy)]);
    const owned = async (one: string): Promise<object[]> =>
      managersOf(await site.get(one)).flatMap(({ fieldsV1 }) => fieldsV1?.["f:spec"] ?? []);
    expect(await owned(name)).toEqual(await owned(plain));
    expect(await hasNoConflict(plain)).toBe(true);
    for (const form of ["short", "wide"])
      expect((await site.command("status", name, "-o", form)).out).toContain("Runs may overlap");
  },
);

/** A reference with Forbid, whose CronJob has Allow. Each tool stores that in its own way. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { statesPolicy } from "../../src/domain/requests/deploys.ts";
import type { Manifest } from "../../tools/lab/fixture.ts";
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

async function policyOf(name: string): Promise<string | undefined> {
  const { out } = await site.command("status", name, "-o", "wide");
  return /Policy: +(\w+)/.exec(out)?.[1];
}

async function takeOver(name: string, deploy: Deploy, spec?: object): Promise<void> {
  await site.create(cronJob(name, { schedule: NEVER }));
  await deploy(inGit(name, spec));
  await site.says(name, "Ready", "Scheduled");
}

it.concurrent.each<[string, Deploy]>([
  ["client-side", byApply()],
  ["server-side", byApply("--server-side")],
  ["helm3", byHelm("helm3")],
  ["helm4", byHelm("helm")],
])("with %s, Forbid holds while the manifest states it", async (name, deploy) => {
  await takeOver(name, deploy);
  expect(await policyOf(name)).toBe("Allow");
  await deploy(inGit(name, FORBID));
  expect(await policyOf(name)).toBe("Forbid");
  await deploy(inGit(name));
  expect(await policyOf(name)).toBe("Allow");
});

it.concurrent("with kubectl create, Forbid holds", async () => {
  await takeOver("create", (object) => site.create(object), FORBID);
  expect(await policyOf("create")).toBe("Forbid");
});

it.concurrent.each<[string, Deploy]>([
  ["old-client-side", byApply()],
  ["old-server-side", byApply("--server-side")],
])("the Forbid that 0.4.0 has stored holds only once it is applied: %s", async (name, deploy) => {
  // A restore creates the same object.
  const stored = { ...FORBID, successfulJobsHistoryLimit: 3, failedJobsHistoryLimit: 1 };
  await takeOver(name, (object) => site.create(object), stored);
  await deploy(inGit(name));
  expect(statesPolicy(await site.get(name))).toBe(false);
  expect((await site.command("status", name)).out).toContain("Runs may overlap");
  await deploy(inGit(name, FORBID));
  expect(await policyOf(name)).toBe("Forbid");
});

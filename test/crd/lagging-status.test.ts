/** The commands, while the status does not tell of a start yet. No operator works in this namespace, so it stays that way. */
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { NAME_LABEL } from "../../src/api/names.ts";
import { resources } from "../../src/kube/kinds.ts";
import { aJob, at, HOUR, NOON } from "../../tools/samples/objects.ts";
import { call } from "../../tools/lab/call.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { clientOf, lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";

const namespace = "lagging";
let admin: ReturnType<typeof clientOf>;

const commandAt = async (now: number, ...argv: string[]) => {
  const where = ["-n", namespace, "--kubeconfig", inject("cluster").kubeconfigPath];
  return (await call([...argv, ...where], "", () => now)).out;
};
const command = (...argv: string[]) => commandAt(NOON + 5_000, ...argv);

/** Its run of noon has a Job, and its status is from before. */
async function started(name: string): Promise<void> {
  const object = manifest(({ metadata, spec }) => {
    metadata.name = name;
    spec.schedule = "0 * * * *";
  });
  const owner = await admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, namespace));
  const status = {
    lastScheduleTime: at(NOON - HOUR),
    nextScheduleTime: at(NOON),
    nextScheduleTimes: [at(NOON), at(NOON + HOUR)],
  };
  const patch = { type: "merge", body: { status } } as const;
  await admin.patch(lockedCronJobs, { namespace, name }, patch, { subresource: "status" });
  const { annotations, ownerReferences: [reference] = [] } = aJob().metadata;
  const metadata = {
    namespace,
    name: `${name}-1`,
    labels: { [NAME_LABEL]: name },
    annotations,
    ownerReferences: [{ ...reference, name, uid: owner.metadata.uid }],
  };
  const spec = { ...object.spec.jobTemplate.spec, suspend: true };
  await admin.create(resources.jobs, { metadata, spec } as never);
}

beforeAll(async () => {
  const cluster = await openCluster(inject("cluster").name);
  admin = clientOf(cluster.adminKubeconfig);
  await cluster.kubectl(["create", "namespace", namespace]);
  await Promise.all(["a", "b", "stop", "suspend", "trigger"].map(started));
});
afterAll(() => admin?.[Symbol.asyncDispose]());

describe.concurrent("before the status tells of a start", () => {
  test("list has the run as active, and the time after it as the next", async () => {
    const out = await command("list");
    for (const name of ["a", "b"])
      expect(out).toMatch(new RegExp(`^${name} +0 \\* \\* \\* \\* +1 +5s +in 59m`, "m"));
  });

  test("a status that stays behind is still overdue", async () => {
    expect(await commandAt(NOON + 90_000, "list")).toMatch(/^a .* Overdue$/m);
  });

  test("status has its time and its lock, and -o json has what is stored", async () => {
    const out = await command("status", "a");
    expect(out).toMatch(new RegExp(`^Last scheduled: +${at(NOON)}`, "m"));
    expect(out).toMatch(/^Lock: +held by /m);
    const stored = JSON.parse(await command("status", "a", "-o", "json"));
    expect(stored.lastScheduleTime).toBe(at(NOON - HOUR));
  });

  test.each([
    ["stop", `stop requested for Job stop-1.\nThe next run starts at ${at(NOON + HOUR)}.`],
    ["suspend", "1 active run continues"],
    ["trigger", "It starts after the runs before it."],
  ])("%s knows the run", async (name, text) => {
    expect(await command(name, name)).toContain(text);
  });
});

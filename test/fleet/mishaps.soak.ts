/** Mistakes of people that take minutes to show, in three real clusters. */
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { keyOf, TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import type { LockedCronJobSpec } from "../../src/api/types.ts";
import { triggeredJob } from "../../src/domain/ledger/run-kind.ts";
import { registerOf } from "../../src/fleet/names.ts";
import { resources } from "../../src/kube/kinds.ts";
import { healthOf } from "../../src/domain/objects/conditions.ts";
import { conditionOf, manifest, NEVER_FINISHES } from "../../tools/lab/lab.ts";
import { startReplica } from "../../tools/lab/replica.ts";
import { until } from "../../tools/until.ts";
import { accountOfFleet, brokenInFleet, partsOf } from "../../tools/lab/fleet-checker.ts";
import { NAMESPACE, openFleetLab, type FleetLab } from "../../tools/lab/fleet.ts";

const SAME_ID = "--cluster-id=copied";

let lab: FleetLab;
beforeAll(async () => {
  lab = await openFleetLab({ names: ["eu-1", "us-1", "as-1"], replicas: 1, flags: [SAME_ID] });
});
afterAll(() => lab?.[Symbol.asyncDispose]());

/** Waits for the Job of a time after now. */
async function runsIn(cluster: string, name: string): Promise<number> {
  const now = Date.now();
  const { seen } = lab.member(cluster);
  const job = await until(`${name} runs in ${cluster}`, () =>
    seen.jobs(name).find(({ tick }) => tick > now),
  );
  return job.tick;
}

async function create(name: string) {
  const object = manifest(NAMESPACE, name, {
    schedule: "*/5 * * * * *",
    catchUp: { policy: "All" },
    fleet: { prefer: ["eu-1"] },
  });
  await lab.create(object);
  return (last: number): unknown[] => {
    const evidence = { name, spec: object.spec, until: last, parts: partsOf(lab.members, name) };
    return [...brokenInFleet(evidence), ...accountOfFleet(evidence).unexplained];
  };
}

it("a register that is deleted at all votes costs no run, and repeats none", async () => {
  const faultsUntil = await create("forgotten");
  await runsIn("eu-1", "forgotten");
  const register = registerOf(keyOf(NAMESPACE, "forgotten"));
  await Promise.all(lab.members.map(({ client }) => client.delete(resources.configMaps, register)));
  await lab.order("eu-1", "drained");
  await lab.order("as-1", "drained");
  await runsIn("us-1", "forgotten");
  await lab.order("eu-1", undefined);
  await lab.order("as-1", undefined);
  expect(faultsUntil(await runsIn("eu-1", "forgotten"))).toEqual([]);
});

it("the cluster that has an active run writes such a register again", async () => {
  const spec = { schedule: "*/5 * * * * *", fleet: { prefer: ["eu-1"] }, job: NEVER_FINISHES };
  await lab.create(manifest(NAMESPACE, "active", spec));
  const key = keyOf(NAMESPACE, "active");
  const jobs = () => lab.members.flatMap(({ seen }) => seen.jobs("active"));
  await until("it runs", () => jobs()[0]);
  const holder = await lab.holder(key);
  await Promise.all(
    lab.members.map(({ client }) => client.delete(resources.configMaps, registerOf(key))),
  );
  expect(await until("a cluster has the turn", () => lab.holder(key))).toBe(holder);
  // Each cluster has had its time.
  for (let n = 0; n < 4; n++) await runsIn("eu-1", "forgotten");
  expect(jobs()).toHaveLength(1);
});

it("the others are Degraded while the cluster with the turn cannot read its ledger", async () => {
  const spec = { schedule: "*/5 * * * * *", fleet: { prefer: ["eu-1"] }, job: NEVER_FINISHES };
  await lab.create(manifest(NAMESPACE, "stuck", spec));
  const [eu, us] = [lab.member("eu-1"), lab.member("us-1")];
  await until("it runs", () => eu.seen.ledger("stuck")?.runs[0]?.jobUID);
  const where = { namespace: NAMESPACE, name: "stuck" };
  const store = (contents: string) =>
    eu.client.patch(resources.ledgers, where, { type: "merge", body: { spec: { contents } } });
  const says = (reason: string) =>
    until(`us-1 says ${reason}`, () => {
      const ready = healthOf(us.seen.owner("stuck"));
      return ready?.reason === reason ? ready : undefined;
    });
  await says("OtherCluster");
  const good = (await eu.client.get(resources.ledgers, where)).spec?.contents ?? "";
  await store(JSON.stringify({ version: 99 }));
  expect(await says("ClusterStuck")).toMatchObject({
    status: "False",
    message: expect.stringContaining(
      "cluster eu-1 owns the job, and is Degraded: LedgerUnreadable",
    ),
  });
  await store(good);
  expect((await says("OtherCluster")).status).toBe("True");
  expect(us.seen.jobs("stuck")).toEqual([]);
});

/** Each run of eu-1 keeps its lock beyond the next scheduled time. Then a person triggers the job in us-1. */
async function triggerBehindOwner(name: string, more: Partial<LockedCronJobSpec>) {
  const spec = { schedule: "*/2 * * * * *", concurrencyPolicy: "Queue", ...more } as const;
  const busy = { lock: { atLeastSeconds: 5 }, fleet: { prefer: ["eu-1"] } };
  await lab.create(manifest(NAMESPACE, name, { ...spec, ...busy }));
  const [eu, us] = [lab.member("eu-1"), lab.member("us-1")];
  await until("eu-1 is busy", () => eu.seen.jobs(name)[2]);
  const edit = ({ client }: typeof eu, body: object) =>
    client.patch(resources.lockedCronJobs, { namespace: NAMESPACE, name }, { type: "merge", body });
  await edit(us, { metadata: { annotations: { [TRIGGER_ANNOTATION]: "now" } } });
  const suspend = (member: typeof eu) => edit(member, { spec: { suspend: true } });
  return {
    started: () => us.seen.jobs(name).find((job) => job.name === triggeredJob(name, "now")),
    suspend,
    [Symbol.asyncDispose]: async () => void (await Promise.all(lab.members.map(suspend))),
  };
}

it("a trigger gets its turn while the owner has a backlog, and the runs then return", async () => {
  await using trigger = await triggerBehindOwner("backlog", {});
  await until("the trigger starts in us-1", trigger.started);
  const { seen } = lab.member("eu-1");
  const before = seen.jobs("backlog").length;
  await until("eu-1 runs it again", () => seen.jobs("backlog")[before]);
  const names = lab.members.flatMap((one) => one.seen.jobs("backlog").map(({ name }) => name));
  expect(names).toEqual([...new Set(names)]);
});

it("a trigger that overlapping runs keep out makes its cluster Degraded, and names the cure", async () => {
  await using trigger = await triggerBehindOwner("overlap", { maxActiveRuns: 6 });
  const ready = () => healthOf(lab.member("us-1").seen.owner("overlap"));
  const told = await until("us-1 is Degraded", ready, (one) => one?.status === "False");
  expect(told?.message).toMatch(/cluster eu-1 keeps the job.*Suspend it there/);
  await trigger.suspend(lab.member("eu-1"));
  await until("the trigger starts in us-1", trigger.started);
  await until("us-1 is well", ready, (one) => one?.status === "True");
});

it("two clusters with the same name and id say so, and leave the runs to the others", async () => {
  const [eu, copy] = [lab.member("eu-1"), lab.member("as-1")];
  await copy.kill("as-1-a");
  await using twin = await startReplica({
    name: "twin",
    kubeconfig: copy.cluster.kubeconfigPath,
    redis: [],
    namespace: NAMESPACE,
    flags: [
      SAME_ID,
      "--fleet-cluster=eu-1",
      `--fleet-votes=${join(copy.cluster.dir, "votes.kubeconfig")}`,
    ],
  });
  for (const { seen } of [eu, copy]) {
    await until(
      "it knows of its twin",
      () => conditionOf(seen.owner("forgotten"), "Ready")?.reason === "DuplicateCluster",
    );
  }
  // Until they know, both may start a run.
  const faultsUntil = await create("later");
  await runsIn("us-1", "later");
  expect([...eu.seen.jobs("later"), ...copy.seen.jobs("later")]).toEqual([]);
  await twin.kill();
  expect(faultsUntil(await runsIn("eu-1", "later"))).toEqual([]);
});

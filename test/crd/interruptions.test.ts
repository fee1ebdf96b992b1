/** A pause, a deleted Ledger and a suspended Job, with an operator at work. This cluster has no nodes, so no pod starts. */
import { describe, expect, test } from "vitest";
import { decisionsOf } from "../../src/api/decisions.ts";
import { NAME_LABEL, TICK_ANNOTATION } from "../../src/api/names.ts";
import type { LockedCronJob, LockedCronJobStatus } from "../../src/api/types.ts";
import { conditionOf } from "../../src/domain/objects/conditions.ts";
import { resources } from "../../src/kube/kinds.ts";
import { lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { until } from "../../tools/until.ts";
import { operatorIn } from "./operated.ts";

const namespace = "interruptions";
const NEVER = "0 0 31 2 *";
/** Such a Job succeeds at once, without a pod. */
const INSTANT = { completions: 0, parallelism: 0 };

const site = operatorIn(namespace);
const command = (...argv: string[]) => site.command(...argv, "-n", namespace);

async function create(name: string, spec: object, jobSpec: object = {}): Promise<void> {
  const object = manifest((m) => {
    m.metadata.name = name;
    Object.assign(m.spec, { schedule: NEVER, ...spec });
    Object.assign(m.spec.jobTemplate.spec, jobSpec);
  });
  await site.admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, namespace));
}

const patchSpec = (name: string, spec: object) =>
  site.admin.patch(lockedCronJobs, { namespace, name }, { type: "merge", body: { spec } });

async function statusOf(name: string): Promise<LockedCronJobStatus> {
  const object = await site.admin.get(lockedCronJobs, { namespace, name });
  return (object as unknown as LockedCronJob).status ?? {};
}

const statusWhen = (name: string, what: string, holds: (status: LockedCronJobStatus) => boolean) =>
  until(`${name}: ${what}`, () => statusOf(name), holds);

const conditionWhen = (name: string, type: string, reason: string) =>
  statusWhen(name, reason, (status) => conditionOf({ status }, type)?.reason === reason);

const decisionWith = (name: string, reason: string) =>
  until(`${name} records ${reason}`, async () =>
    decisionsOf(await statusOf(name)).find((told) => told.reason === reason),
  );

async function jobsOf(name: string) {
  const labelSelector = `${NAME_LABEL}=${name}`;
  return (await site.admin.list(resources.jobs, { namespace, labelSelector })).items;
}

/** Triggers a run. @returns the name of its Job */
async function started(name: string): Promise<string> {
  await command("trigger", name);
  return until(`${name} has a Job`, async () => (await jobsOf(name))[0]?.metadata.name);
}

test("@every keeps its rhythm through a pause with onResume FromNow", async () => {
  await create("rhythm", { schedule: "@every 24h", onResume: "FromNow" });
  const { nextScheduleTime = "" } = await conditionWhen("rhythm", "Ready", "Scheduled");
  await patchSpec("rhythm", { suspend: true });
  await conditionWhen("rhythm", "Suspended", "Suspended");
  const anchor = Date.parse(nextScheduleTime) - 86_400_000;
  await until("a new rhythm would have other times", () => Date.now() > anchor + 2_000);
  await patchSpec("rhythm", { suspend: false });
  await until("the ledger is resumed", async () => {
    const ledger = await site.admin.get(resources.ledgers, { namespace, name: "rhythm" });
    return !JSON.stringify(ledger).includes("suspended");
  });
  // The status that shows this run was made from the resumed ledger.
  await started("rhythm");
  const status = await statusWhen("rhythm", "a run", ({ activeCount }) => activeCount === 1);
  expect(status.nextScheduleTime).toBe(nextScheduleTime);
});

describe.concurrent("a suspended Job", () => {
  test("is named in Ready, which stays true, and ends when it gets a pendingTimeoutSeconds", async () => {
    await create("queued", { lock: { mutexes: ["queue"] } }, { suspend: true });
    await create("behind", { lock: { mutexes: ["queue"] } }, INSTANT);
    const job = await started("queued");
    const status = await statusWhen("queued", "Ready names the Job", ({ conditions = [] }) =>
      conditions.some(({ message }) => message.includes(`Job ${job} is suspended`)),
    );
    expect(conditionOf({ status }, "Ready")?.status).toBe("True");
    await patchSpec("queued", { pendingTimeoutSeconds: 1 });
    expect(await decisionWith("queued", "NeverStarted")).toMatchObject({ job, outcome: "Failed" });
    await started("behind");
  });

  test("fails by lock.atMostSeconds, which Kubernetes does not apply to it", async () => {
    await create("halted", { lock: { atMostSeconds: 1 } }, { suspend: true });
    await command("trigger", "halted");
    expect(await decisionWith("halted", "AtMostExceeded")).toMatchObject({
      outcome: "Failed",
      message: expect.stringContaining("suspended"),
    });
    await statusWhen("halted", "no run is active", ({ activeCount }) => activeCount === 0);
  });
});

describe.each(["memory", "status"])("a Ledger that is rebuilt from the %s", (source) => {
  test("starts the time that waited, keeps a skipped one decided, and records a trigger that waited", async () => {
    const [holder, skips, asked] = [`${source}-holder`, `${source}-skips`, `${source}-asked`];
    const lock = { mutexes: [source] };
    await create(holder, { lock });
    await started(holder);
    await create(asked, { lock }, INSTANT);
    await command("trigger", asked);
    const { active = [] } = await conditionWhen(asked, "MutexesAvailable", "MutexBusy");
    const policy = { concurrencyPolicy: "Skip", catchUp: { policy: "All" } };
    const kept = { successfulJobsHistoryLimit: 1_000 };
    await create(skips, { schedule: "@every 2s", lock, ...policy, ...kept }, INSTANT);
    const skipped = Date.parse((await decisionWith(skips, "JobAlreadyActive")).scheduledTime);
    const waiting = (await statusOf(skips)).active?.[0]?.name;

    async function deleteLedgers(): Promise<void> {
      for (const name of [skips, asked]) {
        await site.admin.delete(resources.ledgers, { namespace, name });
      }
    }
    await (source === "memory" ? deleteLedgers() : site.restart(deleteLedgers));
    await decisionWith(asked, "LedgerMissing");
    await until("the history has the trigger", async () =>
      (await command("history", asked)).out.includes(active[0]?.name ?? "no claim"),
    );
    await command("stop", holder);
    await statusWhen(
      skips,
      "a later time has started",
      ({ lastScheduleTime = "" }) => Date.parse(lastScheduleTime) > skipped,
    );
    await patchSpec(skips, { suspend: true });
    const jobs = (await jobsOf(skips)).map(({ metadata }) => metadata);
    expect(jobs.map(({ name }) => name)).toContain(waiting);
    const ticks = jobs.map(({ annotations }) => Date.parse(annotations?.[TICK_ANNOTATION] ?? ""));
    expect(ticks).not.toContain(skipped);
  });
});

/** `lockedcron migrate` where something is there already, or has gone. test/conformance/moves.ts moves jobs that are in use. */
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, inject, test } from "vitest";
import { DONE_UNTIL_ANNOTATION } from "../../src/api/names.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import { UNTRACKED } from "../../src/controller/caches/untracked.ts";
import { conditionOf } from "../../src/domain/objects/conditions.ts";
import { isUnderWay, markOf } from "../../src/domain/objects/move-mark.ts";
import { doneUntilOf } from "../../src/domain/takeover/move.ts";
import { itInAll } from "../harness/long.ts";
import { undefinedIfGone, type ResourceType } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { WAITING, FAR_MONTH } from "../../tools/lab/minutes.ts";
import { until } from "../../tools/until.ts";
import {
  cronJobs,
  lockedCronJobs,
  manifest,
  objectOf,
  type Manifest,
} from "../../tools/lab/fixture.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { call } from "../../tools/lab/call.ts";
import { startDateProxy } from "../chaos/date-proxy.ts";
import { operatorIn } from "./operated.ts";

const NAMESPACE = "migrate";

const site = operatorIn(NAMESPACE);

const command = (...argv: string[]) => site.command(...argv, "-n", NAMESPACE);

/** Suspended, so that nothing runs. */
async function create(type: ResourceType<Manifest>, name: string, schedule: string, mark = {}) {
  const object = manifest((m) => {
    m.metadata.name = name;
    Object.assign(m.spec, { schedule, suspend: true });
  });
  await site.admin.create(type, objectOf(type, object, NAMESPACE));
  const body = { metadata: { annotations: mark } };
  await site.admin.patch(type, { namespace: NAMESPACE, name }, { type: "merge", body });
}

const specOf = async (name: string) =>
  (await site.admin.get(lockedCronJobs, { namespace: NAMESPACE, name })).spec;

test("gives an object that exists what runs now", async () => {
  await create(lockedCronJobs, "renewed", "0 0 * * *");
  await create(cronJobs, "renewed", "0 9 * * *");
  expect(await command("migrate", "renewed")).toMatchObject({ code: 0, error: "" });
  expect(await specOf("renewed")).toMatchObject({ schedule: "0 9 * * *", suspend: true });
});

test("changes direction: what ran before starts again, as it was", async () => {
  await create(lockedCronJobs, "turned", "0 0 * * *", markOf("back"));
  await create(cronJobs, "turned", "0 9 * * *");
  expect(await command("migrate", "turned")).toMatchObject({ code: 0, error: "" });
  expect(await specOf("turned")).toMatchObject({ schedule: "0 0 * * *", suspend: false });

  await create(lockedCronJobs, "returned", "0 0 * * *", markOf("over"));
  await create(cronJobs, "returned", "0 9 * * *", markOf("over"));
  expect(await command("migrate", "returned", "--back")).toMatchObject({ code: 0, error: "" });
  const { spec } = await site.admin.get(cronJobs, { namespace: NAMESPACE, name: "returned" });
  expect(spec).toMatchObject({ schedule: "0 9 * * *", suspend: false });
  expect(await specOf("returned")).toMatchObject({ suspend: true });
});

test("resumes a CronJob in one write that keeps what no one owns", async () => {
  const key = { namespace: NAMESPACE, name: "unowned" };
  await create(cronJobs, "unowned", WAITING, { ...markOf("over"), team: "shop" });
  await site.admin.patch(cronJobs, key, { type: "merge", body: { metadata: UNTRACKED } });
  const before = await site.admin.get(cronJobs, key);
  expect(await command("migrate", "unowned", "--back")).toMatchObject({ code: 0, error: "" });
  const { metadata, spec } = await site.admin.get(cronJobs, key);
  expect([metadata.annotations, spec]).toEqual([
    { team: "shop" },
    { ...before.spec, suspend: false },
  ]);
  expect(JSON.stringify(metadata.managedFields)).not.toContain("f:suspend");
});

test("does nothing to a job that was paused after its move", async () => {
  await create(lockedCronJobs, "paused", "0 0 * * *", {
    [DONE_UNTIL_ANNOTATION]: "2026-01-01T00:00:00Z",
  });
  await create(cronJobs, "paused", "0 9 * * *", markOf("over"));
  expect(await command("migrate", "paused")).toMatchObject({ code: 0, error: "" });
  expect(await specOf("paused")).toMatchObject({ schedule: "0 0 * * *", suspend: true });
});

itInAll(
  "the operator ends a copy that was cut short, and leaves no conflict for a deploy",
  async () => {
    const key = { namespace: NAMESPACE, name: "cut" };
    const apply = (suspend: boolean) => {
      const object = manifest((m) => Object.assign(m.spec, { schedule: WAITING, suspend }));
      const body = objectOf(lockedCronJobs, { ...object, metadata: key }, NAMESPACE);
      return site.admin.patch(
        lockedCronJobs,
        key,
        { type: "apply", body },
        { fieldManager: "helm" },
      );
    };
    await apply(true);
    await create(cronJobs, "cut", WAITING, markOf("over"));
    const body = { metadata: { annotations: markOf("over") } };
    await site.admin.patch(lockedCronJobs, key, { type: "merge", body });
    await until("the copy is started, and neither has a mark", async () => {
      const [copy, cronJob] = await Promise.all(
        [lockedCronJobs, cronJobs].map((type) => site.admin.get(type, key)),
      );
      const isReleased = !JSON.stringify(copy!.metadata.managedFields).includes("f:suspend");
      return doneUntilOf(copy!) > 0 && !copy!.spec.suspend && !isUnderWay(cronJob) && isReleased;
    });
    expect((await apply(true)).spec.suspend).toBe(true);
  },
);

test("ends a move whose CronJob was deleted meanwhile", async () => {
  await create(lockedCronJobs, "alone", "0 0 * * *", markOf("over"));
  expect(await command("migrate", "alone")).toMatchObject({ code: 0, error: "" });
  expect(await specOf("alone")).toMatchObject({ suspend: false });
});

test("is left to end what it has begun: resume does not", async () => {
  await create(lockedCronJobs, "between", "0 0 * * *", markOf("back"));
  const { code, error } = await command("resume", "between");
  expect([code, error]).toEqual([1, expect.stringMatching(/migrate between -n migrate .* --back/)]);
});

test.for([
  ["creates", "last-day", false],
  ["changes", "last-day-too", true],
] as const)(
  "--back changes nothing if Kubernetes refuses the CronJob that it %s",
  async ([, name, exists]) => {
    const object = manifest((m) => {
      m.metadata.name = name;
      m.spec.schedule = `0 2 L ${FAR_MONTH} *`;
    });
    await site.admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, NAMESPACE));
    if (exists) await create(cronJobs, name, "0 9 * * *");
    for (const more of [["--dry-run"], []]) {
      const { code, error } = await command("migrate", name, "--back", ...more);
      expect([code, error]).toEqual([
        1,
        expect.stringMatching(/nothing was changed.*on the days 28-31/),
      ]);
    }
    const { metadata } = await site.admin.get(lockedCronJobs, { namespace: NAMESPACE, name });
    expect(metadata.generation).toBe(1);
  },
);

test("goes back with the time limit, and with variables only if that is confirmed", async () => {
  const key = { namespace: NAMESPACE, name: "dated" };
  await create(lockedCronJobs, "dated", WAITING);
  const metadata = { annotations: { day: "$(LOCKEDCRON_SCHEDULED_DATE)" } };
  const spec = { suspend: false, lock: { atMostSeconds: 600 }, jobTemplate: { metadata } };
  const edit = (change: object) =>
    site.admin.patch(lockedCronJobs, key, { type: "merge", body: { spec: change } });
  await edit(spec);
  expect(await command("migrate", "dated", "--back")).toMatchObject({
    code: 1,
    error: expect.stringMatching(/LOCKEDCRON_SCHEDULED_DATE.*add --yes/s),
  });
  expect(await undefinedIfGone(site.admin.get(cronJobs, key))).toBeUndefined();
  expect(await command("migrate", "dated", "--back", "--yes")).toMatchObject({ code: 0 });
  expect(await site.admin.get(cronJobs, key)).toMatchObject({
    spec: { suspend: false, jobTemplate: { spec: { activeDeadlineSeconds: 600 } } },
  });

  await edit({ suspend: false });
  await until("the resumed copy says why it starts nothing", async () => {
    const copy = await site.admin.get(resources.lockedCronJobs, key);
    return conditionOf(copy, "Degraded")?.reason === "CronJobGivenBack";
  });
  expect((await command("migrate", "dated", "--back")).out).toContain("stays as it is");
  expect(await specOf("dated")).toMatchObject({ suspend: true });
});

test("with a paused job whose CronJob was resumed, it keeps the pause, or lets the CronJob run", async () => {
  const key = { namespace: NAMESPACE, name: "twin" };
  const resume = () =>
    site.admin.patch(cronJobs, key, { type: "merge", body: { spec: { suspend: false } } });
  await create(lockedCronJobs, "twin", "0 0 * * *", {
    [DONE_UNTIL_ANNOTATION]: "2026-01-01T00:00:00Z",
  });
  await create(cronJobs, "twin", WAITING);
  const takeover = () => undefinedIfGone(site.admin.get(resources.takeovers, key));
  await until("the operator refuses the Jobs of the CronJob", takeover);
  await resume();
  expect(await command("migrate", "twin")).toMatchObject({ code: 0, error: "" });
  expect((await site.admin.get(cronJobs, key)).spec.suspend).toBe(true);
  expect(await specOf("twin")).toMatchObject({ schedule: "0 0 * * *", suspend: true });

  await until("the operator reports the pause", async () => {
    const job = await site.admin.get<LockedCronJob>(resources.lockedCronJobs, key);
    return conditionOf(job, "Suspended")?.status === "True";
  });
  // No replica runs, because one that ends its hold rounds lastScheduleTime down to a scheduled time, and this CronJob has had none.
  await site.restart(async () => {
    await resume();
    expect(await command("migrate", "twin", "--back")).toMatchObject({ code: 0, error: "" });
    expect(await site.admin.get(cronJobs, key)).toMatchObject({
      spec: { schedule: WAITING, suspend: false },
      status: { lastScheduleTime: expect.any(String) },
    });
  });
  const { metadata } = await site.admin.get(lockedCronJobs, key);
  expect(metadata.annotations?.[DONE_UNTIL_ANNOTATION]).toBeUndefined();
  await until("the Takeover is gone", async () => (await takeover()) === undefined);
});

test("leaves a CronJob running when the copy would lose a field", async () => {
  const { kubectl, kubeconfigPath } = await openCluster(inject("cluster").name);
  await create(cronJobs, "newer", WAITING);
  const key = { namespace: NAMESPACE, name: "newer" };
  const spec = {
    suspend: false,
    jobTemplate: { spec: { template: { spec: { hostUsers: false } } } },
  };
  await site.admin.patch(cronJobs, key, { type: "merge", body: { spec } });
  // Other tests share the CRD. So a proxy drops the field on its way, as an older CRD does at its end.
  await using proxy = await startDateProxy(kubeconfigPath, (path, body) =>
    path.includes("/lockedcronjobs")
      ? body.replace(/,"hostUsers":false|"hostUsers":false,/, "")
      : body,
  );
  using dir = mkdtempDisposableSync(join(tmpdir(), "lockedcron-newer-"));
  writeFileSync(join(dir.path, "config"), proxy.kubeconfig);
  const argv = [
    "migrate",
    "newer",
    "--by",
    "copy",
    "-n",
    NAMESPACE,
    "--kubeconfig",
    join(dir.path, "config"),
  ];
  const { code, error } = await call(argv, "", Date.now);
  expect([code, error]).toEqual([1, expect.stringContaining("template.spec.hostUsers")]);
  expect(
    await kubectl(["get", "cronjob/newer", "-n", NAMESPACE, "-ojsonpath={.spec.suspend}"]),
  ).toBe("false");
  expect(await undefinedIfGone(site.admin.get(lockedCronJobs, key))).toBeUndefined();
});

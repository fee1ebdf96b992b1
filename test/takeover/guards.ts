/** What keeps the two controllers apart, and what shows when nothing does. */
import { expect } from "vitest";
import { conditionOf } from "../../src/domain/objects/conditions.ts";
import { until } from "../../tools/until.ts";
import {
  answerToController,
  cronJob,
  everyStep,
  locked,
  reference,
  templateOf,
  twice,
  type Site,
} from "./site.ts";
import { WAITING } from "../../tools/lab/minutes.ts";

const MINUTELY = { schedule: "* * * * *" };

const isRefused = (site: Site, name: string) =>
  until("the policy is in force", () => answerToController(site, name), Boolean);

export async function policyRefusesOnlyThese(site: Site, neighbour: Site): Promise<void> {
  await site.create(cronJob("guarded", { schedule: WAITING }), reference("guarded"));
  expect(await isRefused(site, "guarded")).toContain("LockedCronJob guarded starts the runs");
  expect(await answerToController(site, "another")).toBe("");
  expect(await answerToController(neighbour, "guarded")).toBe("");
  await site.kubectl("create job by-hand --from=cronjob/guarded");
  await site.kubectl("delete lcj guarded");
  await until("it refuses no more", async () => (await answerToController(site, "guarded")) === "");
}

/** As after `lockedcron migrate`, and a deploy that writes suspend: false. */
export async function resumedAfterCopy(site: Site): Promise<void> {
  await site.create(cronJob("copied", { ...MINUTELY, suspend: false }));
  expect((await site.command("migrate", "copied")).code).toBe(0);
  await isRefused(site, "copied");
  const { time } = await site.next("copied");
  await site.kubectl('patch cronjob copied -p {"spec":{"suspend":false}}');
  expect(await site.says("copied", "Ready", "CronJobActive")).toContain("admission policy");
  expect((await site.command("list")).out).toMatch(/copied .*CronJobActive/);
  // The time that it wanted to repeat is held, so it does not try for ever.
  await until("it is held", async () => {
    const held = await site.kubectl("get cronjob copied -o jsonpath={.status.lastScheduleTime}");
    return Date.parse(held) >= time;
  });
  expect((await site.next("copied", time)).by).toBe("LockedCronJob");
  expect((await site.command("migrate", "copied", "--back")).code).toBe(0);
  expect((await site.next("copied")).by).toBe("CronJob");
  const times = site.jobsOf("copied").map((job) => job.time);
  expect(times).toEqual(everyStep(times, 60_000));
}

/** Someone has applied the converted manifest beside the CronJob. */
export async function twinWithoutMove(site: Site): Promise<void> {
  const spec = { schedule: WAITING, jobTemplate: templateOf("app:1") };
  await site.create(cronJob("twin", spec), locked("twin", spec));
  expect(await site.says("twin", "Ready", "CronJobActive")).toContain("no scheduled run starts");
  const { out } = await site.command("status", "twin", "-o", "short");
  const [, advice] = /To go on without the CronJob:\s+lockedcron (\w+)/.exec(out)!;
  expect(await site.command(advice!, "twin")).toMatchObject({ code: 0 });
  expect((await site.cronJob("twin")).spec.suspend).toBe(true);
  await site.says("twin", "Ready", "Scheduled");

  await site.create(cronJob("gone", spec), locked("gone", spec));
  await site.says("gone", "Ready", "CronJobActive");
  await site.says("gone", "Suspended", "Suspended");
  await site.kubectl("delete cronjob gone");
  await site.says("gone", "Ready", "Scheduled");
  await site.create(cronJob("gone", spec));
  await isRefused(site, "gone");
}

/** Without the policy, the CronJob controller steps in. The operator does not repeat its runs. */
export async function outageWithoutPolicy(site: Site): Promise<void> {
  const first = await site.replica("a");
  await site.create(cronJob("alone", MINUTELY), reference("alone", { catchUp: { policy: "All" } }));
  await site.says("alone", "CronJobTaken", "CronJobHeld");
  const { time } = await site.next("alone");
  await first.stop();
  const native = await until("the CronJob controller runs it", () =>
    site.jobsOf("alone").find((job) => job.by === "CronJob" && job.time > time),
  );
  await until(
    "its Job is gone",
    async () => !(await site.kubectl("get jobs")).includes(native.name),
  );
  await site.replica("b");
  const since = Date.now();
  expect((await site.next("alone", since + 20_000)).by).toBe("LockedCronJob");
  expect(twice(site.jobsOf("alone"))).toEqual([]);
}

export async function withoutRights(site: Site): Promise<void> {
  const replica = await site.replica("a");
  const plain = { schedule: "@every 5s", jobTemplate: templateOf("app:1") };
  await site.create(cronJob("refused", MINUTELY), reference("refused"), locked("plain", plain));
  const message = await site.says("refused", "Ready", "CronJobNotHeld");
  expect(message).toMatch(/rbac\.takeover: true.*forbidden/);
  // The others do not suffer, and the CronJob goes on.
  await site.next("plain");
  await replica.ready();
  expect(conditionOf(await site.get("plain"), "Ready")?.status).toBe("True");
  expect((await site.next("refused")).by).toBe("CronJob");
  await replica.stop();
}

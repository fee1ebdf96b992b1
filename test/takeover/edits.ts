/** What people and their tools do to a CronJob that is taken over, and to its LockedCronJob. */
import { expect } from "vitest";
import { HOLD_ANNOTATION } from "../../src/api/names.ts";
import { resources } from "../../src/kube/kinds.ts";
import { until } from "../../tools/until.ts";
import { cronJob, everyStep, NEVER, reference, templateOf, twice, type Site } from "./site.ts";

/** Its Jobs never end. */
const LASTING = { jobTemplate: templateOf("app:1", { suspend: true }) };

async function taken(site: Site, name: string, spec: object = {}, own: object = {}) {
  await site.create(cronJob(name, spec), reference(name, own));
  await site.says(name, "CronJobTaken", "CronJobHeld");
}

const patch = (site: Site, name: string, spec: object) =>
  site.client.patch(
    resources.cronJobs,
    { namespace: site.namespace, name },
    { type: "merge", body: { spec } },
  );

const cronJobOf = ({ client, namespace }: Site, name: string) =>
  client.get(resources.cronJobs, { namespace, name });

/** The CronJob has no time before the Job by hand is there. */
async function behindJobByHand(site: Site, name: string, spec: object, own: object = {}) {
  await taken(site, name, { ...LASTING, schedule: NEVER, ...spec }, own);
  await site.kubectl(`create job ${name}-by-hand --from=cronjob/${name}`);
  await patch(site, name, { schedule: "@every 5s" });
}

const ours = (site: Site, name: string) =>
  site.jobsOf(name).filter(({ by }) => by === "LockedCronJob");

export const EDITS: Record<string, (site: Site) => Promise<void>> = {
  async "kubectl set image reaches the next run, and the spec stays the team's"(site) {
    await taken(site, "image");
    await site.next("image");
    expect((await cronJobOf(site, "image")).metadata.generation).toBe(1);
    await site.kubectl("set image cronjob/image main=app:2");
    await until(
      "it is seen",
      async () => (await site.get("image")).status?.cronJob?.generation === 2,
    );
    expect(await site.next("image")).toMatchObject({ by: "LockedCronJob", image: "app:2" });
    expect((await site.command("list", "-o", "wide")).out).toMatch(/^image .*@every 5s.* app:2/m);
    const { out } = await site.command("status", "image");
    expect(out).toMatch(/Schedule: +@every 5s[^]*Policy: +Allow[^]*Template: +of CronJob image/);
  },

  async "suspend in the CronJob pauses, and resume says where"(site) {
    await taken(site, "pause");
    await site.next("pause");
    await patch(site, "pause", { suspend: true });
    expect(await site.says("pause", "Suspended", "Suspended")).toContain("in CronJob pause");
    const since = Date.now();
    expect((await site.command("resume", "pause")).out).toContain("because CronJob pause is");
    expect((await site.command("status", "pause")).out).toContain("yes, by CronJob pause");
    await until("two times have passed", () => Date.now() > since + 11_000);
    expect(site.jobsOf("pause").filter(({ time }) => time > since)).toEqual([]);
    await patch(site, "pause", { suspend: false });
    expect((await site.next("pause")).by).toBe("LockedCronJob");
  },

  async "a missing CronJob stops the runs, and a new one is taken over"(site) {
    await site.create(reference("gone"));
    expect(await site.says("gone", "Ready", "CronJobNotFound")).toContain("CronJob gone");
    await site.create(cronJob("gone"));
    // The first Job may be one of the CronJob controller, before the ledger has the schedule.
    await until("the operator has started a run", () => ours(site, "gone").length > 0);
    await site.kubectl("delete cronjob gone");
    await site.says("gone", "Ready", "CronJobNotFound");
    const since = Date.now();
    await until("two times have passed", () => Date.now() > since + 11_000);
    await site.create(cronJob("gone", { jobTemplate: templateOf("app:2") }));
    const created = Date.parse((await cronJobOf(site, "gone")).metadata.creationTimestamp);
    const first = await site.next("gone", since);
    expect([first.image, first.time > created]).toEqual(["app:2", true]);
    const isRecorded = async () =>
      (await site.get("gone")).status?.decisions?.some(
        ({ reason }) => reason === "CronJobNotFound",
      );
    await until("the times between are recorded as missed", isRecorded);
  },

  async "a template that is too large to keep is read from the CronJob"(site) {
    const jobTemplate = {
      ...templateOf("app:large"),
      metadata: { annotations: { data: "x".repeat(50_000) } },
    };
    await taken(site, "large", { jobTemplate });
    const run = await until("the operator has started a run", () => ours(site, "large").at(0));
    expect(run.image).toBe("app:large");
    await site.kubectl("delete cronjob large");
  },

  async "of two references one runs, and the other one after it"(site) {
    await taken(site, "first");
    await site.create(reference("second", {}, "first"));
    expect(await site.says("second", "Ready", "CronJobInUse")).toContain("LockedCronJob first");
    await site.next("first");
    expect(site.jobsOf("second")).toEqual([]);
    await site.kubectl("delete lcj first");
    await site.next("second", 0);
    const last = Math.max(...ours(site, "first").map(({ time }) => time));
    expect(site.jobsOf("second").filter(({ time }) => time <= last)).toEqual([]);
  },

  async "with Forbid, runs and triggers wait for a Job by hand"(site) {
    await behindJobByHand(site, "forbid", { concurrencyPolicy: "Forbid" });
    await site.kubectl("annotate lcj forbid lockedcron.io/trigger=now");
    expect(await site.says("forbid", "Ready", "JobAlreadyActive")).toContain("forbid-by-hand");
    const since = Date.now();
    await until("the hold has settled", () => Date.now() > since + 15_000);
    expect(ours(site, "forbid")).toEqual([]);
    await site.kubectl("delete job forbid-by-hand");
    await until("a run starts", () => ours(site, "forbid").length > 0);
  },

  async "Skip in the LockedCronJob counts, though the CronJob says Allow"(site) {
    await taken(site, "skip", LASTING, { concurrencyPolicy: "Skip" });
    await until("a run is skipped", async () =>
      (await site.get("skip")).status?.decisions?.some(
        ({ decision, reason }) => decision === "Missed" && reason === "JobAlreadyActive",
      ),
    );
    expect(ours(site, "skip")).toHaveLength(1);
  },

  async "the history has a Job of kubectl as unchanged, and stop ends it"(site) {
    await taken(site, "hand", { ...LASTING, schedule: NEVER });
    await site.kubectl("create job repair --from=cronjob/hand");
    await until("it is active", async () => (await site.get("hand")).status?.activeCount === 1);
    expect((await site.command("logs", "hand")).error).toContain("Job repair has no log yet");
    expect((await site.command("stop", "hand", "--run", "repair", "--wait")).code).toBe(0);
    const [line] = JSON.parse((await site.command("history", "hand", "-o", "json")).out);
    expect([line.job, line.reason, line.requested]).toEqual([
      "repair",
      "StopRequested",
      { tool: "kubectl-create" },
    ]);
  },

  async "the advice for a busy mutex leads to its holder"(site) {
    const lock = { mutexes: ["advised"], waitSeconds: 3_600 };
    const spec = { ...LASTING, schedule: NEVER };
    await Promise.all(["holder", "waiter"].map((name) => taken(site, name, spec, { lock })));
    await site.command("trigger", "holder");
    await until("it has a Job", async () =>
      (await site.get("holder")).status?.active?.find(({ uid }) => uid),
    );
    await site.command("trigger", "waiter");
    await site.says("waiter", "MutexesAvailable", "MutexBusy");
    expect((await site.follow("waiter", "see who holds it")).out).toMatch(/advised .*holder/);
  },

  async "with Replace, a run waits for a Job by hand"(site) {
    await behindJobByHand(site, "replace", { concurrencyPolicy: "Replace" });
    expect(await site.says("replace", "Ready", "JobAlreadyActive")).toContain("replace-by-hand");
    expect(ours(site, "replace")).toEqual([]);
    await site.kubectl("delete job replace-by-hand");
    await until("a run starts", () => ours(site, "replace").length > 0);
  },

  async "a replaced CronJob loses the annotation, and no time"(site) {
    await taken(site, "whole", {}, { concurrencyPolicy: "Queue" });
    const { time } = await site.next("whole");
    // Without a resourceVersion, it cannot meet a write of the operator.
    const path = `/apis/batch/v1/namespaces/${site.namespace}/cronjobs/whole`;
    await site.client.raw({ method: "PUT", path, body: cronJob("whole") });
    await site.next("whole", time + 30_000);
    const times = ours(site, "whole").map((job) => job.time);
    expect(times).toEqual(everyStep(times, 5_000));
  },

  async "a deletion gives the CronJob back, with the time that was held"(site) {
    await taken(site, "deleted", { schedule: "* * * * *" });
    const held = await until("the next time is held", async () => {
      const time = Date.parse((await cronJobOf(site, "deleted")).status?.lastScheduleTime ?? "");
      return time > Date.now() + 15_000 && time;
    });
    await site.client.delete(resources.lockedCronJobs, {
      namespace: site.namespace,
      name: "deleted",
    });
    expect(await site.next("deleted", held - 1)).toMatchObject({ by: "CronJob", time: held });
    await until("the hold is gone", async () => {
      const { metadata } = await cronJobOf(site, "deleted");
      return metadata.annotations?.[HOLD_ANNOTATION] === undefined;
    });
    expect(twice(site.jobsOf("deleted"))).toEqual([]);
  },

  async "the CronJob tells of the last success"(site) {
    // With the same name, the CronJob controller would find the Jobs itself.
    await site.create(cronJob("named", { jobTemplate: templateOf("app:1", { completions: 0 }) }));
    await site.create(reference("other-name", {}, "named"));
    const { created } = await site.next("other-name");
    await until("it has it", async () => {
      const { status } = await cronJobOf(site, "named");
      return Date.parse(status?.lastSuccessfulTime ?? "") >= created;
    });
    await site.kubectl("delete lcj/other-name cronjob/named");
  },
};

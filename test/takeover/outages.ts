/** What the real CronJob controller does with a reference while no replica runs. Each case has a site of its own. */
import { join } from "node:path";
import { expect } from "vitest";
import { call } from "../../tools/lab/call.ts";
import type { StepFault } from "../../tools/lab/faults.ts";
import { until } from "../../tools/until.ts";
import { sourceOf } from "../lock/stored/source.ts";
import { exists } from "./ownership.ts";
import {
  answerToController,
  cronJob,
  everyStep,
  LASTING,
  NEVER,
  reference,
  SUCCEEDING,
  twice,
  type Site,
} from "./site.ts";

const MINUTELY = { schedule: "* * * * *", concurrencyPolicy: "Forbid" };
const MINUTE = 60_000;

/** It has no time until the policy refuses its controller. So the operator starts the first one. */
async function taken(site: Site, name: string, spec: object, fallback: boolean): Promise<void> {
  const own = { cronJobRef: { name, ...(fallback && { fallback }) } };
  await site.create(cronJob(name, { ...MINUTELY, ...spec, suspend: true }), reference(name, own));
  await site.says(name, "CronJobTaken", "CronJobHeld");
  await until("the policy is in force", async () => {
    const hold = (await site.cronJob(name)).metadata.annotations?.["lockedcron.io/hold"] ?? "";
    return hold.includes("byPolicy") || (await answerToController(site, name)) !== "";
  });
  await until("a minute has just begun", () => Date.now() % MINUTE < 30_000);
  await site.kubectl(`patch cronjob ${name} -p {"spec":{"suspend":false}}`);
}

const past = (time: number) => until("the time has passed", () => Date.now() > time);

const activeOf = async (site: Site, name: string) =>
  ((await site.cronJob(name)).status?.active ?? []).map((job) => job.name);

const isListed = (site: Site, name: string, job: string) =>
  until("the CronJob has the Job", async () => (await activeOf(site, name)).includes(job));

const end = (site: Site, job: string) =>
  site.kubectl(`patch job ${job} -p {"spec":{"activeDeadlineSeconds":1}}`);

const killedAfter = (after: StepFault["after"], nth = 1) => ({
  faults: { steps: [{ after, nth, do: "kill" as const }] },
});

const historyOf = async (site: Site, name: string) =>
  (await site.command("history", name, "-o", "csv")).out;

export const OUTAGES: Record<string, (site: Site) => Promise<void>> = {
  async "the controller starts the time that a dead replica has claimed, and the operator records it"(
    site,
  ) {
    const first = await site.replica("a", killedAfter("claimed", 2));
    await taken(site, "claimed", SUCCEEDING, true);
    await first.exited;
    const native = await until("the controller starts a run", () =>
      site.jobsOf("claimed").find(({ by }) => by === "CronJob"),
    );
    await site.kubectl('patch cronjob claimed -p {"spec":{"suspend":true}}');
    await site.replica("b");
    await until("the history has it", async () =>
      (await historyOf(site, "claimed")).includes(`cronjob-controller,${native.name}`),
    );
    expect((await site.command("logs", "claimed")).error).toContain(native.name);
    await site.kubectl('patch cronjob claimed -p {"spec":{"suspend":false}}');
    await until("the operator starts one again", () =>
      site.jobsOf("claimed").some(({ by, time }) => by === "LockedCronJob" && time > native.time),
    );
    const times = site.jobsOf("claimed").map(({ time }) => time);
    expect(times).toEqual(everyStep(times, MINUTE));
    expect(await historyOf(site, "claimed")).not.toContain("Missed");
  },

  async "no run starts beside the Job of a replica that died before it wrote the status"(site) {
    const first = await site.replica("a", killedAfter("created"));
    await taken(site, "found", LASTING, true);
    await first.exited;
    const { name, time } = await site.next("found", 0);
    // The controller tries again after 82 s.
    await past(time + MINUTE + 30_000);
    expect(site.jobsOf("found")).toHaveLength(1);
    const second = await site.replica("b");
    await isListed(site, "found", name);
    await until("it falls back again", async () =>
      (await site.kubectl("get takeover found -o json")).includes('"until"'),
    );
    await second.stop();
    await end(site, name);
    expect((await site.next("found", time)).by).toBe("CronJob");
  },

  async "a reference that waits keeps its run under Replace, and its CronJob continues after an uninstall"(
    site,
  ) {
    const first = await site.replica("a");
    await taken(site, "kept", { ...LASTING, concurrencyPolicy: "Replace" }, false);
    const { name, time } = await site.next("kept", 0);
    await isListed(site, "kept", name);
    await first.stop();
    // By now the controller backs off for 40 s.
    await past(time + MINUTE + 42_000);
    expect(await site.kubectl("get events")).toMatch(/FailedDelete.*replaces the runs/);
    expect([await exists(site, "job", name), site.jobsOf("kept").length]).toEqual([true, 1]);
    const names = ["", "-late", "-replace"].map((part) => `${site.namespace}-takeover${part}`);
    await site.cluster.kubectl(["delete", "validatingadmissionpolicybindings", ...names]);
    await until("the policy is gone", async () => (await answerToController(site, "kept")) === "");
    const where = ["namespace", "operator-namespace"].map((flag) => `--${flag}=${site.namespace}`);
    const argv = ["release-finalizers", ...where, "--kubeconfig", site.kubeconfig];
    const hook = await call(argv, "", Date.now);
    expect(hook).toMatchObject({ code: 0, out: expect.stringContaining("CronJob takeover-") });
    // Without the write of the hook, it would look again only after the next time.
    expect(await site.next("kept", time)).toMatchObject({ by: "CronJob", time: time + MINUTE });
  },

  async "a reference that is deleted as an orphan blocks nothing"(site) {
    const first = await site.replica("a");
    await taken(site, "orphan", SUCCEEDING, false);
    await first.stop();
    await site.kubectl("delete lcj orphan --cascade=orphan");
    expect((await site.next("orphan")).by).toBe("CronJob");
  },

  async "with a history limit of 0, the result of a run outlasts an outage"(site) {
    const first = await site.replica("a");
    await taken(site, "pruned", { ...LASTING, failedJobsHistoryLimit: 0 }, false);
    const { name } = await site.next("pruned", 0);
    await isListed(site, "pruned", name);
    await first.stop();
    await end(site, name);
    await until("the controller has deleted it", async () =>
      (await site.kubectl(`get job ${name} -o json`)).includes("deletionTimestamp"),
    );
    await site.replica("b");
    await until("the history has it", async () =>
      /Failed,DeadlineExceeded/.test(await historyOf(site, "pruned")),
    );
  },

  async "an upgrade from 3fed74e7, with active runs, loses and repeats nothing"(site) {
    using source = sourceOf("3fed74e7");
    const old = { program: join(source.dir, "src/main.ts") };
    const [a, b] = [await site.replica("a", old), await site.replica("b", old)];
    await site.create(cronJob("long", { ...LASTING, schedule: NEVER }), reference("long"));
    await site.says("long", "CronJobTaken", "CronJobHeld");
    await site.kubectl("annotate lcj long lockedcron.io/trigger=now");
    await taken(site, "short", SUCCEEDING, false);
    await site.next("short", 0);
    expect(site.jobsOf("long")).toMatchObject([{ ownedBy: ["LockedCronJob"] }]);

    await a.stop();
    await site.replica("c");
    await site.next("short");
    await b.stop();
    const job = site.jobsOf("long")[0]!.name;
    await isListed(site, "long", job);
    await site.next("short");

    await end(site, job);
    await site.next("short");
    expect(await historyOf(site, "long")).toContain("Failed");
    expect(site.jobsOf("long")).toMatchObject([{ ownedBy: ["CronJob"] }]);
    const jobs = site.jobsOf("short");
    expect([twice(jobs), jobs.filter(({ by }) => by === "CronJob")]).toEqual([[], []]);
    const times = jobs.map(({ time }) => time);
    expect(times).toEqual(everyStep(times, MINUTE));
  },
};

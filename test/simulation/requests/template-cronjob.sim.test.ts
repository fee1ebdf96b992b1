/** A CronJob that only serves as a template for manual runs, and the jobs that must not be taken for one. */
import { describe, expect, it } from "vitest";
import type { CronJob } from "../../../src/api/cron-job.ts";
import { hasScheduledRuns } from "../../../src/domain/ledger/scheduled-runs.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { jobOf } from "../takeover/cron-controller.ts";
import { FAILS, listedProblem, night, withBackup } from "./everyday.ts";
import { factsOf, gaugeOf } from "./gauges.ts";
import { skipTo } from "./open-times.ts";
import { jobTemplate, type World } from "./world.ts";

const NEVER = { schedule: "0 0 30 2 *" };
const SUSPENDED = { suspend: true };
const NEXT_WEEK = "2027-01-23T09:00Z";

async function editCronJob(w: World, spec: object): Promise<void> {
  w.api.patch("cronjobs", w.keyOf("backup"), { spec });
  await w.wait();
}

async function runByHand(w: World, name: string): Promise<void> {
  const cronJob = w.api.find("cronjobs", w.keyOf("backup")) as CronJob;
  w.api.create(resources.jobs, jobOf(cronJob, name, {}));
  await w.wait();
}

const newImage = (w: World) =>
  editCronJob(w, { jobTemplate: { spec: { ...jobTemplate.spec, backoffLimit: 1 } } });

describe.each([
  ["30 February", NEVER],
  ["a suspension since its creation", SUSPENDED],
])("a CronJob with %s", (_, native) => {
  it("is no problem, also after a deploy", () =>
    withBackup("a reference", { native }, async (w) => {
      await newImage(w);
      await skipTo(w, NEXT_WEEK);
      expect(await listedProblem(w)).toBeUndefined();
      expect(gaugeOf(w, "backup", "suspended_timestamp_seconds")).toBeUndefined();
      const said = await w.ask("status backup -o short");
      expect(said).toMatch(/^team\/backup: On request\n/);
      expect(said).not.toContain("To resume");
      expect(said.includes("kubectl patch cronjob backup")).toBe(native === SUSPENDED);
    }));

  it("is a problem from a failed run until a successful one", () =>
    withBackup("a reference", { native }, async (w) => {
      w.pods("backup", FAILS);
      await runByHand(w, "first");
      expect(await listedProblem(w)).toBe("Failed");
      expect(gaugeOf(w, "backup", "consecutive_failures")).toBe(1);
      w.pods("backup", {});
      await runByHand(w, "second");
      await skipTo(w, NEXT_WEEK);
      expect(await listedProblem(w)).toBeUndefined();
    }));
});

describe("a CronJob is no template", () => {
  const REMINDED = ["LongSuspension", expect.any(Number)];
  async function nextWeek(w: World) {
    await skipTo(w, NEXT_WEEK);
    return [await listedProblem(w), gaugeOf(w, "backup", "suspended_timestamp_seconds")];
  }

  it.each([
    ["before its first run", async () => {}],
    ["after a run", (w: World) => night(w, 15)],
  ])("if it is suspended %s", (_, before) =>
    withBackup("a reference", {}, async (w) => {
      await before(w);
      await editCronJob(w, SUSPENDED);
      expect(await nextWeek(w)).toEqual(REMINDED);
    }),
  );

  it("if only its reference is suspended", () =>
    withBackup("a reference", { own: SUSPENDED }, async (w) => {
      expect(await nextWeek(w)).toEqual(REMINDED);
    }));

  it("if it has run, and was suspended before its takeover", () =>
    withBackup("a reference", {}, async (w) => {
      w.api.delete("lockedcronjobs", w.keyOf("backup"));
      await w.wait();
      const status = { lastScheduleTime: "2027-01-14T02:00:00Z" };
      w.api.patch("cronjobs", w.keyOf("backup"), { spec: SUSPENDED, status });
      w.create("backup", { cronJobRef: { name: "backup" }, jobTemplate: undefined });
      await w.wait();
      expect(await nextWeek(w)).toEqual(REMINDED);
    }));

  it("if it has been resumed once", () =>
    withBackup("a reference", { native: SUSPENDED }, async (w) => {
      await editCronJob(w, { suspend: false });
      await editCronJob(w, SUSPENDED);
      expect(await nextWeek(w)).toEqual(REMINDED);
    }));

  it("if an edit takes the times from a schedule that has run", () =>
    withBackup("a reference", {}, async (w) => {
      await night(w, 15);
      await editCronJob(w, { schedule: "0 2 31 4 *" });
      expect(await listedProblem(w)).toBe("NeverFires");
    }));
});

it.each([
  ["0 0 31 2 *", undefined, "on request"],
  ["0 2 31 4 *", "NeverFires", "never"],
])("a LockedCronJob with %s has the problem %s", (schedule, problem, next) =>
  withBackup("a LockedCronJob", { own: { schedule } }, async (w) => {
    expect(await listedProblem(w)).toBe(problem);
    expect(await w.ask("list")).toContain(` ${next} `);
  }),
);

it.each([
  ["@manual", { schedule: "@manual" }, false],
  ["30 February", NEVER, false],
  ["a schedule that has ended", { notAfter: "2027-01-01T00:00:00Z" }, true],
  ["a single time that has passed", { schedule: "@at 2027-01-01T00:00:00Z" }, true],
  ["a suspension", SUSPENDED, true],
])("whether a LockedCronJob with %s has scheduled runs", (_, own, has) =>
  withBackup("a LockedCronJob", { own }, async (w) => {
    const { owner, ledger, schedule } = factsOf(w, "backup");
    expect(schedule.ok && hasScheduledRuns({ owner, ledger, schedule: schedule.schedule })).toBe(
      has,
    );
  }),
);

/** What a takeover and the way back must not lose or repeat, with default settings. */
import { describe, expect, it } from "vitest";
import { MOVED_BACK_ANNOTATION } from "../../../src/api/names.ts";
import { conditionOf } from "../../../src/domain/objects/conditions.ts";
import { jobTemplate } from "../requests/world.ts";
import { withSite, type Site } from "./site.ts";

const containers = [{ name: "main", image: "bill", args: ["$(LOCKEDCRON_SCHEDULED_DATE)"] }];
const DATED = { spec: { template: { spec: { restartPolicy: "Never", containers } } } };

/** 12:01 runs, and no replica does from 12:01:30 to 12:02:35. */
async function outage(s: Site): Promise<void> {
  await s.until("12:01:30");
  await s.withoutOperator(() => s.until("12:02:35"));
  await s.until("12:03:30");
}

describe("during an outage", () => {
  const WAITS = ["12:01 operator", "12:02 operator", "12:03 operator"];

  it.each([
    ["names no variable", jobTemplate, jobTemplate, WAITS.with(1, "12:02 cronjob")],
    ["names one", DATED, DATED, WAITS],
    ["was edited to name one", jobTemplate, DATED, WAITS],
  ])("fallback starts a run only without variables: the template %s", (_, first, then, runs) =>
    withSite(async (s) => {
      s.deploy({ jobTemplate: first });
      s.refer();
      await s.wait(20);
      s.editCronJob({ jobTemplate: then });
      await outage(s);
      expect(s.runs).toEqual(runs);
      expect(s.says("CronJobTaken")?.message.includes("LOCKEDCRON_")).toBe(then === DATED);
      expect(conditionOf(s.get("bill"), "FieldsConflict")).toBeUndefined();
    }),
  );

  it.each([
    ["Allow", WAITS],
    ["Forbid", WAITS.with(1, "12:02 cronjob")],
  ])("fallback keeps the Forbid of a reference whose CronJob has %s", (concurrencyPolicy, runs) =>
    withSite(async (s) => {
      s.deploy({ concurrencyPolicy });
      s.refer({ concurrencyPolicy: "Forbid" });
      await outage(s);
      expect(s.runs).toEqual(runs);
    }),
  );
});

it("after migrate, a run that is due in an outage waits for the operator", () =>
  withSite(async (s) => {
    s.deploy({});
    await s.ask("migrate bill --by reference");
    await outage(s);
    expect(s.runs).toEqual(["12:01 operator", "12:02 operator", "12:03 operator"]);
  }));

describe("Forbid in a reference", () => {
  const FORBID = { concurrencyPolicy: "Forbid" };
  const STORED = { ...FORBID, successfulJobsHistoryLimit: 3, failedJobsHistoryLimit: 1 };
  const applied = (spec: object): object => ({
    "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify({ spec }),
  });

  it.each([
    ["holds against Allow", "Allow", FORBID, {}, "Forbid"],
    ["holds against Replace", "Replace", FORBID, {}, "Forbid"],
    ["is no default", "Allow", {}, {}, "Allow"],
    ["does not hold as a default of 0.4.0", "Allow", STORED, applied({}), "Allow"],
    ["holds beside such defaults if it was applied", "Allow", STORED, applied(FORBID), "Forbid"],
  ])("%s", (_, concurrencyPolicy, spec, annotations, policy) =>
    withSite(async (s) => {
      s.pods("bill", { seconds: 90 });
      s.deploy({ concurrencyPolicy });
      s.refer(spec);
      await s.wait(20);
      s.annotate("bill", annotations);
      await s.until("12:02:20");
      expect(s.runs).toHaveLength(policy === "Forbid" ? 1 : 2);
      expect(await s.ask("status bill")).toMatch(new RegExp(`Policy: +${policy}`));
      await s.until("12:02:50");
      expect(s.runs).toEqual(["12:01 operator", "12:02 operator"]);
      expect(await s.outcomes("bill")).toContain("Succeeded");
    }),
  );
});

describe("a CronJob without timeZone", () => {
  // On a control plane in Berlin, it has run an hour before 12:02 UTC.
  const SCHEDULE = { schedule: "2 12 * * *" };
  const ranAt = (clock: string): object => ({ lastScheduleTime: `2027-01-14T${clock}Z` });

  it.each(["reference", "copy"])("is not moved by %s after a time of another zone", (way) =>
    withSite(async (s) => {
      s.deploy(SCHEDULE, ranAt("11:02:00"));
      const { code, error } = await s.run(`migrate bill --by ${way}`);
      expect([code, error]).toEqual([1, expect.stringContaining("Set spec.timeZone")]);
      expect(s.api.find("lockedcronjobs", s.keyOf("bill"))).toBeUndefined();
    }),
  );

  it("stays with its controller beside a written reference, until it has its zone", () =>
    withSite(async (s) => {
      // The simulated controller knows only UTC, so it must not start 12:02.
      s.deploy({ ...SCHEDULE, suspend: true }, ranAt("11:02:00"));
      s.refer({ concurrencyPolicy: "Queue" });
      await s.until("12:03:00");
      expect(s.says("Degraded")).toMatchObject({ reason: "UnknownTimeZone" });
      expect((await s.run("migrate bill --by reference")).error).toContain("Set spec.timeZone");
      expect([s.takeover(), s.cronJob().metadata.annotations]).toEqual([undefined, undefined]);
      s.editCronJob({ timeZone: "Europe/Berlin", suspend: false });
      await s.wait(60);
      expect(s.says("Degraded")).toBeUndefined();
      expect(s.get("bill").status).toMatchObject({ nextScheduleTime: "2027-01-15T11:02:00Z" });
      expect(s.get("bill").status?.openTimes?.count ?? 0).toBe(0);
      expect(s.runs).toEqual([]);
    }));

  it("is taken over after its next run, if only its schedule was edited", () =>
    withSite(async (s) => {
      s.deploy({ schedule: "2,3 12 * * *" }, ranAt("11:02:00"));
      s.refer();
      await s.until("12:03:30");
      expect(s.runs).toEqual(["12:02 cronjob", "12:03 operator"]);
    }));

  it.each([
    ["a time of its schedule", { schedule: "2 11,12 * * *" }, "11:02:00"],
    ["its zone", { ...SCHEDULE, timeZone: "Etc/UTC" }, "11:02:00"],
    ["an interval", { schedule: "@every 1h" }, "11:02:00"],
    ["a time that the way back has written", SCHEDULE, "11:02:17"],
  ])("is taken over with %s", (_, spec, last) =>
    withSite(async (s) => {
      s.deploy(spec, ranAt(last));
      await s.ask("migrate bill --by reference");
      expect(s.says("CronJobTaken")).toMatchObject({ status: "True" });
    }),
  );

  it.each(["takeovers", "lockedcronjobs"])(
    "stays taken over after an edit and a loss of %s",
    (lost) =>
      withSite(async (s) => {
        s.deploy({ schedule: "1 12 * * *" });
        s.refer();
        await s.until("12:01:30");
        s.editCronJob({ schedule: "4 12 * * *" });
        await s.wait(5);
        s.api.delete(lost, s.keyOf("bill"));
        await s.wait(20);
        if (lost === "lockedcronjobs") await s.withoutOperator(() => s.refer());
        await s.until("12:03:30");
        expect(s.says("CronJobTaken")).toMatchObject({ status: "True" });
      }),
  );
});

describe("a copy that was moved back", () => {
  /** The copy has run 12:01, and the CronJob runs from 12:02 on. */
  const withMovedBack = (play: (site: Site) => Promise<unknown>): Promise<void> =>
    withSite(async (s) => {
      s.create("bill", { schedule: "* * * * *" });
      await s.until("12:01:30");
      s.edit("bill", { suspend: true });
      s.deploy({ successfulJobsHistoryLimit: 0 }, { lastScheduleTime: "2027-01-14T12:01:00Z" });
      await s.ask("migrate bill --back");
      expect(s.get("bill").metadata.annotations).toHaveProperty([MOVED_BACK_ANNOTATION]);
      await s.until("12:03:30");
      await play(s);
    });
  const SO_FAR = ["12:01 operator", "12:02 cronjob", "12:03 cronjob"];

  it.each([
    ["while a replica runs", false],
    ["during an outage", true],
  ])("starts nothing after a deploy %s, and says why", (_, isUnseen) =>
    withMovedBack(async (s) => {
      const deploy = (): unknown => s.edit("bill", { suspend: false });
      await (isUnseen ? s.withoutOperator(deploy) : deploy());
      await s.until("12:05:45");
      expect(s.runs).toEqual([...SO_FAR, "12:04 cronjob", "12:05 cronjob"]);
      expect(s.says("Degraded")).toMatchObject({ reason: "CronJobGivenBack" });
      expect(await s.ask("status bill -o short")).toContain("was moved back");
      expect(await s.ask("resume bill")).toContain("the CronJob of its name is active");
      expect(await s.ask("list")).toMatch(/suspended +CronJobGivenBack/);
    }),
  );

  it.each<[string, (s: Site) => unknown]>([
    ["suspended", (s) => s.editCronJob({ suspend: true })],
    ["deleted", (s) => s.api.delete("cronjobs", s.keyOf("bill"))],
  ])("continues after the last time of a CronJob that is %s", (_, stop) =>
    withMovedBack(async (s) => {
      stop(s);
      await s.wait(5);
      s.edit("bill", { suspend: false });
      await s.until("12:04:30");
      expect(s.runs).toEqual([...SO_FAR, "12:04 operator"]);
      expect(s.periods("bill").at(-1)).toBe("12:03 12:04");
    }),
  );

  it("waits for the last Job of a suspended CronJob", () =>
    withMovedBack(async (s) => {
      s.edit("bill", { suspend: false });
      s.pods("bill", { seconds: 80 });
      await s.until("12:04:10");
      s.editCronJob({ suspend: true });
      await s.until("12:05:15");
      expect(s.runs.at(-1)).toBe("12:04 cronjob");
      await s.until("12:05:40");
      expect(s.runs.at(-1)).toBe("12:05 operator");
    }));

  it("is moved again, also after a deploy has resumed it", () =>
    withMovedBack(async (s) => {
      s.edit("bill", { suspend: false });
      await s.ask("migrate bill");
      await s.until("12:04:30");
      expect(s.runs).toEqual([...SO_FAR, "12:04 operator"]);
      expect(s.get("bill").metadata.annotations).not.toHaveProperty([MOVED_BACK_ANNOTATION]);
    }));
});

describe("the way back of a reference", () => {
  const exists = (s: Site): boolean => s.api.find("lockedcronjobs", s.keyOf("bill")) !== undefined;

  it("gives the CronJob the time limit", () =>
    withSite(async (s) => {
      s.deploy({});
      s.refer({ lock: { atMostSeconds: 600 } });
      await s.wait();
      await s.ask("migrate bill --back");
      expect(s.cronJob().spec.jobTemplate).toEqual({
        spec: { ...jobTemplate.spec, activeDeadlineSeconds: 600 },
      });
    }));

  it.each([
    ["LOCKEDCRON_SCHEDULED_DATE", DATED, {}],
    ["1 run is open", jobTemplate, { fails: true }],
  ])("needs --yes: %s", (words, template, pods) =>
    withSite(async (s) => {
      s.pods("bill", pods);
      s.deploy({ schedule: "1 12 * * *", jobTemplate: template });
      s.refer({ concurrencyPolicy: "Queue" });
      await s.until("12:01:30");
      const { code, error } = await s.run("migrate bill --back");
      expect([code, error]).toEqual([1, expect.stringContaining(words)]);
      expect(s.get("bill").spec.suspend).toBeUndefined();
      expect(await s.ask("migrate bill --back --yes")).toContain(words);
      expect(exists(s)).toBe(false);
    }),
  );

  it("needs --yes while the second run of a date is to be skipped", () =>
    withSite(async (s) => {
      s.deploy({ schedule: "1 12 * * *" });
      s.refer({ concurrencyPolicy: "Queue" });
      await s.until("12:01:30");
      s.editCronJob({ schedule: "9 12 * * *" });
      await s.wait();
      const { code, error } = await s.run("migrate bill --back");
      expect([code, error]).toEqual([
        1,
        expect.stringContaining("skipped run of 2027-01-14T12:09"),
      ]);
    }));

  it("needs --yes for such a skip in a copy, too", () =>
    withSite(async (s) => {
      s.create("bill", { schedule: "1 12 * * *" });
      await s.until("12:01:30");
      s.edit("bill", { schedule: "9 12 * * *" });
      await s.wait();
      const { code, error } = await s.run("migrate bill --back");
      expect([code, error]).toEqual([
        1,
        expect.stringContaining("skipped run of 2027-01-14T12:09"),
      ]);
    }));

  it("keeps the reference if its last run fails meanwhile", () =>
    withSite(async (s) => {
      s.pods("bill", { fails: true, seconds: 30 });
      s.deploy({ schedule: "1 12 * * *" });
      s.refer({ concurrencyPolicy: "Queue" });
      await s.until("12:01:10");
      expect((await s.run("migrate bill --back")).error).toContain("was not deleted");
      expect([exists(s), s.takeover()]).toEqual([true, undefined]);
      await s.ask("migrate bill --back --yes");
      expect(exists(s)).toBe(false);
    }));
});

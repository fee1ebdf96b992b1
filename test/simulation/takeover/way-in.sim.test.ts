/** No way from a CronJob to a LockedCronJob doubles a run, or stops the job. */
import { describe, expect, it } from "vitest";
import { LAST_APPLIED } from "../../../src/domain/requests/managers.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { watch } from "../alerts/watch.ts";
import { jobTemplate } from "../requests/world.ts";
import { jobOf } from "./cron-controller.ts";
import { withSite, type Site } from "./site.ts";

const LONG = { stepMs: 5000, mostTimers: 1e9 };
const MINUTELY = { schedule: "* * * * *" };
/** Its Jobs are gone at once, so their names keep no time from a second start. */
const FLEETING = { spec: { ...jobTemplate.spec, ttlSecondsAfterFinished: 0 } };
const templateWith = (image: string) => ({
  spec: { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image }] } } },
});

const WAYS_ON: [string, (s: Site) => unknown][] = [
  ["suspended", (s) => s.editCronJob({ suspend: true })],
  ["deleted", (s) => s.api.delete("cronjobs", s.keyOf("bill"))],
  ["moved", (s) => s.ask("migrate bill")],
];

describe("a converted manifest beside its CronJob", () => {
  it.each(WAYS_ON)("leaves each run to the CronJob until that is %s", (_, goOn) =>
    withSite(async (s) => {
      s.deploy({ jobTemplate: FLEETING });
      await s.until("12:00:59");
      s.create("bill", { ...MINUTELY, jobTemplate: FLEETING });
      await s.until("12:02:20");
      await goOn(s);
      await s.until("12:04:20");
      expect(s.runs).toEqual([
        "12:01 cronjob",
        "12:02 cronjob",
        "12:03 operator",
        "12:04 operator",
      ]);
      expect(s.periods("bill")).toEqual(["12:02 12:03", "12:03 12:04"]);
      expect(await watch(s).listed()).toBeUndefined();
    }),
  );

  it.each(WAYS_ON)("is guarded against a deploy of the old manifest after that was %s", (_, goOn) =>
    withSite(async (s) => {
      s.deploy({ jobTemplate: FLEETING });
      s.create("bill", { ...MINUTELY, jobTemplate: FLEETING });
      await s.until("12:01:20");
      await goOn(s);
      await s.until("12:02:20");
      if (s.cronJob() === undefined) s.deploy({ jobTemplate: FLEETING });
      else s.editCronJob({ suspend: false });
      await s.until("12:04:20");
      expect(s.takeover()?.spec.holder).toBe("bill");
      expect(s.runs).toEqual([
        "12:01 cronjob",
        "12:02 operator",
        "12:03 operator",
        "12:04 operator",
      ]);
    }),
  );

  it("also leaves them to a CronJob that is deployed after it", () =>
    withSite(async (s) => {
      s.create("bill", MINUTELY);
      await s.until("12:00:55");
      s.deploy({ jobTemplate: FLEETING });
      await s.until("12:02:20");
      expect(s.runs).toEqual(["12:01 cronjob", "12:02 cronjob"]);
    }));

  it("raises one alert, and says how to go on", () =>
    withSite(async (site) => {
      const s = watch(site);
      s.deploy({ schedule: "0 2 * * *" });
      s.create("bill", { schedule: "0 2 * * *" });
      await s.until("12:20:00");
      expect(await s.listed()).toBe("CronJobActive");
      const [, advice] = /without the CronJob:\s+lockedcron (.*)/.exec(await s.ask("status bill"))!;
      await s.ask(advice!);
      await s.until("12:40:00");
      expect(s.alerts()).toEqual(["not_ready 12:15..12:20"]);
    }, LONG));

  it("keeps its own template at the move, and is then guarded as a copy", () =>
    withSite(async (s) => {
      s.deploy({ jobTemplate: templateWith("bill:1") });
      s.create("bill", { ...MINUTELY, jobTemplate: templateWith("bill:2") });
      await s.wait(5);
      await s.ask("migrate bill");
      await s.wait(5);
      s.editCronJob({ suspend: false });
      await s.until("12:02:20");
      expect(s.get("bill").spec.jobTemplate).toEqual(templateWith("bill:2"));
      expect(s.runs).toEqual(["12:01 operator", "12:02 operator"]);
    }));

  it("leaves the CronJob as it is on the way back", () =>
    withSite(async (s) => {
      s.deploy({ jobTemplate: templateWith("bill:1") });
      s.create("bill", { ...MINUTELY, jobTemplate: templateWith("bill:2") });
      await s.wait(5);
      await s.ask("migrate bill --back");
      await s.until("12:01:20");
      expect(s.cronJob().spec.jobTemplate).toEqual(templateWith("bill:1"));
      expect(s.runs).toEqual(["12:01 cronjob"]);
    }));

  it.each(WAYS_ON)("does not catch up its own hour when the CronJob is %s", (_, goOn) =>
    withSite(async (s) => {
      s.deploy({ schedule: "2 * * * *" });
      s.create("bill", { schedule: "4 * * * *" });
      await s.until("12:06:00");
      await goOn(s);
      await s.until("13:05:00");
      expect(s.runs).toEqual(["12:02 cronjob", "13:04 operator"]);
    }, LONG),
  );

  it("starts the run that a suspended CronJob has left, after that CronJob's last Job", () =>
    withSite(async (s) => {
      s.pods("bill", { seconds: 100 });
      s.deploy({ concurrencyPolicy: "Forbid" });
      s.create("bill", MINUTELY);
      await s.until("12:02:20");
      s.editCronJob({ suspend: true });
      await s.until("12:02:35");
      expect(s.runs).toEqual(["12:01 cronjob"]);
      expect(s.says("Degraded")?.message).toContain("waits for the last Job");
      await s.until("12:02:55");
      expect(s.runs).toEqual(["12:01 cronjob", "12:02 operator"]);
    }));

  it("is not set free by a trigger", () =>
    withSite(async (s) => {
      s.deploy({ jobTemplate: FLEETING });
      s.create("bill", { ...MINUTELY, concurrencyPolicy: "Allow" });
      await s.wait(5);
      await s.ask("trigger bill --yes");
      await s.until("12:02:20");
      expect(s.times("bill")).toHaveLength(1);
      expect(s.runs).toEqual(["12:01 cronjob", "12:02 cronjob"]);
    }));

  it("is not set free by the runs of a takeover that was given back", () =>
    withSite(async (s) => {
      s.deploy({ jobTemplate: FLEETING });
      await s.ask("migrate bill --by reference");
      await s.until("12:01:20");
      await s.ask("migrate bill --back");
      s.create("bill", { ...MINUTELY, jobTemplate: FLEETING });
      await s.until("12:03:20");
      expect(s.runs).toEqual(["12:01 operator", "12:02 cronjob", "12:03 cronjob"]);
    }));
});

it("a job that has run goes on beside a CronJob of its name", () =>
  withSite(async (s) => {
    s.create("bill", MINUTELY);
    await s.until("12:01:20");
    s.deploy({ schedule: "0 2 * * *" });
    await s.withoutOperator(() => undefined);
    await s.until("12:02:20");
    expect(s.runs).toEqual(["12:01 operator", "12:02 operator"]);
    expect(s.says("Degraded")?.reason).toBe("CronJobActive");
  }));

it.each([
  ["a tool", { [LAST_APPLIED]: "{}" }, { name: "bill" }],
  ["a person", {}, undefined],
])("migrate NAME goes by the owner of a CronJob of %s", (_, annotations, cronJobRef) =>
  withSite(async (s) => {
    s.deploy({});
    s.api.patch("cronjobs", s.keyOf("bill"), { metadata: { annotations } });
    await s.ask("migrate bill");
    expect(s.get("bill").spec.cronJobRef).toEqual(cronJobRef);
  }),
);

describe("a copy that is cut short", () => {
  /** @returns whether the command came to its end with so many writes */
  async function cutAfter(s: Site, writes: number, ...flags: string[]): Promise<boolean> {
    let left = writes;
    function write(verb: "create" | "patch" | "update", args: unknown[]): unknown {
      const text = JSON.stringify(args);
      if (!text.includes('"dryRun":true') && --left < 0) throw new Error("the laptop is closed");
      // The simulated API server has no field managers, by which this write resumes a CronJob.
      if (text.includes('"type":"apply"')) return (s.editCronJob({ suspend: false }), s.cronJob());
      return Reflect.apply(s.client[verb], s.client, args);
    }
    const counted = (["create", "patch", "update"] as const).map((verb) => [
      verb,
      async (...args: unknown[]) => write(verb, args),
    ]);
    const client = { ...s.client, ...Object.fromEntries(counted) };
    const { code, error } = await s.commandThrough(client, ["migrate", "bill", ...flags]);
    expect(left < 0 ? "" : error).toBe("");
    return code === 0;
  }

  const FIVE = { schedule: "*/5 * * * *", concurrencyPolicy: "Forbid", jobTemplate: FLEETING };

  it.each<[string, string[], (s: Site) => unknown]>([
    ["to a new copy", [], (s) => s.deploy(FIVE)],
    [
      "to a copy that exists",
      [],
      (s) => [s.deploy(FIVE), s.create("bill", { schedule: "0 3 * * *", suspend: true })],
    ],
    ["back to a new CronJob", ["--back"], (s) => s.create("bill", FIVE)],
    ["back to its CronJob", ["--back"], (s) => (s.deploy(FIVE), s.ask("migrate bill"))],
  ])("%s runs each time once, after whichever write", async (_, flags, begin) => {
    const endings: boolean[] = [];
    for (let writes = 0; !endings.includes(true); writes++) {
      await withSite(async (s) => {
        s.pods("bill", { seconds: 200 });
        await begin(s);
        await s.until("12:05:20");
        endings.push(await cutAfter(s, writes, ...flags));
        await s.until("12:15:20");
        const times = () => s.runs.map((run) => run.slice(0, 5));
        expect(times(), `after ${writes} writes`).toEqual(["12:05", "12:10", "12:15"]);
        expect(await cutAfter(s, Infinity, ...flags)).toBe(true);
        await s.until("12:20:20");
        expect(times(), `repeated after ${writes}`).toEqual(["12:05", "12:10", "12:15", "12:20"]);
        expect(s.runs.at(-1)).toContain(flags.length === 0 ? "operator" : "cronjob");
      }, LONG);
    }
    expect(endings.length).toBeGreaterThan(5);
  });

  it("is not ended while the command waits for a Job that a person has created", () =>
    withSite(async (s) => {
      s.pods("bill", { seconds: 200 });
      s.deploy({ concurrencyPolicy: "Forbid" });
      s.api.create(resources.jobs, jobOf(s.cronJob(), "by-hand", {}));
      await s.ask("migrate bill");
      expect(s.runs).toEqual([]);
      await s.wait(5);
      expect(s.runs).toEqual(["12:03 operator"]);
    }));

  it("does not start when a person later suspends the CronJob that went on", () =>
    withSite(async (s) => {
      s.deploy({});
      s.create("bill", { ...MINUTELY, suspend: true }, { "lockedcron.io/done-until": "over" });
      await s.until("12:01:20");
      s.editCronJob({ suspend: true });
      await s.until("12:04:20");
      expect(s.runs).toEqual(["12:01 cronjob"]);
    }));
});

it("a CronJob goes on if the copy that is to replace it has no valid schedule", () =>
  withSite(async (s) => {
    s.deploy({});
    s.create("bill", { ...MINUTELY, excludes: [{ calendar: "gone" }], suspend: true });
    const { code, error } = await s.run("migrate bill --by copy");
    expect([code, error]).toEqual([1, expect.stringContaining("gone")]);
    expect(s.cronJob().spec.suspend).toBeUndefined();
  }));

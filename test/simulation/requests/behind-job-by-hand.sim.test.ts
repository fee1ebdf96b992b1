/** Which Jobs count as a person's, and what the runs of a taken-over CronJob do while one is active. */
import { describe, expect, it } from "vitest";
import type { CronJob } from "../../../src/api/cron-job.ts";
import type { Job } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { SCHEDULED } from "../takeover/cron-controller.ts";
import { listedProblem } from "./everyday.ts";
import { gaugeOf } from "./gauges.ts";
import { jobTemplate, withJobs, type World } from "./world.ts";

const CONTROLLED = { apiVersion: "batch/v1", kind: "CronJob", controller: true };
const DASHBOARD = { apiVersion: "v1", kind: "cronjob" };

/** `backup` is due at 12:02, and each of its Jobs takes five minutes. */
const withBackup = (native: object, own: object, play: (w: World) => Promise<unknown>) =>
  withJobs(
    {},
    async (w) => {
      const spec = { schedule: "2 12 * * *", concurrencyPolicy: "Forbid", jobTemplate, ...native };
      w.api.create(resources.cronJobs, { metadata: w.keyOf("backup"), spec } as never);
      w.create("backup", {
        cronJobRef: { name: "backup" },
        concurrencyPolicy: undefined,
        jobTemplate: undefined,
        ...own,
      });
      w.pods("backup", { seconds: 300, stopsMs: 60_000 });
      await w.until("12:01:00");
      await play(w);
    },
    { stepMs: 10_000 },
  );

function create(
  w: World,
  owner: object = CONTROLLED,
  metadata: object = {},
  others: object[] = [],
) {
  const { name, uid } = (w.api.find("cronjobs", w.keyOf("backup")) as CronJob).metadata;
  const ownerReferences = [...others, { name, uid, ...owner }];
  w.api.create(resources.jobs, {
    metadata: { ...w.keyOf("mine"), ownerReferences, ...metadata },
    spec: jobTemplate.spec,
  } as never);
}

function isUntouched(w: World, name = "mine"): boolean {
  const job = w.api.find("jobs", w.keyOf(name)) as Job | undefined;
  return job !== undefined && job.metadata.deletionTimestamp === undefined;
}
const activeOf = (w: World) => w.get("backup").status!.active!.map(({ name }) => name);

const REPLACE = { concurrencyPolicy: "Replace" };

describe("a scheduled run behind a Job by hand", () => {
  it.each([
    ["Forbid", {}, {}],
    ["Replace", REPLACE, {}],
    ["Queue", {}, { concurrencyPolicy: "Queue" }],
    ["Skip", {}, { concurrencyPolicy: "Skip" }],
  ])("waits with %s, is not late, and starts afterwards", (_, native, own) =>
    withBackup(native, own, async (w) => {
      create(w);
      await w.until("12:05:00");
      expect([isUntouched(w), w.times("backup")]).toEqual([true, []]);
      expect(w.get("backup").status!.waiting).toMatchObject([{ on: { name: "mine" } }]);
      expect(gaugeOf(w, "backup", "next_run_timestamp_seconds")).toBeUndefined();
      expect(await listedProblem(w)).toBeUndefined();
      await w.until("12:06:30");
      expect([await w.outcomes("backup"), w.times("backup")]).toEqual([["Succeeded"], ["12:02"]]);
    }),
  );

  it("starts beside it with Allow", () =>
    withBackup({ concurrencyPolicy: "Allow" }, {}, async (w) => {
      create(w);
      await w.until("12:02:10");
      expect([isUntouched(w), w.times("backup")]).toEqual([true, ["12:02"]]);
    }));

  it.each([{}, REPLACE])("is not late while the pod of the deleted Job ends, with %j", (native) =>
    withBackup(native, {}, async (w) => {
      create(w);
      await w.until("12:01:55");
      w.api.delete("jobs", w.keyOf("mine"));
      await w.until("12:02:50");
      expect([w.times("backup"), await listedProblem(w)]).toEqual([[], undefined]);
      expect(gaugeOf(w, "backup", "next_run_timestamp_seconds")).toBeUndefined();
      await w.until("12:03:30");
      expect(w.times("backup")).toEqual(["12:02"]);
    }),
  );

  it("names that Job when it misses its deadline", () =>
    withBackup({ startingDeadlineSeconds: 60 }, {}, async (w) => {
      create(w);
      await w.until("12:03:30");
      expect(w.get("backup").status!.decisions!.at(-1)).toMatchObject({
        reason: "TooLate",
        message: expect.stringContaining("Job mine"),
      });
    }));
});

describe("Replace", () => {
  it("lets a trigger wait for a Job by hand", () =>
    withBackup({ ...REPLACE, schedule: "0 3 * * *" }, {}, async (w) => {
      create(w);
      await w.wait(10);
      await w.ask("trigger backup");
      await w.until("12:05:00");
      expect([isUntouched(w), activeOf(w)]).toEqual([true, ["mine"]]);
      expect(await listedProblem(w)).toBeUndefined();
      await w.until("12:06:30");
      expect(w.times("backup")).toHaveLength(1);
    }));

  it("tells of a forgotten Job by hand, and goes on after the advised stop", () =>
    withBackup(REPLACE, {}, async (w) => {
      w.pods("backup", { seconds: 1e7 });
      create(w);
      await w.until("13:10:00");
      expect(await listedProblem(w)).toBe("Slow");
      expect(gaugeOf(w, "backup", "active_timestamp_seconds")).toBe(
        Date.parse("2027-01-14T12:01:00Z") / 1000,
      );
      expect(await w.ask("status backup")).toContain("lockedcron stop backup -n team --run mine");
      await w.ask("stop backup --run mine");
      await w.wait();
      expect([isUntouched(w), w.times("backup")]).toEqual([false, ["12:02"]]);
    }));

  it.each([
    ["keeps its own run while that Job alone fills the limit", {}, ["12:02"]],
    ["stops its own run if that makes room", { maxActiveRuns: 2 }, ["12:02", "12:04"]],
  ])("%s", (_, own, times) =>
    withBackup({ ...REPLACE, schedule: "2,4 12 * * *" }, own, async (w) => {
      await w.until("12:03:00");
      create(w);
      await w.until("12:06:00");
      expect([isUntouched(w), w.times("backup")]).toEqual([true, times]);
      expect(isUntouched(w, "backup-29998802")).toBe(times.length === 1);
      expect(await listedProblem(w)).toBeUndefined();
    }),
  );
});

describe("a Job is a person's", () => {
  const configMap = { apiVersion: "v1", kind: "ConfigMap", name: "backup", uid: "other" };
  const copied = { annotations: { [SCHEDULED]: "2027-01-14T12:01:00Z" } };

  it.each([
    ["without a controller", { apiVersion: "batch/v1", kind: "CronJob" }, {}, []],
    ["with another apiVersion and spelling", DASHBOARD, {}, []],
    ["with an old apiVersion", { ...CONTROLLED, apiVersion: "batch/v1beta1" }, {}, []],
    ["beside another owner", DASHBOARD, {}, [{ ...configMap, controller: true }]],
    ["with the annotation of a scheduled Job", CONTROLLED, copied, []],
  ])("%s", (_, owner, metadata, others) =>
    withBackup(REPLACE, {}, async (w) => {
      create(w, owner, metadata, others);
      await w.until("12:03:00");
      expect([isUntouched(w), activeOf(w), w.times("backup")]).toEqual([true, ["mine"], []]);
      await w.until("12:06:30");
      expect(await w.ask("history backup")).toMatch(/Succeeded.*mine|mine.*Succeeded/);
    }),
  );

  it("and takes no time away, if it imitates the CronJob controller with another owner", () =>
    withBackup({}, {}, async (w) => {
      await w.until("12:01:50");
      w.pods("backup", {});
      const annotations = { [SCHEDULED]: "2027-01-14T12:02:00Z" };
      create(w, { ...DASHBOARD, controller: true }, { annotations });
      await w.until("12:02:30");
      expect(w.times("backup")).toEqual(["12:02"]);
    }));
});

describe("a Job is no run", () => {
  /** The simulated garbage collector knows each kind, so the uid of an earlier CronJob has to be one that exists. */
  const otherUid = (w: World) => ({ ...DASHBOARD, uid: w.get("backup").metadata.uid });

  it.each([
    ["if its owner has the name of the CronJob, and another uid", otherUid, {}],
    ["if it is in another namespace", () => CONTROLLED, { namespace: "other" }],
  ])("%s", (_, ownerIn, metadata) =>
    withBackup(REPLACE, {}, async (w) => {
      w.pods("backup", { seconds: 90, fails: true });
      create(w, ownerIn(w), metadata);
      await w.wait(10);
      w.pods("backup", { seconds: 300 });
      await w.until("12:02:10");
      expect(w.api.find("jobs", { ...w.keyOf("mine"), ...metadata })).toBeDefined();
      expect(activeOf(w)).toEqual(["backup-29998802"]);
      await w.until("12:03:00");
      expect([await w.outcomes("backup"), await listedProblem(w)]).toEqual([[], undefined]);
    }),
  );

  it.each([
    ["but with the right uid it is", () => DASHBOARD, true],
    ["if it has another uid", otherUid, false],
  ])("for a command that sees it before any replica, %s", (_, ownerIn, isNamed) =>
    withBackup({}, {}, async (w) => {
      w.pods("backup", { fails: true });
      await w.until("12:02:30");
      await w.withoutOperator(async () => {
        w.pods("backup", { seconds: 300 });
        create(w, ownerIn(w));
        const { out, error } = await w.run("retry backup --run 12:02");
        expect((out + error).includes("Job mine")).toBe(isNamed);
      });
    }),
  );
});

/** Times that get no Job from the operator, and what the CronJob controller does with them while the reference is deleted. */
import { describe, expect, it } from "vitest";
import { CRON_JOB_CONTROLLER } from "../../../src/api/cron-job.ts";
import { withSite, type Site } from "./site.ts";

const SCHEDULE = { schedule: "1,11,21 * * * *" };
const lastTimeOf = (s: Site): string | undefined =>
  s.cronJob().status?.lastScheduleTime?.slice(11, 16);

/** As a deploy does it. The CronJob controller is free in between. */
async function recreate(s: Site, seconds = 30): Promise<void> {
  const { spec } = s.get("bill");
  s.api.delete("lockedcronjobs", s.keyOf("bill"));
  await s.wait(seconds);
  s.refer(spec, spec.cronJobRef?.fallback);
}

const check = async (s: Site): Promise<number> =>
  (await s.run("history bill --periods --check")).code;

async function linesOfController(s: Site): Promise<string[]> {
  const lines: Record<string, string>[] = JSON.parse(await s.ask("history bill -o json"));
  return lines
    .filter(({ replica }) => replica === CRON_JOB_CONTROLLER)
    .map(({ scheduled = "", outcome }) => `${scheduled.slice(11, 16)} ${outcome}`);
}

describe("the status of the CronJob", () => {
  it.each([true, false])("passes a skipped time, with fallback: %s", (fallback) =>
    withSite(async (s) => {
      s.deploy(SCHEDULE);
      s.refer({}, fallback);
      await s.until("12:02:00");
      await s.ask("skip bill --next");
      await s.until("12:10:59");
      expect(lastTimeOf(s)).toBe("12:01");
      await s.until("12:11:10");
      expect(lastTimeOf(s)).toBe("12:11");
      await recreate(s);
      await s.until("12:21:30");
      expect(s.runs).toEqual(["12:01 operator", "12:21 operator"]);
      expect(s.periods("bill").at(-1)).toBe("12:01 12:21");
      expect(await check(s)).toBe(0);
    }),
  );

  it("passes a time that catchUp drops", () =>
    withSite(async (s) => {
      s.deploy(SCHEDULE);
      s.refer({ catchUp: { policy: "None" } }, false);
      await s.until("12:10:00");
      await s.withoutOperator(() => s.until("12:14:00"));
      await s.wait(60);
      expect(lastTimeOf(s)).toBe("12:11");
      await recreate(s);
      expect(s.runs).toEqual(["12:01 operator"]);
    }));

  it("passes a time that onResume drops, and not while that waits", () =>
    withSite(async (s) => {
      s.deploy(SCHEDULE);
      s.refer({ onResume: "FromNow" });
      await s.until("12:02:00");
      s.editCronJob({ suspend: true });
      await s.until("12:12:00");
      expect(lastTimeOf(s)).toBe("12:01");
      s.editCronJob({ suspend: false });
      await s.wait();
      await recreate(s);
      expect(s.runs).toEqual(["12:01 operator"]);
    }));

  it("passes a time that an edit has put into the past", () =>
    withSite(async (s) => {
      s.deploy(SCHEDULE);
      s.refer();
      await s.until("12:06:00");
      s.editCronJob({ schedule: "5 * * * *" });
      await s.wait();
      await recreate(s);
      expect(s.runs).toEqual(["12:01 operator"]);
    }));

  it("keeps a time that waits for an active run, so that a deletion does not lose it", () =>
    withSite(async (s) => {
      s.pods("bill", { seconds: 700 });
      s.deploy({ ...SCHEDULE, concurrencyPolicy: "Forbid" });
      s.refer();
      await s.until("12:11:30");
      s.api.delete("lockedcronjobs", s.keyOf("bill"));
      await s.until("12:14:00");
      expect(s.runs).toEqual(["12:01 operator", "12:11 cronjob"]);
    }));

  it("stays behind a time whose deadline has passed, for the alerts on late CronJobs", () =>
    withSite(async (s) => {
      s.deploy({ ...SCHEDULE, startingDeadlineSeconds: 60 });
      s.refer({}, false);
      await s.until("12:10:00");
      await s.withoutOperator(() => s.until("12:14:00"));
      await s.wait(60);
      expect([await s.outcomes("bill"), lastTimeOf(s)]).toEqual([
        expect.arrayContaining(["Missed"]),
        "12:01",
      ]);
    }));
});

describe("a Job that the CronJob controller starts for a skipped time", () => {
  /** Leaves the status of the CronJob before 12:11, as release 0.4.0 does, or a deletion right after the skip. */
  async function deployAfterSkip(s: Site, isSeen: boolean): Promise<void> {
    const { metadata, status } = s.cronJob();
    await s.until("12:11:30");
    function deploy(): Promise<void> {
      const deploying = recreate(s);
      const before = { metadata: { annotations: metadata.annotations }, status };
      s.api.patch("cronjobs", s.keyOf("bill"), before);
      return deploying;
    }
    await (isSeen ? deploy() : s.withoutOperator(deploy));
  }

  describe.each([
    ["that a replica sees", true],
    ["that no replica sees", false],
  ])("in a deploy %s", (_, isSeen) => {
    it.each([
      ["ends before the new reference exists", { seconds: 1 }, "Succeeded"],
      ["fails before that", { seconds: 1, fails: true }, "Failed"],
      ["ends after that", { seconds: 60 }, "Succeeded"],
      ["lasts beyond the next time", { seconds: 700 }, "Succeeded"],
    ])("is recorded once, and the next period begins after it, if it %s", (_, pods, outcome) =>
      withSite(async (s) => {
        s.deploy(SCHEDULE);
        s.refer();
        await s.until("12:02:00");
        await s.ask("skip bill --next");
        s.pods("bill", pods);
        await deployAfterSkip(s, isSeen);
        s.pods("bill", {});
        await s.until("12:25:00");
        expect(s.runs).toEqual(["12:01 operator", "12:11 cronjob", "12:21 operator"]);
        expect(await linesOfController(s)).toEqual([`12:11 ${outcome}`]);
        expect(s.periods("bill").at(-1)).toBe("12:11 12:21");
        expect(await check(s)).toBe(outcome === "Failed" ? 1 : 0);
      }),
    );
  });

  it("is recorded if no run came before it, and the Jobs from before the takeover are not", () =>
    withSite(async (s) => {
      s.deploy(SCHEDULE);
      await s.until("12:02:00");
      s.refer();
      await s.wait();
      await s.ask("skip bill --next");
      await deployAfterSkip(s, true);
      await s.until("12:21:30");
      expect(await linesOfController(s)).toEqual(["12:11 Succeeded"]);
      expect(s.periods("bill")).toEqual(["12:11 12:21"]);
    }));
});

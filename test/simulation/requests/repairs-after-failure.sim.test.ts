/** What is left of a failure after its retry or its confirmation. */
import { describe, expect, it } from "vitest";
import type { Job } from "../../../src/api/types.ts";
import { FAILS, FORMS, listedProblem, night, withBackup } from "./everyday.ts";
import { gaugeOf } from "./gauges.ts";
import { skipTo } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const failedJobs = (w: World): number =>
  ([...w.api.table("jobs").objects.values()] as Job[]).filter(({ status }) =>
    status?.conditions?.some(({ type }) => type === "Failed"),
  ).length;

describe("the failed Jobs of a run", () => {
  const own = { retry: { limit: 5, delaySeconds: 100, maxDelaySeconds: 100 } };

  it.each(FORMS)("of %s stay until its automatic retry succeeds", (form) =>
    withBackup(form, { own }, async (w) => {
      await night(w, 15, FAILS);
      await w.wait(100);
      expect(failedJobs(w)).toBe(2);
      w.pods("backup", {});
      await w.wait(100);
      expect([await w.outcomes("backup"), failedJobs(w)]).toEqual([
        expect.arrayContaining(["Failed", "Succeeded"]),
        0,
      ]);
    }),
  );

  it("of a trigger go in the same way", () =>
    withBackup("a LockedCronJob", { own }, async (w) => {
      w.pods("backup", FAILS);
      await w.ask("trigger backup");
      await w.wait();
      expect(failedJobs(w)).toBe(1);
      w.pods("backup", {});
      await w.wait(100);
      expect(failedJobs(w)).toBe(0);
    }));

  it("that never started go when its restart succeeds", () =>
    withJobs({ backup: { schedule: "1 * * * *" } }, async (w) => {
      w.pods("backup", { isRefused: true });
      await w.until("12:01:06");
      expect(failedJobs(w)).toBe(1);
      w.pods("backup", {});
      await w.wait(60);
      expect([w.times("backup"), failedJobs(w)]).toEqual([["12:01", "12:01"], 0]);
    }));

  it("stay after the success of another run", () =>
    withBackup("a LockedCronJob", {}, async (w) => {
      await night(w, 15, FAILS);
      await night(w, 16);
      await night(w, 17);
      expect(failedJobs(w)).toBe(1);
    }));

  it.each([
    ["an hour", (w: World) => w.wait(600)],
    ["until the next success", (w: World) => w.ask("trigger backup").then(() => w.wait())],
  ])("stay %s after the retry of a person", (_, goOn) =>
    withBackup("a LockedCronJob", {}, async (w) => {
      await night(w, 15, FAILS);
      w.pods("backup", {});
      await w.ask("retry backup");
      await w.wait();
      await skipTo(w, "2027-01-15T02:55Z");
      expect(failedJobs(w)).toBe(1);
      await goOn(w);
      expect(failedJobs(w)).toBe(0);
    }),
  );
});

describe.each(["Forbid", "Queue"])("with %s, a confirmation", (concurrencyPolicy) => {
  const lastSuccess = (w: World) => [
    w.get("backup").status!.lastSuccessfulTime?.slice(0, 16),
    new Date(1000 * gaugeOf(w, "backup", "last_success_timestamp_seconds")!)
      .toISOString()
      .slice(0, 16),
  ];

  it("gives the last success and the last result of the confirmed run", () =>
    withBackup("a LockedCronJob", { native: { concurrencyPolicy } }, async (w) => {
      for (const day of [15, 16, 17, 18]) await night(w, day, FAILS);
      await skipTo(w, "2027-01-18T09:00Z");
      await w.ask("confirm backup --run 2027-01-15T02:00:00Z --yes");
      await w.wait();
      expect(lastSuccess(w)).toEqual(["2027-01-15T02:00", "2027-01-15T02:00"]);
      expect(w.get("backup").status!.lastResult).toBe("Failed");
      expect(gaugeOf(w, "backup", "success_overdue_timestamp_seconds")).toBeDefined();

      await w.ask("confirm backup --run 2027-01-18T02:00:00Z --yes");
      await w.wait();
      expect(lastSuccess(w)).toEqual(["2027-01-18T02:00", "2027-01-18T02:00"]);
      expect(w.get("backup").status!.lastResult).toBe("Succeeded");
      expect(await listedProblem(w)).toBe(concurrencyPolicy === "Queue" ? "OpenTimes" : undefined);

      await night(w, 19, FAILS);
      expect(w.get("backup").status!.lastResult).toBe("Failed");
    }));
});

/** A manual run of unknown work says nothing of the job's health. */
import { describe, expect, it } from "vitest";
import { jobTemplate, withJobs } from "../requests/world.ts";
import { gaugeOf } from "../requests/gauges.ts";
import { at, naming, withBill, type Hands } from "./world.ts";

const WATCHED = { manualRuns: { args: true }, pauseAfterFailures: 1, successDeadlineSeconds: 10 };

function healthOf(w: Hands) {
  const { conditions, lastResult, lastSuccessfulTime, lastFailureTime, ...status } = w.status();
  const { consecutiveFailures, usualRunSeconds, successDeadline } = status;
  return {
    conditions: conditions!.map(({ type, status, reason }) => `${type} ${status} ${reason}`),
    times: { lastSuccessfulTime, lastFailureTime, successDeadline },
    results: { lastResult, consecutiveFailures, usualRunSeconds },
  };
}

describe.each([
  ["another command", {}, (w: Hands): unknown => w.start({ command: ["dump", "--version"] })],
  [
    "a further variable",
    {},
    (w: Hands): unknown => w.start({ env: [{ name: "DRY", value: "1" }] }),
  ],
  ["no date", naming("SCHEDULED_DATE"), (w: Hands): unknown => w.start()],
  ["the arguments of a trigger", {}, (w: Hands): unknown => w.trigger({ args: ["--dry-run"] })],
])("a run with %s", (_, container, start) => {
  it("ends no failure, pause or missed deadline by its success", () =>
    withBill({ container, spec: WATCHED }, async (w) => {
      await w.night(14, true);
      const before = healthOf(w);
      expect(before.conditions).toContain("SuccessOverdue True SuccessDeadlineMissed");
      start(w);
      await w.wait();
      expect(await w.outcomes("bill")).toEqual(["Failed", "Succeeded"]);
      expect(healthOf(w)).toEqual(before);
      expect(await w.states()).toEqual(["14 Failed"]);
    }));

  it.each([
    ["Failed", { fails: true }],
    ["Succeeded", { seconds: 20 }],
    ["Stopped", { seconds: 600 }],
  ])("leaves a healthy job as it is, with the outcome %s", (outcome, pods) =>
    withBill({ container, spec: WATCHED }, async (w) => {
      await w.night(14);
      const titleOf = async () => (await w.ask("status bill -o short")).split("\n")[0];
      const [before, title] = [healthOf(w), await titleOf()];
      w.pods("bill", pods);
      start(w);
      await w.wait();
      if (outcome === "Stopped") await w.ask("stop bill");
      await w.wait();
      expect(await w.outcomes("bill")).toEqual(["Succeeded", outcome]);
      expect(healthOf(w)).toEqual(before);
      expect(await titleOf()).toBe(title);
      expect((await w.run("list --problems")).out).not.toContain("bill");
    }),
  );
});

it("is slow only while a scheduled run waits behind it", () =>
  withBill({}, async (w) => {
    w.pods("bill", { seconds: 1e7 });
    w.start({ command: ["sleep", "infinity"] });
    await w.until("12:00:50");
    expect(gaugeOf(w, "bill", "active_timestamp_seconds")).toBeUndefined();
    await w.until("12:01:20");
    expect(gaugeOf(w, "bill", "active_timestamp_seconds")).toBeLessThan(Date.parse(at(14)) / 1000);
  }));

it("counts in a job without scheduled runs", () =>
  withBill({ schedule: "0 0 30 2 *" }, async (w) => {
    w.pods("bill", { fails: true });
    w.start({ args: ["monday.dump"] });
    await w.wait();
    expect(w.status()).toMatchObject({ lastResult: "Failed", consecutiveFailures: 1 });
    w.pods("bill", {});
    w.start({ args: ["sunday.dump"] });
    await w.wait();
    expect(w.status()).toMatchObject({
      lastResult: "Succeeded",
      usualRunSeconds: expect.any(Number),
    });
  }));

it.each([
  ["that has run while no replica did", {}],
  ["of a template that a replica does not keep", { args: ["x".repeat(20_000)] }],
])("knows a probe %s", (_, container) =>
  withBill({ container }, async (w) => {
    await w.night(14, true);
    await w.withoutOperator(async () => {
      w.start({ command: ["dump", "--version"] });
      await w.wait(120);
    });
    await w.wait();
    expect(await w.outcomes("bill")).toEqual(["Failed", "Succeeded"]);
    expect(w.status().lastResult).toBe("Failed");
  }),
);

it("a probe that fails does not take the place of the failed night", () =>
  withBill({}, async (w) => {
    await w.night(14, true);
    w.pods("bill", { fails: true });
    const probe = w.start({ command: ["dump", "--version"] });
    await w.wait();
    const [top] = (await w.ask("status bill -o short")).split("Last runs:");
    expect(top).toContain("lockedcron retry bill");
    expect(top).not.toContain(probe);
    const wide = await w.ask("status bill -o wide");
    expect(wide).not.toMatch(new RegExp(`To .*--run ${probe}`));
  }));

it("the Job of a dry run is no last success, also if its status alone proves a success", () => {
  const trusted = { spec: { ...jobTemplate.spec, podReplacementPolicy: "Failed" } };
  const spec = { schedule: "0 2 * * *", jobTemplate: trusted, manualRuns: { args: true } };
  return withJobs({ bill: spec }, async (w) => {
    await w.ask("trigger bill --args=--dry-run --wait");
    await w.wait();
    expect(w.get("bill").status!.lastSuccessfulTime).toBeUndefined();
  });
});

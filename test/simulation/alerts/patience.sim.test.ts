/** When a job alerts that does not need every run. */
import { expect, it } from "vitest";
import { SEVERITY_LABEL } from "../../../src/api/names.ts";
import { DRAINED, withAlerts } from "./watch.ts";

const CLEANUP = { schedule: "*/5 * * * *" };

it("failures that a success follows within half an hour are listed, and raise no alert", () =>
  withAlerts({ cleanup: CLEANUP }, async (w) => {
    w.pods("cleanup", { fails: true });
    await w.until("12:21:00");
    expect(await w.listed()).toBe("Failed");
    w.pods("cleanup", {});
    await w.until("12:40:00");
    expect([w.alerts(), await w.listed()]).toEqual([[], undefined]);
  }));

it.each([
  ["*/5 * * * *", ["failed 12:35..13:05", "failing 13:05.."]],
  // The status has lost the first failures by then.
  ["*/2 * * * *", ["failed 12:32..13:02", "failing 13:02.."]],
])(
  "%s, which keeps failing, alerts after half an hour, and is critical after one",
  (schedule, all) =>
    withAlerts({ cleanup: { schedule } }, async (w) => {
      w.pods("cleanup", { fails: true });
      await w.until("13:07:00");
      expect(w.alerts()).toEqual(all);
    }),
);

it("the run that is due when the half hour ends may finish", () =>
  withAlerts({ sync: { schedule: "1,31 * * * *" } }, async (w) => {
    w.pods("sync", { fails: true });
    await w.until("12:02:00");
    w.pods("sync", { seconds: 55 });
    await w.until("12:34:00");
    expect([await w.outcomes("sync"), w.alerts()]).toEqual([["Failed", "Succeeded"], []]);
  }));

it.each([
  ["has no run within half an hour", { schedule: "5 * * * *" }, {}],
  ["has a deadline", { ...CLEANUP, successDeadlineSeconds: 3600 }, {}],
  ["has a written severity", CLEANUP, { [SEVERITY_LABEL]: "warning" }],
  ["needs every run", { ...CLEANUP, concurrencyPolicy: "Queue" }, {}],
])("a job that %s alerts at once, and once", (_, spec, labels) =>
  withAlerts({ report: spec }, async (w) => {
    w.api.patch("lockedcronjobs", w.keyOf("report"), { metadata: { labels } });
    w.pods("report", { fails: true });
    await w.until("12:07:00");
    expect(w.alerts()).toEqual(["failed 12:05.."]);
  }),
);

it("the next success ends a doubt", () =>
  withAlerts({ cleanup: CLEANUP }, async (w) => {
    w.pods("cleanup", DRAINED);
    await w.until("12:07:00");
    expect(await w.listed()).toBe("MayHaveFinished");
    w.pods("cleanup", {});
    await w.until("12:11:00");
    expect([w.alerts(), await w.listed()]).toEqual([[], undefined]);
  }));

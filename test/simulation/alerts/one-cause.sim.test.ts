/** One cause raises one alert, and none goes untold. */
import { expect, it } from "vitest";
import { DONE_UNTIL_ANNOTATION, FORMERLY_ANNOTATION } from "../../../src/api/names.ts";
import type { Job } from "../../../src/api/types.ts";
import { findProblems } from "../../../src/domain/status/problems/find.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { factsOf } from "../requests/gauges.ts";
import { DRAINED, withAlerts, type Watched } from "./watch.ts";

const BILLING = { schedule: "*/10 * * * *", concurrencyPolicy: "Queue" };
const NIGHTLY = { schedule: "1 12 * * *" };
const jobsOf = (w: Watched) => [...w.api.table("jobs").objects.values()] as Job[];

it("a run in doubt has one alert under one name, until a person decides", () =>
  withAlerts({ billing: BILLING }, async (w) => {
    w.pods("billing", DRAINED);
    await w.until("12:12:00");
    w.pods("billing", {});
    await w.until("13:25:00");
    await w.ask("confirm billing --run 2027-01-14T12:10:00Z --yes");
    await w.until("13:27:00");
    expect(w.alerts()).toEqual(["may_have_finished 12:10..13:25"]);
  }));

it("a new failure has its alert beside that of an older open run", () =>
  withAlerts({ billing: BILLING }, async (w) => {
    for (const [fails, until] of [
      [true, "12:12:00"],
      [false, "12:22:00"],
      [true, "12:32:00"],
    ] as const) {
      w.pods("billing", { fails });
      await w.until(until);
    }
    expect(w.alerts()).toEqual(["failed 12:10..12:20", "open_times 12:20..", "failed 12:30.."]);
  }));

it("a dependent job alerts for a failed upstream run only once the upstream job does not", () =>
  withAlerts(
    {
      load: { schedule: "1,41 12 * * *" },
      sum: { after: [{ name: "load" }], concurrencyPolicy: "Queue" },
    },
    async (w) => {
      w.pods("load", { fails: true });
      await w.until("12:05:00");
      w.pods("load", {});
      await w.until("12:43:00");
      expect(w.alerts()).toEqual(["failed 12:01..12:41", "not_ready 12:41.."]);
    },
  ));

it("a missed deadline is told beside the failure", () =>
  withAlerts({ billing: { ...NIGHTLY, successDeadlineSeconds: 300 } }, async (w) => {
    w.pods("billing", { fails: true });
    await w.until("12:15:00");
    expect(w.alerts()).toEqual(["failed 12:01..", "deadline_missed 12:06.."]);
  }));

it.each([
  ["nothing", {}, ["slow 13:06.."]],
  ["a time limit", { lock: { atMostSeconds: 7200 } }, []],
  ["a deadline", { successDeadlineSeconds: 4200 }, ["deadline_missed 13:11.."]],
])("a first run that takes long, in a job with %s", (_, spec, alerts) =>
  withAlerts({ backup: { ...NIGHTLY, ...spec } }, async (w) => {
    w.pods("backup", { seconds: 7000 });
    await w.until("13:13:00");
    expect(w.alerts()).toEqual(alerts);
  }),
);

it("a run that hangs raises no further alert for the runs behind it, and keeps its alert after a stop", () =>
  withAlerts({ billing: { ...BILLING, concurrencyPolicy: "Skip" } }, async (w) => {
    await w.until("12:12:00");
    w.pods("billing", { seconds: 9999 });
    await w.until("13:02:00");
    await w.ask("stop billing");
    w.pods("billing", {});
    await w.until("13:12:00");
    expect(w.alerts()).toEqual(["slow 12:50..13:10"]);
  }));

it("a Job that vanishes is a lost run until it is retried", () =>
  withAlerts({ backup: NIGHTLY }, async (w) => {
    w.pods("backup", { seconds: 600 });
    await w.until("12:03:00");
    w.api.delete("jobs", jobsOf(w)[0]!.metadata, { propagationPolicy: "Background" });
    await w.until("12:06:00");
    expect(await w.listed()).toBe("Lost");
    await w.ask("retry backup --run 2027-01-14T12:01:00Z --unfinished");
    await w.until("12:08:00");
    expect(w.alerts()).toEqual(["missed 12:03..12:06"]);
  }));

it.each(["confirm", "skip"])("%s ends the alert of a missed run", (verb) =>
  withAlerts(
    { billing: { ...NIGHTLY, concurrencyPolicy: "Queue", startingDeadlineSeconds: 30 } },
    async (w) => {
      await w.ask("suspend billing --until 12:03");
      await w.until("12:15:00");
      await w.ask(`${verb} billing --run 2027-01-14T12:01:00Z --yes`);
      await w.until("12:17:00");
      expect([w.alerts(), await w.listed()]).toEqual([["missed 12:03..12:15"], undefined]);
    },
  ),
);

it("a run that a person stops raises no alert", () =>
  withAlerts({ backup: NIGHTLY }, async (w) => {
    w.pods("backup", { seconds: 3000 });
    await w.until("12:21:00");
    await w.ask("stop backup");
    await w.until("12:25:00");
    expect([w.alerts(), await w.listed()]).toEqual([[], undefined]);
  }));

it("work that a copy of a Job has done twice alerts", () =>
  withAlerts({ billing: { ...NIGHTLY, concurrencyPolicy: "Queue" } }, async (w) => {
    await w.until("12:03:00");
    const { metadata, spec } = jobsOf(w)[0]!;
    const { name, namespace, labels, annotations, ownerReferences } = metadata;
    w.api.delete("jobs", metadata);
    await w.wait(1);
    const copy = { metadata: { name, namespace, labels, annotations, ownerReferences }, spec };
    w.api.create(resources.jobs, copy as never);
    await w.until("12:05:00");
    expect([w.alerts(), await w.listed()]).toEqual([["repeated 12:03.."], "Repeated"]);
  }));

it("a move that is cut short alerts when it has held up a run", () =>
  withAlerts({ billing: { schedule: "20 * * * *", concurrencyPolicy: "Queue" } }, async (w) => {
    w.annotate("billing", { [DONE_UNTIL_ANNOTATION]: "over" });
    w.edit("billing", { suspend: true });
    await w.until("12:37:00");
    expect([w.alerts(), await w.listed()]).toEqual([["late 12:35.."], "MoveNotFinished"]);
  }));

it.each([
  ["starts the runs", false, []],
  ["is suspended", true, ["not_ready 12:25.."]],
])("a rename that waits for an old job that %s", (_, suspend, alerts) =>
  withAlerts({ old: { ...BILLING, suspend } }, async (w) => {
    w.create("new", BILLING, { [FORMERLY_ANNOTATION]: "old" });
    await w.until("12:27:00");
    expect(w.alerts()).toEqual(alerts);
  }),
);

it.each([
  ["an invalid schedule", { schedule: "61 * * * *" }],
  ["a CronJob that does not exist", { cronJobRef: { name: "gone" }, jobTemplate: undefined }],
])("a job with %s that is suspended alerts only after a week", (_, spec) =>
  withAlerts({ billing: spec }, async (w) => {
    w.edit("billing", { suspend: true });
    await w.until("12:17:00");
    const facts = factsOf(w, "billing");
    const now = facts.now + 7 * 86_400_000;
    const later = findProblems(facts.owner, { now }).flatMap(({ alert }) => alert ?? []);
    expect([w.alerts(), later]).toEqual([[], ["Suspended"]]);
  }),
);

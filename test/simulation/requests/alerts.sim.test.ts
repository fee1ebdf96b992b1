/** What alerts for a job is a listed problem. test/chart/alerts.test.ts shows when each alert fires. */
import { expect, it } from "vitest";
import { findProblems } from "../../../src/domain/status/problems/find.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { aCondition } from "../../builders/in-fleet.ts";
import { alertsIn, PLAIN_RULES } from "../../telemetry/queries.ts";
import { NAMESPACE } from "../world/replicas.ts";
import {
  FAILS,
  HANGS,
  listedProblem,
  losePod,
  night,
  restore,
  UNSCHEDULABLE,
  withBackup,
  type Backup,
} from "./everyday.ts";
import { gaugeOf } from "./gauges.ts";
import { MINUTELY, skipTo } from "./open-times.ts";
import type { World } from "./world.ts";

interface Case extends Backup {
  /** Without `LockedCronJob`. */
  alert: string;
  problem: string;
  /** Default: an hour, after which each wait for an alert is over. */
  alertsAfterMinutes?: number;
  play(w: World): Promise<unknown>;
}

const SLOT = { lock: { semaphores: [{ name: "db", slots: 1 }] } };

async function hang(w: World): Promise<void> {
  await night(w, 15, { seconds: 20 });
  await night(w, 16, HANGS);
  await skipTo(w, "2027-01-16T02:05Z");
  expect(await listedProblem(w)).toBeUndefined();
  await w.wait(20);
}

async function stop(w: World): Promise<void> {
  await w.ask("stop backup");
  await w.wait();
}

async function pend(w: World): Promise<void> {
  await night(w, 15);
  await skipTo(w, "2027-01-15T02:06Z");
  await skipTo(w, "2027-01-15T02:22Z");
}

async function stopFirstRun(w: World): Promise<void> {
  await night(w, 15, HANGS);
  await stop(w);
  await skipTo(w, "2027-01-16T02:06Z");
}
const WEEKLY = { schedule: "0 2 * * 5" };

const CASES: Record<string, Case> = {
  "a failure": { alert: "Failed", problem: "Failed", play: (w) => night(w, 15, FAILS) },
  "a pause after failures": {
    alert: "Failing",
    problem: "PausedAfterFailures",
    own: { pauseAfterFailures: 1 },
    play: (w) => night(w, 15, FAILS),
  },
  "a lost pod": {
    alert: "MayHaveFinished",
    problem: "MayHaveFinished",
    play: losePod,
  },
  "a pod on a lost node": {
    alert: "NotReady",
    problem: "NodeLost",
    async play(w) {
      await night(w, 15, { ...HANGS, disruption: { how: "nodeLost", afterMs: 5_000 } });
      await w.wait(60);
    },
  },
  "a refused Job": {
    alert: "Late",
    problem: "CreateRefused",
    async play(w) {
      w.stage.disturb({ do: "jobQuota", until: Infinity } as never);
      await night(w, 15);
      await w.wait();
    },
  },
  "a time that passed in an outage": {
    alert: "Missed",
    problem: "Missed",
    native: { startingDeadlineSeconds: 60 },
    play: (w) => skipTo(w, "2027-01-15T03:00Z"),
  },
  "a run that hangs": { alert: "Slow", problem: "Slow", play: hang },
  "a run that hung and was stopped": {
    alert: "Slow",
    problem: "Stopped",
    play: (w) => hang(w).then(() => stop(w)),
  },
  "a run that hangs while many later ones succeed": {
    alert: "Slow",
    problem: "Slow",
    native: { ...MINUTELY, concurrencyPolicy: "Allow" },
    async play(w) {
      w.pods("backup", HANGS);
      await w.until("12:01:30");
      w.pods("backup", {});
      await w.until("12:07:30");
    },
  },
  "a long wait for a slot": {
    alert: "Slow",
    problem: "Slow",
    own: SLOT,
    async play(w) {
      w.pods("other", HANGS);
      w.create("other", { schedule: "1 12 * * *", ...SLOT });
      await w.until("12:01:10");
      await night(w, 15);
      expect(await listedProblem(w)).toBeUndefined();
      await skipTo(w, "2027-01-15T03:05Z");
    },
  },
  "runs that keep outlasting their interval": {
    alert: "FallingBehind",
    problem: "FallingBehind",
    alertsAfterMinutes: 16,
    native: MINUTELY,
    async play(w) {
      w.pods("backup", { seconds: 90 });
      await w.until("12:06:10");
    },
  },
  "a day without a success": {
    alert: "SuccessOverdue",
    problem: "NoRecentSuccess",
    native: WEEKLY,
    async play(w) {
      await night(w, 15);
      await night(w, 22, HANGS);
      await stop(w);
      await skipTo(w, "2027-01-23T02:06Z");
    },
  },
  "a first day without a success": {
    alert: "NeverSucceeded",
    problem: "NoRecentSuccess",
    native: WEEKLY,
    play: stopFirstRun,
  },
  "a missed deadline": {
    alert: "DeadlineMissed",
    problem: "SuccessDeadlineMissed",
    own: { successDeadlineSeconds: 60 },
    play: (w) => night(w, 15, HANGS).then(() => w.wait(40)),
  },
  "a pod without a node": {
    alert: "NotReady",
    problem: "Unschedulable",
    ...UNSCHEDULABLE,
    play: pend,
  },
  "a pod without a node that was stopped": {
    alert: "NotReady",
    problem: "Stopped",
    ...UNSCHEDULABLE,
    play: (w) => pend(w).then(() => stop(w)),
  },
  "clusters that disagree": {
    alert: "FleetOutOfSync",
    problem: "ScheduleDiffers",
    // This simulation has one cluster, so the case writes the condition.
    async play(w) {
      w.replicas.killAll(true);
      const conditions = [
        ...w.get("backup").status!.conditions!,
        aCondition("FleetInSync", "False", "ScheduleDiffers", ""),
      ];
      w.api.patch("lockedcronjobs", w.keyOf("backup"), {
        spec: { fleet: {} },
        status: { conditions },
      });
    },
  },
  "a week of suspension": {
    alert: "Suspended",
    problem: "LongSuspension",
    native: { suspend: true },
    async play(w) {
      await skipTo(w, "2027-01-21T11:59Z");
      expect(await listedProblem(w)).toBeUndefined();
      await w.wait(60);
    },
  },
  "an open time": {
    alert: "OpenTimes",
    problem: "OpenTimes",
    own: { concurrencyPolicy: "Queue" },
    play: (w) => night(w, 15, FAILS).then(() => night(w, 16)),
  },
  "an edit that gives a date a second run": {
    alert: "ScheduleEdited",
    problem: "DateRepeated",
    async play(w) {
      await night(w, 15);
      w.edit("backup", { schedule: "0 14 * * *" });
      await w.wait();
    },
  },
  "a range in doubt": {
    alert: "UnknownSpan",
    problem: "UnknownSpan",
    own: { concurrencyPolicy: "Queue" },
    // test/domain/ has the ways to such a range, so the case writes the status.
    async play(w) {
      w.replicas.killAll(true);
      const unknownSpan = { from: "2027-01-12T02:00:00Z", to: "2027-01-13T02:00:00Z" };
      w.api.patch("lockedcronjobs", w.keyOf("backup"), { status: { openTimes: { unknownSpan } } });
    },
  },
  "a restore": { alert: "NeedsReview", problem: "MayHaveRun", play: restore },
  "a calendar that ends soon": {
    alert: "CalendarRunsOut",
    problem: "CalendarRunsOut",
    own: { excludes: [{ calendar: "holidays" }] },
    play(w) {
      const labels = { "lockedcron.io/calendar": "true" };
      const metadata = { namespace: NAMESPACE, name: "holidays", labels };
      w.api.create(resources.configMaps, { metadata, data: { days: "2027-02-01" } } as never);
      return w.wait();
    },
  },
};

/** These have their cases in ../alerts/ and in deleted.sim.test.ts. */
const ELSEWHERE = ["Repeated", "Deleted"];

it("each alert of the chart about a job has a case", () => {
  const alerts = alertsIn(PLAIN_RULES).filter(({ expr }) => expr.includes('{alert="'));
  const names = [...Object.values(CASES).map(({ alert }) => alert), ...ELSEWHERE];
  expect(new Set(names.map((name) => `LockedCronJob${name}`))).toEqual(
    new Set(alerts.map(({ name }) => name)),
  );
});

it.each(Object.entries(CASES))("list --problems shows %s, which has one alert", (_, one) =>
  withBackup("a LockedCronJob", one, async (w) => {
    await one.play(w);
    expect(await listedProblem(w)).toBe(one.problem);
    // Each case ends when its problem has begun, so its status is judged on a later clock.
    const object = w.get("backup");
    const { nextScheduleTime: _next, ...status } = object.status!;
    const { now } = w.stage.time;
    const isLate = one.alert === "Late";
    const later = findProblems(
      { ...object, status },
      { now: now + (one.alertsAfterMinutes ?? 61) * 60_000, dueSince: isLate ? now : undefined },
    );
    expect(later.flatMap(({ alert }) => alert ?? [])).toEqual([one.alert]);
  }),
);

it("a run that has ended and keeps its lock is not slow", () =>
  withBackup("a LockedCronJob", { own: { lock: { atLeastSeconds: 7200 } } }, async (w) => {
    await night(w, 15);
    await skipTo(w, "2027-01-15T03:30Z");
    expect([w.get("backup").status!.activeCount, await listedProblem(w)]).toEqual([1, undefined]);
    expect(gaugeOf(w, "backup", "active_timestamp_seconds")).toBeUndefined();
  }));

it("a job whose first time is skipped needs its first success at the second", () =>
  withBackup("a LockedCronJob", { native: WEEKLY }, async (w) => {
    await w.ask("skip backup --run 2027-01-15");
    await skipTo(w, "2027-01-16T03:00Z");
    expect(await listedProblem(w)).toBeUndefined();
    expect(gaugeOf(w, "backup", "never_succeeded_timestamp_seconds")).toBe(
      Date.parse("2027-01-22T02:00Z") / 1000,
    );
  }));

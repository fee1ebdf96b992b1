import { describe, expect, it } from "vitest";
import { Reason } from "../../../src/api/reasons.ts";
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { problemOf } from "../../../src/client/view/problem.ts";
import { stateOf } from "../../../src/client/view/state.ts";
import { endRun } from "../../../src/domain/runs/end.ts";
import { miss, recordStarted } from "../../../src/domain/ledger/ledger.ts";
import { parseSpec, specText } from "../../../src/domain/schedule/index.ts";
import { conditionOf } from "../../../src/domain/objects/conditions.ts";
import { JOB_GAUGES } from "../../../src/domain/status/job-gauges.ts";
import { buildStatus, type ExtendedFacts } from "../../../src/domain/wiring/status.ts";
import { checkSuccess } from "../../../src/domain/status/success.ts";
import { troublesOf } from "../../../src/client/facts/troubles.ts";
import {
  aDecision,
  aJobView,
  aLedger,
  aLockedCronJob,
  aRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";
import { aStanding } from "../../builders/fleet.ts";
import { booked } from "../booked.ts";

const DAY = 24 * HOUR;
const CREATED = NOON - 30 * MINUTE;
const GRACE = 30_000;
const FINE = Reason.NotOverdue;
const OVERDUE = Reason.NoRecentSuccess;
const LATE = Reason.SuccessDeadlineMissed;
type Outcome = "Succeeded" | "Failed" | "Stopped";

/** A job, by default hourly, that was created at 11:30. Its status is written after each step, and no ended Job is kept. */
function aHistory(spec: Partial<LockedCronJobSpec> = {}) {
  const owner = aLockedCronJob(spec);
  const world = {
    ledger: aLedger({ schedule: specText(owner.spec) }),
    jobs: [] as ExtendedFacts["jobs"],
    now: CREATED,
    more: {} as Partial<ExtendedFacts>,
  };
  const facts = (): ExtendedFacts => ({
    ...world,
    owner,
    schedule: parseSpec(owner.spec, "team/report"),
    lock: { quorum: true, message: "" },
    ...world.more,
  });
  function reasonAt(now: number): string | undefined {
    world.now = now;
    owner.status = buildStatus(facts());
    return conditionOf(owner, "SuccessOverdue")?.reason;
  }
  function start(tick: number, now = tick): string | undefined {
    const isBackfill = tick <= world.ledger.lastTick;
    const run = aRun({ tick, ...(isBackfill && { manual: { id: "b", kind: "backfill" } }) });
    const lastTick = Math.max(tick, world.ledger.lastTick);
    const claimed = { ...world.ledger, lastTick, runs: [...world.ledger.runs, run] };
    world.ledger = recordStarted(claimed, run.runId, run.runId, 1, aDecision({ at: now, tick }));
    world.jobs = [...world.jobs, aJobView({ uid: run.runId, runId: run.runId, startedAt: now })];
    return reasonAt(now);
  }
  function end(tick: number, outcome: Outcome, now: number): string | undefined {
    const { runId, jobName: job } = aRun({ tick });
    const { startedAt = tick } = world.jobs.find(({ uid }) => uid === runId) ?? {};
    const seconds = (now - startedAt) / 1000;
    const ended = endRun(world.ledger, runId, {
      entry: aDecision({ at: now, tick, decision: "Finished" }),
      past: { tick, outcome, reason: "", replica: "me", startedAt, seconds, job },
      ...(outcome === "Succeeded" && { success: now }),
      ...(outcome === "Failed" && { failure: now }),
    });
    world.ledger = booked(world.ledger, ended);
    world.jobs = world.jobs.filter(({ uid }) => uid !== runId);
    return reasonAt(now);
  }
  function run(tick: number, outcome: Outcome, now = tick): string | undefined {
    start(tick, now);
    return end(tick, outcome, now + MINUTE);
  }
  function skip(tick: number, reason: string = Reason.JobAlreadyActive): string | undefined {
    const entry = aDecision({ at: tick, tick, decision: "Missed", reason });
    world.ledger = booked(world.ledger, miss(world.ledger, tick, entry));
    return reasonAt(tick);
  }
  function edit(schedule: string, now: number): (string | undefined)[] {
    owner.spec.schedule = schedule;
    const before = reasonAt(now);
    world.ledger = { ...world.ledger, schedule: specText(owner.spec), anchor: now };
    return [before, reasonAt(now)];
  }
  const gauge = (name: string) => JOB_GAUGES.find((one) => one.name === name)?.of(facts());
  const changesAt = () => checkSuccess(facts()).changesAt;
  reasonAt(CREATED);
  return { owner, world, reasonAt, start, end, run, skip, edit, gauge, changesAt };
}

type History = ReturnType<typeof aHistory>;
const hour = (n: number): number => NOON + n * HOUR;

function overdueJob(): History {
  const job = aHistory({ concurrencyPolicy: "Replace" });
  for (const n of [0, 1]) {
    job.start(hour(n));
    job.end(hour(n), "Stopped", hour(n + 1));
  }
  job.start(hour(2));
  job.reasonAt(hour(2) + GRACE);
  return job;
}

describe("scheduled times without a success", () => {
  it.each<[string, (job: History, tick: number) => unknown]>([
    ["fail", (job, tick) => job.run(tick, "Failed")],
    ["are stopped", (job, tick) => job.run(tick, "Stopped")],
    ["are missed", (job, tick) => job.skip(tick, Reason.TooLate)],
    ["are never decided", () => undefined],
    ["hang beside each other", (job, tick) => job.start(tick)],
    ["wait behind one that hangs", (job, tick) => (tick === NOON ? job.start : job.skip)(tick)],
  ])("are a problem from the third one, when runs %s", (_, happen) => {
    const job = aHistory();
    for (const n of [0, 1]) happen(job, hour(n));
    expect(job.reasonAt(hour(2) + GRACE - 1)).toBe(FINE);
    expect(job.changesAt()).toBe(hour(2) + GRACE);
    expect(job.reasonAt(hour(2) + GRACE)).toBe(OVERDUE);
  });

  it("show everywhere when each run is replaced, and the job stays Ready", () => {
    const { owner, world, gauge } = overdueJob();
    const message = "runs come due, and none has succeeded yet";
    expect(conditionOf(owner, "Ready")?.status).toBe("True");
    expect(problemOf(owner, world.now)).toBe(OVERDUE);
    expect(stateOf(owner, { pods: [], warnings: [] }, world.now).clauses.join("; ")).toContain(
      message,
    );
    expect(troublesOf(owner)).toMatchObject([{ message }]);
    expect(gauge("success_overdue_timestamp_seconds")).toBe(world.now / 1000);
  });

  it("stay a problem after a deletion, an edit and a new run, until a run succeeds", () => {
    const job = overdueJob();
    expect(job.end(hour(2), "Stopped", hour(2) + MINUTE)).toBe(OVERDUE);
    expect(job.edit("0 0 * * *", hour(3))).toEqual([OVERDUE, OVERDUE]);
    expect(job.start(hour(12))).toBe(OVERDUE);
    expect(job.end(hour(12), "Succeeded", hour(13))).toBe(FINE);
  });

  it("are no problem any more when an earlier success is learned late", () => {
    const job = overdueJob();
    job.world.ledger.lastSuccess = hour(2) + 1_000;
    expect(job.reasonAt(hour(2) + MINUTE)).toBe(FINE);
  });

  it("are a problem of a monthly job a day after the first one", () => {
    const job = aHistory({ schedule: "0 12 1 * *" });
    job.run(NOON, "Stopped");
    expect(job.changesAt()).toBe(NOON + DAY + GRACE);
    expect(job.reasonAt(NOON + DAY + GRACE)).toBe(OVERDUE);
  });

  it("do not exist before the first time of a rare schedule, or after the last one", () => {
    expect(aHistory({ schedule: "0 0 1 12 *" }).reasonAt(NOON + 300 * DAY)).toBe(FINE);
    const job = aHistory({ notAfter: at(NOON) });
    job.run(NOON, "Succeeded");
    expect([job.reasonAt(NOON + 300 * DAY), job.changesAt()]).toEqual([FINE, Infinity]);
  });

  it("follow the rhythm of @every, and not the end of the last success", () => {
    const job = aHistory({ schedule: "@every 30m" });
    job.run(NOON, "Succeeded");
    job.reasonAt(hour(1));
    expect(job.changesAt()).toBe(hour(1.5) + GRACE);
  });

  it("count from an edit that makes the schedule more frequent", () => {
    expect(aHistory({ schedule: "0 0 1 12 *" }).edit("* * * * *", hour(9))).toEqual([FINE, FINE]);
  });

  it.each<[string, (job: History, isOn: boolean) => unknown]>([
    [Reason.Suspended, (job, isOn) => (job.owner.spec.suspend = isOn)],
    [
      Reason.ClusterPaused,
      (job, isOn) => (job.world.more.clusterPause = isOn ? { until: Infinity } : undefined),
    ],
  ])("do not count while %s, and count anew afterwards", (reason, turn) => {
    const job = overdueJob();
    turn(job, true);
    expect(job.end(hour(2), "Stopped", hour(3))).toBe(reason);
    expect(job.gauge("success_overdue_timestamp_seconds")).toBeUndefined();
    turn(job, false);
    expect([job.reasonAt(hour(50.5)), job.reasonAt(hour(53))]).toEqual([FINE, FINE]);
    expect(job.reasonAt(hour(53) + GRACE)).toBe(OVERDUE);
  });

  it("are no problem within the usual time of a run, however many are skipped", () => {
    const job = aHistory({ schedule: "*/5 * * * *", concurrencyPolicy: "Skip" });
    job.start(CREATED + 5 * MINUTE);
    expect(job.reasonAt(NOON + 25 * MINUTE)).toBe(FINE);
    job.end(CREATED + 5 * MINUTE, "Succeeded", NOON + 35 * MINUTE);
    job.start(hour(1));
    for (let n = 1; n <= 24; n++) expect(job.skip(hour(1) + n * 5 * MINUTE)).toBe(FINE);
    expect([job.owner.status?.usualRunSeconds, job.gauge("usual_seconds")]).toEqual([3600, 3600]);
    expect(problemOf(job.owner, job.world.now)).toBeUndefined();
    expect(job.reasonAt(hour(3) + 5 * MINUTE)).toBe(OVERDUE);
  });

  it("are judged by the cluster of a fleet that has the run, and end with a success anywhere", () => {
    const job = aHistory({ fleet: {} });
    const turn = { ok: true, reason: Reason.OtherCluster, message: "" };
    job.world.more.sharing = aStanding("us-1", turn);
    expect(job.reasonAt(hour(5))).toBe(FINE);
    job.world.more.sharing = aStanding("us-1");
    Object.assign(job.world.ledger, { lastLaunched: hour(5), lastCluster: "eu-1" });
    expect(job.reasonAt(hour(6))).toBe(FINE);
    job.world.ledger.lastFailure = hour(6);
    expect(job.reasonAt(hour(6))).toBe(OVERDUE);
    job.world.ledger.lastSuccess = hour(7);
    expect(job.reasonAt(hour(7))).toBe(FINE);
  });
});

describe("successDeadlineSeconds", () => {
  const daily = (): History => aHistory({ schedule: "0 12 * * *", successDeadlineSeconds: 14_400 });
  function lateJob(): History {
    const job = daily();
    job.run(NOON, "Succeeded");
    job.run(NOON + DAY, "Stopped");
    expect(job.reasonAt(hour(28))).toBe(LATE);
    return job;
  }

  it("is missed at its very moment, also by an active run, until that run succeeds", () => {
    const job = daily();
    job.start(NOON);
    expect([job.reasonAt(hour(4) - 1), job.changesAt()]).toEqual([FINE, hour(4)]);
    expect(job.reasonAt(hour(4))).toBe(LATE);
    expect(problemOf(job.owner, hour(4))).toBe(LATE);
    expect(job.gauge("missed_deadline_timestamp_seconds")).toBe(hour(4) / 1000);
    expect(job.end(NOON, "Succeeded", hour(5))).toBe(FINE);
    const next = { scheduledTime: at(hour(24)), time: at(hour(28)) };
    expect(job.owner.status?.successDeadline).toEqual(next);
  });

  it("is met by a complete Job whose end the ledger does not have yet", () => {
    const job = daily();
    job.start(NOON);
    job.world.jobs = job.world.jobs.map((one) => ({ ...one, outcome: "Complete" }));
    expect(job.reasonAt(hour(4))).toBe(FINE);
  });

  it.each<[string, number, string]>([
    ["that time", NOON + DAY, FINE],
    ["a later time", NOON + 2 * DAY, FINE],
    ["an earlier time", NOON, LATE],
  ])("after a miss, a success of %s (%d) gives %s", (_, tick, reason) => {
    expect(lateJob().run(tick, "Succeeded", hour(48))).toBe(reason);
  });

  it("stays missed after an edit of the schedule, and not after its removal", () => {
    const job = lateJob();
    expect(job.edit("0 3 * * *", hour(29))).toEqual([LATE, LATE]);
    delete job.owner.spec.successDeadlineSeconds;
    expect([job.reasonAt(hour(30)), job.owner.status?.successDeadline]).toEqual([FINE, undefined]);
  });

  it("stays met when a backfill pushes the success out of the ledger", () => {
    const job = daily();
    job.run(NOON, "Succeeded");
    for (let n = 1; n <= 12; n++) expect(job.run(NOON - n * DAY, "Succeeded", hour(n))).toBe(FINE);
  });

  it("follows an edit before the scheduled time", () => {
    const job = daily();
    job.edit("0 20 * * *", NOON - MINUTE);
    expect([job.reasonAt(hour(11)), job.reasonAt(hour(12))]).toEqual([FINE, LATE]);
  });

  it("passes while the schedule is invalid", () => {
    const job = daily();
    job.owner.spec.schedule = "never";
    expect([job.reasonAt(hour(3)), job.reasonAt(hour(4))]).toEqual([FINE, LATE]);
  });

  it.each([
    [3, [FINE, LATE]],
    [5, [LATE, LATE]],
    [25, [FINE, FINE]],
  ])("after a suspension that ends %d hours after the start, gives %s", (hours, reasons) => {
    const job = daily();
    job.start(NOON);
    job.owner.spec.suspend = true;
    job.reasonAt(hour(1));
    job.owner.spec.suspend = false;
    expect([job.reasonAt(hour(hours)), job.reasonAt(hour(hours + 3))]).toEqual(reasons);
  });

  it.each<[string, (job: History, until: number | undefined) => void]>([
    ["spec.suspendUntil", (job, until) => (job.owner.spec.suspendUntil = at(until ?? hour(5)))],
    ["the cluster", (job, until) => (job.world.more = until ? { clusterPause: { until } } : {})],
  ])("counts from the end of a pause of %s in which the run comes due", (_, pause) => {
    const job = daily();
    pause(job, hour(5));
    job.reasonAt(hour(-0.2));
    expect(job.owner.status?.successDeadline?.time).toBe(at(hour(9)));
    expect(job.reasonAt(hour(4.5))).not.toBe(LATE);
    pause(job, undefined);
    job.world.ledger.suspendedUntil = hour(5);
    job.start(NOON, hour(5) + 2_000);
    expect([job.reasonAt(hour(9) - 1), job.reasonAt(hour(9))]).toEqual([FINE, LATE]);
  });

  it("takes a shorter deadline at once", () => {
    const job = daily();
    job.start(NOON);
    job.owner.spec.successDeadlineSeconds = 3_600;
    job.owner.metadata.generation = 7;
    expect(job.reasonAt(hour(2))).toBe(LATE);
    expect(job.owner.status?.successDeadline?.time).toBe(at(hour(1)));
  });

  it("is met by a success in another cluster", () => {
    const job = daily();
    job.world.ledger.lastSuccess = hour(1);
    expect(job.reasonAt(hour(4))).toBe(FINE);
  });
});

it("the last result is that of the last run with a Job, however many times are skipped later", () => {
  const job = aHistory();
  expect(job.owner.status?.lastResult).toBeUndefined();
  const outcomes = ["Succeeded", "Stopped", "Failed", "Stopped", "Succeeded"] as const;
  for (const [i, outcome] of outcomes.entries()) {
    job.run(hour(20 * i), outcome);
    for (let n = 1; n <= 12; n++) job.skip(hour(20 * i + n));
    expect(job.owner.status?.lastResult).toBe(outcome);
    expect(job.gauge("last_run_stopped")).toBe(outcome === "Stopped" ? 1 : undefined);
  }
});

/** From which millisecond a run starts or is missed, and what the decision says about it. */
import { describe, expect, it } from "vitest";
import { BACKFILL_ANNOTATION, TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import { decide } from "../../../src/domain/wiring/decide.ts";
import {
  aJobView,
  aRun,
  aStartedRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";
import {
  checkWhole,
  CLUSTER_PAUSE,
  idle,
  NOW,
  ONE_PM,
  saying,
  snapshotOf,
  type Given,
  type Want,
} from "./whole-decisions.ts";
import { begunUpTo } from "../../builders/queue.ts";

const decided = { stored: { lastTick: NOON } };
const hours = (n: number): number => NOON + n * HOUR;
const launch = (tick = NOON, reason = "Due", more = {}): Want => ({
  do: "launch",
  tick,
  reason,
  ...more,
});
const miss = (reason: string, tick: number, count: number, more = {}): Want => ({
  do: "miss",
  tick,
  count,
  reason,
  ...more,
});
const waits = (reason: string, text: string): Want => ({
  do: "nothing",
  reason,
  message: saying(text),
});
const warning = (reason: string, text: string, once = saying(text)) => ({
  reason,
  type: "Warning",
  message: saying(text),
  once,
});
const alreadyActive = (policy: string) => ({
  reason: "JobAlreadyActive",
  type: "Normal",
  message: saying(policy),
  once: at(NOON),
});

const earlier = aStartedRun({ tick: hours(-1) });
const itsJob = aJobView({ name: earlier.jobName, runId: earlier.runId, hasLaunchFinalizer: false });
const active = { run: earlier, job: itsJob };
const notAllowed = {
  mutexes: { ok: false, reason: "MutexNotAllowed", message: "not shared" },
} as const;
const mutexEvent = warning("MutexNotAllowed", "not shared", "mutexes of generation 1");

/** So many runs are active, and none needs a step. */
function crowd(count: number): Given {
  const runs = Array.from({ length: count }, (_, i) => aStartedRun({ tick: hours(-1 - i) }));
  return { stored: { runs, lastTick: hours(-1) }, passOver: new Set(runs.map((r) => r.runId)) };
}

describe("a due run", () => {
  const superseded = {
    tick: ONE_PM,
    count: 2,
    message: saying(`2 runs from ${at(NOON)} to ${at(ONE_PM)} were missed`),
  };
  checkWhole([
    [
      "starts at its time",
      {},
      launch(NOON, "Due", { message: saying("is due"), nextRunAt: ONE_PM }),
      NOON,
    ],
    ["is on time for ten seconds", { now: NOON + 10_000 }, launch()],
    [
      "starts late after that",
      { now: NOON + 10_001 },
      launch(NOON, "CaughtUp", { message: saying("late") }),
    ],
    ["replaces those before it", { now: hours(2) }, launch(hours(2), "Due", { superseded })],
    [
      "waits in a pause of the cluster",
      CLUSTER_PAUSE,
      { ...idle(ONE_PM, "ClusterPaused"), nextRunAt: ONE_PM },
    ],
    [
      "waits for a mutex that is not allowed",
      notAllowed,
      { do: "nothing", reason: "MutexNotAllowed", event: mutexEvent },
    ],
    ["starts with mutexes that are allowed", { mutexes: { ok: true, mutexes: [] } }, launch()],
    ["starts beside 249 others", { ...crowd(249), spec: { concurrencyPolicy: "Allow" } }, launch()],
    [
      "waits beside 250",
      { ...crowd(250), spec: { concurrencyPolicy: "Allow" } },
      waits("TooManyRuns", "250 Jobs"),
    ],
  ]);

  it("is the last one at the end of its schedule", () => {
    const decision = decide(snapshotOf({ spec: { notAfter: at(NOON + MINUTE) } }));
    expect(decision).toMatchObject({ do: "launch", nextRunAt: Infinity });
    expect(decision).not.toHaveProperty("at");
  });
});

describe("a run is missed", () => {
  const deadline = { startingDeadlineSeconds: 10 };
  const all = { catchUp: { policy: "All" } } as const;
  const none = { spec: { catchUp: { policy: "None" } } } as const;
  const second = { standByMs: 75 };
  const plain = { message: `run ${at(NOON)} was missed: startingDeadlineSeconds (10) had passed` };
  const over = { now: NOON + 10_001 };
  checkWhole([
    [
      "a millisecond after its deadline",
      { spec: deadline, ...over },
      miss("TooLate", NOON, 1, plain),
    ],
    [
      "by a later rank later",
      { spec: deadline, standByMs: 20_000 },
      miss("TooLate", NOON, 1),
      NOON + 30_000,
    ],
    [
      "without blame for a Job that it may overlap",
      { ...active, ...over, spec: { ...deadline, concurrencyPolicy: "Allow" } },
      miss("TooLate", NOON, 1, plain),
    ],
    [
      "alone while the next one is at its deadline",
      { spec: { ...deadline, ...all }, now: ONE_PM + 10_000 },
      miss("TooLate", NOON, 1),
    ],
    [
      "with the next one a millisecond later",
      { spec: { ...deadline, ...all }, now: ONE_PM + 10_001 },
      miss("TooLate", ONE_PM, 2),
    ],
    [
      "a minute after its time with catchUp None",
      { ...active, ...none },
      miss("NotCaughtUp", NOON, 1),
      NOON + MINUTE + 1,
    ],
    [
      "with catchUp None by a later rank later",
      { ...active, ...none, ...second },
      miss("NotCaughtUp", NOON, 1),
      NOON + MINUTE + 75,
    ],
    ["not while 100 are due", { spec: all, now: hours(99) }, launch(NOON, "CaughtUp")],
    [
      "when 101 are due",
      { spec: all, ...second },
      miss("CatchUpLimit", NOON, 1, { message: saying("Raise catchUp.limit") }),
      hours(100) + 75,
    ],
    [
      "when the queue is full",
      { spec: { concurrencyPolicy: "Queue", queueLimit: 2 }, now: hours(3) },
      miss("QueueFull", ONE_PM, 2, {
        message: saying("more than 2 runs were due. Raise queueLimit"),
      }),
    ],
    [
      "among at least 10,000",
      { spec: { ...deadline }, now: hours(10_500) + MINUTE },
      miss("TooLate", hours(10_500), 10_000),
    ],
  ]);
});

describe("after an edit, only the carried times of the past count", () => {
  /** The old schedule did not have 11:00 and 12:00. */
  const stored = { lastTick: hours(-4), anchor: NOON + 500, carried: [hours(-3), hours(-2)] };
  const superseded = { tick: hours(-3), count: 1, message: saying("was missed") };
  const range = JSON.stringify({ id: "b1", from: at(hours(-3)), to: at(NOON) });
  checkWhole([
    [
      "when the latest run replaces others",
      { stored, now: ONE_PM },
      launch(ONE_PM, "Due", {
        superseded: { ...superseded, tick: hours(-2), count: 2, message: saying("2 runs") },
      }),
    ],
    ["when a carried run starts late", { stored }, launch(hours(-2), "CaughtUp", { superseded })],
    [
      "when runs are missed",
      { stored, spec: { startingDeadlineSeconds: 10 } },
      miss("TooLate", hours(-2), 2),
    ],
    [
      "when a queue has room for all of them",
      { stored, spec: { concurrencyPolicy: "Queue", queueLimit: 3 }, now: ONE_PM },
      launch(hours(-3), "CaughtUp"),
    ],
    [
      "and a backfill leaves them to the schedule",
      {
        stored: { ...stored, suspended: true },
        spec: { suspend: true },
        annotations: { [BACKFILL_ANNOTATION]: range },
      },
      { do: "nothing", reason: "Suspended" },
    ],
  ]);
});

describe("behind an active run, the next one", () => {
  const policy = (concurrencyPolicy: "Skip" | "Replace" | "Queue") => ({
    spec: { concurrencyPolicy },
  });
  const passOver = new Set([earlier.runId]);
  const ended = {
    ...active,
    passOver,
    job: { ...itsJob, outcome: "Complete", finishedAt: NOON },
  } as const;
  const creating = aRun({ tick: earlier.tick });
  const waiting = {
    ...creating,
    attempts: [],
    waiting: { by: "me/1", since: 0, until: ONE_PM, retryMs: 1 },
  };
  const skipped = miss("JobAlreadyActive", NOON, 1, { event: alreadyActive("Skip") });
  const recording = waits("LaunchInProgress", "its end is being recorded");
  const skippedFor = (text: string) => ({
    ...skipped,
    event: { ...alreadyActive("Skip"), message: expect.stringContaining(text) },
  });
  const replace = { ...active, ...policy("Replace"), passOver };
  checkWhole([
    [
      "waits with an event",
      active,
      { ...waits("JobAlreadyActive", "is still active"), event: alreadyActive("Forbid") },
    ],
    [
      "has its event before that of a wrong annotation",
      { ...active, annotations: { [TRIGGER_ANNOTATION]: "{" } },
      { do: "nothing", reason: "JobAlreadyActive", event: alreadyActive("Forbid") },
    ],
    [
      "waits for a Job that is being created",
      { run: creating, passOver },
      waits("LaunchInProgress", "is being created"),
    ],
    [
      "waits in a queue for a run that waits",
      { run: waiting, passOver, ...policy("Queue") },
      waits("LaunchInProgress", "waits for a mutex"),
    ],
    [
      "is skipped by a later rank later",
      { ...active, ...policy("Skip"), standByMs: 75 },
      { ...skipped, behind: expect.objectContaining({ uid: active.run.jobUID }) },
      NOON + 75,
    ],
    [
      "is skipped for a run that waits for a mutex, if All keeps that run",
      { run: waiting, passOver, spec: { concurrencyPolicy: "Skip", catchUp: { policy: "All" } } },
      skippedFor("waits for a mutex"),
    ],
    [
      "is skipped when the end is not recorded in five seconds a rank",
      { ...ended, ...policy("Skip"), rank: 1, standByMs: 75 },
      skippedFor("its last pod is still active"),
      NOON + 10_075,
    ],
    [
      "waits for that record",
      { ...ended, ...policy("Skip") },
      waits("LaunchInProgress", "is being recorded"),
    ],
    [
      "replaces it, by a later rank later",
      { ...replace, standByMs: 75 },
      { do: "stop", reason: "Replaced" },
      NOON + 75,
    ],
    [
      "replaces no Job that is gone",
      {
        ...replace,
        jobs: [aJobView({ uid: "job-2", hasLaunchFinalizer: false })],
        standByMs: 5_000,
      },
      recording,
    ],
    ["replaces no Job that has ended", { ...replace, ...ended }, recording],
    [
      "replaces no run that only keeps its lock",
      { ...replace, run: { ...earlier, ended: true, keptUntil: ONE_PM } },
      waits("AtLeastKept", "lock.atLeastSeconds keeps its lock"),
    ],
  ]);
});

describe("a manual run", () => {
  const trigger = { ...decided, annotations: { [TRIGGER_ANNOTATION]: "t1" } };
  const backfill = (policy = "Forbid", to = hours(-2)) => ({
    ...decided,
    annotations: {
      [BACKFILL_ANNOTATION]: JSON.stringify({ id: "b1", from: at(hours(-2)), to: at(to), policy }),
    },
  });
  const triggered = (beside: boolean) =>
    launch(NOW, "Triggered", { manual: { id: "t1", kind: "trigger" }, beside });
  const again = (beside: boolean, tick = hours(-2)) =>
    launch(tick, "Backfill", { manual: { id: "b1", kind: "backfill" }, beside });
  const among = (count: number, given: Given): Given => {
    const { stored, ...rest } = crowd(count);
    return {
      ...given,
      ...rest,
      stored: { ...stored, lastTick: NOON, token: 1 },
      spec: { concurrencyPolicy: "Allow" },
    };
  };
  const upTo = (cursor: number) => ({ stored: { lastTick: NOON, ...begunUpTo("b1", cursor) } });
  const invalid = (name: string) => ({ ...decided, annotations: { [name]: "{" } });
  const told = (name: string): Want => ({ ...idle(), event: warning("InvalidAnnotation", name) });
  checkWhole([
    ["has the time of the current second", { ...trigger, now: NOW + 999 }, triggered(false)],
    [
      "is left for three seconds to the first rank, and a moment to each other one",
      { ...trigger, rank: 2, askedForMs: () => 100 },
      idle(NOW + 3_300),
    ],
    ["does not start in a pause of the cluster", { ...trigger, ...CLUSTER_PAUSE }, idle()],
    ["starts beside 249 others", among(249, trigger), triggered(true)],
    ["waits beside 250", among(250, trigger), idle()],
    ["of a backfill starts for a range of one time", backfill(), again(false)],
    ["of a backfill starts beside 249 others", among(249, backfill("Allow")), again(true)],
    ["of a backfill waits beside 250", among(250, backfill("Allow")), idle()],
    ["of a backfill ends with its range", { ...backfill(), ...upTo(hours(-2)) }, idle()],
    [
      "of a backfill repeats the last decided time",
      { ...backfill("Forbid", ONE_PM), ...upTo(hours(-1)) },
      again(false, NOON),
    ],
    ["of a backfill goes no further", { ...backfill("Forbid", ONE_PM), ...upTo(NOON) }, idle()],
    [
      "of a backfill ends with the schedule",
      { ...backfill(), spec: { notAfter: at(hours(-3)) } },
      { do: "nothing", reason: "NeverFires" },
    ],
    [
      "of a backfill waits for mutexes that are allowed",
      { ...backfill(), ...notAllowed },
      { ...idle(), event: mutexEvent },
    ],
    ["that cannot be read is reported", invalid(TRIGGER_ANNOTATION), told(TRIGGER_ANNOTATION)],
    [
      "of a backfill that cannot be read is reported",
      invalid(BACKFILL_ANNOTATION),
      told(BACKFILL_ANNOTATION),
    ],
  ]);
});

it("without concurrencyPolicy a run waits as with Forbid", () => {
  const snapshot = snapshotOf(active);
  delete snapshot.owner?.spec.concurrencyPolicy;
  expect(decide(snapshot).event).toEqual(alreadyActive("Forbid"));
});

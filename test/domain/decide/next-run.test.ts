/** The step for a run that is not claimed yet: which replica takes it, and what it says. */
import { describe, expect, it } from "vitest";
import { TRIGGER_ANNOTATION, TRIGGER_BY_ANNOTATION } from "../../../src/api/names.ts";
import type { LockedCronJob } from "../../../src/api/types.ts";
import { parseSpec, specText } from "../../../src/domain/schedule/index.ts";
import {
  aJobView,
  aLockedCronJob,
  aStartedRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";
import { backfill } from "../gates/world.ts";
import { AFTER_LOAD, loadWith } from "../upstream.ts";
import { aMember } from "./members.ts";
import {
  askedFor,
  checkWhole,
  CLUSTER_PAUSE,
  decideOverTime,
  idle,
  NOW,
  saying,
  SOON,
  type Given,
  type Want,
} from "./whole-decisions.ts";
import { begunUpTo } from "../../builders/queue.ts";

const [TEN, ELEVEN] = [NOON - 2 * HOUR, NOON - HOUR];
const decided = { lastTick: NOON };
const trigger = { [TRIGGER_ANNOTATION]: "t1" };
const run = aStartedRun({ tick: ELEVEN });
const job = aJobView({ name: run.jobName, runId: run.runId, hasLaunchFinalizer: false });
const triggered: Want = {
  do: "launch",
  tick: NOW,
  reason: "Triggered",
  beside: false,
  manual: { id: "t1", kind: "trigger" },
};

describe("the next try of a failed run", () => {
  const request = { id: "29454480-2", kind: "retry" };
  const tryAt = (ms: number, limit = 1): Given => ({
    spec: { retry: { limit } },
    stored: { ...decided, retries: [{ id: request.id, tick: NOON, at: ms }] },
  });
  const starts: Want = {
    do: "launch",
    tick: NOON,
    manual: request,
    beside: false,
    reason: "Retry",
  };
  checkWhole([
    ["starts when its delay is over", tryAt(SOON), starts, SOON],
    [
      "is left to the first replica like a scheduled run",
      { ...tryAt(NOW), rank: 1, standByMs: 700 },
      starts,
      NOW + 700,
    ],
    [
      "is cancelled at once by any replica when the limit is lowered",
      { ...tryAt(SOON, 0), rank: 1, standByMs: 700 },
      {
        do: "skipRun",
        request,
        tick: NOON,
        reason: "RetryCancelled",
        message: saying("limit was lowered"),
      },
    ],
  ]);
});

describe("with spec.after, a time", () => {
  const after = (upstream: Given["upstream"], more: Given = {}): Given => ({
    upstream,
    ...more,
    spec: AFTER_LOAD,
    stored: { ...more.stored },
  });
  const skipped = { tick: NOON, outcome: "Skipped", reason: "JobAlreadyActive" } as const;
  const failed = { tick: ELEVEN, outcome: "Failed" } as const;
  const launch = (tick: number): Want => ({ do: "launch", tick, reason: "Due" });
  checkWhole([
    [
      "is not reported as late when it has waited for the job before it",
      after(loadWith(NOON), { now: NOON + MINUTE }),
      launch(NOON),
    ],
    [
      "starts although that job is at work on a later one",
      after(loadWith(ELEVEN), { stored: { anchor: TEN } }),
      launch(ELEVEN),
    ],
    [
      "is left to the first replica only from its own time on",
      after(loadWith(ELEVEN), { stored: { anchor: TEN }, rank: 1, standByMs: 5_000 }),
      launch(ELEVEN),
    ],
    [
      "is missed with the name of the job that has failed",
      after(loadWith(failed), { stored: { anchor: TEN } }),
      { do: "miss", tick: ELEVEN, count: 1, reason: "UpstreamFailed", upstream: "load" },
    ],
    [
      "of a backfill is skipped with that name",
      after(loadWith(failed, skipped), { annotations: backfill(ELEVEN, ELEVEN), stored: decided }),
      {
        do: "skipRun",
        request: { id: "b1", kind: "backfill" },
        tick: ELEVEN,
        reason: "UpstreamFailed",
        upstream: "load",
      },
    ],
  ]);
});

describe("a trigger", () => {
  const asked: Given = { annotations: trigger, stored: decided };
  const by = { [TRIGGER_BY_ANNOTATION]: '{"id":"t1","user":"alice"}' };
  checkWhole([
    [
      "names the user who has asked for it",
      { ...asked, annotations: { ...trigger, ...by } },
      {
        ...triggered,
        manual: { id: "t1", kind: "trigger", requested: { unverifiedUser: "alice" } },
      },
    ],
    [
      "may run beside one other run with maxActiveRuns 2",
      { ...asked, spec: { maxActiveRuns: 2 }, stored: { ...decided } },
      { ...triggered, beside: true },
    ],
    [
      "does not take the place of a scheduled run that another replica starts",
      { annotations: trigger, rank: 1, standByMs: 2_000, ...askedFor(MINUTE) },
      idle(NOON + 2_000, "StandBy"),
    ],
    [
      "waits behind an active run without the event of a scheduled run",
      { annotations: trigger, run, job, stored: decided },
      idle(),
    ],
    [
      "does not pass a time that is missed",
      { annotations: trigger, spec: { startingDeadlineSeconds: 0 } },
      { do: "miss", tick: NOON, count: 1, reason: "TooLate" },
    ],
  ]);
});

describe("the second replica leaves a request to the first for three seconds", () => {
  const second = { rank: 1, stored: decided };
  const later = { now: NOW + 3_000 };
  const asking = (annotations: Record<string, string>, stored = {}): Given => ({
    ...second,
    annotations,
    stored: { ...decided, ...stored },
  });
  const morning = backfill(TEN, ELEVEN);
  const [older, newer] = [
    ["a", "b"],
    ["a", "b", "c"],
  ];

  it.each<[string, Given, Given, string]>([
    [
      "also while the request waits for an active run",
      { ...asking(trigger), run, job },
      asking(trigger),
      "launch",
    ],
    [
      "anew after each trigger that has started",
      asking(trigger, { triggers: older }),
      asking(trigger, { triggers: newer }),
      "nothing",
    ],
    [
      "anew after each run of a backfill",
      asking(morning),
      asking(morning, begunUpTo("b1", TEN)),
      "nothing",
    ],
    [
      "but a trigger not anew after a run of a backfill",
      asking(trigger),
      asking(trigger, begunUpTo("b1", TEN)),
      "launch",
    ],
    [
      "anew after the first trigger",
      asking(trigger),
      asking(trigger, { triggers: ["a"] }),
      "nothing",
    ],
  ])("%s", (_, first, then, step) => {
    expect(decideOverTime(first, { ...then, ...later })?.do).toBe(step);
  });
});

describe("a time that a backfill runs in place of the schedule", () => {
  const event = expect.objectContaining({ reason: "MissSchedule", type: "Normal" });
  checkWhole([
    [
      "is skipped with an event that is no warning",
      { annotations: backfill(TEN, NOON) },
      { do: "miss", tick: NOON, count: 1, reason: "Backfill", event },
    ],
  ]);
});

describe("the time of @at that had passed when the operator first saw the schedule", () => {
  const spec = { schedule: `@at ${at(ELEVEN)}` };
  const missed: Want = {
    do: "miss",
    tick: ELEVEN,
    count: 1,
    reason: "AlreadyPast",
    message: saying("the operator first saw the schedule"),
  };
  const rests = (reason: string): Want => ({ do: "nothing", reason });
  const owner: LockedCronJob = { ...aLockedCronJob(), spec: AFTER_LOAD };
  const follower: Given = {
    owner,
    schedule: parseSpec(spec, "team/load"),
    stored: { schedule: specText(owner.spec) },
  };
  const outvoted = aMember("over", {
    spec,
    turn: { behind: true },
    shared: { calendar: { schedule: "new", anchor: TEN } },
    other: { schedule: "new" },
  });
  checkWhole([
    ["is recorded as missed", { spec }, missed],
    [
      "is recorded also if it is the very moment of the edit",
      { spec, stored: { anchor: ELEVEN } },
      missed,
    ],
    ["is recorded by the first replica", { spec, rank: 1 }, idle(NOW + 3_000, "NeverFires")],
    [
      "is not recorded in a suspension",
      { spec: { ...spec, suspend: true }, stored: { suspended: true } },
      rests("Suspended"),
    ],
    ["is not recorded in a pause of the cluster", { spec, ...CLUSTER_PAUSE }, rests("NeverFires")],
    [
      "is not recorded while another schedule counts in the fleet",
      outvoted,
      idle(SOON, "ScheduleDiffers"),
    ],
    [
      "is recorded only by that job, and not by one that has its times from it",
      follower,
      rests("NeverFires"),
    ],
  ]);
});

describe("under Skip, a time behind a run whose Job is gone", () => {
  const behind: Given = { spec: { concurrencyPolicy: "Skip" }, run, rank: 1, oursAt: () => SOON };
  checkWhole([
    ["waits for the record of that run's end", behind, idle(SOON, "LaunchInProgress")],
    [
      "is skipped once a pod of that run was found to be active",
      { ...behind, passOver: new Set([run.runId]) },
      {
        do: "miss",
        tick: NOON,
        count: 1,
        reason: "JobAlreadyActive",
        event: expect.objectContaining({ type: "Normal" }),
      },
    ],
  ]);
});

it("the second replica leaves each pause after failures to the first anew", () => {
  const failedAt = (lastFailure: number, now: number): Given => ({
    spec: { pauseAfterFailures: 1 },
    stored: { consecutiveFailures: 1, lastFailure },
    rank: 1,
    now,
  });
  expect(decideOverTime(failedAt(TEN, NOW), failedAt(TEN, NOW + 3_000))?.do).toBe("noteSuspend");
  expect(decideOverTime(failedAt(TEN, NOW), failedAt(NOON, NOW + 3_000))?.do).toBe("nothing");
});

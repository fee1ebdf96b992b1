/** A job is suspended or edited in only some clusters of a fleet (docs/fleet.md#when-the-clusters-differ). */
import { describe, expect } from "vitest";
import { DONE_UNTIL_ANNOTATION, TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import type { ConcurrencyPolicy } from "../../../src/api/types.ts";
import { digestOf } from "../../../src/domain/requests/taken.ts";
import { aJobView, aLedger, aStartedRun, at, HOUR, NOON } from "../../../tools/samples/objects.ts";
import { aSight } from "../../builders/fleet.ts";
import { aMember, DRAINED, OTHER_IS_OFF, OWNED_BY_OTHER, type Member } from "./members.ts";
import {
  checkWhole,
  CLUSTER_PAUSE,
  idle,
  NOW,
  ONE_PM,
  saying,
  SOON,
  WRONG_CLOCK,
  type Want,
} from "./whole-decisions.ts";

const reason = "OtherCluster";
const unheard = { clusters: { hasHeard: () => false } };
/** The schedule that counts is one that this cluster does not have. */
const outvoted: Member = {
  turn: { behind: true },
  shared: { calendar: { schedule: "new", anchor: NOON - HOUR } },
};
const edited = { spec: { schedule: "5 * * * *" }, stored: { schedule: aLedger().schedule } };

describe("a cluster needs no ownership", () => {
  const copied = {
    annotations: { [TRIGGER_ANNOTATION]: "t1" },
    stored: { taken: [digestOf({ kind: "trigger", id: "t1" })] },
  };
  checkWhole([
    [
      "to be suspended",
      aMember("over", { ...OWNED_BY_OTHER, spec: { suspend: true } }),
      { do: "noteSuspend", reason: "Suspended", until: Infinity },
    ],
    [
      "to pass over a request that was taken before",
      aMember("over", { ...OWNED_BY_OTHER, ...copied }),
      {
        do: "passRequest",
        reason: "RequestDone",
        request: { kind: "trigger", id: "t1" },
        tick: 0,
      },
    ],
  ]);
});

describe("a job that is resumed", () => {
  const resumed = (is: "over" | "ours", more: Member = {}) =>
    aMember(is, {
      ...more,
      spec: { onResume: "FromNow", ...more.spec },
      stored: { suspended: true, ...more.stored },
    });
  const resume = (more: object): Want => ({ do: "resume", reason: "Resumed", ...more });
  const note: Want = { do: "noteResume", reason };
  const catchUp: Member = { ...OTHER_IS_OFF, spec: { onResume: "CatchUp" } };
  const notedAt = (ms: number) =>
    resumed("over", { ...OTHER_IS_OFF, stored: { suspendedUntil: ms } });
  checkWhole([
    [
      "drops no time while another cluster has gone on",
      resumed("over"),
      resume({ keepsTimes: true }),
    ],
    [
      "obeys onResume after a pause for failures, which holds across clusters",
      resumed("ours", { spec: { pauseAfterFailures: 2 }, shared: { consecutiveFailures: 2 } }),
      resume({ since: Infinity }),
    ],
    [
      "counts from the moment at which the first cluster was resumed",
      resumed("ours", { other: { off: true, resumedAt: NOON - 5 } }),
      resume({ since: NOON - 5 }),
    ],
    [
      "needs no ownership with onResume CatchUp",
      resumed("over", catchUp),
      resume({ since: Infinity }),
    ],
    [
      "needs none when no time is due",
      resumed("over", { ...OTHER_IS_OFF, stored: { lastTick: NOON } }),
      resume({ since: Infinity }),
    ],
    [
      "needs none when its schedule does not count",
      resumed("over", { ...outvoted, other: { off: true, schedule: "new" } }),
      resume({ since: Infinity }),
    ],
    [
      "records the moment before it asks for ownership to drop times",
      resumed("over", OTHER_IS_OFF),
      note,
    ],
    [
      "does so also to drop the times that a CronJob has run",
      resumed("over", { ...catchUp, annotations: { [DONE_UNTIL_ANNOTATION]: at(NOON) } }),
      note,
    ],
    ["does so also before the planned end of its suspension", notedAt(NOW + 30_001), note],
    [
      "asks for ownership then, whichever clock has recorded the moment",
      notedAt(NOW + 30_000),
      { do: "takeTurn", reason },
    ],
    [
      "waits until the voters have told of the job",
      resumed("ours", { fleet: aSight() }),
      idle(SOON, "StandBy"),
    ],
    [
      "waits until the voters have told of the clusters",
      resumed("ours", unheard),
      idle(SOON, "StandBy"),
    ],
  ]);
});

describe("an edit of the schedule", () => {
  checkWhole([
    [
      "counts as soon as one cluster has it",
      aMember("ours", edited),
      { do: "rebase", reason: "ScheduleChanged", schedule: saying("5 * * * *") },
    ],
    [
      "waits until the voters have told of the clusters",
      aMember("ours", { ...edited, ...unheard }),
      idle(SOON, "StandBy"),
    ],
    [
      "waits in a drained cluster",
      aMember("over", { ...edited, ...DRAINED }),
      idle(SOON, "ScheduleDiffers"),
    ],
  ]);
});

describe("a cluster with the old schedule", () => {
  const differs = idle(SOON, "ScheduleDiffers");
  const lost = { clusters: { isLost: () => true } };
  const behind = { ...outvoted, other: { schedule: "new" } };
  checkWhole([
    ["starts no scheduled run", aMember("over", behind), differs],
    [
      "lets its schedule count again when all clusters with the new one are lost",
      aMember("ours", { ...behind, ...lost }),
      { do: "takeSchedule", reason },
    ],
    [
      "does not do so before it has heard of them",
      aMember("over", { ...outvoted, ...unheard }),
      differs,
    ],
    [
      "does not do so on a replica with a wrong clock",
      aMember("over", { ...outvoted, ...WRONG_CLOCK }),
      idle(SOON, "ClockSkew"),
    ],
  ]);
});

describe("a suspended cluster that still has an active run", () => {
  const run = aStartedRun({ tick: NOON - HOUR });
  const job = aJobView({ name: run.jobName, runId: run.runId, hasLaunchFinalizer: false });
  const active = (
    concurrencyPolicy: ConcurrencyPolicy,
    more: Member = {},
    is: "ours" | "over" = "ours",
  ) =>
    aMember(is, {
      run,
      job,
      ...more,
      spec: { concurrencyPolicy, suspend: true, ...more.spec },
      stored: { suspended: true, ...more.stored },
    });
  const stop: Want = { do: "stop", reason: "Replaced" };
  const rests = (until?: number): Want => ({ do: "nothing", reason: "Suspended", at: until });
  const resumedAt = (ms: number) => ({ other: { off: true, resumedAt: ms } }) as const;
  const late = { spec: { startingDeadlineSeconds: 0 } };
  checkWhole([
    ["stops it under Replace, for the run of another cluster", active("Replace"), stop],
    [
      "does so also when the whole cluster is paused",
      aMember("ours", { run, job, ...CLUSTER_PAUSE, spec: { concurrencyPolicy: "Replace" } }),
      stop,
    ],
    [
      "skips the time of the others under Skip",
      active("Skip"),
      {
        do: "miss",
        reason: "JobAlreadyActive",
        tick: NOON,
        count: 1,
        behind: job,
        event: expect.objectContaining({ type: "Normal" }),
      },
    ],
    [
      "lets their time wait under Forbid, and looks again at the next one",
      active("Forbid"),
      rests(ONE_PM),
    ],
    [
      "looks again when their next time is due",
      active("Replace", { stored: { lastTick: NOON } }),
      rests(ONE_PM),
    ],
    [
      "does not look again after the last time",
      active("Forbid", { spec: { notAfter: at(NOON + 1_000) }, other: { schedule: "any" } }),
      rests(),
    ],
    ["stops nothing while all clusters are suspended", active("Replace", OTHER_IS_OFF), rests()],
    [
      "stops it for a time since another cluster was resumed",
      active("Replace", resumedAt(NOON)),
      stop,
    ],
    [
      "does not stop it for a time before that",
      active("Replace", resumedAt(NOON + 1)),
      rests(ONE_PM),
    ],
    [
      "skips no time for a cluster that has still to obey onResume",
      active("Skip", resumedAt(NOON)),
      rests(ONE_PM),
    ],
    [
      "stops nothing by a schedule that does not count",
      active("Replace", { ...outvoted, other: { schedule: "new" } }),
      rests(SOON),
    ],
    [
      "stops nothing by an edit that waits",
      active("Replace", { ...edited, spec: { schedule: "*/5 * * * *" } }),
      rests(SOON),
    ],
    [
      "stops nothing in a pause for failures, which holds across clusters",
      active("Replace", {
        spec: { suspend: false, pauseAfterFailures: 1 },
        stored: { consecutiveFailures: 1 },
      }),
      { do: "nothing", reason: "PausedAfterFailures" },
    ],
    ["decides no time when it does not own the job", active("Allow", late, "over"), rests()],
    [
      "decides no time once that run is over",
      aMember("ours", { spec: { ...late.spec, suspend: true }, stored: { suspended: true } }),
      { do: "endTurn", reason },
    ],
  ]);
});

/** Nothing that is stuck holds up the schedule: an open attempt, a finalizer, or a pod that never starts. */
import { describe, expect, it } from "vitest";
import { STOP_ANNOTATION } from "../../../src/api/names.ts";
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { decide } from "../../../src/domain/wiring/decide.ts";
import type { JobView } from "../../../src/domain/job/job.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import { check } from "../../builders/decisions.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  anAttempt,
  aRun,
  aStartedRun,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";
import { checkRuns, LATER, NOW } from "../../builders/run-decisions.ts";
import { aSnapshot, present } from "../../builders/snapshot.ts";

const spec = (fields: Partial<LockedCronJobSpec>) => ({ owner: aLockedCronJob(fields) });
const job = (fields: Partial<JobView> = {}) => ({ jobs: [aJobView(fields)] });
const running = (fields: Partial<JobView> = {}) => job({ hasLaunchFinalizer: false, ...fields });
const paused = (kind: string, until = NOON + 2 * HOUR) => ({
  pausedUntil: (step: string) => (step.startsWith(kind) ? until : 0),
});
const suspended = (run: Run, fields: Partial<LockedCronJobSpec> = {}, lastTick = NOON) => ({
  ...spec({ suspend: true, ...fields }),
  ledger: present(aLedger({ lastTick, runs: [run], suspended: true })),
});
const refused = (at: number, retryAt: number): Run =>
  aRun({
    attempts: [anAttempt({ settled: true })],
    refusal: { reason: "Forbidden", message: "quota", count: 5, at, retryAt },
  });
const late = { ...spec({ startingDeadlineSeconds: 10 }), now: NOON + 10_001 };
const waiting = aRun({
  attempts: [],
  waiting: { by: "me/1", since: NOON, until: NOON + HOUR, retryMs: 1_000 },
});

describe("a run whose POST may still arrive", () => {
  checkRuns([
    [
      "is left to its process for a moment",
      aRun(),
      { ...late, oursAt: () => NOON + 11_000 },
      { do: "nothing", at: NOON + 11_000 },
    ],
    [
      "is looked at again while its name cannot be taken",
      aRun(),
      { ...late, ...paused("takeName") },
      { do: "nothing", at: late.now + 5_000 },
    ],
    [
      "gives way to a newer one after an outage",
      aRun(),
      { now: NOON + HOUR },
      { do: "takeName", reason: "Superseded" },
    ],
    ["starts late while no newer one is due", aRun(), { now: NOON + HOUR - 1 }, { do: "takeOver" }],
    [
      "starts after an outage when every run is to start",
      aRun(),
      { ...spec({ concurrencyPolicy: "Queue" }), now: NOON + HOUR },
      { do: "takeOver" },
    ],
    [
      "starts after a crash, though a newer one is due",
      aRun(),
      { ...spec({ schedule: "* * * * * *" }), now: NOON + MINUTE - 1 },
      { do: "takeOver" },
    ],
    [
      "starts at any time if it is manual",
      aRun({ manual: { id: "one", kind: "trigger" } }),
      { ...late, now: NOON + 2 * HOUR },
      { do: "takeOver" },
    ],
    [
      "is missed once a placeholder has its name",
      aRun(),
      { ...late, ...job({ placeholder: "TooLate" }) },
      {
        do: "abandon",
        missed: true,
        reason: "TooLate",
        message: expect.stringContaining("startingDeadlineSeconds"),
      },
    ],
    [
      "has the reason of its placeholder",
      aRun(),
      job({ placeholder: "Superseded" }),
      { do: "abandon", missed: true, reason: "Superseded" },
    ],
    [
      "has no reason that a user wrote",
      aRun(),
      job({ placeholder: "<b>" }),
      { do: "abandon", reason: "TooLate" },
    ],
  ]);
});

describe("in a suspension, a run without a Job", () => {
  const old = { now: NOON + MINUTE + 1 };
  const fromNow = { onResume: "FromNow" } as const;
  checkRuns([
    ["starts if it was claimed a moment before", aRun(), suspended(aRun()), { do: "takeOver" }],
    [
      "is put back after an outage",
      aRun(),
      { ...suspended(aRun()), ...old, fate: "past" },
      { do: "abandon", missed: false, later: true },
    ],
    [
      "keeps its name while its POST may arrive",
      aRun(),
      { ...suspended(aRun()), ...old },
      { do: "nothing", at: old.now + 5_000 },
    ],
    [
      "loses its name with onResume FromNow",
      aRun(),
      { ...suspended(aRun(), fromNow), ...old },
      { do: "takeName", reason: "Suspended" },
    ],
    [
      "is put back if it waits for a mutex",
      waiting,
      suspended(waiting),
      { do: "abandon", missed: false, later: true },
    ],
    [
      "is missed with onResume FromNow",
      waiting,
      suspended(waiting, fromNow),
      { do: "abandon", missed: true },
    ],
    [
      "is put back also when a later time is decided",
      waiting,
      suspended(waiting, {}, NOON + HOUR),
      { do: "abandon", missed: false, later: true },
    ],
    [
      "is missed then in a fleet, where the later time would be open, too",
      waiting,
      {
        ...suspended(waiting),
        ledger: present(
          aLedger({
            lastLaunched: NOON + HOUR,
            lastTick: NOON + HOUR,
            runs: [waiting],
            suspended: true,
            turn: { n: 1, is: "ours" },
          }),
        ),
      },
      { do: "abandon", missed: true },
    ],
  ]);
});

describe("a refused run is tried once more", () => {
  const deadline = spec({ startingDeadlineSeconds: 30 });
  checkRuns([
    [
      "before its deadline",
      refused(NOON, NOON + 31_000),
      deadline,
      { do: "nothing", at: NOON + 28_501 },
    ],
    [
      "before a newer run is due",
      refused(NOON, NOON + 2 * HOUR),
      {},
      { do: "nothing", at: NOON + HOUR - 1_500 },
    ],
    [
      "and not twice",
      refused(NOON + 28_501, NOON + 60_000),
      { ...deadline, now: NOON + 29_000 },
      { do: "nothing", at: NOON + 30_001 },
    ],
  ]);
});

describe("a deleted Job that a finalizer keeps", () => {
  const open = aRun({ jobUID: "job-1" });
  const deleted = job({ deleting: true, deletedAt: NOON });
  checkRuns([
    ["may still get a pod", open, deleted, { do: "nothing", at: NOON + 2_000 }],
    [
      "ends its run, also with an open attempt",
      open,
      { ...deleted, now: NOON + 2_000 },
      { do: "lookForJob" },
    ],
  ]);
});

describe("a finalizer that cannot be removed", () => {
  const stuck = paused("dropFinalizer");
  const done = job({ outcome: "Complete", finishedAt: NOON });
  checkRuns([
    ["does not keep the run from its end", aStartedRun(), { ...done, ...stuck }, { do: "finish" }],
  ]);
  check([
    [
      "does not keep the next run from its start",
      { ...done, ...stuck, now: NOON + HOUR },
      { do: "launch" },
    ],
  ]);
});

describe("the next try to remove a finalizer", () => {
  const retried = { ...job({ outcome: "Complete" }), ...paused("dropFinalizer", NOON) };
  const ledger = present(aLedger({ lastTick: NOON }));
  check([
    ["comes after a run that is due", { ...retried, ledger, now: NOON + HOUR }, { do: "launch" }],
    [
      "is not made right before one",
      { ...retried, ledger, now: NOON + HOUR - 9_999 },
      { do: "nothing", at: NOON + HOUR },
    ],
    [
      "is made at other times",
      { ...retried, ledger, now: NOON + HOUR - 10_000 },
      { do: "dropFinalizer" },
    ],
  ]);
});

describe("a Job with a short time to live", () => {
  const short = (fields: Partial<JobView> = {}) => job({ shortLived: true, ...fields });
  checkRuns([
    ["keeps the finalizer while it runs", aStartedRun(), short(), { do: "nothing" }],
    [
      "keeps it until its result is recorded",
      aStartedRun(),
      short({ outcome: "Failed", deleting: true }),
      { do: "finish" },
    ],
    [
      "loses it then",
      aStartedRun({ ended: true }),
      short({ outcome: "Failed" }),
      { do: "dropFinalizer" },
    ],
    [
      "loses it when a person deletes it",
      aStartedRun(),
      short({ deleting: true }),
      { do: "dropFinalizer" },
    ],
  ]);
});

describe("a placeholder", () => {
  const given = aRun({ jobUID: "job-1", ended: true });
  const placeholder = (fields = {}) => job({ placeholder: "TooLate", ...fields });
  checkRuns([
    ["is deleted", given, placeholder(), { do: "discard" }],
    [
      "holds up no run",
      given,
      { ...placeholder({ deleting: true }), now: NOON + HOUR },
      { do: "launch" },
    ],
    [
      "holds up no run if it cannot be deleted",
      given,
      { ...placeholder(), ...paused("discard"), now: NOON + HOUR },
      { do: "launch" },
    ],
  ]);
  check([["is deleted when it comes after its run is over", placeholder(), { do: "discard" }]]);
});

describe("a person stops", () => {
  const stop = (names = `other, ${aRun().jobName}`) => ({
    owner: aLockedCronJob({}, { annotations: { [STOP_ANNOTATION]: names } }),
  });
  const reason = "StopRequested";
  checkRuns([
    ["a run with a Job", aStartedRun(), { ...stop(), ...running() }, { do: "stop", reason }],
    ["a run that waits for a mutex", waiting, stop(), { do: "abandon", reason }],
    ["a refused run", refused(NOON, NOON + HOUR), stop(), { do: "abandon", reason }],
    [
      "a run whose POST may arrive, also in a pause of the cluster",
      aRun(),
      { ...stop(), clusterPause: { until: Infinity } },
      { do: "takeName", reason },
    ],
    [
      "no other run",
      aStartedRun(),
      { ...stop(`${aRun().jobName}0`), ...running() },
      { do: "nothing" },
    ],
    [
      "no run that has finished",
      aStartedRun(),
      { ...stop(), ...running({ outcome: "Complete" }) },
      { do: "finish" },
    ],
    [
      "by the next replica when the first one does not",
      aStartedRun(),
      { ...stop(), ...running(), rank: 1 },
      { do: "stop" },
    ],
    [
      "which waits for its turn",
      aStartedRun(),
      { ...stop(), ...running(), rank: 1, ...LATER },
      { do: "nothing", at: NOW + 500 },
    ],
  ]);
});

describe("the pods of a Job", () => {
  const unready = running({ unready: true });
  const later = { ...unready, now: NOON + 30_000 };
  const limited = { ...unready, ...spec({ pendingTimeoutSeconds: 10 }) };
  const told = aStartedRun({ pending: "no node" });
  checkRuns([
    ["have 30 seconds to get ready", aStartedRun(), unready, { do: "nothing", at: NOON + 30_000 }],
    ["are looked at then", aStartedRun(), later, { do: "lookAtPods", isLate: false }],
    [
      "by the first replica alone",
      aStartedRun(),
      { ...later, rank: 1 },
      { do: "nothing", at: later.now + 5_000 },
    ],
    [
      "cost no request when one is ready",
      aStartedRun(),
      { ...later, ...running() },
      { do: "nothing" },
    ],
    [
      "are not looked at while the run is stopped",
      aStartedRun(),
      { ...later, ...running({ unready: true, deleting: true }) },
      { do: "nothing" },
    ],
    ["lose their cause when one is ready", told, running(), { do: "lookAtPods", isLate: false }],
    ["get all of their limit", aStartedRun(), limited, { do: "nothing", at: NOON + 11_000 }],
    [
      "are late after it, whatever pause there was",
      aStartedRun(),
      {
        ...limited,
        now: NOON + 11_000,
        pausedUntil: (step) => (step.endsWith("late") ? 0 : Infinity),
      },
      { do: "lookAtPods", isLate: true },
    ],
    [
      "are late for the next replica, too",
      aStartedRun(),
      { ...limited, now: NOON + 13_000, rank: 1 },
      { do: "lookAtPods", isLate: true },
    ],
    [
      "are not judged by a wrong clock",
      aStartedRun(),
      { ...limited, now: NOON + MINUTE, clockSkewMs: MINUTE },
      { do: "nothing" },
    ],
  ]);
});

it("the first run does not wait for the replica that should create the ledger", () => {
  const owner = aLockedCronJob({}, { creationTimestamp: new Date(NOON - 1_000).toISOString() });
  const second = { owner, ledger: { state: "absent" }, rank: 1, standByMs: 75 } as const;
  expect(decide(aSnapshot({ ...second, now: NOON }))).toMatchObject({
    do: "nothing",
    at: NOON + 75,
  });
  expect(decide(aSnapshot({ ...second, now: NOON + 75 })).do).toBe("initLedger");
});

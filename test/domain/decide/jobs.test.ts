/** What is done with a Job that exists, by which replica, and from when. */
import { describe, expect, it } from "vitest";
import { STOP_ANNOTATION } from "../../../src/api/names.ts";
import { decide } from "../../../src/domain/wiring/decide.ts";
import { stepId } from "../../../src/domain/decide/steps.ts";
import type { JobView } from "../../../src/domain/job/job.ts";
import { parseSpec } from "../../../src/domain/schedule/index.ts";
import {
  aJobView,
  aLedger,
  anAttempt,
  aRun,
  aStartedRun,
  NOON,
} from "../../../tools/samples/objects.ts";
import {
  checkWhole,
  idle,
  INVALID,
  NOW,
  ONE_PM,
  saying,
  snapshotOf,
  SOON,
  WRONG_CLOCK,
  type Given,
  type Want,
} from "./whole-decisions.ts";

const run = aStartedRun();
const free = (fields: Partial<JobView> = {}) => aJobView({ hasLaunchFinalizer: false, ...fields });
const done = { outcome: "Complete", finishedAt: NOON } as const;
const third = { rank: 2, standByMs: 150, oursAt: () => NOW + 700 };
const open = { attempts: [anAttempt()] };
const decided = { stored: { lastTick: NOON } };
const finish: Want = { do: "finish", reason: "JobFinished" };
const lookForJob: Want = { do: "lookForJob", reason: "JobGone" };
const drop = (stray: boolean): Want => ({ do: "dropFinalizer", stray, reason: "FinalizerPending" });

describe("a Job of a claim is recorded", () => {
  const claimed = { run: aRun(), job: aJobView({ attempt: 2 }) };
  const record: Want = {
    do: "recordStarted",
    jobUID: "job-1",
    n: 2,
    names: [],
    reason: "JobObserved",
  };
  const schedules = [{ name: "hourly", schedule: "0 * * * *" }];
  checkWhole([
    ["by another replica after its own had time", { ...claimed, ...third }, record, NOW + 700],
    [
      "without an attempt if it names none",
      { ...claimed, job: aJobView({ attempt: undefined }) },
      { ...record, n: 0 },
    ],
    [
      "with the names of its schedules",
      { ...claimed, schedule: parseSpec({ schedules }, "team/report") },
      { ...record, names: ["hourly"] },
    ],
    ["also while the schedule is invalid", { ...claimed, ...INVALID }, record],
  ]);
});

describe("a started run", () => {
  const deleted = free({ deleting: true, deletedAt: NOON });
  const locked = aStartedRun({ lockedAt: NOON });
  const ended = aStartedRun({ ended: true });
  const kept = aStartedRun({ ended: true, keptUntil: NOW });
  checkWhole([
    [
      "settles a POST that cannot arrive",
      { run: aStartedRun(open), fate: "past" },
      { do: "settle", ns: [1], reason: "AttemptSettled" },
    ],
    ["is looked at again while one may", { run: aStartedRun(open), job: aJobView() }, idle(SOON)],
    ["needs no look after that", { run, job: free() }, idle()],
    [
      "loses the finalizer by a later rank later",
      { run, job: aJobView(), ...third },
      drop(false),
      NOW + 700,
    ],
    ["is finished by a later rank later", { run, job: free(done), ...third }, finish, NOON + 4_150],
    [
      "is looked for two seconds after its Job was deleted",
      { run, job: deleted },
      lookForJob,
      NOON + 2_000,
    ],
    ["is looked for by a later rank later", { run, ...third }, lookForJob, NOW + 700],
    ["is finished by a wrong clock", { run, job: free(done), ...WRONG_CLOCK }, finish],
    [
      "is not finished by it with lock.atLeastSeconds",
      { run: locked, job: free(done), ...WRONG_CLOCK },
      idle(SOON, "ClockSkew"),
    ],
    ["is finished by a right clock then", { run: locked, job: free(done) }, finish],
    [
      "gives up a kept lock by a later rank later",
      { run: kept, ...third },
      { do: "releaseLock", reason: "AtLeastKept" },
      NOW + 4_000,
    ],
    [
      "is closed by a later rank later",
      { run: ended, ...third },
      { do: "close", reason: "AttemptSettled" },
      NOW + 700,
    ],
    [
      "frees a short-lived Job once the end is recorded",
      { run: ended, job: aJobView({ ...done, shortLived: true }) },
      drop(false),
    ],
    [
      "keeps a deleted short-lived Job that has a result",
      { run, job: aJobView({ ...done, shortLived: true, deleting: true }) },
      finish,
    ],
  ]);
});

describe("a request to stop a run", () => {
  const stop = { annotations: { [STOP_ANNOTATION]: run.jobName } };
  const stopped: Want = { do: "stop", reason: "StopRequested" };
  checkWhole([
    ["is left to the ranks before", { run, job: free(), ...stop, ...third }, stopped, NOW + 700],
    [
      "waits after a failure",
      { run, job: free(), ...stop, pausedUntil: () => NOW + 9 },
      stopped,
      NOW + 9,
    ],
    ["does nothing to a Job that has finished", { run, job: free(done), ...stop }, finish],
    [
      "is passed on when its Job is gone",
      { run, ...stop },
      { ...lookForJob, stop: expect.objectContaining({ reason: "StopRequested" }) },
    ],
    [
      "does nothing to a Job that is being deleted",
      { run, job: free({ deleting: true }), ...stop },
      idle(),
    ],
    [
      "does nothing to a run that has ended",
      { run: aStartedRun({ ended: true }), job: free(), ...stop },
      { do: "close", reason: "AttemptSettled" },
    ],
    [
      "also stops a run of a predecessor",
      { run: aStartedRun({ formerOwner: "owner-0" }), job: free(), ...stop },
      { do: "stop", reason: "StopRequested" },
    ],
    [
      "does nothing to another run",
      { run, job: free(), annotations: { [STOP_ANNOTATION]: "report-1" } },
      idle(),
    ],
  ]);
});

describe("the pods of a Job without a ready one", () => {
  const unready = { run, job: free({ unready: true }) };
  const later = { ...unready, now: NOON + 30_000 };
  const limit = { spec: { pendingTimeoutSeconds: 10 } };
  const look = (isLate: boolean): Want => ({ do: "lookAtPods", isLate, reason: "PodsPending" });
  const told = { run: aStartedRun({ pending: "no node" }), job: free() };
  const stop = { reason: "Replaced", message: "replaced" } as const;
  checkWhole([
    ["are looked at after 30 seconds", unready, look(false), NOON + 30_000],
    [
      "are late two seconds later for each rank",
      { ...unready, ...limit, rank: 2 },
      look(true),
      NOON + 15_000,
    ],
    ["are watched by later ranks, too", { ...later, rank: 1 }, idle(NOON + 35_000)],
    ["lose their cause by the first rank only", { ...told, rank: 1 }, idle(SOON)],
    [
      "are not looked at while the run is passed over",
      { ...later, passOver: new Set([run.runId]) },
      idle(),
    ],
    [
      "are not looked at when the Job is deleted",
      { ...later, job: free({ unready: true, deleting: true }) },
      idle(),
    ],
    [
      "are not looked at when the run has ended",
      { ...later, run: aStartedRun({ ...open, ended: true }) },
      idle(NOON + 35_000),
    ],
    [
      "are not looked at when the run is to stop",
      {
        ...later,
        run: aStartedRun({ stop }),
        pausedUntil: (id) => (id.startsWith("stop") ? Infinity : 0),
      },
      idle(),
    ],
    [
      "are not looked at when it is another Job of that name",
      { ...later, job: free({ unready: true, uid: "job-2" }), rank: 1, oursAt: () => Infinity },
      idle(),
    ],
  ]);
});

describe("a Job without a run", () => {
  const event = {
    reason: "UnexpectedJob",
    type: "Warning",
    message: saying(run.jobName),
    once: "unexpected job-1",
  };
  const placeholder = free({ placeholder: "TooLate" });
  checkWhole([
    [
      "loses its finalizer after two seconds, and later by later ranks",
      { ...decided, job: aJobView(), ...third },
      drop(true),
      NOON + 2_150,
    ],
    [
      "is reported after two seconds",
      { ...decided, job: free() },
      { ...idle(), event },
      NOON + 2_000,
    ],
    [
      "is deleted if it is a placeholder",
      { ...decided, job: placeholder },
      { do: "discard", reason: "FinalizerPending" },
    ],
    ["is not deleted twice", { ...decided, job: { ...placeholder, deleting: true } }, idle()],
    [
      "is not reported if it is a placeholder",
      { ...decided, job: placeholder, now: SOON, pausedUntil: () => Infinity },
      idle(),
    ],
  ]);
});

describe("a step that has failed before", () => {
  const failed = { pausedUntil: () => 1 };
  const held = { run, job: aJobView(), ...failed };
  const placeholder = { job: free({ placeholder: "TooLate" }), ...failed };
  checkWhole([
    ["comes after a due run", placeholder, { do: "launch", tick: NOON, reason: "Due" }],
    [
      "removes a finalizer up to ten seconds before a run",
      { ...held, now: ONE_PM - 10_000 },
      drop(false),
    ],
    ["removes none after that", { ...held, now: ONE_PM - 9_999 }, idle()],
    ["removes one when no run is to come", { ...held, owner: undefined }, drop(false)],
    [
      "deletes a placeholder also right before a run",
      { ...placeholder, ...decided, now: ONE_PM - 1 },
      { do: "discard", reason: "FinalizerPending" },
    ],
    [
      "does not delay one that has not failed",
      { ...held, pausedUntil: () => 0, now: ONE_PM - 1 },
      drop(false),
    ],
  ]);
});

describe("finished Jobs", () => {
  const job = (name: string, startedAt: number, fields: Partial<JobView> = {}) =>
    free({ ...done, name, uid: name, runId: name, startedAt, ...fields });
  const none = { ...decided, spec: { successfulJobsHistoryLimit: 0 } };
  const [a, b, c] = [job("a", 2), job("b", 2), job("c", 1)];
  const prune = (...jobs: JobView[]): Want => ({ do: "prune", jobs, reason: "JobFinished" });
  checkWhole([
    [
      "go in the order of their start, then of their names",
      { ...none, jobs: [b, a, c] },
      prune(c, a, b),
    ],
    ["go one by one as well", { ...none, job: a }, prune(a)],
    ["are left to the first rank", { ...none, job: a, rank: 1 }, idle(SOON)],
    ["stay while they are being deleted", { ...none, job: { ...a, deleting: true } }, idle()],
    ["stay if another owner has them", { ...none, job: { ...a, ownerUid: "owner-0" } }, idle()],
    [
      "stay while they have the finalizer",
      { ...none, job: { ...a, hasLaunchFinalizer: true } },
      idle(NOON + 2_000),
    ],
    [
      "stay while their run is open",
      { ...none, run: aStartedRun({ ...open, ended: true }), job: free(done) },
      idle(SOON),
    ],
  ]);

  it("are kept three times after a success and once after a failure, by default", () => {
    const failed = [job("x", 1, { outcome: "Failed" }), job("y", 2, { outcome: "Failed" })];
    const snapshot = snapshotOf({ ...decided, jobs: [a, b, c, job("d", 3), ...failed] });
    delete snapshot.owner?.spec.successfulJobsHistoryLimit;
    delete snapshot.owner?.spec.failedJobsHistoryLimit;
    expect(decide(snapshot)).toMatchObject({ do: "prune", jobs: [c, failed[0]] });
  });
});

describe("a deleted ledger", () => {
  const ledger: Given["ledger"] = {
    state: "present",
    ledger: aLedger({ lastTick: NOON }),
    heldInDeletion: true,
  };
  checkWhole([
    ["goes when nothing needs it", { ledger }, { do: "releaseLedger", reason: "FinalizerPending" }],
  ]);
});

it("each step on each Job or run has a pause of its own", () => {
  const job = aJobView();
  expect([
    stepId({ do: "discard", job }),
    stepId({ do: "takeName", run }),
    stepId({ do: "lookAtPods", run, job, isLate: false }),
    stepId({ do: "lookAtPods", run, job, isLate: true }),
    stepId({ do: "resume" }),
  ]).toEqual([
    "discard job-1",
    `takeName ${run.runId}`,
    "lookAtPods job-1",
    "lookAtPods job-1 late",
    "resume ",
  ]);
});

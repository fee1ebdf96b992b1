/** A cluster that cannot start a run passes it on. A pod that exists never moves (docs/fleet.md#a-cluster-is-lost). */
import { describe, expect } from "vitest";
import type { JobView } from "../../../src/domain/job/job.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import {
  aJobView,
  anAttempt,
  aRun,
  aStartedRun,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { backfill } from "../gates/world.ts";
import { aMember, DRAINED, OTHER_IS_OFF, type Member } from "./members.ts";
import {
  checkWhole,
  CLUSTER_PAUSE,
  SOON,
  idle,
  NOW,
  ONE_PM,
  saying,
  type Want,
} from "./whole-decisions.ts";

const reason = "OtherCluster";
const [TEN, ELEVEN] = [NOON - 2 * HOUR, NOON - HOUR];
const manual = { manual: { id: "t1", kind: "trigger" } } as const;
const allow = { concurrencyPolicy: "Allow" } as const;
const waiting = { by: "me/1", since: NOON, until: ONE_PM, retryMs: 1_000 };
const waiter = (tick: number, more: Partial<Run> = {}): Run =>
  aRun({ tick, attempts: [], waiting, lock: { mutexes: ["team/db"] }, ...more });
const refused = (tick: number, more: Partial<Run> = {}): Run =>
  aRun({
    tick,
    attempts: [anAttempt({ settled: true })],
    refusal: { reason: "Forbidden", message: "quota", retryAt: NOON, count: 1 },
    ...more,
  });
const left = (run: Run): Want => ({ do: "abandon", run, missed: false, again: true, reason });
const withRuns = (runs: Run[], more: Member = {}) =>
  aMember("ours", {
    ...more,
    spec: { ...allow, catchUp: { policy: "All" }, ...more.spec },
    stored: { lastTick: NOON, runs, ...more.stored },
  });

describe("a run whose Job has failed without a pod", () => {
  const failed = (job: Partial<JobView> = {}, more: Member = {}, is: "ours" | "ended" = "ours") =>
    aMember(is, {
      run: aStartedRun(),
      job: aJobView({
        hasLaunchFinalizer: false,
        outcome: "Failed",
        podless: true,
        finishedAt: NOON,
        ...job,
      }),
      ...more,
    });
  const moves: Want = { do: "finish", again: true, reason, message: saying("got no pod") };
  const stays: Want = { do: "finish", reason: "JobFinished" };
  const hadPod = aJobView({ hasLaunchFinalizer: false, outcome: "Failed" });
  const beside = (later: Run) => failed({}, { stored: { runs: [aStartedRun(), later] } });
  checkWhole([
    ["moves to another cluster", failed(), moves],
    [
      "moves although its own start is recorded",
      failed({}, { stored: { lastLaunched: NOON } }),
      moves,
    ],
    [
      "moves if the Job was deleted only after its end",
      failed({ deleting: true, deletedAt: NOON }),
      moves,
    ],
    [
      "stays if the Job was deleted before, because its pods are not counted then",
      failed({ deleting: true, deletedAt: NOON - 1 }),
      stays,
    ],
    ["stays if it is not known when the Job was deleted", failed({ deleting: true }), stays],
    [
      "stays if it is not known when the deleted Job has ended",
      failed({ deleting: true, deletedAt: NOON, finishedAt: undefined }),
      stays,
    ],
    ["stays if the Job has had a pod after all", failed({}, { job: hadPod }), stays],
    ["stays once the ownership has ended", failed({}, {}, "ended"), stays],
    ["stays if it is from before the ownership", failed({}, { turn: { from: 1 } }), stays],
    ["stays if that is not known", failed({}, { stored: { turn: { n: 4, is: "ours" } } }), stays],
    [
      "stays if it was stopped",
      failed({}, { run: aStartedRun({ stop: { reason: "Replaced", message: "replaced" } }) }),
      stays,
    ],
    [
      "stays while another POST of it may arrive",
      failed({}, { run: aStartedRun({ attempts: [anAttempt()] }) }),
      stays,
    ],
    ["stays if a later time is claimed", beside(aRun({ tick: ONE_PM })), stays],
    ["moves if only a manual run is later", beside(aRun({ tick: ONE_PM, ...manual })), moves],
  ]);
});

describe("while a Job has had no pod", () => {
  const job = aJobView({ hasLaunchFinalizer: false, podless: true });
  const podless = (more: Member = {}) =>
    aMember("ours", {
      spec: allow,
      run: aStartedRun(),
      job,
      ...more,
      stored: { token: 1, ...more.stored },
    });
  const endTurn: Want = { do: "endTurn", reason };
  const unready = { job: { ...job, unready: true }, now: NOON + 30_000, spec: {} } as const;
  const look: Want = { do: "lookAtPods", reason: "PodsPending", isLate: false };
  const replaced = (more: Partial<JobView>, waitedMs: number) =>
    podless({
      spec: { concurrencyPolicy: "Replace" },
      job: { ...job, ...more },
      now: ONE_PM,
      askedForMs: () => waitedMs,
    });
  const stop: Want = { do: "stop", reason: "Replaced" };
  const older = aStartedRun({ tick: ELEVEN, jobUID: "job-0" });
  const olderJob = aJobView({
    name: older.jobName,
    runId: older.runId,
    uid: "job-0",
    hasLaunchFinalizer: false,
  });
  checkWhole([
    ["its cluster keeps the job, also with Allow", podless(), idle()],
    [
      "it does so also beside an older Job that runs",
      podless({ stored: { runs: [older, aStartedRun()] }, jobs: [olderJob, job] }),
      idle(),
    ],
    ["it releases the job if no other cluster may get the run", podless(OTHER_IS_OFF), endTurn],
    ["it releases the job once the next run is due", podless({ now: ONE_PM }), endTurn],
    [
      "Replace waits for a Job that was made to fail, so that its run can move",
      replaced({ expired: true }, 4_999),
      idle(ONE_PM + 1, "StandBy"),
    ],
    [
      "Replace stops that Job if it has not failed after 5 seconds",
      replaced({ expired: true }, 5_000),
      stop,
    ],
    ["Replace stops any other Job at once", replaced({}, 0), stop],
    ["the look at its pods may move the run", podless(unready), { ...look, moves: true }],
    [
      "that look moves nothing if no other cluster may get the run",
      podless({ ...unready, ...OTHER_IS_OFF }),
      look,
    ],
    [
      "that look moves no run from before the ownership",
      podless({ ...unready, turn: { from: 1 } }),
      look,
    ],
    [
      "that look moves nothing once the Job is not reported as unready any more",
      podless({ run: aStartedRun({ pending: "quota" }) }),
      look,
    ],
  ]);
});

describe("a refused run", () => {
  const retried = (run: Run): Want => ({ do: "takeOver", reason: "RetryAfterRefusal", run });
  const [first, next] = [refused(ELEVEN), waiter(NOON)];
  const unsure = refused(ELEVEN, { attempts: [anAttempt()] });
  const lost = aRun({ tick: ELEVEN });
  checkWhole([
    [
      "is passed on after one refusal when the next time is due",
      aMember("ours", { run: first }),
      left(first),
    ],
    [
      "is not passed on then while a POST of it may arrive",
      aMember("ours", { run: unsure }),
      { do: "takeName", reason: "CreateRefused" },
    ],
    [
      "is missed then if no other cluster may get it",
      aMember("ours", { run: first, ...OTHER_IS_OFF }),
      { do: "abandon", missed: true, reason: "CreateRefused" },
    ],
    ["first passes on the run that waits for its mutexes", withRuns([first, next]), left(next)],
    [
      "passes on the newest of those first",
      withRuns([refused(TEN), waiter(ELEVEN), next]),
      left(next),
    ],
    [
      "does so whatever manual runs follow",
      withRuns([first, next, aRun({ tick: NOW, ...manual })]),
      left(next),
    ],
    [
      "does so also if its own time has been started before",
      withRuns([first, next], { stored: { lastLaunched: ELEVEN } }),
      left(next),
    ],
    [
      "is tried again if a later run has started",
      withRuns([first, next], { stored: { lastLaunched: ELEVEN + 1 } }),
      retried(first),
    ],
    [
      "is tried again if a later run has an attempt",
      withRuns([refused(TEN), waiter(ELEVEN), aRun()]),
      retried(refused(TEN)),
    ],
    [
      "is tried again if a later run is refused for good",
      withRuns([first, refused(NOON, { attempts: [anAttempt({ n: 3 })] })]),
      retried(first),
    ],
    [
      "is tried again if the waiting run is from before the ownership",
      withRuns([refused(ELEVEN, { token: 2 }), next], { turn: { from: 1 } }),
      retried(refused(ELEVEN, { token: 2 })),
    ],
    [
      "is tried again if it is manual",
      withRuns([refused(ELEVEN, manual), next]),
      retried(refused(ELEVEN, manual)),
    ],
    [
      "is passed on, but one whose answer was lost gets another attempt",
      withRuns([lost, next], { fate: "past" }),
      { do: "takeOver", reason: "TakeOver", run: lost },
    ],
    [
      "does not hold back another run that has an attempt",
      withRuns([lost, refused(TEN), next], { fate: "past" }),
      { do: "takeOver", reason: "TakeOver", run: lost },
    ],
    [
      "is not passed on if a backfill has its time",
      aMember("ours", { run: refused(NOON), annotations: backfill(ELEVEN, NOON) }),
      { do: "abandon", missed: true, reason: "Backfill" },
    ],
  ]);
});

describe("a run that waits for mutexes is not passed on", () => {
  const locks = (run: Run): Want => ({ do: "lockMutexes", reason: "Due", run });
  const claimed = aRun();
  checkWhole([
    [
      "behind a refused manual run",
      withRuns([waiter(NOON), refused(ELEVEN, manual)]),
      locks(waiter(NOON)),
    ],
    [
      "behind a run that is not refused",
      withRuns([waiter(NOON), aRun({ tick: ELEVEN })]),
      locks(waiter(NOON)),
    ],
    [
      "because of a later refused run",
      withRuns([waiter(ELEVEN), refused(NOON)]),
      locks(waiter(ELEVEN)),
    ],
    [
      "if it is manual",
      withRuns([waiter(NOON, manual), refused(ELEVEN)]),
      locks(waiter(NOON, manual)),
    ],
    [
      "once it has an attempt",
      withRuns([claimed, refused(ELEVEN)], { fate: "past" }),
      { do: "takeOver", reason: "TakeOver", run: claimed },
    ],
  ]);
});

describe("in a suspended cluster, the time of a run that waits for mutexes", () => {
  const suspended = (more: Member = {}, onResume: "CatchUp" | "FromNow" = "CatchUp") =>
    aMember("ours", {
      run: waiter(NOON),
      ...more,
      spec: { suspend: true, onResume },
      stored: { suspended: true, ...more.stored },
    });
  const open: Want = { do: "abandon", missed: false, later: true, reason: "Suspended" };
  const missed: Want = { do: "abandon", missed: true, reason: "Suspended" };
  checkWhole([
    ["is open again", suspended(), open],
    ["is open for the other clusters, also with onResume FromNow", suspended({}, "FromNow"), open],
    [
      "is missed with FromNow if they are suspended too",
      suspended(OTHER_IS_OFF, "FromNow"),
      missed,
    ],
    ["is missed if the fleet knows it as decided", suspended({ turn: { from: 1 } }), missed],
    [
      "is missed if a later run has started",
      suspended({ stored: { lastLaunched: ONE_PM } }),
      missed,
    ],
  ]);
});

describe("the runs of a suspended job that wait for mutexes", () => {
  const suspended = { spec: { suspend: true }, stored: { suspended: true } } as const;
  const open = (run: Run): Want => ({
    do: "abandon",
    run,
    missed: false,
    later: true,
    reason: "Suspended",
  });
  const [first, next] = [waiter(ELEVEN), waiter(NOON)];
  checkWhole([
    ["are put back from the newest one on", withRuns([first, next], suspended), open(next)],
    ["go before a refused run", withRuns([refused(ELEVEN), next], suspended), left(next)],
    ["are put back down to the oldest", withRuns([first], suspended), open(first)],
  ]);
});

describe("the runs of a deleted job that wait for mutexes", () => {
  const gone = { owner: undefined };
  const open = (run: Run): Want => ({
    do: "abandon",
    run,
    missed: false,
    later: true,
    reason: "Deleted",
  });
  const over = (run: Run, missed = false): Want => ({
    do: "abandon",
    run,
    missed,
    reason: "Deleted",
  });
  const [first, next] = [waiter(ELEVEN), waiter(NOON)];
  const former = waiter(ELEVEN, { formerOwner: "owner-0" });
  checkWhole([
    ["are put back from the newest one on", withRuns([first, next], gone), open(next)],
    [
      "are put back from the oldest one on outside a fleet",
      { ...gone, stored: { runs: [first, next] } },
      open(first),
    ],
    [
      "do not wait for a later manual run",
      withRuns([first, waiter(NOON, manual)], gone),
      open(first),
    ],
    [
      "end at once if they are manual",
      withRuns([waiter(ELEVEN, manual), next], gone),
      over(waiter(ELEVEN, manual)),
    ],
    ["stay decided behind a run that has an attempt", withRuns([first, aRun()], gone), over(first)],
    ["are missed behind a run of its successor", withRuns([former, next]), over(former, true)],
  ]);
});

describe("a run that waits for a mutex when the next time is due", () => {
  const on = { mutex: "team/db", reason: "MutexBusy", message: "held" };
  const run = waiter(ELEVEN, { waiting: { ...waiting, on } });
  checkWhole([
    [
      "ends at once in a drained cluster, which claims no next one",
      aMember("ours", { run, ...DRAINED }),
      { do: "abandon", missed: true, reason: "Superseded" },
    ],
    [
      "hands its place to the next one otherwise",
      aMember("ours", { run, stored: { token: 1 } }),
      { do: "launch", tick: NOON, reason: "Due", outdated: expect.objectContaining({ run }) },
    ],
    [
      "does so in a drained cluster too if the job has no spec.fleet",
      { ...aMember("ours", DRAINED), run, spec: {}, stored: {} },
      { do: "launch", tick: NOON, reason: "Due", outdated: expect.objectContaining({ run }) },
    ],
  ]);
});

describe("a run without a Job", () => {
  const overruled = { overruled: true } as const;
  const [older, newer] = [waiter(ELEVEN, overruled), waiter(NOON, overruled)];
  const request = waiter(ELEVEN, manual);
  checkWhole([
    ["is put back after a failover, the newest one first", withRuns([older, newer]), left(newer)],
    [
      "gets no placeholder after a failover while a POST of it may arrive",
      aMember("ours", { run: aRun(overruled) }),
      idle(SOON),
    ],
    [
      "gets one if its job is deleted, because the other clusters wait for its end",
      aMember("ours", { run: aRun(), owner: undefined }),
      { do: "takeName", reason: "Deleted" },
    ],
    [
      "ends at once in a pause of the cluster if it is manual",
      withRuns([request, waiter(NOON)], CLUSTER_PAUSE),
      { do: "abandon", run: request, missed: false, reason: "ClusterPaused" },
    ],
  ]);
});

import { describe, expect, it } from "vitest";
import { Reason } from "../../../src/api/reasons.ts";
import { abandon } from "../../../src/controller/runs/abandon.ts";
import { finish, lookForJob, neverBegan } from "../../../src/controller/runs/end.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Exit } from "../../../src/domain/job/evidence.ts";
import { aContext, aStepInput, ledgersInto } from "../../builders/context.ts";
import { aJobView, aLedger, aRun, NOON } from "../../../tools/samples/objects.ts";

const unfinished = (exit?: Exit) => ({ of: async () => ({ work: "Unfinished" as const, exit }) });

it.each([
  ["its own limit", 60, /^Job \S+: Failed$/],
  ["lock.atMostSeconds", 7_200, /^Job \S+ was stopped after 7200 s, as lock.atMostSeconds says/],
])("a Job that was stopped by %s is reported so", async (_, seconds, message) => {
  const times = { startedAt: NOON, finishedAt: NOON + seconds * 1_000 };
  const job = aJobView({ outcome: "Failed", failure: "DeadlineExceeded", ...times });
  const run = aRun({ jobUID: job.uid, lockKey: "", lock: { atMostSeconds: 7_200 } });
  const written: Ledger[] = [];
  const context = aContext({
    ledgers: ledgersInto(written),
    jobs: { hasLivePods: async () => false, cached: () => [job] },
    podEnds: unfinished(),
    history: { addFailed: () => undefined },
  });
  const finished = { do: "finish", run, job, reason: Reason.JobFinished, message: "" } as const;
  await finish(context, aStepInput(aLedger({ runs: [run] })), finished);
  expect(written[0]?.decisions.at(-1)?.message).toMatch(message);
});

it("a Job that fails because the operator stops it does not count as failed", async () => {
  const job = aJobView({ outcome: "Failed", failure: "BackoffLimitExceeded", finishedAt: NOON });
  const stop = { reason: Reason.Replaced, message: "replaced" };
  const run = aRun({ jobUID: job.uid, lockKey: "", stop });
  const written: Ledger[] = [];
  const context = aContext({
    ledgers: ledgersInto(written),
    jobs: { hasLivePods: async () => false, cached: () => [job] },
    podEnds: unfinished(),
  });
  const finished = { do: "finish", run, job, reason: Reason.JobFinished, message: "" } as const;
  await finish(context, aStepInput(aLedger({ runs: [run] })), finished);
  expect(written[0]?.consecutiveFailures).toBeUndefined();
  expect(written[0]?.past?.lines[0]).toContain("Stopped,Replaced");
});

it.each([
  ["Failed", [`RunFailed: Job ${aRun().jobName} failed: exit code 137, OOMKilled`]],
  ["Complete", []],
] as const)("a Job that is %s gives the warnings %j", async (outcome, wanted) => {
  const job = aJobView({ outcome, failure: "BackoffLimitExceeded", finishedAt: NOON });
  const run = aRun({ jobUID: job.uid, lockKey: "" });
  const exit = { pod: "p", container: "main", exitCode: 137, exitReason: "OOMKilled" };
  const warnings: string[] = [];
  const context = aContext({
    ledgers: ledgersInto([]),
    jobs: { hasLivePods: async () => false, cached: () => [job] },
    podEnds: unfinished(exit),
    history: { addFailed: () => undefined },
    events: {
      event(_: unknown, type: string, reason: string, message: string) {
        if (type === "Warning") warnings.push(`${reason}: ${message}`);
      },
    },
  });
  await finish(context, aStepInput(aLedger({ runs: [run] })), { run, job });
  expect(warnings).toEqual(wanted);
});

it("a manual run that gives up says so, and is in the history", async () => {
  const run = aRun({ attempts: [], lockKey: "", manual: { id: "t1", kind: "trigger" } });
  const written: Ledger[] = [];
  const told: string[] = [];
  const context = aContext({
    ledgers: ledgersInto(written),
    jobs: { read: async () => undefined, cached: () => [] },
    events: {
      event: (_, type, reason, message) => void told.push(`${type} ${reason}: ${message}`),
    },
  });
  const message = "mutex team/db is held";
  const gaveUp = { do: "abandon", run, missed: false, reason: Reason.MutexBusy, message } as const;
  await abandon(context, aStepInput(aLedger({ runs: [run] })), gaveUp);
  expect(told).toEqual([`Warning MissSchedule: Job ${run.jobName} did not start: ${message}`]);
  expect(written[0]).toMatchObject({
    missed: 0,
    past: { lines: [expect.stringContaining(run.jobName)] },
  });
});

it("the history gets a failed run together with its container", async () => {
  const job = aJobView({ outcome: "Failed", finishedAt: NOON });
  const run = aRun({ jobUID: job.uid, lockKey: "" });
  const exit = { pod: "report-x", container: "main", exitCode: 1, exitReason: "Error" };
  const written: Ledger[] = [];
  const told: unknown[] = [];
  const context = aContext({
    ledgers: ledgersInto(written),
    jobs: { hasLivePods: async () => false, cached: () => [job] },
    podEnds: unfinished(exit),
    history: { addFailed: (_, ledger, container) => void told.push(ledger, container) },
  });
  const subject = aStepInput(aLedger({ runs: [run] }));
  await finish(context, subject, {
    run,
    job,
  });
  expect(written[0]?.past?.lines).toHaveLength(1);
  expect(told).toEqual([
    expect.objectContaining({ past: written[0]?.past }),
    { job: run.jobName, jobUid: job.uid, exit, isCutOff: false },
  ]);
});

it("a placeholder that an older replica took for the Job counts as a missed run", async () => {
  const job = aJobView({ placeholder: "TooLate", deleting: true });
  const run = aRun({ jobUID: job.uid, lockKey: "" });
  const written: Ledger[] = [];
  const context = aContext({
    ledgers: ledgersInto(written),
    jobs: {
      read: async () => job,
      ended: () => undefined,
      hasLivePods: async () => false,
      cached: () => [job],
    },
  });
  const step = { do: "lookForJob", run, reason: Reason.JobGone, message: "" } as const;
  await lookForJob(context, aStepInput(aLedger({ runs: [run] })), step);
  expect(written[0]).toMatchObject({ missed: 1, runs: [{ ended: true, jobUID: job.uid }] });
  expect(written[0]?.past?.lines[0]).toContain("Missed,TooLate");
});

it("a run that the operator has stopped for lock.atMostSeconds has failed", async () => {
  const stop = { reason: Reason.AtMostExceeded, message: "" };
  const run = aRun({ jobUID: "job-1", lockKey: "", stop });
  const written: Ledger[] = [];
  const context = aContext({
    ledgers: ledgersInto(written),
    jobs: {
      read: async () => undefined,
      ended: () => undefined,
      cached: () => [],
      hasLivePods: async () => false,
    },
    podEnds: unfinished(),
    history: { add: () => undefined, addFailed: () => undefined },
  });
  const step = { do: "lookForJob", run, reason: Reason.JobGone, message: "" } as const;
  await lookForJob(context, aStepInput(aLedger({ runs: [run] })), step);
  expect(written[0]?.consecutiveFailures).toBe(1);
  expect(written[0]?.past?.lines[0]).toContain("Failed,AtMostExceeded");
});

describe("a run whose Job was deleted without its pod", () => {
  async function look(isLive: boolean, stop?: { reason: Reason; message: string }) {
    const run = aRun({ jobUID: "job-1", lockKey: "" });
    const written: Ledger[] = [];
    const pod = { name: "p", hasSucceeded: true, eviction: undefined };
    const context = aContext({
      ledgers: ledgersInto(written),
      jobs: {
        read: async () => undefined,
        ended: () => undefined,
        cached: () => [],
        hasLivePods: async () => isLive,
      },
      podEnds: { of: async () => ({ work: "Finished", pod }) },
    });
    const step = { do: "lookForJob", run, stop, reason: Reason.JobGone, message: "" } as const;
    await lookForJob(context, aStepInput(aLedger({ runs: [run] })), step);
    return written[0];
  }

  it("answers a request to stop it", async () => {
    const stop = { reason: Reason.StopRequested, message: "" };
    expect((await look(true, stop))?.runs).toMatchObject([{ stop }]);
  });

  it("has the success of that pod in its history", async () => {
    expect((await look(false))?.past?.lines[0]).toMatch(/Stopped,JobGone,.*,0,Completed,/);
  });
});

it.each([
  ["the operator has ended it", { expired: true }, [], undefined],
  [
    "its pod was refused",
    {},
    [{ metadata: {}, involvedObject: {}, reason: "FailedCreate" }],
    undefined,
  ],
  ["nothing tells why, as after a restore", {}, [], 1],
] as const)(
  "a Job in a fleet has failed without a pod, and %s",
  async (_, more, events, failures) => {
    const job = aJobView({ outcome: "Failed", podless: true, finishedAt: NOON, ...more });
    const run = aRun({ jobUID: job.uid, lockKey: "" });
    const written: Ledger[] = [];
    const context = aContext({
      ledgers: ledgersInto(written),
      jobs: {
        podsOf: async () => [],
        warningsAbout: async () => [...events],
        hasLivePods: async () => false,
        delete: async () => undefined,
        cached: () => [job],
      },
      podEnds: unfinished(),
    });
    const step = {
      do: "finish",
      run,
      job,
      again: true,
      reason: Reason.OtherCluster,
      message: "",
    } as const;
    await neverBegan(context, aStepInput(aLedger({ lastTick: run.tick, runs: [run] })), step);
    const { lastTick, consecutiveFailures } = written[0]!;
    expect([lastTick < run.tick, consecutiveFailures]).toEqual([failures === undefined, failures]);
  },
);

it.each([
  [0, 100],
  [1_000, 500],
  [3_600_000, 2_000],
])("a pod that has outlived its Job for %d ms is looked for again in %d ms", async (waited, ms) => {
  const job = aJobView({ outcome: "Failed" });
  const run = aRun({ jobUID: job.uid, lockKey: "" });
  const context = aContext({ jobs: { hasLivePods: async () => true } });
  const input = aStepInput(aLedger({ runs: [run] }), { askedForMs: () => waited });
  const result = await finish(context, input, { run, job });
  expect(result).toMatchObject({ next: "again", at: context.correctedClock.now() + ms });
});

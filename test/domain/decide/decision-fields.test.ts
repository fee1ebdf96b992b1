/** A decision has its Job and its outcome in fields, so that its message can have any words. */
import { expect, it } from "vitest";
import { withJobAndOutcome } from "../../../src/domain/migrations/status.ts";
import type { DecisionRecord } from "../../../src/api/types.ts";
import { endRun } from "../../../src/domain/runs/end.ts";
import { recordStarted } from "../../../src/domain/ledger/ledger.ts";
import type { Entry, Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Outcome } from "../../../src/domain/formats/past-run.ts";
import { stopRequested } from "../../../src/client/requests/stop.ts";
import { runsOfStatus } from "../../../src/ui/runs/from-status.ts";
import {
  aDecision,
  aLedger,
  aLockedCronJob,
  aRun,
  aStartedRun,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { statusOf } from "../../builders/status.ts";

const { runId, jobName: job } = aRun();
const reworded = (decision: Entry["decision"]): Entry => ({
  ...aDecision(),
  decision,
  reason: "JobFinished",
  message: "Job other: Complete",
});

function objectWith(ledger: Ledger, now = NOON) {
  const owner = aLockedCronJob();
  return { ...owner, status: statusOf({ owner, ledger, now }) };
}

const started = recordStarted(aLedger({ runs: [aRun()] }), runId, "uid", 1, reworded("Launched"));

it("the status names the Job of a run that has started", () => {
  expect(runsOfStatus(objectWith(started), [])).toMatchObject([{ job, state: "Running" }]);
});

it.each<Outcome>(["Succeeded", "Failed", "Stopped"])("the status says %s in a field", (outcome) => {
  const past = { tick: NOON, outcome, reason: "", replica: "a", job };
  const object = objectWith(endRun(started, runId, { entry: reworded("Finished"), past }));
  expect(object.status.decisions?.at(-1)).toMatchObject({ job, outcome });
  expect(runsOfStatus(object, [])).toMatchObject([{ job, state: outcome }]);
});

it("a manual run that was given up has the name of its Job, and no outcome", () => {
  const past = { tick: NOON, outcome: "Missed", reason: "", replica: "a", job } as const;
  const entry = reworded("Missed");
  const { decisions } = endRun(aLedger({ runs: [aRun()] }), runId, { entry, past });
  expect(decisions).toEqual([{ ...entry, job }]);
});

it.each<[DecisionRecord["decision"], string, string, string?, string?]>([
  ["Launched", "Due", "Job a-1 created by attempt 2", "a-1"],
  ["Launched", "Due", "created Job a-1 (schedule night)", "a-1"],
  ["Finished", "JobFinished", "Job a-1: Complete", "a-1", "Succeeded"],
  ["Finished", "JobFinished", "Job a-1: Failed", "a-1", "Failed"],
  ["Finished", "AtMostExceeded", "Job a-1 was stopped after 5 s", "a-1", "Failed"],
  ["Finished", "JobGone", "Job a-1 was deleted before it finished", "a-1", "Stopped"],
  ["Finished", "Replaced", "Job a-1 is replaced by run 2026-01-01T00:00:00Z", "a-1", "Stopped"],
  ["Missed", "JobAlreadyActive", "run 2026-01-01T00:00:00Z was missed: Job a-1 is still active"],
  ["Waiting", "MutexBusy", "mutex team/db is held by Job b-1 of team/b"],
])("an older release says %s, %s with %j", (decision, reason, message, named?, outcome?) => {
  const read = withJobAndOutcome<DecisionRecord>({
    time: "",
    replica: "",
    decision,
    reason,
    message,
  });
  expect([read.job, read.outcome]).toEqual([named, outcome]);
});

it.each([
  [NOON + HOUR, false],
  [NOON + 2 * HOUR, true],
])("after a missed run, stop knows without the ledger whether one waits at %d", (now, waits) => {
  const missed = { ...reworded("Missed"), tick: NOON + HOUR };
  const ledger = aLedger({ lastTick: missed.tick, runs: [aStartedRun()], decisions: [missed] });
  const object = objectWith(ledger, now);
  for (const condition of object.status.conditions ?? []) condition.message = "";
  const { text } = stopRequested({ object }, {}, now);
  expect(text.includes("A scheduled run waits")).toBe(waits);
});

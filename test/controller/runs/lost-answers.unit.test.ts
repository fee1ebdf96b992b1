/** The API server did what it was asked to do, and its answer was lost. What follows from it is told all the same. */
import { expect, it } from "vitest";
import type { LedgerRecord } from "../../../src/controller/ports/interfaces.ts";
import { finish } from "../../../src/controller/runs/end.ts";
import { recordJob } from "../../../src/controller/jobs/record.ts";
import { Reason } from "../../../src/api/reasons.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { noAnswer } from "../../../src/kube/errors.ts";
import { aContext, aRecord, aStepInput } from "../../builders/context.ts";
import { aJobView, aLedger, anAttempt, aRun, NOON } from "../../../tools/samples/objects.ts";

/** Whose writes arrive as `stored`, and are never answered. */
function deafLedgers(stored: (written: Ledger) => Ledger) {
  let now: LedgerRecord | undefined;
  return {
    write(_: LedgerRecord, ledger: Ledger) {
      now = aRecord(stored(ledger), { resourceVersion: "2" });
      return Promise.reject(noAnswer("DeadlineExceeded", "no answer", "unknown"));
    },
    read: () => Promise.resolve(now),
    cached: () => now,
  };
}

const done = aJobView({ outcome: "Complete", finishedAt: NOON });
const run = aRun({ jobUID: done.uid, lockKey: "" });
const end = { do: "finish", run, job: done, reason: Reason.JobFinished, message: "" } as const;

it.each([
  { what: "this write", stored: (written: Ledger) => written, told: ["SawCompletedJob"] },
  { what: "another one", stored: () => aLedger({ lastTick: NOON }), told: [] },
])("the ledger has $what: $told is told", async ({ stored, told }) => {
  const events: string[] = [];
  const context = aContext({
    ledgers: deafLedgers(stored),
    jobs: { hasLivePods: () => Promise.resolve(false), cached: () => [done] },
    events: { event: (_owner, _type, reason) => void events.push(reason) },
  });
  await finish(context, aStepInput(aLedger({ lastTick: NOON, runs: [run] })), end);
  expect(events).toEqual(told);
});

it.each([
  { fate: "inDoubt", attempts: [1] },
  { fate: "past", attempts: [] },
] as const)("who records a Job tells of it, when its POST is $fate", async ({ fate, attempts }) => {
  const events: string[] = [];
  const answered: number[] = [];
  const claimed = aRun({ jobName: "report-29454240", attempts: [anAttempt({ by: "me/1" })] });
  const context = aContext({
    attempts: { fateOf: () => fate, answered: (_, n) => void answered.push(n) },
    ledgers: { write: (record) => Promise.resolve(record) },
    events: { event: (_owner, _type, _reason, message) => void events.push(message) },
  });
  await recordJob(context, aStepInput(aLedger({ runs: [claimed] })), {
    do: "recordStarted",
    run: claimed,
    jobUID: "job-1",
    n: 1,
    names: [],
    reason: Reason.JobObserved,
    message: "",
  });
  expect(events).toEqual(["Created job report-29454240"]);
  expect(answered).toEqual(attempts);
});

import { describe, expect, it } from "vitest";
import { beyondHistory } from "../../../src/domain/decide/upkeep.ts";
import { triesOf } from "../../../src/domain/history/tries.ts";
import { triggeredJob } from "../../../src/domain/ledger/run-kind.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aRun,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { failedTries } from "../../builders/tries.ts";

it("tells the tries of a scheduled run from those of a trigger in the same second", () => {
  const trigger = triggeredJob("report", "a");
  const runs = [...failedTries(2), ...failedTries(2, NOON, trigger), ...failedTries(1, 0)];
  const tries = triesOf("report", runs.toReversed());
  expect(runs.map(({ job }) => tries.get(job))).toEqual([
    { first: runs[0]?.job, number: 1 },
    { first: runs[0]?.job, number: 2 },
    { first: trigger, number: 1 },
    { first: trigger, number: 2 },
    undefined,
  ]);
});

it("numbers the last possible try of a scheduled run without those before it", () => {
  const last = failedTries(101).at(-1)!;
  expect(triesOf("report", [last]).get(last.job)?.number).toBe(101);
});

describe("of the failed Jobs, the operator deletes", () => {
  const refusal = { reason: "CreateRefused", message: "exceeded quota", retryAt: 0, count: 1 };
  const refused = [aRun({ jobName: "report-1", refusal })];
  const later = failedTries(1, NOON + HOUR);
  it.each([
    ["no try of the newest failure", failedTries(3), 1, [], []],
    ["those tries when a later run has failed", [...failedTries(3), ...later], 1, [], [0, 1, 2]],
    ["none within the limit", [...failedTries(3), ...later], 3, [], [0]],
    ["all with the limit 0", failedTries(2), 0, [], [0, 1]],
    ["the tries between the first and the last nine", failedTries(12), 1, [], [1, 2]],
    ["the earlier tries when a Job is refused", failedTries(3), 1, refused, [0, 1]],
  ])("%s", (_, failed, failedJobsHistoryLimit, runs, want) => {
    const jobs = failed.map(({ job: name, tick, startedAt }) =>
      aJobView({ name, tick, startedAt, outcome: "Failed", hasLaunchFinalizer: false }),
    );
    const deleted = beyondHistory(
      aLockedCronJob({ failedJobsHistoryLimit }),
      aLedger({ runs }),
      jobs,
    );
    expect(deleted.map((job) => jobs.indexOf(job))).toEqual(want);
  });
});

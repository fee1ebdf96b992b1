import { jobName } from "../../src/api/names.ts";
import type { PastRun } from "../../src/domain/formats/past-run.ts";
import { nextTry, manualOfTry } from "../../src/domain/ledger/retries.ts";
import { manualJobName } from "../../src/domain/ledger/run-kind.ts";
import { aLockedCronJob, aRun, NOON } from "../../tools/samples/objects.ts";

/** The tries of one run of `report`, a minute apart, with the names that the operator gives them. */
export function failedTries(
  count: number,
  tick = NOON,
  first = jobName("report", tick, false),
): (PastRun & { job: string; startedAt: number })[] {
  const owner = aLockedCronJob({ retry: { limit: count } });
  let run = aRun({ tick, jobName: first });
  return Array.from({ length: count }, (_, i) => {
    const job = run.jobName;
    const manual = manualOfTry(nextTry(owner, run, 0)!);
    run = aRun({ tick, manual, jobName: manualJobName("report", manual, tick) });
    const startedAt = tick + i * 60_000;
    return { tick, job, startedAt, seconds: 5, outcome: "Failed", reason: "", replica: "a" };
  });
}

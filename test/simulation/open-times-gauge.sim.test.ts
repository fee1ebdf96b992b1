/** The gauge of the alert LockedCronJobOpenTimes, which fires above 0. */
import { expect, it } from "vitest";
import { JOB_GAUGES } from "../../src/domain/status/job-gauges.ts";
import { withJobs } from "./requests/world.ts";

const OPEN_TIMES = JOB_GAUGES.find(({ name }) => name === "open_times")!;

it.each([
  [undefined, undefined],
  ["Queue", 1],
])("after a failure and a success, a job with the policy %s has the sample %s", (policy, sample) =>
  withJobs({ cleanup: { schedule: "* * * * *", concurrencyPolicy: policy } }, async (w) => {
    w.pods("cleanup", { fails: true });
    await w.until("12:01:30");
    w.pods("cleanup", {});
    await w.until("12:02:30");
    expect(await w.outcomes("cleanup")).toEqual(["Failed", "Succeeded"]);
    expect([...w.replicas.factsOf(0)].map((job) => OPEN_TIMES.of(job))).toEqual([sample]);
  }),
);

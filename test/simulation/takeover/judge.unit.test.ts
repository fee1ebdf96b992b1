import { describe, expect, it } from "vitest";
import type { CronJob } from "../../../src/api/cron-job.ts";
import type { LockedCronJob } from "../../../src/api/types.ts";
import { withExemptions } from "../judge/allows.ts";
import type { Fault } from "../judge/seen.ts";
import { S } from "../samples.ts";
import { judgeTakeover } from "./judge/index.ts";
import type { TakeoverPlan } from "./plan.ts";
import type { Run } from "./seen.ts";

const PLAN: TakeoverPlan = {
  seed: 1,
  replicas: 1,
  hasPolicy: true,
  lagMs: 0,
  cronJob: { schedule: "* * * * *", concurrencyPolicy: "Forbid" },
  own: {},
  jobsVanish: false,
  work: [],
  steps: [],
  lastsMs: 0,
  expected: {},
};
const REFERENCE = {
  metadata: { name: "payout" },
  spec: { cronJobRef: { name: "payout" } },
} as LockedCronJob;

function aRun(by: Run["by"], second: number, startsAt = second, lasts = 5): Run {
  const start = { time: second * S, sentAt: startsAt * S, createdAt: startsAt * S };
  return {
    site: 0,
    uid: `${startsAt}`,
    of: "payout",
    by,
    image: "payout:1",
    hadPod: true,
    ...start,
    overAt: (startsAt + lasts) * S,
  };
}

/** The exemptions and the kinds of violations for a CronJob that was taken over long ago. */
function verdictsOn(runs: Run[], fault: Fault, change: Partial<TakeoverPlan> = {}): string[] {
  const plan = { ...PLAN, ...change };
  const containers = [{ name: "main", image: "payout:1" }];
  const spec = { ...plan.cronJob, jobTemplate: { spec: { template: { spec: { containers } } } } };
  const scenes = [
    { from: 0, cronJobs: [{ metadata: REFERENCE.metadata, spec } as CronJob], owners: [REFERENCE] },
  ];
  const site = {
    scenes,
    subjects: [],
    acts: [],
    faults: [fault],
    refusals: [],
    collisions: [],
    writes: [],
    missed: 0,
    requests: new Map<string, number>(),
  };
  const seen = { begin: 0, restsAt: 600 * S, end: 600 * S, runs, sites: [site], errors: [] };
  return withExemptions(() => judgeTakeover(plan, seen)).map(
    ({ kind, exemption }) => exemption ?? kind,
  );
}

describe("the checker of takeovers", () => {
  const outage: Fault = { kind: "outage", from: 100 * S, to: 110 * S };

  it("lets the CronJob run in an outage only with fallback, or without the policy", () => {
    const runs = [aRun("cronjob", 120)];
    expect(verdictsOn(runs, outage)).toEqual(["the CronJob runs while it is taken over"]);
    expect(verdictsOn(runs, outage, { fallsBack: true })).toContain("controllerStarts");
    expect(verdictsOn(runs, outage, { hasPolicy: false })).toContain("controllerStarts");
  });

  it("lets a restore repeat a time only with fallback, or without the policy", () => {
    const restore: Fault = { kind: "restore", backupAt: 110 * S, from: 130 * S, to: 140 * S };
    const runs = [aRun("operator", 120), aRun("cronjob", 120, 141)];
    expect(verdictsOn(runs, restore)).toContain("twice: operator, then cronjob");
    expect(verdictsOn(runs, restore, { fallsBack: true })).toContain("unguardedRestore");
  });

  it("finds that Replace has stopped the Job of a person, or has not waited for it", () => {
    const cronJob = { ...PLAN.cronJob, concurrencyPolicy: "Replace" } as const;
    const [hand, next] = [aRun("hand", 70, 70, 109), aRun("operator", 180)];
    const verdictsWith = (one: Run) => verdictsOn([one, next], outage, { cronJob });
    expect(verdictsWith(hand)).toEqual([]);
    expect(verdictsWith({ ...hand, isCut: true })).toEqual(["a run is cut short"]);
    expect(verdictsWith({ ...hand, overAt: 200 * S })).toEqual(["overlap: hand, then operator"]);
  });

  it("finds two runs of the operator that overlap after a fault", () => {
    const runs = [aRun("operator", 120, 120, 90), aRun("operator", 180)];
    expect(verdictsOn(runs, outage)).toEqual(["overlap: operator, then operator"]);
  });
});

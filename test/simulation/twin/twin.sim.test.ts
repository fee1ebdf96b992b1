/** The short variant of `make bench-twin`: a few hours in which most runs meet an event. */
import { expect, it } from "vitest";
import { avoidable, judge, needlessOf, tallyOf, untold } from "./judge.ts";
import { drawPlan } from "./plan.ts";
import { play } from "./play.ts";
import { productOf } from "./product.ts";
import { detailsOf } from "./report.ts";

const plan = drawPlan({
  seed: 1,
  jobs: 12,
  days: 0.25,
  roughness: 1,
  rates: {
    perRun: { "short error": 0.3, refusal: 0.15 },
    perDayOfPod: { drain: 250, preemption: 120, "lost node": 600 },
    perMonth: { deploys: 240, outages: 120 },
  },
});

/** Lower them when the product gets better. To raise one is to make a default worse. */
const MOST_LOST = 13;
const MOST_NEEDLESS = 7;

it("the short plan has each event, and its plain CronJobs lose and double runs in silence", async () => {
  const causes = new Set(plan.runs.flatMap(({ incident }) => incident?.cause ?? []));
  expect(causes).toEqual(new Set(["short error", "refusal", "drain", "preemption", "lost node"]));
  expect(plan.deploys.map(({ fault }) => fault)).toEqual(["missingImage", "failingProgram"]);
  expect(plan.outages).toHaveLength(1);
  const { harms, alerts } = judge(plan, await play(plan));
  const { lost, doubled } = tallyOf(untold(avoidable(harms)));
  expect(lost).toBeGreaterThan(0);
  expect(doubled).toBeGreaterThan(0);
  expect(needlessOf(alerts).length).toBeGreaterThan(0);
});

it("taken-over jobs double no run, hide no loss, and have no more losses and needless alerts than they had", async () => {
  const verdict = judge(plan, await play(plan, await productOf()));
  const harms = avoidable(verdict.harms);
  const { lost, doubled } = tallyOf(harms);
  const details = detailsOf(plan, verdict);
  expect({ untold: untold(harms).length, doubled }, `\n${details}`).toEqual({
    untold: 0,
    doubled: 0,
  });
  expect(lost, `\n${details}`).toBeLessThanOrEqual(MOST_LOST);
  expect(needlessOf(verdict.alerts).length, `\n${details}`).toBeLessThanOrEqual(MOST_NEEDLESS);
  expect(verdict.outageAlerts.map(({ name }) => name)).toEqual(["LockedCronNoReplica"]);
});

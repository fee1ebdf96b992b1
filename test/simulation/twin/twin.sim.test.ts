/** The short variant of `make bench-twin`: a few hours in which most runs meet an event. */
import { expect, it } from "vitest";
import { avoidable, harmsOf, tallyOf } from "./judge.ts";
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

/** Lower it when the product gets better. To raise it is to make a default worse. */
const MOST_LOST = 13;

it("the short plan has each event, and its plain CronJobs lose and double runs in silence", async () => {
  const causes = new Set(plan.runs.flatMap(({ incident }) => incident?.cause ?? []));
  expect(causes).toEqual(new Set(["short error", "refusal", "drain", "preemption", "lost node"]));
  expect(plan.deploys.map(({ fault }) => fault)).toEqual(["missingImage", "failingProgram"]);
  expect(plan.outages).toHaveLength(1);
  const { silentlyLost, silentlyDoubled } = tallyOf(avoidable(harmsOf(plan, await play(plan))));
  expect(silentlyLost).toBeGreaterThan(0);
  expect(silentlyDoubled).toBeGreaterThan(0);
});

it("taken-over jobs double no run, hide no loss, and lose no more runs than they did", async () => {
  const harms = avoidable(harmsOf(plan, await play(plan, await productOf())));
  const { lost, silentlyLost, doubled } = tallyOf(harms);
  const details = detailsOf(plan, harms);
  expect({ silentlyLost, doubled }, `\n${details}`).toEqual({ silentlyLost: 0, doubled: 0 });
  expect(lost, `\n${details}`).toBeLessThanOrEqual(MOST_LOST);
});

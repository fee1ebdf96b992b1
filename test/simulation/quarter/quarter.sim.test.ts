/** `make simulate QUARTER=1` plays many more quarters. */
import { expect, it } from "vitest";
import { IS_QUICK } from "../../../tools/ci/scope.ts";
import { timelineOf } from "../explain.ts";
import { faultsInPlans, playAll } from "../families.ts";
import { knownQuarterSeeds } from "../known.ts";
import { QUARTER_RARE, quarterPlanOf } from "./plan.ts";

/** A short quarter with a probe, a smoke test and a trigger that gets its date. The first rare plan has a repair by the clock. */
const QUICK_SEED = 44;

it("a billing team gets the runs that it asks for, and a proof that agrees with its books", async () => {
  const [from, to] = IS_QUICK ? [QUICK_SEED, QUICK_SEED] : [1, 100];
  const { seeds, runs, counts } = await playAll(quarterPlanOf, from, to);
  expect(runs).toBeGreaterThan(0);
  expect(counts["checks that pass"]).toBeGreaterThan(0);
  for (const kind of ["unknown work: a probe", "a date in our variables", "no period"])
    expect(Object.keys(counts)).toContain(`manual runs with ${kind}, by trigger`);
  expect(seeds, "see node test/simulation/main.ts --quarter --seed N, and known.yaml").toEqual(
    knownQuarterSeeds(from, to),
  );
});

/** The other plans would add their seconds to each run of `make test`. */
const QUICK_PLANS = 7;
const RARE = Object.entries(QUARTER_RARE).slice(0, IS_QUICK ? QUICK_PLANS : undefined);

it.each(RARE)("also in a rare plan: %s", async (name, plan) => {
  expect(await faultsInPlans([[name, plan]])).toBe("");
});

if (!IS_QUICK) {
  it("the same seed gives the same quarter", async () => {
    const timeline = await timelineOf(quarterPlanOf(1));
    expect(timeline).toContain(" by request ");
    expect(await timelineOf(quarterPlanOf(1))).toBe(timeline);
  });
}

/** `make simulate QUARTER=1` plays many more quarters. */
import { expect, it } from "vitest";
import { IS_QUICK } from "../../../tools/ci/scope.ts";
import { timelineOf } from "../explain.ts";
import { playAll } from "../families.ts";
import { quarterPlanOf } from "./plan.ts";

it("a billing team gets the runs that it asks for, and no others", async () => {
  const { seeds, runs } = await playAll(quarterPlanOf, 1, IS_QUICK ? 3 : 100);
  expect(runs).toBeGreaterThan(0);
  expect(seeds, "see node test/simulation/main.ts --quarter --seed N").toEqual({});
});

/** Each has an order of edits, crashes and requests that fewer than one quarter in a thousand has. */
const RARE = [
  486, 713, 1237, 1301, 1327, 1381, 1585, 1776, 1949, 1984, 3076, 3229, 3387, 4559, 4652, 4885,
  5265, 5287, 5389, 6355, 6844, 6995, 7616, 8298, 8533, 11_900, 12_492, 15_944, 24_625, 33_842,
  60_190, 60_394, 70_389, 83_122, 85_061, 85_130,
];

if (!IS_QUICK) {
  it.each(RARE)("also in the rare quarter %i", async (seed) => {
    expect((await playAll(quarterPlanOf, seed, seed)).seeds).toEqual({});
  });

  it("the same seed gives the same quarter", async () => {
    const timeline = await timelineOf(quarterPlanOf(1));
    expect(timeline).toContain(" by request ");
    expect(await timelineOf(quarterPlanOf(1))).toBe(timeline);
  });
}

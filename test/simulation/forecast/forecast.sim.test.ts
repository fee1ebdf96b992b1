/** `make simulate FORECAST=1` compares many more forecasts. */
import { expect, it } from "vitest";
import type { forecastOf } from "../../../src/client/forecast/forecast.ts";
import { IS_QUICK } from "../../../tools/ci/scope.ts";
import { familyOf, playAll } from "../families.ts";
import { judgeForecasts } from "./judge.ts";
import { forecastPlanOf, type ForecastPlan } from "./plan.ts";
import { playForecasts } from "./world.ts";

it("the run that the views announce is the one that starts, at that time", async () => {
  const plans = IS_QUICK ? 10 : 300;
  const { seeds, counts } = await playAll(familyOf(["--forecast"]).draw, 1, plans);
  expect(seeds, "see node test/simulation/main.ts --forecast --seed N").toEqual({});
  for (const reader of ["ledgers", "statuses"]) {
    expect(counts[`forecasts from ${reader}: exact`]).toBeGreaterThan(10 * plans);
    expect(counts[`starts in Upcoming from ${reader}: exact`]).toBeGreaterThan(20 * plans);
  }
});

/** Each has a mix of calendars, limits and requests that is rare among the plans. */
const RARE = [
  357, 382, 550, 596, 699, 825, 974, 1049, 1262, 2003, 2496, 2682, 2790, 80015, 80082, 80156, 81181,
  81229, 81287, 81364, 81439, 81445, 81807, 81916, 83011, 85047, 85062,
];

if (!IS_QUICK) {
  it.each(RARE)("also in the rare plan %i", async (seed) => {
    expect((await playAll(forecastPlanOf, seed, seed)).seeds).toEqual({});
  });

  it.each([143, 169, 265, 271, 342, 351, 369, 382])(
    "also in the rare plan %i with planned pauses",
    async (seed) => {
      expect((await playAll(familyOf(["--forecast"]).draw, seed, seed)).seeds).toEqual({});
    },
  );
}

const bySchedule: typeof forecastOf = ({ object }) => {
  const at = Date.parse(object.status?.nextScheduleTime ?? "");
  return Number.isNaN(at) ? undefined : { tick: at, at, source: "Schedule" };
};

it.each([
  ["suspendUntil", "a run starts earlier (ledgers)"],
  ["skip", "no run starts then (ledgers)"],
] as const)(
  "the judge refutes status.nextScheduleTime as a forecast after %s",
  async (verb, kind) => {
    const plan: ForecastPlan = {
      ...forecastPlanOf(1),
      specs: { load: { schedule: "*/2 * * * *" } },
      steps: [{ at: 20, job: "load", do: verb, seconds: 130 }],
    };
    const { violations } = judgeForecasts(plan, await playForecasts(plan, undefined, bySchedule));
    expect(violations.map((one) => one.kind)).toContain(kind);
  },
);

import { expect, it } from "vitest";
import { growthOf } from "./endurance/plateau.ts";
import { newAccount, reportOf } from "./endurance/record.ts";

/** One life of a replica, with this heap after each round. */
const life = (heaps: number[], runsPerRound = 2_500, since = 0) =>
  heaps.map((heapMb, i) => ({
    runs: since + (i + 1) * runsPerRound,
    since,
    heapMb,
    residentMb: 150,
    memoryMb: 200,
    openFiles: 30,
    etcdMb: 2,
  }));

it("compares the last quarter with the third, whatever the first half was", () => {
  const [heap, resident] = growthOf({ figures: life([10, 20, 30, 35, 39, 41, 41, 42]) })!;
  expect(heap).toMatchObject({ third: 40, last: 41.5, hasGrown: false });
  expect(resident).toMatchObject({ third: 150, last: 150, hasGrown: false });
});

it("reports a heap that still grows, also when a shorter life has followed", () => {
  const figures = [...life([40, 40, 40, 40, 40, 40, 42, 43]), ...life([30], 2_500, 20_000)];
  expect(growthOf({ figures })?.map(({ hasGrown }) => hasGrown)).toEqual([true, false]);
  expect(reportOf({ ...newAccount(1), figures })).toContain("| 40.0 | 42.5 | 6.3%: FAILED |");
});

it.each([
  ["few runs", life([10, 20, 30, 40])],
  ["few rounds", life([10, 20, 30], 10_000)],
  ["a restart", [...life([10, 20, 30, 40]), ...life([10, 20, 30, 40], 2_500, 10_000)]],
])("says that it cannot tell after %s", (_, figures) => {
  expect(growthOf({ figures })).toBeUndefined();
  expect(reportOf({ ...newAccount(1), figures })).toContain("not checked");
});

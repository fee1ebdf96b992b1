import { expect, it } from "vitest";
import { placeIn } from "../../src/domain/fleet/place.ts";

const READY = ["as-1.3", "eu-1.1", "us-1.2"];

/** The clusters in the order in which they go. */
function orderFor(key: string, prefer?: readonly string[]): string[] {
  const rank = (cluster: string): number => placeIn(READY, { cluster, key, prefer }).rank;
  return READY.toSorted((a, b) => rank(a) - rank(b));
}

it("the preferred clusters go first, in their order", () => {
  for (const key of ["team/a", "team/b", "team/c", "team/d"]) {
    expect(orderFor(key, ["us-1", "lost-1", "as-1"])).toEqual(["us-1.2", "as-1.3", "eu-1.1"]);
  }
});

it("without a preference, the runs spread over all clusters", () => {
  const keys = Array.from({ length: 50 }, (_, i) => `team/job-${i}`);
  expect(new Set(keys.map((key) => orderFor(key)[0]))).toEqual(new Set(READY));
});

it("a drained cluster has no rank, and knows how many others there are", () => {
  const place = placeIn(READY, { cluster: "drained-1.4", key: "team/a" });
  expect(place).toEqual({ rank: Infinity, others: 3 });
});

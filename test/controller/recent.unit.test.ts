import { expect, it } from "vitest";
import { createRecent } from "../../src/base/recent.ts";

it("a map of recent entries forgets the one that was set longest ago", () => {
  const recent = createRecent<number>(3);
  for (const [i, key] of ["a", "b", "c", "a", "d"].entries()) recent.set(key, i);
  expect(["a", "b", "c", "d"].map(recent.get)).toEqual([3, undefined, 2, 4]);
});

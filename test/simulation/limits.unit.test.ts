import { describe, expect, it } from "vitest";
import { ALLOWANCES, LIMITS, objectionTo, TABLES, usageOf } from "./limits.ts";

describe("a sweep", () => {
  it.each([
    [0.0002, 50, 1],
    [0.0002, 3_000, 4],
    [0.5, 10, 9],
    [0.3, 1_000, 345],
    [0.3, 100_000, 30_448],
    [0, 3_000, 0],
  ])("with a limit of %d in %d histories accepts %d, and no more", (limit, histories, most) => {
    expect(objectionTo(limit, most, histories)).toBeUndefined();
    expect(objectionTo(limit, most + 1, histories)).toBe("above its limit");
  });

  it("fails for an exemption that is never needed, if it is large enough to tell", () => {
    expect(objectionTo(0.3, 0, 1_000)).toBe("never needed");
    expect(objectionTo(0.3, 0, 10)).toBeUndefined();
  });

  it.each(Object.entries(LIMITS))("of %s plans refuses 5 duplicates in 3,000", (_, limits) => {
    const needed = Array.from({ length: 5 }, () => "launchAcrossRestore" as const);
    expect(usageOf(limits, needed, 3_000)).toContainEqual(
      expect.objectContaining({ name: "launchAcrossRestore", objection: "above its limit" }),
    );
  });

  it("refuses an exemption for which its family has no limit", () => {
    expect(usageOf({}, ["recovery"], 3_000)).toEqual([
      { name: "recovery", count: 1, limit: 0, objection: "above its limit" },
    ]);
  });
});

it("no two checkers give an exemption the same name", () => {
  expect(TABLES.flatMap((table) => Object.keys(table))).toEqual(Object.keys(ALLOWANCES));
});

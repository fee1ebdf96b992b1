import { describe, expect, it } from "vitest";
import { cut } from "../../../src/base/text.ts";
import { CONFLICT_RULES, conflictsIn } from "../../../src/domain/wiring/conflicts.ts";
import { conflictSummary, conflictText } from "../../../src/domain/conflicts/text.ts";
import { EXAMPLES, factsOf, type RuleName } from "./examples.ts";

describe.each(Object.keys(EXAMPLES) as RuleName[])("the rule %s", (name) => {
  it.each(EXAMPLES[name].broken)("is the only one that warns of %j", (example, text) => {
    const found = CONFLICT_RULES[name](factsOf(example));
    expect(found.map(conflictText)).toEqual([expect.stringContaining(text)]);
    expect(conflictsIn(factsOf(example))).toEqual(found);
  });

  it.each(EXAMPLES[name].sound)("accepts %j, as all others do", (example) => {
    expect(conflictsIn(factsOf(example))).toEqual([]);
  });
});

it("the longest conflicts fit into a condition, which counts the others", () => {
  const conflicts = Object.values(EXAMPLES)
    .flatMap(({ broken }) => broken.flatMap(([example]) => conflictsIn(factsOf(example))))
    .toSorted((one, other) => other.message.length - one.message.length);
  const summary = conflictSummary(conflicts.slice(0, 5)) ?? "";
  expect(summary).toMatch(/^3 of 5 conflicts: spec\./);
  expect(cut(summary)).toBe(summary);
});

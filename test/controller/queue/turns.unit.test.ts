import { expect, it } from "vitest";
import { createTurns } from "../../../src/base/turns.ts";

it("turns keep their order when entries are deleted, repeated and added meanwhile", () => {
  const turns = createTurns<string>();
  const add = (...entries: string[]) => {
    for (const entry of entries) turns.add(entry[0]!, entry);
  };
  add("a1", "a2", "a3", "b1", "c1", "a2");
  for (const entry of ["a1", "a3", "c1"]) turns.delete(entry[0]!, entry);
  add("a1", "b2");
  expect(turns.shift((entry) => entry !== "a2")).toBe("b1");
  add("c1");
  expect(Array.from({ length: 5 }, () => turns.shift())).toEqual([
    "a2",
    "b2",
    "c1",
    "a1",
    undefined,
  ]);
});

import { expect, test } from "vitest";
import { timeLabels } from "../../src/ui/parts/axis.ts";
import { utc } from "../../src/ui/parts/clock.ts";

const START = Date.parse("2026-03-01T12:00:00Z") / 1_000;

test.each([
  [15, ["12:00:00\n1 Mar", "12:00:15", "12:00:30"]],
  [12 * 3_600, ["12:00\n1 Mar", "00:00\n2 Mar", "12:00"]],
  [365 * 86_400, ["1 Mar\n2026", "1 Mar\n2027", "29 Feb\n2028"]],
])("marks that are %i seconds apart can be told from each other", (step, labels) => {
  expect(timeLabels([START, START + step, START + 2 * step], step, utc)).toEqual(labels);
});

import { expect, it } from "vitest";
import { matchesSelector } from "../../src/cli/cluster/label-selector.ts";

const LABELS = { app: "bill", "example.com/tier": "5", empty: "", in: "x" };

it.each([
  ["", true],
  ["app=bill", true],
  [" app == bill , example.com/tier ", true],
  ["app=bil", false],
  ["app=bill,team", false],
  ["app!=bill", false],
  ["team!=a", true],
  ["!team", true],
  ["! app", false],
  ["empty=", true],
  ["team=", false],
  ["app in (a, bill),!team", true],
  ["app in (a,b)", false],
  ["app notin (a,bill)", false],
  ["team notin (a)", true],
  ["in in (x)", true],
  ["example.com/tier>4", true],
  ["example.com/tier<5", false],
  ["empty<1", false],
  ["constructor", false],
])("the selector %j matches: %s", (selector, matches) => {
  expect(matchesSelector(selector, LABELS)).toBe(matches);
});

import { expect, it } from "vitest";
import { brokenIn, PERIOD_MS, type Run } from "./verdict.ts";

const run = (n: number, cluster: string, fields: Partial<Run> = {}): Run => ({
  cluster,
  name: "report",
  tick: n * PERIOD_MS,
  token: n,
  begin: n,
  end: n + 0.5,
  ...fields,
});

it("is content when each time ran once, in any cluster", () => {
  expect(brokenIn([run(2, "us"), run(1, "eu"), run(3, "eu")])).toEqual([]);
});

it.each([
  ["also ran in eu", run(1, "us", { begin: 2, end: 3, token: 2 })],
  ["times are lost", run(3, "us")],
  ["has an old token", run(2, "us", { token: 1 })],
  ["began during", run(2, "us", { begin: 1.2 })],
])("finds: %s", (words, second) => {
  expect(brokenIn([run(1, "eu"), second])).toEqual([expect.stringContaining(words)]);
});

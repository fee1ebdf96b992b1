import { expect, it } from "vitest";
import { type Seen, violationsIn } from "./judge.ts";

const stay = (value: string, from: number, to: number, more: Partial<Seen> = {}): Seen => ({
  client: value,
  key: "k",
  value,
  how: "acquired",
  from,
  to,
  isLost: false,
  ...more,
});

it.each([
  ["one after the other", [stay("b", 3, 4, { token: "2" }), stay("a", 1, 2, { token: "1" })], []],
  ["on two keys", [stay("a", 1, 4), stay("b", 2, 3, { key: "other" })], []],
  ["with one value", [stay("a", 1, 3), stay("a", 2, 4, { how: "was handed" })], []],
  ["within a long one", [stay("a", 1, 9), stay("b", 2, 3), stay("c", 4, 5)], [2, 4]],
  ["with the same token", [stay("a", 1, 2, { token: "7" }), stay("b", 3, 4, { token: "7" })], [3]],
])("the judge finds the violations of stays %s", (_, stays, times) => {
  expect(violationsIn(stays).map(({ at }) => at)).toEqual(times);
});

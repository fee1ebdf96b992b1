import { existsSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { LONG_FILES, variants } from "../../tools/ci/scope.ts";
import { lanesOf } from "../../tools/ci/stages.ts";

it("each file that make test leaves out exists, and so does one that stays for its subject", () => {
  const named = Object.entries(LONG_FILES).flat();
  expect(named.filter((file) => !existsSync(path.join(ROOT, file)))).toEqual([]);
  expect(Object.values(LONG_FILES).filter((file) => file in LONG_FILES)).toEqual([]);
});

it("make test keeps the guards of the two promises", () => {
  const guards = /^test\/(compat|upgrade)\/|^test\/lock\/(stored|compat)/;
  expect(Object.keys(LONG_FILES).filter((file) => guards.test(file))).toEqual([]);
});

it("a choice of variants that leaves none is refused", () => {
  expect(() => variants(["one"], (name) => name === "renamed")).toThrow("none of these variants");
});

it("make test-all has each stage of make test, and more", () => {
  const namesOf = (isAll: boolean) =>
    lanesOf({ isAll, scratch: "" })
      .flat()
      .flatMap(({ name }) => name.split("+"));
  expect(namesOf(true)).toEqual(expect.arrayContaining([...namesOf(false), "e2e", "demo-fleet"]));
});

it.each([false, true])(
  "the browser never runs beside real nodes; with all variants: %s",
  (isAll) => {
    const lanes = lanesOf({ isAll, scratch: "" }).map((lane) => lane.map(({ name }) => name));
    expect(lanes.find((lane) => lane.includes("ui"))).toContain("nodes");
  },
);

import { existsSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { LONG_FILES, variants } from "../../tools/ci/scope.ts";
import { createExclusion, stagesOf } from "../../tools/ci/stages.ts";
import { countOne } from "../../tools/ci/tally.ts";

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
  const namesOf = (isAll: boolean) => stagesOf({ isAll, scratch: "" }).map(({ name }) => name);
  expect(namesOf(true)).toEqual(expect.arrayContaining([...namesOf(false), "e2e", "demo-fleet"]));
});

it("stages that exclude each other run one after the other", async () => {
  const apart = createExclusion();
  const steps: string[] = [];
  const stages = ["ui", "nodes"].map((name) =>
    apart({
      name,
      async run() {
        steps.push(`${name} begins`);
        await new Promise(setImmediate);
        steps.push(`${name} ends`);
        return countOne(name, true, 0, "");
      },
    }),
  );
  await Promise.all(stages.map(({ run }) => run()));
  expect(steps).toEqual(["ui begins", "ui ends", "nodes begins", "nodes ends"]);
});

import { globSync } from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";
import { leftOutHere, NEEDS } from "../../tools/ci/needs.ts";
import { SKIPPED_VARIABLE } from "../../tools/ci/scope.ts";
import { openSamples } from "./samples.ts";

const lacking = (...names: string[]) =>
  NEEDS.map((need) => ({
    ...need,
    whyNot: async () => (names.includes(need.name) ? "not here" : undefined),
  }));

it("each pattern of a need finds test files, and no unit test", () => {
  const patterns = NEEDS.flatMap(({ files }) => files);
  expect(patterns.filter((pattern) => globSync(pattern).length === 0)).toEqual([]);
  expect(globSync(patterns).filter((file) => file.includes(".unit."))).toEqual([]);
});

it("one line says what is left out, as far as the run has it", async () => {
  expect(await leftOutHere(true, lacking())).toEqual({ files: [], text: undefined });
  const needs = lacking("real pods", "kwok");
  expect(await leftOutHere(false, needs)).toEqual({
    files: ["test/e2e/core.test.ts"],
    text: "Left out: tests with real pods (not here).",
  });
  const { text } = await leftOutHere(true, needs);
  expect(text).toBe("Left out: tests with real pods (not here), with kwok (not here).");
});

it("each test of a file that is left out counts as skipped, and its set-up does not run", async () => {
  const head = 'import { beforeAll, describe, test } from "vitest";';
  using samples = openSamples({
    "runs.test.js": `${head} test("a", () => {});`,
    "pods.test.js": `${head}
      beforeAll(() => { throw new Error("no pods"); });
      test("b", () => {});
      describe("c", () => test.each([1, 2])("%s", () => {}));`,
  });
  vi.stubEnv(SKIPPED_VARIABLE, "test/pods.test.js");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await samples.run("--no-isolate", "--maxWorkers=1")).toMatchObject({
    passed: 1,
    skipped: 3,
    failures: [],
  });
});

import { expect, it } from "vitest";
import { CLUSTER_FOLDERS } from "../../tools/ci/scope.ts";
import { committedFiles } from "./files.ts";

const ON_REAL_CLOCK = new RegExp(
  `^(tools/lab|test/(e2e|run-locks|${CLUSTER_FOLDERS.join("|")}))/.*(?<!\\.unit\\.test)\\.ts$`,
);
/** A schedule of one day of the year. February has no day 30 or 31. */
const ON_ONE_DAY =
  /["'`][\dH]+ [\dH]+ (?!3[01] 2 )[\dL]+ \d+ \*["'`]|schedule\W+@(yearly|annually)/;
/** It is no test: it records what a release stores. */
const RECORDER = "test/compat/scenes.ts";

it("no test on the real clock takes a day of the year for never: use WAITING of tools/lab/minutes.ts", () => {
  const files = committedFiles().filter(
    ({ path }) => ON_REAL_CLOCK.test(path) && path !== RECORDER,
  );
  expect(files.map(({ path }) => path)).toContain("test/e2e/core.test.ts");
  const found = files.flatMap(({ path, text }) =>
    text
      .split("\n")
      .filter((line) => ON_ONE_DAY.test(line) && !/suspend: true|notAfter/.test(line))
      .map((line) => `${path}: ${line.trim()}`),
  );
  expect(found).toEqual([]);
});

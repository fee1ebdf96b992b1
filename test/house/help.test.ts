import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { run } from "../../tools/cluster/run.ts";

const make = (...args: string[]): Promise<string> =>
  run("make", ["--no-print-directory", ...args], { cwd: ROOT });
const targetsIn = (list: string): string[] => list.match(/(?<=^ {2}make )\S+/gm) ?? [];

it("plain make lists a few targets, and ends with the way to all of them", async () => {
  const list = await make();
  expect(targetsIn(list)).toEqual(expect.arrayContaining(["demo", "verify", "test", "install"]));
  expect(targetsIn(list).length).toBeLessThanOrEqual(8);
  expect(list).toMatch(/make help-all\n$/);
  expect(await make("help")).toBe(list);
});

it("make help-all lists each target that has a description", async () => {
  const described = globSync(["Makefile", "{tools,test}/*/*.mk"], { cwd: ROOT }).flatMap(
    (file) => readFileSync(path.join(ROOT, file), "utf8").match(/^[\w-]+(?=:.* ## )/gm) ?? [],
  );
  expect(described).toContain("cluster-up");
  expect(targetsIn(await make("help-all")).toSorted()).toEqual(described.toSorted());
});

import { globSync } from "node:fs";
import { mkdtempDisposable, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it } from "vitest";
import { changedSince, createTestFinder } from "../../tools/ci/changed.ts";
import { ROOT } from "../../tools/ci/command.ts";
import { LONG_FILES } from "../../tools/ci/scope.ts";
import { lanesOf } from "../../tools/ci/stages.ts";
import { DEMO, SUBJECTS } from "../../tools/ci/subjects.ts";
import { run } from "../../tools/cluster/run.ts";
import { committedFiles } from "./files.ts";

const testsOf = createTestFinder();
const glob = (patterns: string | string[]) => globSync(patterns, { cwd: ROOT });

it.each([
  ["src/lock/scripts.ts", "test/lock/subsets.test.ts", "test/ui/grid.test.ts"],
  ["src/domain/job/container-end.ts", "test/run-locks/pod-ends.test.ts", "test/lock/basic.test.ts"],
  ["src/ui/page.css", "test/ui/grid.test.ts", "test/chaos/runs.test.ts"],
  ["charts/lockedcron/values.yaml", "test/e2e/upgrade.e2e.ts", "test/ui/grid.test.ts"],
  ["test/chaos/paused.ts", "test/chaos/launches.test.ts", "test/chaos/runs.test.ts"],
  ["test/simulation/world/kubelet.ts", "test/commands/wait.test.ts", "test/crd/flux.test.ts"],
  ["test/compat/stored/new.json", "test/compat/stored.unit.test.ts", "test/crd/flux.test.ts"],
])("a change of %s runs %s, and not %s", (changed, wanted, other) => {
  expect(testsOf(changed)).toContain(wanted);
  expect(testsOf(changed)).not.toContain(other);
});

it("a changed test runs alone, and a deleted one not at all", () => {
  expect(testsOf("test/crd/flux.test.ts")).toEqual(["test/crd/flux.test.ts"]);
  expect(testsOf("test/crd/gone.test.ts")).toEqual([]);
});

it("tools/ci/subjects.ts has each file of the product, each long test, and no stale pattern", () => {
  const files = committedFiles();
  const [subjects, tests] = [Object.keys(SUBJECTS), Object.values(SUBJECTS).flat()];
  const [known, reached] = [new Set(glob(subjects)), new Set(tests.flatMap((one) => glob(one)))];
  const product = files.map((one) => one.path).filter((file) => file.startsWith("src/"));
  expect(product.filter((file) => !known.has(file))).toEqual([]);
  const long = [
    ...Object.keys(LONG_FILES),
    ...glob("test/e2e/*.e2e.ts"),
    ...files
      .filter(
        (one) => one.path.endsWith(".test.ts") && /InAll\(|variants\(|IS_QUICK/.test(one.text),
      )
      .map((one) => one.path),
  ];
  expect(long.filter((file) => !reached.has(file))).toEqual([]);
  expect([...subjects, ...tests].filter((pattern) => glob(pattern).length === 0)).toEqual([]);
});

it.each([
  [["test/commands/wait.test.ts"], ["simulated", "cluster"]],
  [
    ["test/ui/views.test.ts", "test/ui/grid.unit.test.ts"],
    ["unit", "ui"],
  ],
  [
    ["test/e2e/core.test.ts", "test/e2e/team.e2e.ts", DEMO],
    ["demo", "nodes", "demo-fleet", "e2e"],
  ],
])("only the stages of %j run", (only, names) => {
  const stages = lanesOf({ isAll: true, scratch: "", only }).flat();
  expect(stages.map(({ name }) => name)).toEqual(names);
});

it("a change has its commits, its edits and its new files, but not what the base has got since", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "lockedcron-changed-"));
  const cwd = folder.path;
  const settings = ["user.name=a", "user.email=a@example.com", "commit.gpgSign=false"];
  const git = (line: string) =>
    run("git", [...settings.flatMap((one) => ["-c", one]), ...line.split(" ")], { cwd });
  async function commit(...names: string[]) {
    for (const name of names) await writeFile(path.join(cwd, name), name);
    await git("add .");
    await git("commit -m a");
  }
  await git("init -b main");
  await commit("same", "edited", "deleted", "old-name");
  await commit("of-others");
  await git("checkout -b mine HEAD~");
  await git("mv old-name new-name");
  await commit();
  for (const name of ["edited", "ü b"]) await writeFile(path.join(cwd, name), "new");
  await rm(path.join(cwd, "deleted"));
  expect(await changedSince("main", cwd)).toEqual([
    "deleted",
    "edited",
    "new-name",
    "old-name",
    "ü b",
  ]);
  await expect(changedSince("mian", cwd)).rejects.toThrow("BASE=mian shares no commit");
});

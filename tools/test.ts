/**
 * `make test`, and with `--all` `make test-all`. It prints one line for each stage (tools/ci/stages.ts), then what failed, and
 * alone on the last line `N passed, N failed`. A failed stage does not keep the later ones from running.
 * `node tools/test.ts unit redis` runs only the named stages. With NO_SKIPS=1, a skipped test fails its stage.
 * `--changed` is `make test-changed`, which with `--list` only prints its files.
 */
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { changedSince, createTestFinder, defaultBase } from "./ci/changed.ts";
import { uncommitted } from "./ci/checks.ts";
import { ROOT, wasInterrupted } from "./ci/command.ts";
import { leftOutHere, NEEDS } from "./ci/needs.ts";
import { showRunning } from "./ci/progress.ts";
import { lanesOf, type Stage } from "./ci/stages.ts";
import { countOne, HEADER, refuseSkips, rowOf, summarize, type Tally } from "./ci/tally.ts";

const NO_SKIPS_TEXT = process.env["NO_SKIPS"] || "0";
const NO_SKIPS = NO_SKIPS_TEXT === "1";
const CACHE_AGE_MS = 7 * 86_400_000;

/** Tests start Node hundreds of times, and each start would strip and compile the same files. */
function useCompileCache(): void {
  const dir = path.join(ROOT, "node_modules/.cache/compiled");
  // Node never removes an entry, and each run adds those of its temporary folders.
  const createdAt = statSync(dir, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (Date.now() - createdAt > CACHE_AGE_MS) rmSync(dir, { recursive: true, force: true });
  process.env["NODE_COMPILE_CACHE"] = dir;
}

function shown(tally: Tally): Tally {
  console.log(rowOf(tally));
  return tally;
}

async function runLanes(lanes: readonly Stage[][]): Promise<Tally[]> {
  const tallies: Tally[] = [];
  const running = new Set<string>();
  using _ = showRunning(() => [...running].join(", "));
  const work = async (lane: readonly Stage[]): Promise<void> => {
    for (const { name, run } of lane) {
      if (wasInterrupted()) return;
      running.add(name);
      const tally = await run();
      running.delete(name);
      tallies.push(shown(NO_SKIPS ? refuseSkips(tally) : tally));
    }
  };
  await Promise.all(lanes.map(work));
  return tallies;
}

/** Prints the tests of the change since BASE, and returns them. */
async function testsOfChange(): Promise<string[]> {
  const base = process.env["BASE"] || (await defaultBase());
  const changed = await changedSince(base);
  const tests = [...new Set(changed.flatMap(createTestFinder()))].toSorted();
  console.log(`changed files since ${base}: ${changed.length}; their test files: ${tests.length}`);
  for (const [folder, files] of Map.groupBy(tests, path.dirname)) {
    console.log(`  ${folder}/: ${files.map((file) => path.basename(file)).join(" ")}`);
  }
  if (changed.length === 0) console.log("To count commits, name the one before them: BASE=HEAD~3");
  return tests;
}

async function main(words: readonly string[], scratch: string): Promise<number> {
  if (!NO_SKIPS && NO_SKIPS_TEXT !== "0") {
    console.error(`NO_SKIPS=${NO_SKIPS_TEXT}: write 1 to make a skipped test a failure, or 0`);
    return 2;
  }
  const names = words.filter((word) => !["--all", "--changed", "--list"].includes(word));
  const only = words.includes("--changed") ? await testsOfChange() : undefined;
  if (only && (only.length === 0 || words.includes("--list"))) return 0;
  const isAll = words.includes("--all") || only !== undefined;
  const leftOut = await leftOutHere(isAll, NEEDS, only);
  const lanes = lanesOf({ isAll, scratch, skipped: leftOut.files, only });
  const known = lanes.flat().map((stage) => stage.name);
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0) {
    console.error(`no such stage: ${unknown.join(", ")}; there is ${known.join(", ")}`);
    return 2;
  }
  const wasClean = (await uncommitted()) === "";
  const isMeant = ({ name }: Stage): boolean => names.length === 0 || names.includes(name);
  if (leftOut.text !== undefined) {
    const result = NO_SKIPS ? "fail the run, unless you set NO_SKIPS=0" : "count as skipped";
    console.log(`${leftOut.text} They ${result}.`);
  }
  useCompileCache();
  console.log(HEADER);
  const tallies = await runLanes(lanes.map((lane) => lane.filter(isMeant)));
  if (wasInterrupted()) {
    console.log("\ninterrupted");
    return 130;
  }
  if (wasClean) {
    const left = await uncommitted();
    const message = `a check or a test changed or left files\n${left ?? "no clone"}`;
    tallies.push(shown(countOne("clean tree", left === "", 0, message, "git status")));
  }
  const { text, good } = summarize(tallies);
  console.log(text);
  return good ? 0 : 1;
}

const scratch = mkdtempSync(path.join(tmpdir(), "lockedcron-test-"));
try {
  process.exitCode = await main(process.argv.slice(2), scratch);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 2;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

/**
 * `make test`, and with `--all` `make test-all`. It prints one line for each stage (tools/ci/stages.ts), then what failed, and
 * alone on the last line `N passed, N failed`. A failed stage does not keep the later ones from running.
 * `node tools/test.ts unit redis` runs only the named stages. With NO_SKIPS=1, a skipped test fails its stage.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { uncommitted } from "./ci/checks.ts";
import { wasInterrupted } from "./ci/command.ts";
import { leftOutHere } from "./ci/needs.ts";
import { stagesAtOnce, stagesOf, type Stage } from "./ci/stages.ts";
import { countOne, HEADER, refuseSkips, rowOf, summarize, type Tally } from "./ci/tally.ts";

const NO_SKIPS_TEXT = process.env["NO_SKIPS"] || "0";
const NO_SKIPS = NO_SKIPS_TEXT === "1";

function shown(tally: Tally): Tally {
  console.log(rowOf(tally));
  return tally;
}

/** Runs the stages in their order. Each begins as soon as fewer than `atOnce` are running. */
async function runStages(stages: readonly Stage[], atOnce: number): Promise<Tally[]> {
  const tallies: Tally[] = [];
  const queue = stages.values();
  const work = async (): Promise<void> => {
    for (const { run } of queue) {
      if (wasInterrupted()) return;
      const tally = await run();
      tallies.push(shown(NO_SKIPS ? refuseSkips(tally) : tally));
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  return tallies;
}

async function main(words: readonly string[], scratch: string): Promise<number> {
  if (!NO_SKIPS && NO_SKIPS_TEXT !== "0") {
    console.error(`NO_SKIPS=${NO_SKIPS_TEXT}: write 1 to make a skipped test a failure, or 0`);
    return 2;
  }
  const names = words.filter((word) => word !== "--all");
  const isAll = words.includes("--all");
  const leftOut = await leftOutHere(isAll);
  const run = { isAll, scratch, skipped: leftOut.files };
  const stages = stagesOf(run);
  const known = stages.map((stage) => stage.name);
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
  console.log(HEADER);
  const tallies = await runStages(stages.filter(isMeant), stagesAtOnce(run));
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
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

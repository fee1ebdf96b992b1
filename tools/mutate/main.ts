/**
 * `make mutate`: puts random faults into the ledger and decision code, one at a time, and shows those that no test catches.
 * Each core has a copy of the tree. With the same sources, a seed draws the same mutants in the same order, whatever the count.
 *
 *   --seed N       default: a random one
 *   --count N      how many mutants are drawn; default 100
 *   --only 3,17    only these of them, by their number in the output
 *   --stages a,b   which tests run: see stages.ts; default domain,controller,requests,commands
 *
 * A mutant that no test catches is a gap in the tests, or changes no behavior. The tool knows that only of those in no-effect.yaml,
 * so survivors do not make it fail. The listed mutants are drawn and tested like all others, and do not count as caught.
 */
import { createHash, randomInt } from "node:crypto";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { ROOT, runCommand, wasInterrupted, type Ended } from "../ci/command.ts";
import { mutantsOf, mutated, type Mutant } from "./mutants.ts";
import { LIST, listedAmong } from "./no-effect.ts";
import { allMutants, sourceOf } from "./sources.ts";
import { filesOf, STAGES } from "./stages.ts";

/** A mutant hangs when a stage takes ten times as long as without it, and 20 seconds more. */
const hangMs = (seconds: number): number => Math.ceil(seconds * 10_000) + 20_000;

/** Each run of vitest needs some hundred megabytes. */
const MOST_COPIES = 8;

function wholeNumber(name: string, text: string): number {
  if (!/^\d+$/.test(text)) throw new Error(`--${name} is "${text}": write a whole number`);
  return Number(text);
}

function readOptions(): { seed: number; count: number; only?: number[]; stages: string[] } {
  const text = { type: "string" } as const;
  const { values } = parseArgs({ options: { seed: text, count: text, only: text, stages: text } });
  const stages = (values.stages ?? "domain,controller,requests,commands").split(",");
  const unknown = stages.find((stage) => !Object.hasOwn(STAGES, stage));
  if (unknown !== undefined) {
    throw new Error(`--stages has "${unknown}": write some of ${Object.keys(STAGES).join(",")}`);
  }
  const only = values.only?.split(",").map((one) => wholeNumber("only", one));
  return {
    seed: values.seed === undefined ? randomInt(1_000_000) : wholeNumber("seed", values.seed),
    count: wholeNumber("count", values.count ?? "100"),
    stages,
    ...(only && { only }),
  };
}

function copyTree(copy: string): void {
  for (const name of [
    "src",
    "docs",
    "test",
    "tools",
    "package.json",
    "tsconfig.json",
    "vitest.config.ts",
  ]) {
    fs.cpSync(path.join(ROOT, name), path.join(copy, name), { recursive: true });
  }
  fs.symlinkSync(path.join(ROOT, "node_modules"), path.join(copy, "node_modules"));
}

function shuffled(mutants: readonly Mutant[], seed: number): Mutant[] {
  return mutants
    .map((mutant) => {
      const lot = createHash("sha256").update(JSON.stringify([seed, mutant]));
      return { mutant, lot: lot.digest().readUIntBE(0, 6) };
    })
    .toSorted((a, b) => a.lot - b.lot)
    .map(({ mutant }) => mutant);
}

function runStage(copy: string, stage: string, limit?: AbortSignal): Promise<Ended> {
  const flags = [
    "--project=unit",
    "--project=simulated",
    "--bail=1",
    "--maxWorkers=1",
    "--no-cache",
    "--reporter=dot",
  ];
  return runCommand(
    [
      "vitest",
      "run",
      `--root=${copy}`,
      `--fsModuleCachePath=${copy}/transformed`,
      ...flags,
      ...filesOf(stage, copy),
    ],
    {
      quiet: true,
      env: { NO_COLOR: "1", NODE_COMPILE_CACHE: path.join(copy, "compiled") },
      ...(limit && { limit }),
    },
  );
}

/** The time limit of each stage. Throws when a stage fails without a mutant, because it would then catch all of them. */
async function limitsOf(copy: string, stages: readonly string[]): Promise<Map<string, number>> {
  const limits = new Map<string, number>();
  for (const stage of stages) {
    const { code, seconds, output } = await runStage(copy, stage);
    if (code !== 0) throw new Error(`${output}\nthe stage ${stage} fails without a mutant`);
    limits.set(stage, hangMs(seconds));
  }
  return limits;
}

/** What catches the mutant; undefined when it survives. */
async function catcherOf(
  copy: string,
  mutant: Mutant,
  limits: ReadonlyMap<string, number>,
): Promise<string | undefined> {
  const file = path.join(copy, mutant.file);
  const source = sourceOf(copy, mutant.file);
  const changed = mutated(source, mutant);
  // Throws on a syntax error, which every test would "catch".
  mutantsOf(mutant.file, changed);
  fs.writeFileSync(file, changed);
  try {
    for (const [stage, ms] of limits) {
      const { code, timedOut, output } = await runStage(copy, stage, AbortSignal.timeout(ms));
      if (timedOut) return `a hang of the stage ${stage}`;
      if (code !== 0) return /FAIL .*?(test\/\S+)/.exec(output)?.[1] ?? `a crash of ${stage}`;
    }
    return undefined;
  } finally {
    fs.writeFileSync(file, source);
  }
}

function describe({ file, line, before, after }: Mutant): string {
  return `${file}:${line}: ${before}  =>  ${after}`.replaceAll(/\n\s*/g, " ");
}

function printList(title: string, lines: readonly string[]): void {
  const sorted = lines.toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }));
  if (lines.length > 0) console.log(`\n${title}:\n${sorted.join("\n")}`);
}

async function measure(scratch: string): Promise<void> {
  const { seed, count, only, stages } = readOptions();
  const cores = Math.min(os.availableParallelism(), MOST_COPIES);
  const copies = Array.from({ length: cores }, (_, index) => path.join(scratch, String(index)));
  for (const one of copies) copyTree(one);
  const copy = copies[0]!;
  const all = shuffled(allMutants(copy), seed);
  const { reasons, stale } = listedAmong(all, (file) => sourceOf(copy, file));
  const drawn = all
    .slice(0, count)
    .map((mutant, i) => ({ mutant, n: i + 1 }))
    .filter(({ n }) => only?.includes(n) ?? true);
  console.log(`seed ${seed}: ${drawn.length} of ${all.length} mutants; ${stages.join(", ")}`);
  const limits = await limitsOf(copy, stages);
  const survivors: string[] = [];
  const withoutEffect: string[] = [];
  const wronglyListed: string[] = [];
  const queue = drawn.values();
  const work = async (own: string): Promise<void> => {
    for (const { mutant, n } of queue) {
      const catcher = await catcherOf(own, mutant, limits);
      if (wasInterrupted()) return;
      const [line, reason] = [`${n} ${describe(mutant)}`, reasons.get(mutant)];
      if (catcher !== undefined && reason !== undefined) wronglyListed.push(line);
      if (catcher === undefined && reason === undefined) survivors.push(line);
      if (catcher === undefined && reason !== undefined)
        withoutEffect.push(`${line}\n   ${reason}`);
      const uncaught = reason === undefined ? "SURVIVED" : "no effect";
      console.log(
        `${n} ${catcher === undefined ? uncaught : `caught by ${catcher}`}: ${describe(mutant)}`,
      );
    }
  };
  await Promise.all(copies.map(work));
  if (wasInterrupted()) return;
  const caught = drawn.length - survivors.length - withoutEffect.length;
  console.log(
    `\nseed ${seed}: ${caught} of ${drawn.length} caught; ` +
      `${withoutEffect.length} without an effect; ${survivors.length} survived`,
  );
  printList("without an effect", withoutEffect);
  printList("survivors", survivors);
  printList(`caught, so remove them from ${LIST}`, wronglyListed);
  printList(`entries of ${LIST} that match no mutant`, stale);
}

const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "lockedcron-mutate-"));
try {
  await measure(scratch);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 2;
} finally {
  fs.rmSync(scratch, { recursive: true, force: true });
}
if (wasInterrupted()) process.exitCode = 130;

/**
 * `make soak`: SOAK_RUNS (100,000) scheduled runs under random faults, in rounds of some minutes. What was seen is kept after each
 * round, so the next call goes on where this one ended, however it ended. With SOAK_SEED it always begins anew, in another folder:
 * that repeats the faults of a round. A round has SOAK_FAULTS (16) faults, and SOAK_LOAD (0) further jobs that only add runs.
 */
import { appendFileSync, cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { duration, messageOf } from "../../../src/base/text.ts";
import { bundleReplicas } from "../../../tools/lab/bundle.ts";
import { LIMIT_MB } from "../../../tools/lab/limits.ts";
import {
  addRound,
  faultsIn,
  found,
  loadAccount,
  newAccount,
  repeatedBy,
  reportOf,
  saveAccount,
} from "./record.ts";
import { growthOf } from "./plateau.ts";
import { playRound } from "./round.ts";
import { openStage, type Stage } from "./stage.ts";

/** By the seed of a round. Only a round without a restore is checked by all rules until everything has settled. */
const RESTORES = [{ bump: false }, undefined, { bump: true }, undefined];
/** Each wait ends after a quarter of an hour. This is for what hangs beyond that. */
const LIMIT_MS = 60 * 60_000;
/** So many rounds in a row may break the stage. */
const PATIENCE = 3;
const SAY_EACH_MS = 30_000;

function numberOf(variable: string): number | undefined {
  const value = process.env[variable];
  if (value === undefined || value === "") return undefined;
  if (/^\d{1,9}$/.test(value)) return Number(value);
  console.error(`${variable}=${value}: must be a whole number, such as 2000`);
  process.exit(2);
}

const goal = numberOf("SOAK_RUNS") ?? 100_000;
const seed = numberOf("SOAK_SEED");
const roundSize = {
  jobs: 60,
  load: numberOf("SOAK_LOAD") ?? 0,
  faults: numberOf("SOAK_FAULTS") ?? 16,
};
const dir = join(
  import.meta.dirname,
  "../../../test-results",
  seed === undefined ? "soak" : `soak-${seed}`,
);
const logs = join(dir, "logs");
const file = join(dir, "account.json");
const report = join(dir, "report.md");

const kept = seed === undefined ? loadAccount(file) : undefined;
const goesOn = kept !== undefined && kept.runs < goal;
const account = goesOn ? kept : newAccount(seed ?? Date.now() % 1_000_000);
const begun = { runs: account.runs, ms: account.ms };
let saidAt = 0;

const say = (text: string): void =>
  console.log(`${new Date().toISOString().slice(11, 19)} ${text}`);

function sayProgress(runs: number, faults: number, ms: number): void {
  const now = performance.now();
  if (now - saidAt < SAY_EACH_MS) return;
  saidAt = now;
  const perMs = (runs - begun.runs) / (ms - begun.ms);
  const left = perMs > 0 ? duration(Math.max(0, goal - runs) / perMs) : "unknown time";
  const what = [
    `${runs.toLocaleString("en")} of ${goal.toLocaleString("en")} runs`,
    `${faultsIn(account) + faults} faults`,
    `${found(account, "duplicate")} duplicates`,
    `${found(account, "unexplained miss")} unexplained misses`,
    `${found(account, "other")} other failures`,
    `${(perMs * 1000).toFixed(1)} runs/s`,
    `${left} left`,
  ];
  say(what.join(", "));
}

function end(code: number): never {
  const text = reportOf(account);
  mkdirSync(dir, { recursive: true });
  writeFileSync(report, text);
  console.log(`\n${text}\n${report}`);
  // Guardians end all that is left, also what hangs.
  process.exit(code);
}

async function within<T>(ms: number, work: Promise<T>): Promise<T> {
  const late = sleep(ms, undefined, { ref: false }).then(() => {
    throw new Error(`hangs: not over after ${duration(ms)}`);
  });
  return Promise.race([work, late]);
}

function tellFailure(roundSeed: number, lines: readonly string[]): void {
  account.failures.push({ seed: roundSeed, lines });
  for (const line of lines) console.error(`FAILED ${line}`);
  const copy = join(dir, `failed-${roundSeed}`);
  cpSync(logs, copy, { recursive: true });
  say(`logs are in ${copy}; the same faults again: ${repeatedBy(roundSeed)}`);
}

let stage: Stage | undefined;
async function endStage(): Promise<void> {
  const ending = stage?.[Symbol.asyncDispose]();
  stage = undefined;
  await within(LIMIT_MS / 10, Promise.resolve(ending)).catch((error: unknown) =>
    say(messageOf(error)),
  );
}

for (const [signal, code] of [
  ["SIGINT", 130],
  ["SIGTERM", 143],
] as const) {
  process.on(signal, () => {
    say("interrupted: the next `make soak` goes on after the last whole round");
    end(code);
  });
}
// Of a round that was given up.
process.on("unhandledRejection", (error) => say(`after a failure: ${messageOf(error)}`));

say(
  `${goesOn ? `goes on after ${account.runs} runs` : `begins with seed ${account.seed}`}; ${dir}`,
);
saveAccount(file, account);
await bundleReplicas(join(dir, "bundle"));
let since = 0;
let failedInARow = 0;
while (account.runs < goal && failedInARow < PATIENCE) {
  const roundSeed = account.seed + account.rounds;
  const start = performance.now();
  const passed = (): number => performance.now() - start;
  let lines: readonly string[];
  /** A round that fails before its end may leave the stage in any state. */
  let isStageBroken = true;
  rmSync(logs, { recursive: true, force: true });
  mkdirSync(logs, { recursive: true });
  const note = (name: string, text: string): void =>
    appendFileSync(join(logs, `${name}.log`), `${text}\n`);
  try {
    if (stage === undefined) {
      since = account.runs;
      stage = await within(
        LIMIT_MS,
        openStage((replica, line) => note(replica, JSON.stringify(line))),
      );
    }
    const playing = playRound({
      ...roundSize,
      stage,
      seed: roundSeed,
      restore: RESTORES[roundSeed % RESTORES.length],
      progress(runs, faults, next) {
        note("faults", `${new Date().toISOString()} ${next}`);
        sayProgress(account.runs + runs, faults, account.ms + passed());
      },
    });
    const round = await within(LIMIT_MS, playing);
    lines = [...round.violations, ...round.verdict.map(({ kind, text }) => `${kind}: ${text}`)];
    addRound(account, round);
    const figures = await stage.measure();
    account.figures.push({ runs: account.runs, since, ...figures });
    if (figures.memoryMb > LIMIT_MB) {
      lines = [...lines, `a replica has had ${figures.memoryMb} MB; the chart allows ${LIMIT_MB}`];
    }
    isStageBroken = figures.memoryMb > LIMIT_MB || stage.replicas.some((one) => !one.alive());
  } catch (error) {
    lines = [messageOf(error)];
  }
  account.rounds++;
  account.ms += passed();
  failedInARow = isStageBroken ? failedInARow + 1 : 0;
  if (lines.length > 0) tellFailure(roundSeed, lines);
  if (isStageBroken) await endStage();
  saveAccount(file, account);
}
await endStage();
const hasGrown = growthOf(account)?.some((growth) => growth.hasGrown) === true;
end(account.failures.length > 0 || hasGrown ? 1 : 0);

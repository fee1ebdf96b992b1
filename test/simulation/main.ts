/** `make simulate`: plays many plans, and prints the violations by kind. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { shrink, timelineOf } from "./explain.ts";
import {
  ALL_ROWS,
  familyOf,
  faultsInPlans,
  playAll,
  planOfFault,
  surpriseIn,
  type Tally,
} from "./families.ts";
import { LASTING_MS } from "./judge/alerts.ts";
import { KNOWN_FAULTS } from "./known.ts";
import { ALLOWANCES, usageOf } from "./limits.ts";
import { tryPlan, type AnyPlan } from "./trial.ts";

const { fixed, limits, ...family } = familyOf(process.argv);
const isLong = process.argv.includes("--hour");
const shadow = process.argv.includes("--tape") && { isShadowed: true };
const flags = [
  ...family.flags,
  ...["--hour", "--tape"].filter((one) => process.argv.includes(one)),
];
const draw = (seed: number): AnyPlan => ({
  ...family.draw(seed),
  ...(isLong && { lingersMs: LASTING_MS + 5 * 60_000 }),
  ...shadow,
});

const USAGE = `node test/simulation/main.ts [options]
  --fleet            plans of fleets, and not of one cluster
  --takeover         plans of CronJobs that are taken over
  --coordination     plans with after, semaphores, maxActiveRuns and retry
  --calendar         plans over ten days, with businessDays, periods and require: All
  --quarter          a quarter of a year in a billing team, with the real commands
  --forecast         the next runs that the views show, compared with those that start
  --customers        one job for each customer, with overlapping pauses and renames
  --burst            plans with many jobs that are due at once
  --hour             each history goes on for an hour, so that problems can last
  --tape             judge the tapes that shadow the ledgers, and not the operator
  --seeds FROM..TO   play these plans (default 1..2000)
  --processes N      in so many processes (default 1)
  --brief            only count the violations
  --seed N           shrink one plan, and print its timeline
  --kind TEXT        with --seed: the violation to keep (default: the first)
  --plan             with --seed: print the shrunk plan, for rare.json or known.yaml
  --whole            with --seed: do not shrink
  --file PATH        print the timeline of a plan that --plan has printed
  --rare             play the fixed plans, with those of rare.json
  --known NAME       print the timeline of a fault of known.yaml
  --row NAME         print the timeline of a fixed plan: ${Object.keys(ALL_ROWS).join(", ")}`;

/** Each history makes many small objects that die young. */
const NODE_FLAGS = ["--max-semi-space-size=64", "--min-semi-space-size=64", "--single-threaded-gc"];

async function playApart(from: number, to: number): Promise<Tally> {
  const child = fork(import.meta.filename, ["--part", ...flags, "--seeds", `${from}..${to}`], {
    execArgv: NODE_FLAGS,
  });
  let tally: Tally | undefined;
  child.on("message", (message) => void (tally = message as Tally));
  await once(child, "close");
  if (tally === undefined) throw new Error(`the process for the seeds ${from}..${to} has failed`);
  return tally;
}

async function explain(seed: number, wanted: string | undefined, whole = false): Promise<boolean> {
  const plan = draw(seed);
  const { violations } = await tryPlan(plan);
  const kind = violations.find((one) => one.kind.includes(wanted ?? ""))?.kind;
  const isWhole = whole || kind === undefined;
  console.log(`\nseed ${seed}: ${kind ?? "no such violation"}`);
  console.log(await (isWhole ? timelineOf(plan) : timelineOf(await shrink(plan, kind), kind)));
  if (kind !== undefined) {
    console.log("again: node test/simulation/main.ts", ...flags, `--seed ${seed} --kind "${kind}"`);
  }
  return violations.length === 0;
}

async function printPlan(seed: number, wanted = ""): Promise<boolean> {
  const plan = draw(seed);
  const { violations } = await tryPlan(plan);
  const kind = violations.find((one) => one.kind.includes(wanted))?.kind;
  console.log(JSON.stringify(kind === undefined ? plan : await shrink(plan, kind)));
  return true;
}

async function printTimeline(plan: AnyPlan): Promise<boolean> {
  const timeline = await timelineOf({ ...plan, ...shadow });
  console.log(timeline);
  return !timeline.includes(" VIOLATION ");
}

async function printKnown(name: string): Promise<boolean> {
  const plan = planOfFault(name);
  if (plan === undefined) {
    console.log(`known.yaml has no fault ${name}. It has: ${Object.keys(KNOWN_FAULTS).join(", ")}`);
    return false;
  }
  if (shadow) return printTimeline(plan);
  const { what, kinds } = KNOWN_FAULTS[name]!;
  console.log(`${await timelineOf(plan)}\n\n${what}`);
  const isSame = (await surpriseIn(name, plan)) === undefined;
  console.log(`Recorded: ${kinds.join("; ")}. ${isSame ? "That holds" : "That has CHANGED"}.`);
  return isSame;
}

function printExemptions(tallies: readonly Tally[], histories: number): boolean {
  const percent = (share: number): string => `${(100 * share).toFixed(2)} %`.padStart(8);
  const needed = tallies.flatMap(({ exemptions }) => exemptions);
  const usage = usageOf(
    limits,
    needed.map(({ name }) => name),
    histories,
  );
  console.log("\nhistories   share    limit  exemption, and its first seeds");
  for (const { name, count, limit, objection } of usage) {
    const figures = `${String(count).padStart(8)} ${percent(count / histories)} ${percent(limit)}`;
    const seeds = needed.filter((one) => one.name === name).map(({ seed }) => seed);
    const verdict = objection === undefined ? "" : `: FAILS, ${objection}`;
    console.log(
      `${figures}  ${name} (docs/${ALLOWANCES[name].page})${verdict}`,
      ...seeds.slice(0, 3),
    );
  }
  console.log();
  return usage.every(({ objection }) => objection === undefined);
}

async function playMany(from: number, to: number, processes: number, brief: boolean) {
  const count = to - from + 1;
  const edge = (i: number): number => from + Math.floor((count * i) / processes);
  const tallies = await Promise.all(
    Array.from({ length: processes }, (_, i) => playApart(edge(i), edge(i + 1) - 1)),
  );
  const sum = (field: "runs" | "virtualMs" | "cpuMs"): number =>
    tallies.reduce((total, tally) => total + tally[field], 0);
  const kinds = [...new Set(tallies.flatMap(({ seeds }) => Object.keys(seeds)))].sort();
  const seedsOf = (kind: string): number[] => tallies.flatMap(({ seeds }) => seeds[kind] ?? []);
  if (!brief) for (const kind of kinds) await explain(seedsOf(kind)[0]!, kind);
  const areInLimits = printExemptions(tallies, count);
  for (const name of new Set(tallies.flatMap(({ counts }) => Object.keys(counts)).sort())) {
    const total = tallies.reduce((all, { counts }) => all + (counts[name] ?? 0), 0);
    console.log(`${String(total).padStart(6)}  ${name}`);
  }
  for (const kind of kinds) {
    const seeds = seedsOf(kind);
    console.log(`${String(seeds.length).padStart(6)}  ${kind}: ${seeds.slice(0, 8).join(" ")}`);
  }
  console.log(
    `${count} histories, ${new Set(kinds.flatMap(seedsOf)).size} with a violation. ` +
      `${sum("runs")} runs in ${Math.round(sum("virtualMs") / 3_600_000)} virtual hours. ` +
      `${(sum("cpuMs") / count).toFixed(1)} ms of CPU for each history.`,
  );
  return kinds.length === 0 && areInLimits;
}

async function main(): Promise<boolean> {
  const text = { type: "string" } as const;
  const flag = { type: "boolean" } as const;
  const { values } = parseArgs({
    options: {
      seeds: text,
      processes: text,
      seed: text,
      kind: text,
      row: text,
      known: text,
      file: text,
      fleet: flag,
      takeover: flag,
      burst: flag,
      hour: flag,
      tape: flag,
      quarter: flag,
      forecast: flag,
      customers: flag,
      calendar: flag,
      coordination: flag,
      brief: flag,
      rare: flag,
      plan: flag,
      whole: flag,
      part: flag,
      help: flag,
    },
  });
  const [from = NaN, to = from] = (values.seed ?? values.seeds ?? "1..2000")
    .split("..")
    .map(Number);
  const processes = Number(values.processes ?? 1);
  const row = ALL_ROWS[values.row ?? ""];
  const isValid = [from, to, processes].every(Number.isInteger) && from <= to && processes > 0;
  if (values.help === true || !isValid || (values.row !== undefined && row === undefined)) {
    console.log(USAGE);
    return values.help === true;
  }
  if (shadow && (values.rare || values.fleet || values.customers)) {
    console.log("--tape does not go with --rare, --fleet or --customers");
    return false;
  }
  if (values.known !== undefined) return printKnown(values.known);
  const given =
    values.file === undefined ? row : (JSON.parse(readFileSync(values.file, "utf8")) as AnyPlan);
  if (given !== undefined) return printTimeline(given);
  if (values.rare === true) {
    const faults = await faultsInPlans(Object.entries(fixed));
    process.stdout.write(faults);
    return faults === "";
  }
  if (values.plan === true) return printPlan(from, values.kind);
  if (values.seed !== undefined) return explain(from, values.kind, values.whole);
  if (values.part !== true) return playMany(from, to, processes, values.brief === true);
  const tally = await playAll(draw, from, to);
  process.send?.(tally, () => process.disconnect?.());
  return true;
}

process.exitCode = (await main()) ? 0 : 1;

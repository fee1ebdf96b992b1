/** What an endurance run has seen so far, kept in a file between its rounds, and told as a page. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname } from "node:path";
import { REQUEST_BOUND_MS } from "../../../src/domain/replicas/request-bound.ts";
import { duration } from "../../../src/base/text.ts";
import { STEP_MS } from "../../simulation/judge/faults.ts";
import { kindOf } from "../../../tools/lab/rules.ts";
import { growthOf, LEAST_RUNS, MOST_GROWTH } from "./plateau.ts";
import type { Round } from "./round.ts";
import type { Figures } from "./stage.ts";

export interface Account {
  /** Round n has the seed `seed + n`. */
  readonly seed: number;
  rounds: number;
  runs: number;
  missed: number;
  /** Time in rounds. */
  ms: number;
  faults: Record<string, number>;
  /** After each round. `since`: runs before the replica was started. */
  figures: ({ runs: number; since: number } & Figures)[];
  failures: { seed: number; lines: readonly string[] }[];
}

export const newAccount = (seed: number): Account => ({
  seed,
  rounds: 0,
  runs: 0,
  missed: 0,
  ms: 0,
  faults: {},
  figures: [],
  failures: [],
});

/** Undefined when there is none. */
export function loadAccount(file: string): Account | undefined {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as Account;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/** The file is whole at any moment, whatever ends this process. */
export function saveAccount(file: string, account: Account): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, JSON.stringify(account));
  renameSync(`${file}.new`, file);
}

export function addRound(account: Account, round: Round): void {
  account.runs += round.runs;
  account.missed += round.missed;
  for (const [what, count] of Object.entries(round.faults)) {
    account.faults[what] = (account.faults[what] ?? 0) + count;
  }
}

export const faultsIn = ({ faults }: Account): number =>
  Object.values(faults).reduce((sum, count) => sum + count, 0);

export const found = ({ failures }: Account, kind: ReturnType<typeof kindOf>): number =>
  failures.flatMap(({ lines }) => lines).filter((line) => kindOf(line) === kind).length;

export function repeatedBy(seed: number): string {
  const sizes = ["SOAK_LOAD", "SOAK_FAULTS"].flatMap((name) =>
    process.env[name] ? [`${name}=${process.env[name]}`] : [],
  );
  return [`make soak SOAK_RUNS=1 SOAK_SEED=${seed}`, ...sizes].join(" ");
}

export const count = (n: number): string => n.toLocaleString("en");
export const table = (rows: readonly (readonly (string | number)[])[]): string[] =>
  rows.flatMap((row, i) => [
    `| ${row.join(" | ")} |`,
    ...(i === 0 ? [`|${" --- |".repeat(row.length)}`] : []),
  ]);

function plateauOf(account: Account): string[] {
  const growth = growthOf(account);
  if (growth === undefined) {
    return [
      `Its growth was not checked: that needs four rounds and ${count(LEAST_RUNS)} runs without a restart.`,
    ];
  }
  return table([
    ["MB", "third quarter", "last quarter", `growth, at most ${MOST_GROWTH * 100}%`],
    ...growth.map(({ what, third, last, hasGrown }) => [
      what,
      third.toFixed(1),
      last.toFixed(1),
      `${(((last - third) * 100) / third).toFixed(1)}%${hasGrown ? ": FAILED" : ""}`,
    ]),
  ]);
}

/** As Markdown. */
export function reportOf(account: Account): string {
  const { figures, failures } = account;
  const every = Math.ceil(figures.length / 12);
  const shown = figures.filter((_, i) => i % every === 0 || i === figures.length - 1);
  return [
    "# Endurance run",
    "",
    `${count(account.runs)} scheduled runs, ${count(faultsIn(account))} random faults, ${duration(account.ms)} on ${availableParallelism()} cores. The first seed was ${account.seed}.`,
    "",
    `The replicas had their default settings, and the request bound of ${REQUEST_BOUND_MS / 1000} s. The judge allowed ${STEP_MS / 1000} s for each step.`,
    "",
    ...table([
      ["found", "times"],
      ["a scheduled time with two Jobs", found(account, "duplicate")],
      ["a missed run without a reason", found(account, "unexplained miss")],
      ["another finding of the judge, a broken rule, or a part that hung", found(account, "other")],
      ["a missed run that its policy asks for", count(account.missed)],
    ]),
    "",
    ...failures.flatMap(({ seed, lines }) => [
      `Failed, and repeated by \`${repeatedBy(seed)}\`:`,
      "",
      ...lines.slice(0, 20).map((line) => `- ${line.split("\n")[0]}`),
      "",
    ]),
    "## Faults",
    "",
    ...table([
      ["fault", "times"],
      ...Object.entries(account.faults).toSorted(([a], [b]) => a.localeCompare(b)),
    ]),
    "",
    "## Growth",
    "",
    "One replica is never killed. The table shows it after each round, when the jobs are deleted and its garbage is collected. The size of etcd is without old versions.",
    "",
    ...table([
      [
        "runs",
        "runs since its start",
        "heap, MB",
        "resident, MB",
        "peak, MB",
        "open files",
        "etcd, MB",
      ],
      ...shown.map((f) => [
        count(f.runs),
        count(f.runs - f.since),
        f.heapMb,
        f.residentMb,
        f.memoryMb,
        f.openFiles,
        f.etcdMb,
      ]),
    ]),
    "",
    ...plateauOf(account),
    "",
  ].join("\n");
}

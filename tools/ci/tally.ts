import { whereToLook } from "./reporter.ts";
import type { Failure, FileTime, Report } from "./reporter.ts";

/** What a stage of `make test` came to. */
export interface Tally {
  stage: string;
  passed: number;
  skipped: number;
  seconds: number;
  /** How it broke, in a few words. */
  note?: string;
  failures: Failure[];
  files?: FileTime[];
}

/** `--all`, because it has every stage. */
const alone = (stage: string): string => `npx node tools/test.ts --all ${stage}`;

function broken(stage: string, message: string, command = alone(stage)): Failure {
  return { name: stage, message, command, logs: [] };
}

/** Counts a run of vitest. One that ended badly counts as a failure even if no test failed. */
export function tallyVitest(
  stage: string,
  report: Report | undefined,
  ended: { code: number; seconds: number; timedOut: boolean },
): Tally {
  const { passed = 0, skipped = 0, failures = [] } = report ?? {};
  const tally: Tally = { stage, passed, skipped, seconds: ended.seconds, failures: [...failures] };
  if (report?.files) tally.files = report.files;
  if (ended.timedOut) tally.note = "took too long and was stopped";
  else if (report === undefined) tally.note = `ended with exit code ${ended.code} and no report`;
  else if (ended.code !== 0 && failures.length === 0) tally.note = `exit code ${ended.code}`;
  if (tally.note !== undefined) tally.failures.push(broken(stage, tally.note));
  return tally;
}

/** Something that passes or fails as a whole. */
export function countOne(
  stage: string,
  good: boolean,
  seconds: number,
  message = "it has failed",
  command?: string,
): Tally {
  const failures = good ? [] : [broken(stage, message, command)];
  return { stage, passed: good ? 1 : 0, skipped: 0, seconds, failures };
}

/** Counts the skipped tests of a stage as one failure, whatever made them skip. A stage that has failed already stays as it is. */
export function refuseSkips(tally: Tally): Tally {
  const { stage, skipped, failures } = tally;
  if (skipped === 0 || failures.length > 0) return tally;
  const message = `${skipped} skipped, and NO_SKIPS=1 allows none. Provide what they need, or set NO_SKIPS=0`;
  return { ...tally, failures: [broken(stage, message)] };
}

const inOneLine = (message: string): string => message.replaceAll(/\s+/g, " ").slice(0, 400);

const lineOf = (stage: string, cells: readonly string[]): string =>
  stage.padEnd(11) + cells.map((cell) => cell.padStart(9)).join("");

export const HEADER = lineOf("stage", ["passed", "failed", "skipped", "seconds"]);

/** The line of a stage, below HEADER. */
export function rowOf({ stage, passed, failures, skipped, seconds, note }: Tally): string {
  const cells = [...[passed, failures.length, skipped].map(String), seconds.toFixed(1)];
  return lineOf(stage, cells) + (note === undefined ? "" : `  ${note}`);
}

function slowestFiles(tallies: readonly Tally[]): string[] {
  const rows = tallies
    .flatMap(({ stage, files = [] }) => files.map((one) => ({ ...one, stage })))
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, 5)
    .map(({ seconds, file, stage }) => `${seconds.toFixed(1).padStart(8)} s  ${file} (${stage})`);
  return rows.length === 0 ? [] : ["", "slowest files:", ...rows];
}

/** The slowest files, the failed tests and the closing line, which stands alone as the last one. */
export function summarize(tallies: readonly Tally[]): { text: string; good: boolean } {
  const sum = (pick: (tally: Tally) => number): number =>
    tallies.reduce((total, tally) => total + pick(tally), 0);
  const passed = sum((tally) => tally.passed);
  const failed = sum((tally) => tally.failures.length);
  const skipped = sum((tally) => tally.skipped);
  const failures = tallies.flatMap((tally) => tally.failures);
  const lines = [
    ...slowestFiles(tallies),
    ...(failures.length > 0 ? ["", "failed:"] : []),
    ...failures.flatMap((failure) => [whereToLook(failure), ""]),
    // Some CI services show only the end of a log.
    ...failures.map(({ name, message }) => `FAILED ${name}: ${inOneLine(message)}`),
    "",
    `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`,
  ];
  return { text: lines.join("\n"), good: failed === 0 && passed > 0 };
}

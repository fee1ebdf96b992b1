/**
 * Counts a run of vitest and, for each test that failed, says where to look: its name, what went wrong, the product's log of
 * that test, and the command that runs it alone.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Reporter, SerializedError, TestCase, TestModule, TestSuite } from "vitest/node";
import { shellWord } from "../../src/base/text.ts";
import { logFolder, projectLogFolder } from "../lab/logs.ts";
import { ROOT } from "./command.ts";

/** Where a program that starts vitest wants the counts, as JSON. */
export const REPORT_VARIABLE = "TEST_REPORT";

export interface Failure {
  /** A sentence of the product, with the file before it. */
  name: string;
  message: string;
  /** Runs it alone. */
  command: string;
  /** Folders, from the root of the project. */
  logs: string[];
}

export interface FileTime {
  file: string;
  /** From its first import to its last hook. */
  seconds: number;
}

export interface Report {
  passed: number;
  skipped: number;
  failures: Failure[];
  files?: FileTime[];
}

const LAST_LINES = 10;
const LONGEST_LINE = 400;

const pattern = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);

/** The names of the suites around a test and its own, as `-t` matches them. */
function words(test: TestCase | TestSuite | TestModule): string[] {
  return test.type === "module" ? [] : [...words(test.parent), test.name];
}

function failureOf(
  module: TestModule,
  errors: readonly SerializedError[],
  test?: TestCase,
): Failure {
  const { name: project } = module.project;
  const file = module.relativeModuleId;
  const title = test === undefined ? [] : words(test);
  const alone = test === undefined ? "" : ` -t ${shellWord(`^${pattern(title.join(" > "))}$`)}`;
  const folders = [
    ...(test === undefined ? [] : [logFolder(module.moduleId, title.join(" > "))]),
    logFolder(module.moduleId),
    projectLogFolder(project),
  ];
  return {
    name: [file, ...title].join(" > "),
    message: errors.map(({ message }) => message).join("\n") || "was running when the run ended",
    command: `npx vitest run --project ${project} ${file}${alone}`,
    logs: folders.filter((folder) => existsSync(folder)).map((dir) => path.relative(ROOT, dir)),
  };
}

function* failuresOf(module: TestModule): Generator<Failure> {
  const outside = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
  if (outside.length > 0) yield failureOf(module, outside);
  for (const test of module.children.allTests()) {
    const { state, errors = [] } = test.result();
    if (state === "failed" || (state === "pending" && outside.length === 0)) {
      yield failureOf(module, errors, test);
    }
  }
}

function count(modules: readonly TestModule[], state: "passed" | "skipped"): number {
  return modules.reduce((sum, { children }) => sum + [...children.allTests(state)].length, 0);
}

function timeOf(module: TestModule): FileTime {
  const { collectDuration, duration } = module.diagnostic();
  return { file: module.relativeModuleId, seconds: (collectDuration + duration) / 1000 };
}

function removeLogs(module: TestModule): void {
  const folderOf = (test?: string) => logFolder(module.moduleId, test);
  for (const test of module.children.allTests("passed")) {
    rmSync(folderOf(words(test).join(" > ")), { recursive: true, force: true });
  }
  if (module.ok()) rmSync(path.dirname(folderOf()), { recursive: true, force: true });
}

function* lastLines(folder: string): Generator<string> {
  for (const entry of readdirSync(path.join(ROOT, folder), { withFileTypes: true })) {
    const { name } = entry;
    if (entry.isDirectory()) {
      yield `      ${folder}/${name}/ has the logs of its servers`;
      continue;
    }
    const text = readFileSync(path.join(ROOT, folder, name), "utf8").trimEnd();
    yield `      ${folder}/${name}`;
    yield* text
      .split("\n")
      .slice(-LAST_LINES)
      .map((line) => `        ${line.slice(0, LONGEST_LINE)}`);
  }
}

/** What a person needs to go on from a failed test. */
export function whereToLook({ name, message, command, logs }: Failure): string {
  return [
    `  ${name}`,
    ...message.split("\n").map((line) => `      ${line}`),
    `    run it alone: ${command}`,
    ...(logs.length > 0 ? ["    what the product wrote last:"] : []),
    ...logs.flatMap((folder) => [...lastLines(folder)]),
  ].join("\n");
}

export default class WhereToLook implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[]): void {
    const failures = modules.flatMap((module) => [...failuresOf(module)]);
    failures.push(
      ...unhandled.map(({ message, stack = message }) => ({
        name: "an error outside of the tests",
        message: stack,
        command: "see above",
        logs: [],
      })),
    );
    for (const module of modules) removeLogs(module);
    if (failures.length === 0) {
      for (const name of new Set(modules.map(({ project }) => project.name))) {
        rmSync(projectLogFolder(name), { recursive: true, force: true });
      }
    }
    const file = process.env[REPORT_VARIABLE];
    if (file === undefined) {
      for (const failure of failures) console.error(`\n${whereToLook(failure)}`);
      return;
    }
    const counted = { passed: count(modules, "passed"), skipped: count(modules, "skipped") };
    writeFileSync(
      file,
      JSON.stringify({ ...counted, failures, files: modules.map(timeOf) } satisfies Report),
    );
  }
}

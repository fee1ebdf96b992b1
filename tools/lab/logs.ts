/**
 * What the product writes during a test, kept in a folder for that test. The folder of a test that passed is removed
 * (tools/ci/reporter.ts); that of one that failed is named at the end of the run.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { createWriteStream, mkdirSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import type { Writable } from "node:stream";

const ROOT = join(import.meta.dirname, "../..");

/** Names the stage of `make test`. Several stages run the same file, so each has a folder of its own. */
export const STAGE_VARIABLE = "TEST_STAGE";

const RESULTS = join(ROOT, "test-results", process.env[STAGE_VARIABLE] ?? "");

/** As long as a name of a file may nearly be: tests whose names begin alike must not share a folder. */
const slug = (text: string): string => text.replaceAll(/[^\w.]+/g, "-").slice(0, 200);

/** Of one test, or of what all tests of a file share. */
export function logFolder(testFile: string, test = "shared"): string {
  return join(RESULTS, slug(relative(ROOT, testFile)), slug(test));
}

const ofTest = new AsyncLocalStorage<string>();
let ofFile: string | undefined;

/** An empty folder: what was left by an earlier run is removed. */
function cleared(folder: string): string {
  rmSync(folder, { recursive: true, force: true });
  return folder;
}

/** For what is started outside of single tests. */
export function keepLogsOfFile(testFile: string): void {
  ofFile = cleared(logFolder(testFile));
}

export function keepLogsOfTest<T>(testFile: string, test: string, run: () => T): T {
  return ofTest.run(cleared(logFolder(testFile, test)), run);
}

/** Of the cluster that all files of a vitest project share. */
export const projectLogFolder = (project: string): string => join(RESULTS, `project-${project}`);

/** For what the global set-up of a project starts. */
export function keepLogsOfProject(project: string): void {
  ofFile = cleared(projectLogFolder(project));
}

/** A new folder for the servers of a cluster, which several tests of the file may use; undefined outside of tests. */
export function clusterLogFolder(cluster: string): string | undefined {
  if (ofFile === undefined) return undefined;
  const folder = join(ofFile, `cluster-${cluster}`);
  mkdirSync(folder, { recursive: true });
  return folder;
}

/** A log for the test that runs now; undefined outside of tests. */
export function openLog(name: string): Writable | undefined {
  const folder = ofTest.getStore() ?? ofFile;
  if (folder === undefined) return undefined;
  mkdirSync(folder, { recursive: true });
  return createWriteStream(join(folder, `${name}.log`), { flags: "a" });
}

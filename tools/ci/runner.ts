/** Skips the tests of the files that `make test` cannot run on this machine (needs.ts). They are counted, and no hook of theirs runs. */
import path from "node:path";
import { TestRunner, type RunnerTestFile } from "vitest";
import { SKIPPED_VARIABLE } from "./scope.ts";

const NO_NAME = /(?!)/;

export default class SkippingRunner extends TestRunner {
  /** What `-t` has asked for. */
  readonly #pattern: RegExp | undefined = this.config.testNamePattern;

  /** Vitest does not wait for `onCollectStart`, so that would come too late for a file that loads quickly. */
  override importFile(file: string, source: "collect" | "setup"): unknown {
    const name = path.relative(this.config.root, file);
    const isSkipped = process.env[SKIPPED_VARIABLE]?.split(",").includes(name);
    this.config.testNamePattern = isSkipped ? NO_NAME : this.#pattern;
    return super.importFile(file, source);
  }

  /** The configuration outlives this runner where files share a worker. */
  override onAfterRunFiles(files: RunnerTestFile[]): void {
    this.config.testNamePattern = this.#pattern;
    super.onAfterRunFiles(files);
  }
}

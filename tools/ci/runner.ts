/** Skips the tests of the files that `make test` cannot run on this machine (needs.ts). They are counted, and no hook of theirs runs. */
import { TestRunner, type RunnerTestFile } from "vitest";
import { SKIPPED_VARIABLE } from "./scope.ts";

const NO_NAME = /(?!)/;

export default class SkippingRunner extends TestRunner {
  /** What `-t` has asked for. */
  readonly #pattern: RegExp | undefined = this.config.testNamePattern;

  override onCollectStart(file: RunnerTestFile): void {
    const isSkipped = process.env[SKIPPED_VARIABLE]?.split(",").includes(file.name);
    this.config.testNamePattern = isSkipped ? NO_NAME : this.#pattern;
    super.onCollectStart(file);
  }

  /** The configuration outlives this runner where files share a worker. */
  override onAfterRunFiles(files: RunnerTestFile[]): void {
    this.config.testNamePattern = this.#pattern;
    super.onAfterRunFiles(files);
  }
}

/** Test files of a project of their own, for a real run of vitest with our set-up and our reporter. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { ROOT, runCommand } from "../../tools/ci/command.ts";
import { REPORT_VARIABLE, type Report } from "../../tools/ci/reporter.ts";

export function openSamples(files: Readonly<Record<string, string>>) {
  // Within the project, so that the samples find vitest.
  const results = path.join(ROOT, "test-results");
  mkdirSync(results, { recursive: true });
  const folder = mkdtempSync(path.join(results, "reporter-"));
  mkdirSync(path.join(folder, "test"));
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(path.join(folder, "test", name), text);
  }
  const test = {
    name: "sample",
    root: folder,
    exclude: [],
    experimental: { viteModuleRunner: false, nodeLoader: false },
    include: ["test/*.test.js"],
    setupFiles: [path.join(ROOT, "test/harness/vitest-setup.ts")],
    runner: path.join(ROOT, "tools/ci/runner.ts"),
    reporters: [path.join(ROOT, "tools/ci/reporter.ts")],
  };
  const config = path.join(folder, "vitest.config.js");
  writeFileSync(config, `export default ${JSON.stringify({ test })};`);
  return {
    async run(...flags: string[]): Promise<Report> {
      const file = path.join(folder, "report.json");
      await runCommand(["vitest", "run", "--config", config, "--testTimeout=0", ...flags], {
        quiet: true,
        env: { [REPORT_VARIABLE]: file },
      });
      return JSON.parse(readFileSync(file, "utf8")) as Report;
    },
    [Symbol.dispose]: () => rmSync(folder, { recursive: true }),
  };
}

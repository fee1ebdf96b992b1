import { defineConfig } from "vitest/config";
import { CLUSTER_FOLDERS, IS_QUICK, LONG_FILES, SIMULATED_VARIABLE } from "./tools/ci/scope.ts";
import WaitingFirst from "./tools/ci/sequencer.ts";
import { PATIENCE_VARIABLE, TEST_PATIENCE_MS } from "./tools/until.ts";

/** They end only what hangs. A test waits for several facts, each with the patience of tools/until.ts, which tells more. */
const PATIENT = {
  env: { [PATIENCE_VARIABLE]: String(TEST_PATIENCE_MS) },
  testTimeout: TEST_PATIENCE_MS * 1.5,
  hookTimeout: TEST_PATIENCE_MS * 1.5,
};

/** A hook that builds the image runs `npm ci` and the bundler. Beside the other stages on a slow machine, that takes over six minutes. */
const BUILD_LIMIT_MS = 1_800_000;

const LEFT_OUT = IS_QUICK ? Object.keys(LONG_FILES) : [];
const NO_UNIT = ["**/*.unit.test.ts", ...LEFT_OUT];

/** What the product writes is kept for each test. */
const LOGS = ["test/harness/vitest-setup.ts"];

/** Node loads the files by itself, with its compile cache. It cannot load JSX, or mock a module. */
const NATIVE = { experimental: { viteModuleRunner: false, nodeLoader: false } };

const RUNNER = "tools/ci/runner.ts";
const BUNDLE = "tools/lab/bundle.ts";

/**
 * Projects by what a test needs, so that each can run alone:
 *   unit       nothing but Node
 *   simulated  the same, but the simulation replaces parts of it
 *   redis      redis-server / redis-sentinel processes
 *   cluster    a real control plane (no root)
 *   nodes      real pods (root), and the tools that set up and publish
 *   soak       what is random or needs load, many rounds of it (hours; not part of make test)
 *   fuzz       hostile texts, many of them (an hour; not part of make test)
 *   e2e        the chart on real nodes, whatever breaks (root; part of make test-all)
 */
export default defineConfig({
  test: {
    reporters: ["default", "./tools/ci/reporter.ts"],
    sequence: { sequencer: WaitingFirst },
    projects: [
      {
        test: {
          name: "unit",
          ...PATIENT,
          runner: RUNNER,
          include: [
            "test/{api,domain,telemetry,calendars,cli,house}/**/*.test.ts",
            "test/**/*.unit.test.ts",
          ],
          exclude: LEFT_OUT,
          // No file changes what others import: half of the CPU time is saved.
          isolate: false,
          // The model of the launch protocol makes millions of small objects: a tenth less time goes into clearing them away.
          execArgv: ["--max-semi-space-size=64"],
          maxWorkers: 2,
        },
      },
      {
        test: {
          name: "simulated",
          ...PATIENT,
          // A command that opens a cluster by itself must not find that of the developer.
          env: { ...PATIENT.env, [SIMULATED_VARIABLE]: "1", KUBECONFIG: "/nonexistent" },
          runner: RUNNER,
          setupFiles: ["test/simulation/vitest-setup.ts", ...LOGS],
          include: ["test/**/*.sim.test.ts", "test/commands/*.test.ts"],
          // A long file of test/commands is left out only on the real API server.
          exclude: LEFT_OUT.filter((file) => file.endsWith(".sim.test.ts")),
          ...NATIVE,
          isolate: false,
          execArgv: ["--max-semi-space-size=64"],
          // One process compiles the controller once, and has one virtual clock at a time.
          maxWorkers: 1,
          maxConcurrency: 1,
        },
      },
      {
        test: {
          name: "redis",
          ...PATIENT,
          runner: RUNNER,
          include: ["test/lock/**/*.test.ts"],
          exclude: NO_UNIT,
          isolate: false,
          // They wait for facts, mostly: each file has servers of its own.
          maxWorkers: 4,
          maxConcurrency: 12,
        },
      },
      {
        test: {
          name: "cluster",
          ...NATIVE,
          ...PATIENT,
          runner: RUNNER,
          setupFiles: LOGS,
          globalSetup: [BUNDLE, "test/cluster/vitest-setup.ts"],
          include: [`test/{${CLUSTER_FOLDERS.join()}}/**/*.test.ts`],
          exclude: NO_UNIT,
          isolate: false,
          // They wait for the next tick, mostly.
          maxWorkers: 3,
        },
      },
      {
        test: {
          name: "e2e",
          runner: RUNNER,
          testTimeout: 1_800_000,
          hookTimeout: BUILD_LIMIT_MS,
          setupFiles: LOGS,
          include: ["test/e2e/**/*.e2e.ts"],
          // Each file has a cluster of its own, and mostly waits.
          maxWorkers: 2,
        },
      },
      {
        test: {
          name: "soak",
          testTimeout: 7_200_000,
          hookTimeout: 900_000,
          setupFiles: LOGS,
          globalSetup: [BUNDLE, "test/cluster/vitest-setup.ts"],
          include: ["test/**/*.soak.ts"],
          fileParallelism: false,
        },
      },
      {
        test: {
          name: "fuzz",
          testTimeout: 7_200_000,
          include: ["test/**/*.fuzz.ts"],
        },
      },
      {
        test: {
          name: "nodes",
          ...NATIVE,
          ...PATIENT,
          hookTimeout: BUILD_LIMIT_MS,
          runner: RUNNER,
          setupFiles: LOGS,
          globalSetup: [BUNDLE],
          include: ["test/{cluster,e2e,release,run-locks}/**/*.test.ts"],
          exclude: NO_UNIT,
          isolate: false,
          // Each file has a cluster of its own.
          maxWorkers: 2,
        },
      },
      // A run with files of several projects takes one project after the other.
    ].map(({ test }, index) => ({ test: { ...test, sequence: { groupOrder: index + 1 } } })),
  },
});

/** The stages of `make test` and `make test-all`, and which of them run side by side. */
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import config from "../../vitest.config.ts";
import { OTHER_KUBERNETES } from "../cluster/sources.ts";
import { STAGE_VARIABLE } from "../lab/logs.ts";
import { BUNDLE_VARIABLE } from "../lab/replica.ts";
import { PATIENCE_VARIABLE, TEST_PATIENCE_MS } from "../until.ts";
import { CHECKS, QUICK_CHECKS, runCheck, type Check } from "./checks.ts";
import { ROOT, runCommand, type Ended } from "./command.ts";
import { REPORT_VARIABLE, type Report } from "./reporter.ts";
import { QUICK_VARIABLE, SKIPPED_VARIABLE } from "./scope.ts";
import { DEMO } from "./subjects.ts";
import { countOne, tallyVitest, type Tally } from "./tally.ts";

export interface Stage {
  readonly name: string;
  readonly run: () => Promise<Tally>;
}

export interface Run {
  /** `make test-all`. */
  readonly isAll: boolean;
  /** A folder that is removed after the run. */
  readonly scratch: string;
  /** The test files that this machine cannot run. */
  readonly skipped?: readonly string[];
  /** `make test-changed`: only these test files. */
  readonly only?: readonly string[] | undefined;
}

type Env = Record<string, string>;

/** A stage that has not ended by then hangs, ms. On a slow machine, one that gives way to the others needs twenty minutes. */
const QUICK_LIMIT_MS = 40 * 60_000;
const LONG_LIMIT_MS = 120 * 60_000;

/** What runs on the newest Kubernetes beside the installation: it depends on the wording and the controllers of a version. */
const OF_NEWEST = ["test/crd/admission", "test/crd/native-validation", "test/conformance/"];

/**
 * Like the checks, these stages give way to those with real servers. The longer those take, the more work they are: their jobs go on
 * ticking, and their tests go on polling.
 */
const CPU_BOUND = ["unit", "simulated"];

function readReport(file: string): Report | undefined {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as Report;
  } catch {
    // vitest died before it wrote one.
    return undefined;
  }
}

/** What a stage has printed is kept only if it failed. */
function withOutput(tally: Tally, { output }: Ended): Tally {
  const file = path.join("test-results", `${tally.stage}.log`);
  rmSync(path.join(ROOT, file), { force: true });
  if (tally.failures.length === 0) return tally;
  mkdirSync(path.join(ROOT, "test-results"), { recursive: true });
  writeFileSync(path.join(ROOT, file), output);
  const note = [tally.note, `its output is in ${file}`].filter(Boolean).join("; ");
  return { ...tally, note };
}

const stageOf = (check: Check): Stage => ({
  name: check.name,
  async run() {
    const { code, seconds, output } = await runCheck(check, true);
    const command = `npx node tools/verify.ts ${check.name.replace("+", " ")}`;
    return countOne(check.name, code === 0, seconds, output.trimEnd(), command);
  },
});

/** The test files of a vitest project. */
function filesOf(project: string): string[] {
  const projects = config.test?.projects as {
    test: { name: string; include: string[]; exclude?: string[] };
  }[];
  const { include, exclude = [] } = projects.find(({ test }) => test.name === project)!.test;
  return globSync(include, { cwd: ROOT, exclude });
}

/** The lanes run side by side, and the stages of each one after the other. */
export function lanesOf({ isAll, scratch, skipped = [], only }: Run): Stage[][] {
  const start = (argv: readonly string[], env: Env): Promise<Ended> =>
    runCommand(argv, {
      quiet: true,
      hasLowPriority: !isAll && CPU_BOUND.includes(env[STAGE_VARIABLE] ?? ""),
      limit: AbortSignal.timeout(isAll ? LONG_LIMIT_MS : QUICK_LIMIT_MS),
      env: {
        [QUICK_VARIABLE]: isAll ? "" : "1",
        [SKIPPED_VARIABLE]: skipped.join(),
        NO_COLOR: "1",
        ...env,
      },
    });

  /** One bundle serves all stages. If it cannot be built, each stage finds that out by itself, and reports it. */
  let bundling: Promise<Env> | undefined;
  const bundled = (dir = path.join(scratch, "bundle")): Promise<Env> =>
    (bundling ??= start(["node", "tools/lab/bundle.ts", dir], {}).then(({ code }) =>
      code === 0 ? { [BUNDLE_VARIABLE]: path.join(dir, "dist") } : {},
    ));

  const vitest = (
    name: string,
    project: string,
    args: readonly string[],
    env: Env = {},
  ): Stage => ({
    name,
    async run() {
      const file = path.join(scratch, `${name}.json`);
      const ended = await start(["vitest", "run", `--project=${project}`, ...args], {
        ...(["cluster", "nodes"].includes(project) && (await bundled())),
        ...env,
        [REPORT_VARIABLE]: file,
        [STAGE_VARIABLE]: name,
      });
      const tally = tallyVitest(name, readReport(file), ended);
      const before = Object.entries(env).map((pair) => `${pair.join("=")} `);
      const failures = tally.failures.map((one) => ({
        ...one,
        command: before.join("") + one.command,
      }));
      return withOutput({ ...tally, failures }, ended);
    },
  });

  const demo = (name: string, ...flags: string[]): Stage => ({
    name,
    async run() {
      const argv = ["node", DEMO, "--plain", "--short", ...flags];
      const ended = await start(argv, {
        ...(!isAll && (await bundled())),
        [PATIENCE_VARIABLE]: String(TEST_PATIENCE_MS),
      });
      const end = ended.output.trimEnd().split("\n").slice(-15).join("\n");
      return withOutput(countOne(name, ended.code === 0, ended.seconds, end), ended);
    },
  });

  const versions = OTHER_KUBERNETES.flatMap((version, index, { length }) => {
    const [name, env] = [`k8s-${version}`, { LOCKEDCRON_KUBERNETES: version }];
    const core = vitest(name, "nodes", ["test/e2e/core"], env);
    const api = vitest(`api-${version}`, "cluster", OF_NEWEST, env);
    return index === length - 1 ? [core, api] : [core];
  });

  const isMeant = (file: string): boolean => only?.includes(file) ?? true;
  /** No stage if none of its files is meant. */
  const tests = (
    name: string,
    project = name,
    isOwn: (file: string) => boolean = () => true,
  ): Stage[] => {
    const files = filesOf(project).filter(isOwn).filter(isMeant);
    // Each worker takes seconds to load Playwright.
    const flags = name === "ui" && !isAll ? ["--maxWorkers=1"] : [];
    return files.length === 0 ? [] : [vitest(name, project, [...flags, ...files])];
  };
  const ui = tests("ui", "cluster", (file) => file.startsWith("test/ui/"));
  const cluster = tests("cluster", "cluster", (file) => !file.startsWith("test/ui/"));

  if (isAll) {
    // With all variants, one stage fills two cores.
    const stages = [
      only ? [] : CHECKS.map(stageOf),
      tests("unit"),
      tests("simulated"),
      tests("redis"),
      cluster,
      ui,
      isMeant(DEMO) ? [demo("demo")] : [],
      tests("nodes"),
      isMeant(DEMO) ? [demo("demo-fleet", "--fleet")] : [],
      tests("e2e"),
      only ? [] : versions,
    ];
    return [stages.flat()];
  }
  // The first three lanes begin with stages that mostly wait for the clock. More lanes would be slower: processes that
  // take turns on a core need more CPU time for the same work.
  return [
    [...cluster, ...tests("redis")],
    // Real nodes add network interfaces, and Chromium fails its open requests when one appears. So the demo has no nodes here.
    [...tests("nodes"), ...ui],
    [demo("demo", "--control-plane"), ...tests("unit")],
    [...QUICK_CHECKS.map(stageOf), ...tests("simulated")],
  ];
}

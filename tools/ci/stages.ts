/** The stages of `make test` and `make test-all`, and which of them run side by side. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { OTHER_KUBERNETES } from "../cluster/sources.ts";
import { STAGE_VARIABLE } from "../lab/logs.ts";
import { PATIENCE_VARIABLE, TEST_PATIENCE_MS } from "../until.ts";
import { CHECKS, runCheck } from "./checks.ts";
import { ROOT, runCommand, type Ended } from "./command.ts";
import { REPORT_VARIABLE, type Report } from "./reporter.ts";
import { CLUSTER_FOLDERS, QUICK_VARIABLE, SKIPPED_VARIABLE } from "./scope.ts";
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
}

type Env = Record<string, string>;

/** A stage that has not ended by then hangs, ms. */
const QUICK_LIMIT_MS = 20 * 60_000;
const LONG_LIMIT_MS = 120 * 60_000;

/** What runs on the newest Kubernetes beside the installation: it depends on the wording and the controllers of a version. */
const OF_NEWEST = ["test/crd/admission", "test/crd/native-validation", "test/conformance/"];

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

const checks = CHECKS.map((check): Stage => ({
  name: check.name,
  async run() {
    const { code, seconds, output } = await runCheck(check);
    const command = `npx node tools/verify.ts ${check.name}`;
    return countOne(check.name, code === 0, seconds, output.trimEnd(), command);
  },
}));

/** The stages in the order in which they begin. */
export function stagesOf({ isAll, scratch, skipped = [] }: Run): Stage[] {
  const start = (argv: readonly string[], env: Env): Promise<Ended> =>
    runCommand(argv, {
      quiet: true,
      limit: AbortSignal.timeout(isAll ? LONG_LIMIT_MS : QUICK_LIMIT_MS),
      env: {
        [QUICK_VARIABLE]: isAll ? "" : "1",
        [SKIPPED_VARIABLE]: skipped.join(),
        // Tests start Node hundreds of times, and each start would strip and compile the same files.
        NODE_COMPILE_CACHE: path.join(scratch, "compiled"),
        NO_COLOR: "1",
        ...env,
      },
    });

  const vitest = (name: string, args = ["--project", name], env: Env = {}): Stage => ({
    name,
    async run() {
      const file = path.join(scratch, `${name}.json`);
      const ended = await start(["vitest", "run", ...args], {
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
      const argv = ["node", "tools/demo/main.ts", "--plain", "--short", ...flags];
      const ended = await start(argv, { [PATIENCE_VARIABLE]: String(TEST_PATIENCE_MS) });
      const end = ended.output.trimEnd().split("\n").slice(-15).join("\n");
      return withOutput(countOne(name, ended.code === 0, ended.seconds, end), ended);
    },
  });

  const versions = OTHER_KUBERNETES.flatMap((version, index, { length }) => {
    const [name, env] = [`k8s-${version}`, { LOCKEDCRON_KUBERNETES: version }];
    const core = vitest(name, ["--project=nodes", "test/e2e/core"], env);
    // A stage of its own: vitest refuses two projects with different numbers of workers in one run.
    const api = vitest(`api-${version}`, ["--project=cluster", ...OF_NEWEST], env);
    return index === length - 1 ? [core, api] : [core];
  });

  // Real nodes add network interfaces, and Chromium fails its open requests when one appears.
  const apart = createExclusion();
  const cluster = vitest("cluster", [
    "--project=cluster",
    ...CLUSTER_FOLDERS.filter((name) => name !== "ui").map((name) => `test/${name}/`),
  ]);
  const ui = vitest("ui", ["--project=cluster", "test/ui/"]);

  // The stage cluster fills most of two cores, so the light stages run beside it. Unit comes last, so that no core is idle at the end.
  const light = [apart(demo("demo")), apart(ui), vitest("redis"), ...checks];
  const more = [demo("demo-fleet", "--fleet"), vitest("e2e"), ...versions];
  return [cluster, ...light, apart(vitest("nodes")), vitest("unit"), ...(isAll ? more : [])];
}

/** The stages that pass through the returned function never run side by side. */
export function createExclusion(): (stage: Stage) => Stage {
  let last: Promise<Tally> | undefined;
  return ({ name, run }) => ({ name, run: () => (last = Promise.resolve(last).then(run)) });
}

/** How many stages two cores carry at a time. With all variants, one stage fills them. */
export const stagesAtOnce = ({ isAll }: Run): number => (isAll ? 1 : 2);

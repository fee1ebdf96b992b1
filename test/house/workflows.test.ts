/** A stolen token or a changed action could publish a false release. So code of packages never runs beside a right to write. */
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { committedFiles } from "./files.ts";

type Rights = Record<string, string> | "read-all" | "write-all";
interface Step {
  uses?: string;
  with?: Record<string, unknown>;
  run?: string;
}
interface Workflow {
  permissions?: Rights;
  jobs: Record<string, { permissions?: Rights; steps: Step[] }>;
}

/** Steps that run scripts of the repository or of a package. */
const RUNS_PACKAGES = /(^|[\s(;&|])(make|node|npm|npx)\s/;
/** These read the registry, or upload an archive that another job has made. */
const RUNS_NO_SCRIPT = /npm (view|publish --ignore-scripts) /g;

function mayWrite(rights: Rights | undefined): boolean {
  // Without a word, the settings of the repository decide.
  if (rights === undefined || rights === "write-all") return true;
  return rights !== "read-all" && Object.values(rights).includes("write");
}

function faultsOf(text: string): string[] {
  const workflow = parse(text) as Workflow;
  const unpinned = [...text.matchAll(/\buses: *(.*)$/gm)]
    .map(([, action = ""]) => action)
    .filter((action) => !/^[\w./-]+@[0-9a-f]{40} # v\d+\.\d+\.\d+$/.test(action))
    .map((action) => `${action}: pin it by commit, and write the version as a comment`);
  const jobs = Object.entries(workflow.jobs).flatMap(([name, job]) => {
    const writes = mayWrite(job.permissions ?? workflow.permissions);
    return job.steps.flatMap(({ uses = "", run = "", with: input }) => {
      if (uses.startsWith("actions/checkout@") && input?.["persist-credentials"] !== false) {
        return `${name}: the checkout keeps its token; set persist-credentials: false`;
      }
      if (!writes || !RUNS_PACKAGES.test(run.replaceAll(RUNS_NO_SCRIPT, ""))) return [];
      return `${name}: may write, and runs ${run}`;
    });
  });
  const braces = (text.match(/hashFiles\([^)]*\{[^)]*\)/g) ?? []).map(
    (call) => `${call}: braces match no file here; write one pattern for each`,
  );
  return [...unpinned, ...braces, ...jobs];
}

describe("workflows", () => {
  const workflows = committedFiles().filter((file) => file.path.startsWith(".github/workflows/"));

  it.each(workflows)(
    "$path pins its actions, and runs no packages beside a right to write",
    (file) => {
      expect(faultsOf(file.text)).toEqual([]);
    },
  );

  it.each([
    ["permissions: {}", "uses: actions/cache@v5", "actions/cache@v5: pin it"],
    ["permissions: {}", `uses: actions/checkout@${"a".repeat(40)} # v7.0.1`, "persist-credentials"],
    ["permissions: { id-token: write }", "run: make release", "may write, and runs make release"],
    ["permissions: { contents: write }", "run: npm ci", "may write, and runs npm ci"],
    ["permissions: write-all", "run: npm publish", "may write, and runs npm publish"],
    ["permissions: {}", "run: echo ${{ hashFiles('{a,b}/**') }}", "braces match no file"],
    ["permissions: write-all", "run: npm view a $(npm ci)", "may write, and runs npm view"],
    ["name: x", "run: npm ci", "may write, and runs npm ci"],
  ])("are refused with %s and %s", (rights, step, says) => {
    const faults = faultsOf(`${rights}\njobs:\n  a:\n    steps:\n      - ${step}\n`);
    expect(faults).toEqual([expect.stringContaining(says)]);
  });
});

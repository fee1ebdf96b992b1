/** The test files that need more than Node, Redis and a control plane. Where the machine lacks that, their tests count as skipped. */
import { globSync } from "node:fs";
import { findArgoCd } from "../cluster/argocd.ts";
import { whyMissing, whyNoPods } from "../cluster/packages.ts";
import { isAtLeast, PROGRAMS } from "../cluster/programs.ts";
import { run } from "../cluster/run.ts";
import { NODE_TOOLS, toolStatus, type Tool } from "../cluster/tools.ts";
import { ROOT } from "./command.ts";
import { LONG_FILES } from "./scope.ts";

export interface Need {
  readonly name: string;
  /** Patterns, from the root of the project. */
  readonly files: readonly string[];
  /** Undefined if the machine has it. */
  whyNot(): Promise<string | undefined>;
}

export interface LeftOut {
  readonly files: readonly string[];
  /** One line that says what and why; undefined if nothing is left out. */
  readonly text: string | undefined;
}

async function whyNotBuilt(...tools: Tool[]): Promise<string | undefined> {
  const missing = (await toolStatus(tools)).filter(({ file }) => file === undefined);
  if (missing.length === 0) return undefined;
  const names = missing.map(({ tool }) => tool).join(" ");
  return `${names} must be built with Go; run: make cluster-tools TOOLS="${names}"`;
}

export const NEEDS: readonly Need[] = [
  {
    name: "real pods",
    files: [
      "test/cluster/nodes.test.ts",
      "test/{e2e,run-locks}/!(*.unit).test.ts",
      "test/e2e/!(rights).e2e.ts",
    ],
    whyNot: async () =>
      (await whyNoPods(console.log)) ??
      (await whyMissing(PROGRAMS.nodeTests)) ??
      whyNotBuilt(...NODE_TOOLS, "coredns"),
  },
  {
    name: "a browser",
    files: ["test/ui/!(*.unit).test.ts", "test/e2e/team.e2e.ts"],
    whyNot: () => whyMissing(PROGRAMS.ui),
  },
  {
    name: "Keycloak",
    files: ["test/ui/keycloak.test.ts"],
    whyNot: () => whyMissing(PROGRAMS.keycloak),
  },
  {
    name: "Prometheus",
    files: [
      "test/{chart,chaos}/alerts.test.ts",
      "test/chart/{installations,queries}.test.ts",
      "test/simulation/twin/*.sim.test.ts",
    ],
    whyNot: () => whyMissing(PROGRAMS.alerts),
  },
  {
    name: "zsh and fish",
    files: ["test/release/shells.test.ts"],
    whyNot: () => whyMissing(PROGRAMS.shells),
  },
  {
    name: "apt",
    files: ["test/cluster/apt.test.ts"],
    whyNot: () => whyMissing([{ command: "apt-get", package: "apt" }]),
  },
  { name: "Argo CD's Lua", files: ["test/crd/argocd.test.ts"], whyNot: () => whyNotBuilt("glua") },
  { name: "kwok", files: ["test/cluster/cluster.test.ts"], whyNot: () => whyNotBuilt("kwok") },
  {
    name: "Flux's apply",
    files: ["test/*/flux*.test.ts"],
    whyNot: () => whyNotBuilt("flux-sync"),
  },
  {
    name: "Argo CD",
    files: ["test/takeover/argocd.test.ts"],
    whyNot: async () => ((await findArgoCd()) ? undefined : "argocd is not on the PATH"),
  },
  {
    name: "npm trust",
    files: ["test/release/publish.test.ts"],
    whyNot: async () =>
      isAtLeast(await run("npm", ["--version"]), "11.15")
        ? undefined
        : "npm is older than 11.15; run: npm install --global npm@11",
  },
];

const isLong = (file: string): boolean => file in LONG_FILES || file.endsWith(".e2e.ts");

/** @param isAll `make test-all`. Without it, what only long files need is not asked for. */
export async function leftOutHere(
  isAll: boolean,
  needs = NEEDS,
  only?: readonly string[],
): Promise<LeftOut> {
  const files: string[] = [];
  const reasons: string[] = [];
  for (const need of needs) {
    const own = globSync(need.files, { cwd: ROOT }).filter(
      (file) => only?.includes(file) ?? (isAll || !isLong(file)),
    );
    const reason = own.length > 0 ? await need.whyNot() : undefined;
    if (reason === undefined) continue;
    files.push(...own);
    reasons.push(`with ${need.name} (${reason})`);
  }
  return { files, text: reasons.length > 0 ? `Left out: tests ${reasons.join(", ")}.` : undefined };
}

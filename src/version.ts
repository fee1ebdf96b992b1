/** Which build this is: the version of package.json, and the commit of the sources. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import about from "../package.json" with { type: "json" };

/** tools/image/bundle.ts puts the commit in the place of this name. */
declare const BUNDLED_COMMIT: string | undefined;

export interface Build {
  readonly version: string;
  readonly commit: string;
}

export function thisBuild(): Build {
  const commit =
    typeof BUNDLED_COMMIT === "string"
      ? BUNDLED_COMMIT
      : commitOf(path.dirname(import.meta.dirname));
  return { version: about.version, commit };
}

/** The answer to `--version`. Scripts compare or parse it, so a pipe gets the commit only with `--verbose`. */
export function versionText(argv: readonly string[], isTerminal: boolean | undefined): string {
  if (isTerminal !== true && !argv.includes("--verbose")) return `${about.version}\n`;
  return `${about.version} (commit ${thisBuild().commit})\n`;
}

/** HEAD of the clone at `root`. A source archive gives `unknown`, also inside another repository. */
export function commitOf(root: string): string {
  const gitDir = path.join(root, ".git");
  return headInFiles(gitDir) ?? headByGit(gitDir) ?? "unknown";
}

/** The first stage of the Dockerfile has HEAD and the branches, but no git. */
function headInFiles(gitDir: string): string | undefined {
  const read = (name: string): string | undefined => {
    const file = path.join(gitDir, name);
    return existsSync(file) ? readFileSync(file, "utf8") : undefined;
  };
  const head = read("HEAD") ?? "";
  const ref = /^ref: (.+)/.exec(head)?.[1];
  const packed = read("packed-refs")
    ?.split("\n")
    .find((line) => line.endsWith(` ${ref}`));
  return /^[\da-f]{40,}/.exec(ref === undefined ? head : (read(ref) ?? packed ?? ""))?.[0];
}

/** Worktrees, submodules and reftables keep HEAD elsewhere. */
function headByGit(gitDir: string): string | undefined {
  const args = [`--git-dir=${gitDir}`, "rev-parse", "--verify", "HEAD"];
  try {
    return execFileSync("git", args, { encoding: "utf8", stdio: "pipe" }).trim();
  } catch {
    return undefined;
  }
}

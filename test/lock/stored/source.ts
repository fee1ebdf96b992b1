import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { ROOT } from "../../../tools/ci/command.ts";

/** The commit of 0.5.0, at which the tests of the upgrade aim. */
export const LAST_RELEASE = "bb302f7c";

/** The commit of 0.4.0, the last release with an older ledger format. */
export const OLDER_FORMAT = "182d52b2";

export interface ReleasedSource extends Disposable {
  readonly dir: string;
}

/** The source of a release, from the git history, in a folder where it can be imported. */
export function sourceOf(commit: string): ReleasedSource {
  const input = execFileSync("git", ["archive", commit, "src", "package.json"], {
    cwd: ROOT,
    maxBuffer: Infinity,
  });
  const dir = mkdtempSync(path.join(tmpdir(), "lockedcron-release-"));
  execFileSync("tar", ["-x", "-C", dir], { input });
  symlinkSync(path.join(ROOT, "node_modules"), path.join(dir, "node_modules"));
  return { dir, [Symbol.dispose]: () => rmSync(dir, { recursive: true }) };
}

import { execFile, execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";

const ROOT = resolve(import.meta.dirname, "../..");
const MAIN = "dist/main.js";
const run = promisify(execFile);

/**
 * The main file of a build of the operator. A commit is built by its own bundler, with the packages of the working tree.
 *
 * @param build a commit, "." for the working tree, or the folder of a bundle
 * @param scratch a folder that the caller removes
 */
export async function programOf(build: string, scratch: string): Promise<string> {
  if (build !== "." && existsSync(join(build, MAIN))) return resolve(build, MAIN);
  const dir = mkdtempSync(join(scratch, "build-"));
  if (build !== ".") {
    const archive = join(dir, "sources.tar");
    execFileSync("git", ["archive", `--output=${archive}`, build], { cwd: ROOT });
    execFileSync("tar", ["-xf", archive], { cwd: dir });
    symlinkSync(join(ROOT, "node_modules"), join(dir, "node_modules"));
  }
  const cwd = build === "." ? ROOT : dir;
  await run(process.execPath, ["tools/image/bundle.ts", join(dir, "bundle")], { cwd });
  return join(dir, "bundle", MAIN);
}

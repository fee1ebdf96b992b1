/** The shell of a reader who has just cloned the project, with npm, Docker and kind. The pages install `lockedcron`. */
import { existsSync } from "node:fs";
import { cp, symlink } from "node:fs/promises";
import { join } from "node:path";
import { ROOT } from "../../tools/ci/command.ts";
import type { Cluster } from "../../tools/cluster/cluster.ts";
import { machinePath, searchPath } from "../../tools/cluster/paths.ts";
import { run } from "../../tools/cluster/run.ts";
import { shellIn, type Shell } from "./shell.ts";

/** A repository with the files of this one, also those that are not committed yet. It shares the installed packages. */
export async function cloneInto(dir: string): Promise<void> {
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  for (const file of (await run("git", list, { cwd: ROOT })).split("\0")) {
    if (file !== "" && existsSync(join(ROOT, file))) await cp(join(ROOT, file), join(dir, file));
  }
  const git = (...args: string[]): Promise<string> =>
    run("git", args, { cwd: dir, env: { GIT_CONFIG_GLOBAL: "/dev/null" } });
  await git("init");
  await git("add", ".");
  await git("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-m", "clone");
  await symlink(join(ROOT, "node_modules"), join(dir, "node_modules"));
}

export async function openNewcomerShell(cluster: Cluster): Promise<Shell> {
  const clone = join(cluster.dir, "lockedcron");
  await cloneInto(clone);
  const env = { PATH: machinePath() };
  const npmrc = (await run("npm", ["config", "get", "globalconfig"], { env })).trim();
  // Global commands go into `bin` of the prefix, beside the other programs of the shell.
  const settings = [`prefix=${clone}`, `globalconfig=${npmrc}`, "prefer_offline=true"];
  const script = join(import.meta.dirname, "docker.ts");
  const standIn = ["env", `PATH=${searchPath()}`, process.execPath, script, cluster.name];
  return shellIn(clone, cluster, {
    npm: ["env", `PATH=${env.PATH}`, ...settings.map((one) => `npm_config_${one}`), "npm"],
    docker: [...standIn, "docker"],
    kind: [...standIn, "kind"],
    // macOS has none.
    flock: ["false"],
  });
}

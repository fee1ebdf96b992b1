// npm runs this before it packs the checkout, also for an installation from git. It builds dist/package, which `bin` points to.
// Plain JavaScript without any package: they may not be installed yet, and the machine's Node may be old.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, realpathSync, unlinkSync } from "node:fs";
import path from "node:path";

const { env, execPath } = process;
const root = realpathSync(".");
const isWindows = process.platform === "win32";

/** @type {(folder: string | undefined) => boolean} */
const isRoot = (folder) =>
  folder !== undefined && existsSync(folder) && realpathSync(folder) === root;

/** @type {(file: string, args: string[]) => void} */
function run(file, args) {
  // The standard output belongs to npm: scripts read the name of the archive from it.
  const { status, error } = spawnSync(file, args, { stdio: ["ignore", 2, 2] });
  if (error) throw error;
  if (status !== 0) process.exit(status ?? 1);
}

/**
 * npm passes --global on to the `npm install` in its temporary clone. That one links the clone to where the package belongs. The
 * package would be unpacked through the link, and deleted with the clone.
 */
function unlinkClone() {
  if (!/_cacache.tmp.git-clone/.test(root)) return;
  const prefix = env.npm_config_global_prefix ?? "";
  const place = path.join(prefix, isWindows ? "" : "lib", "node_modules/lockedcron");
  if (!isRoot(place)) return;
  unlinkSync(place);
  mkdirSync(place);
}

/** These need no bundle: `npm ci` in the checkout, and the installation in npm's clone, after which npm calls this again. */
const installsDependencies =
  isRoot(env.npm_config_local_prefix) &&
  (env.npm_command === "ci" || env._PACOTE_NO_PREPARE_ !== undefined);

if (!installsDependencies) {
  unlinkClone();
  if (spawnSync(execPath, ["tools/installed.mjs"]).status !== 0) {
    // Against the flags of the npm that called us, which reach this one as variables.
    const here = ["--no-global", "--location=project", "--no-dry-run", "--include=dev"];
    run(execPath, [env.npm_execpath ?? "", "ci", ...here, "--loglevel=error"]);
  }
  run(path.resolve("node_modules/node/bin/node"), ["tools/image/bundle.ts", "dist/package"]);
}

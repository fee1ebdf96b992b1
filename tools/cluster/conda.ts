/** Takes programs of the test cluster out of conda-forge's packages (tools/cluster/README.md#where-the-programs-come-from). */
import { mkdir, rename, rm, symlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { PackagedBinary } from "./binaries.ts";
import { cacheDir, installedDir } from "./paths.ts";
import type { Program } from "./programs.ts";
import { run } from "./run.ts";

/**
 * Puts binaries of one family into the cache, each one at once and whole. Only under the lock of that family.
 * They need nothing but the C library of the machine, so their dependencies are left out, and the environment is removed.
 */
export async function installPackaged(
  family: string,
  binaries: readonly PackagedBinary<string>[],
): Promise<void> {
  const specs = new Set(binaries.map(({ conda }) => `${conda.name}==${conda.version}`));
  const root = join(cacheDir(), "conda", family);
  const prefix = join(root, "environment");
  const remove = (): Promise<void> => rm(root, { recursive: true, force: true });
  await remove(); // what an interrupted run left
  await mkdir(root, { recursive: true });
  try {
    await create(root, prefix, ["--no-deps", ...specs]);
    for (const { tool, conda, file } of binaries) {
      await mkdir(dirname(file), { recursive: true });
      await rename(join(prefix, "bin", conda.program ?? tool), file);
    }
  } finally {
    await remove();
  }
}

/** Gives each program an environment that stays in the cache, with its dependencies. */
export async function installEnvironments(programs: readonly Program[]): Promise<void> {
  for (const { command, alternative = command, conda = command } of programs) {
    const root = installedDir(`conda-${alternative}`);
    const prefix = join(root, "environment");
    const entry = installedDir("bin", alternative);
    for (const old of [entry, root]) await rm(old, { recursive: true, force: true });
    await mkdir(root);
    await create(root, prefix, [conda]);
    await rm(join(root, "pkgs"), { recursive: true, force: true });
    await symlink(join(prefix, "bin", alternative), entry);
  }
}

/** Files are copied: a link would lead into the downloads below `root`, which are removed. */
async function create(root: string, prefix: string, what: readonly string[]): Promise<void> {
  const how = ["--yes", "--quiet", "--always-copy", "--root-prefix", root, "--prefix", prefix];
  const from = ["--override-channels", "--channel", "conda-forge"];
  await run("micromamba", ["create", ...how, ...from, ...what]);
}

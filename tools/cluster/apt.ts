/** Gets programs from the machine's apt sources: installed for the whole machine, or without root unpacked into the cache. */
import { existsSync, globSync } from "node:fs";
import { mkdir, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { shellWord } from "../../src/base/text.ts";
import { installedDir } from "./paths.ts";
import { isStatic, packagesOf, type Program } from "./programs.ts";
import { run } from "./run.ts";

/** Debian's hook that decides whether an installed service is started (invoke-rc.d(8)): 101 means no. */
const POLICY = "/usr/sbin/policy-rc.d";

/**
 * `apt-get install` for those packages that can be had. apt refuses all for one that it lacks, as Ubuntu lacks Chromium.
 * @returns the errors of the others
 */
async function aptInstall(
  packages: readonly string[],
  options: readonly string[],
  flag: string,
): Promise<unknown[]> {
  const errors: unknown[] = [];
  const apt = (...args: string[]): Promise<string> =>
    run("apt-get", [...options, "-q", "-y", ...args], {
      env: { DEBIAN_FRONTEND: "noninteractive" },
    });
  const install = (...names: string[]): Promise<string> =>
    apt("install", "--no-install-recommends", flag, ...names);
  // One broken source fails the update, and the others may still have the packages.
  await apt("update").catch(() => {});
  await install(...packages).catch(async () => {
    for (const name of packages) await install(name).catch((error: unknown) => errors.push(error));
  });
  return errors;
}

/** Never removes a package: Debian's containerd would replace Docker's. */
export async function installDebian(programs: readonly Program[]): Promise<void> {
  // Redis and PostgreSQL would start on their usual ports.
  const hasPolicy = existsSync(POLICY);
  if (!hasPolicy) await writeFile(POLICY, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
  try {
    const options = ["-o", "DPkg::Lock::Timeout=300"];
    const errors = await aptInstall(packagesOf(programs), options, "--no-remove");
    if (errors.length > 0) throw errors[0];
  } finally {
    if (!hasPolicy) await rm(POLICY, { force: true });
  }
}

/** apt with its state in `work`. It still checks signatures, and knows which libraries the machine has. The hooks would need root. */
const configOf = (work: string): string => `
Dir::State::lists "${work}/lists";
Dir::State::extended_states "${work}/extended_states";
Dir::Cache "${work}";
Dir::Cache::archives "${work}/archives";
Debug::NoLocking "true";
APT::Sandbox::User "root";
Acquire::Languages "none";
#clear APT::Update;
`;

/** A script that starts the program with the libraries and fonts that were unpacked beside it. */
function wrapperOf(root: string, file: string): string {
  const folders = globSync("{usr/,}lib/*-linux-gnu{,/pulseaudio}", { cwd: root });
  const libraries = ["usr/lib", ...folders].map((folder) => join(root, folder)).join(":");
  // Without a font, Chromium crashes. fontconfig looks for them in XDG_DATA_HOME/fonts.
  return `#!/bin/sh
export LD_LIBRARY_PATH=${shellWord(libraries)}
export FONTCONFIG_PATH=${shellWord(join(root, "etc/fonts"))}
export XDG_DATA_HOME=${shellWord(join(root, "usr/share"))}
exec ${shellWord(file)} "$@"
`;
}

/** Unpacks the packages, and those dependencies that the machine lacks. No script of a package runs. */
export async function unpackDebian(programs: readonly Program[]): Promise<void> {
  const packages = packagesOf(programs);
  const root = installedDir(`debian-${packages.join("+")}`);
  const work = join(root, "apt");
  const config = join(work, "apt.conf");
  await rm(root, { recursive: true, force: true }); // what an interrupted run left
  for (const dir of ["lists", "archives"]) {
    await mkdir(join(work, dir, "partial"), { recursive: true });
  }
  await writeFile(config, configOf(work));
  const errors = await aptInstall(packages, ["-c", config], "--download-only");
  for (const archive of globSync("archives/*.deb", { cwd: work })) {
    await run("dpkg-deb", ["--extract", join(work, archive), root]);
  }
  await rm(work, { recursive: true });
  // ORDER: last, so that a program is found only when it is whole.
  for (const { command, unpacked = command } of programs) {
    // Debian 12 still has some programs outside of /usr.
    const places = [unpacked, unpacked.replace(/^usr\//, "")];
    const file = places.map((place) => join(root, place)).find((place) => existsSync(place));
    if (file === undefined) continue;
    const entry = installedDir("bin", command);
    await rm(entry, { force: true });
    if (await isStatic(file)) await symlink(file, entry);
    else await writeFile(entry, wrapperOf(root, file), { mode: 0o755 });
  }
  if (errors.length > 0) throw errors[0];
}

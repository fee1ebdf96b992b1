/** Finds the programs of programs.ts, and installs the missing ones by the first installer that this machine allows. */
import { access, constants, mkdir } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { installDebian, unpackDebian } from "./apt.ts";
import { installEnvironments } from "./conda.ts";
import { ClusterError } from "./errors.ts";
import { withFileLock } from "./flock.ts";
import { cacheDir, installedDir, searchPath } from "./paths.ts";
import { deniedPrivileges, usableInstallers, type Installer } from "./probe.ts";
import { packagesOf, programNamed, PROGRAMS, type Program } from "./programs.ts";
import { reasonOf } from "./run.ts";

type Log = (line: string) => void;

interface Method {
  readonly title: string;
  /** Undefined if it cannot bring the program. */
  packageOf(program: Program): string | undefined;
  install(programs: readonly Program[]): Promise<void>;
}

const METHODS: Readonly<Record<Installer, Method>> = {
  apt: {
    title: "installing Debian packages",
    packageOf: (program) => program.package,
    install: installDebian,
  },
  "apt-unpack": {
    title: "unpacking Debian packages into the cache",
    packageOf: (program) => program.unpacked && program.package,
    install: unpackDebian,
  },
  micromamba: {
    title: "installing from conda-forge",
    packageOf: (program) => program.conda,
    install: installEnvironments,
  },
};

/** Absolute path of the first copy that will do. The machine's own comes before the cache's. */
export async function locate(program: Program): Promise<string | undefined> {
  const { command, alternative = [], also = [], accepts } = program;
  const dirs = [...searchPath().split(delimiter), ...also, installedDir("bin")];
  for (const dir of dirs) {
    for (const name of [command, alternative].flat()) {
      const file = join(dir, name);
      const found = await access(file, constants.X_OK)
        .then(() => accepts?.(file) ?? true)
        .catch(() => false);
      if (found) return file;
    }
  }
  return undefined;
}

/** Absolute path of a program of this machine; undefined when it has none. */
export const findProgram = (command: string): Promise<string | undefined> =>
  locate(programNamed(command));

async function missingOf(programs: readonly Program[]): Promise<Program[]> {
  const found = await Promise.all(programs.map(locate));
  return programs.filter((_, i) => found[i] === undefined);
}

/** Names the missing programs and the command that brings them. Undefined if all are there. */
export async function whyMissing(programs: readonly Program[]): Promise<string | undefined> {
  const missing = await missingOf(programs);
  if (missing.length === 0) return undefined;
  const lack = `this machine lacks ${missing.map((one) => one.title ?? one.command).join(", ")}`;
  const hasApt = (await usableInstallers()).includes("apt-unpack");
  // Set-up needs no root for these, so sudo would not help.
  if (hasApt && missing.every((one) => one.unpacked)) {
    return `${lack}, which set-up has not got from apt; put a copy on the PATH`;
  }
  const command = `sudo apt-get install ${packagesOf(missing).join(" ")}`;
  return `${lack}; ${hasApt ? "run" : "on Debian, the command is"}: ${command}`;
}

/** Installs those programs that are missing. What fails is logged, and stays missing. */
export async function installPackages(programs: readonly Program[], log: Log): Promise<void> {
  if ((await missingOf(programs)).length === 0) return;
  for (const installer of await usableInstallers()) {
    const { title, packageOf, install } = METHODS[installer];
    await withFileLock(join(cacheDir(), "locks", `${installer}.lock`), async () => {
      const missing = await missingOf(programs.filter(packageOf));
      if (missing.length === 0) return;
      log(`${title}: ${[...new Set(missing.map(packageOf))].join(", ")}`);
      await mkdir(installedDir("bin"), { recursive: true });
      await install(missing).catch((error: unknown) => log(`${title} failed: ${reasonOf(error)}`));
    });
  }
}

/**
 * Absolute path of a program, which is installed when it is missing.
 * @throws ClusterError that says what to install by hand
 */
export async function ensureProgram(command: string, log: Log): Promise<string> {
  const program = programNamed(command);
  await installPackages([program], log);
  const file = await locate(program);
  if (file === undefined) throw new ClusterError(await whyMissing([program]));
  return file;
}

/** Why this machine cannot run real pods; undefined if it can. If it has the privileges, the programs for them are installed. */
export async function whyNoPods(log: Log): Promise<string | undefined> {
  const denied = await deniedPrivileges();
  if (denied.length > 0) {
    const what = new Intl.ListFormat("en-GB", { type: "disjunction" }).format(denied);
    return `this process may not create ${what}; that takes root, in a container with --privileged --cgroupns=host`;
  }
  await installPackages(PROGRAMS.nodes, log);
  return whyMissing(PROGRAMS.nodes);
}

/** Absolute paths of the programs that real pods need. @throws ClusterError if this machine cannot run them */
export async function ensureNodePrograms(
  log: Log,
): Promise<{ containerd: string; ctr: string; busybox: string; cniDir: string }> {
  const reason = await whyNoPods(log);
  if (reason !== undefined) {
    throw new ClusterError(`mode nodes runs real pods, but ${reason}. Or use --mode simulated`);
  }
  const path = (command: string): Promise<string> => ensureProgram(command, log);
  return {
    containerd: await path("containerd"),
    ctr: await path("ctr"),
    busybox: await path("busybox"),
    cniDir: join(await path("ptp"), ".."),
  };
}

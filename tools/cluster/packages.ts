import { existsSync } from "node:fs";
import { access, constants, rm, writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { ClusterError, codeOf } from "./errors.ts";
import { withFileLock } from "./flock.ts";
import { cacheDir, searchPath } from "./paths.ts";
import { run, RunError } from "./run.ts";

/** A program that is not built from Go modules, with the Debian package that has it. */
export interface Program {
  readonly command: string;
  readonly package: string;
  /** Folders to look in besides PATH. */
  readonly also?: readonly string[];
}

/** Where CNI plug-ins live: Debian's place, then the usual one. */
const CNI_DIRS = ["/usr/lib/cni", "/opt/cni/bin"];

const same = (command: string): Program => ({ command, package: command });

/** By what needs them. */
export const PROGRAMS = {
  redis: [same("redis-server")],
  /** Tests of the alerts. */
  alerts: [{ command: "promtool", package: "prometheus" }, same("prometheus-alertmanager")],
  /** Tests of the page. */
  ui: [same("chromium-headless-shell")],
  /** Real pods. */
  nodes: [
    same("containerd"),
    { command: "ctr", package: "containerd" },
    same("runc"),
    same("iptables"),
    { command: "ip", package: "iproute2" },
    { command: "nsenter", package: "util-linux" },
    same("mount"),
    { command: "busybox", package: "busybox-static" },
    { command: "ptp", package: "containernetworking-plugins", also: CNI_DIRS },
  ],
  /** What single tests of real pods use on top. */
  nodeTests: [
    same("buildah"),
    same("docker-registry"),
    { command: "pg_ctlcluster", package: "postgresql" },
  ],
} satisfies Record<string, readonly Program[]>;

/** Absolute path of a program of this machine; undefined when it has none. */
export async function findProgram(
  command: string,
  also: readonly string[] = [],
): Promise<string | undefined> {
  for (const dir of [...searchPath().split(delimiter), ...also]) {
    const file = join(dir, command);
    const found = await access(file, constants.X_OK).then(
      () => true,
      () => false,
    );
    if (found) return file;
  }
  return undefined;
}

/** The Debian packages of those programs that this machine lacks. */
export async function missingPackages(programs: readonly Program[]): Promise<string[]> {
  const found = await Promise.all(programs.map((one) => findProgram(one.command, one.also)));
  return [...new Set(programs.filter((_, i) => found[i] === undefined).map((one) => one.package))];
}

/** Debian's hook that decides whether an installed service is started (invoke-rc.d(8)): 101 means no. */
const POLICY = "/usr/sbin/policy-rc.d";

async function install(packages: readonly string[]): Promise<void> {
  const apt = (...args: string[]): Promise<string> =>
    run("apt-get", ["-o", "DPkg::Lock::Timeout=300", "-q", "-y", ...args], {
      env: { DEBIAN_FRONTEND: "noninteractive" },
    });
  // Redis and PostgreSQL would start on their usual ports.
  const hasPolicy = existsSync(POLICY);
  if (!hasPolicy) await writeFile(POLICY, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
  try {
    await apt("update");
    await apt("install", "--no-install-recommends", ...packages);
  } finally {
    if (!hasPolicy) await rm(POLICY, { force: true });
  }
}

/** @throws ClusterError that says what to install by hand */
async function tryToInstall(packages: readonly string[]): Promise<void> {
  const byHand = `install the Debian packages ${packages.join(", ")}, or what they hold`;
  if (process.getuid?.() !== 0) {
    throw new ClusterError(`programs are missing, and only root can install them: ${byHand}`);
  }
  try {
    await install(packages);
  } catch (error) {
    if (codeOf(error) === "ENOENT") {
      throw new ClusterError(`programs are missing, and this machine has no apt-get: ${byHand}`);
    }
    if (!(error instanceof RunError)) throw error;
    throw new ClusterError(`installing ${packages.join(", ")} failed: ${error.stderr.trim()}`);
  }
}

/** Installs the Debian packages of those programs that are missing. */
export async function ensurePackages(
  programs: readonly Program[],
  log: (line: string) => void,
): Promise<void> {
  if ((await missingPackages(programs)).length === 0) return;
  await withFileLock(join(cacheDir(), "locks", "apt.lock"), async () => {
    const packages = await missingPackages(programs);
    if (packages.length === 0) return; // installed while we waited
    log(`installing Debian packages: ${packages.join(", ")}`);
    await tryToInstall(packages);
  });
}

/** Absolute path of a program; its Debian package is installed when it is missing. */
export async function ensureProgram(command: string, log: (line: string) => void): Promise<string> {
  const all: readonly Program[] = Object.values(PROGRAMS).flat();
  const program = all.find((one) => one.command === command) ?? same(command);
  await ensurePackages([program], log);
  const file = await findProgram(command, program.also);
  if (file === undefined) {
    throw new ClusterError(`${command} is missing although ${program.package} is installed`);
  }
  return file;
}

/** Absolute paths of the programs that real pods need; installs the Debian packages of those that are missing. */
export async function ensureNodePrograms(
  log: (line: string) => void,
): Promise<{ containerd: string; ctr: string; busybox: string; cniDir: string }> {
  await ensurePackages(PROGRAMS.nodes, log);
  const path = (command: string): Promise<string> => ensureProgram(command, log);
  return {
    containerd: await path("containerd"),
    ctr: await path("ctr"),
    busybox: await path("busybox"),
    cniDir: join(await path("ptp"), ".."),
  };
}

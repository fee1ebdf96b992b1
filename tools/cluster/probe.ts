/** What this machine allows. Each part is tried, because the uid says little: root in a container may not mount. */
import { existsSync } from "node:fs";
import { access, constants, mkdtemp, readFile, rmdir } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "./run.ts";

export type Privilege = "network namespaces" | "mounts" | "cgroups";

/** `apt` installs for the whole machine. The others need no root, and install into the cache. */
export type Installer = "apt" | "apt-unpack" | "micromamba";

const CGROUPS = "/sys/fs/cgroup";
/** Its bit in a capability set (capabilities(7)). */
const CAP_NET_ADMIN = 1n << 12n;

/** `ip` may not be installed yet, so the right to add links is read from the capabilities. */
async function mayCreateNetworks(): Promise<boolean> {
  await run("unshare", ["--net", "sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward"]);
  const [, held = "0"] =
    /^CapEff:\s*(\w+)/m.exec(await readFile("/proc/self/status", "utf8")) ?? [];
  // Within a user namespace, as in rootless Podman, capabilities do not reach the host's network.
  const isOfHost = (await readFile("/proc/self/uid_map", "utf8")).includes("4294967295");
  return isOfHost && (BigInt(`0x${held}`) & CAP_NET_ADMIN) !== 0n;
}

async function mayCreateCgroups(): Promise<boolean> {
  const isV2 = existsSync(join(CGROUPS, "cgroup.controllers"));
  await rmdir(await mkdtemp(join(CGROUPS, isV2 ? "" : "memory", "lockedcron-probe-")));
  // Only the host's root cgroup, which has no type, may have processes and also give controllers to its children (cgroups(7)).
  if (!existsSync(join(CGROUPS, "cgroup.type"))) return true;
  return (await readFile(join(CGROUPS, "cgroup.procs"), "utf8")) === "";
}

/** A trial fails by an error, or by returning false. */
const passes = (trial: Promise<unknown>): Promise<boolean> =>
  trial.then(
    (result) => result !== false,
    () => false,
  );

const namesOf = <Name extends string>(facts: Readonly<Record<Name, boolean>>): Name[] =>
  (Object.keys(facts) as Name[]).filter((name) => facts[name]);

/** What real pods need, and this process may not create. Leaves nothing behind: each namespace ends with its process. */
export async function deniedPrivileges(): Promise<Privilege[]> {
  const [networks, mounts, cgroups] = await Promise.all([
    passes(mayCreateNetworks()),
    passes(run("unshare", ["--mount", "mount", "-t", "tmpfs", "probe", tmpdir()])),
    passes(mayCreateCgroups()),
  ]);
  return namesOf({ "network namespaces": !networks, mounts: !mounts, cgroups: !cgroups });
}

/** In the order in which they are used. */
export async function usableInstallers(): Promise<Installer[]> {
  const [apt, dpkg, micromamba] = await Promise.all([
    passes(run("apt-get", ["--version"])),
    passes(access("/var/lib/dpkg/status", constants.W_OK)),
    passes(run("/bin/sh", ["-c", "command -v micromamba"])),
  ]);
  return namesOf({ apt: apt && dpkg, "apt-unpack": apt, micromamba });
}

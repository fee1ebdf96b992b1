/** The variables of `make install`, checked before any program runs. */
import { accessSync, constants, statSync } from "node:fs";
import { homedir } from "node:os";
import { resolve } from "node:path";
import { UsageError } from "../cluster/errors.ts";

/** In the order in which they are tried. */
export const BUILDERS = ["docker", "podman", "buildah"] as const;
export type BuilderName = (typeof BUILDERS)[number];

/** Those for which the base of the Dockerfile's last stage exists. */
export const PLATFORMS = ["linux/amd64", "linux/arm64", "linux/ppc64le", "linux/s390x"];

export interface Settings {
  /** A host, perhaps with a path. */
  readonly registry: string;
  readonly context: string | undefined;
  readonly namespace: string;
  /** An absolute path. */
  readonly values: string | undefined;
  readonly platforms: readonly string[] | undefined;
  readonly builder: BuilderName | undefined;
  readonly timeoutSeconds: number;
}

const HOST = /^[a-z\d]([a-z\d.-]*[a-z\d])?(:\d{1,5})?$/i;
const FOLDER = /^[a-z\d]+((\.|__?|-+)[a-z\d]+)*$/;
const NAMESPACE = /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/;
const EXAMPLE = "REGISTRY=registry.example.com/team";

function registryOf(value: string | undefined): string {
  if (value === undefined) {
    throw new UsageError(
      `REGISTRY is missing. Name a registry that you can push to, and that your cluster can read: make install ${EXAMPLE}`,
    );
  }
  const wrong = (advice: string): UsageError =>
    new UsageError(`REGISTRY=${value.replace(/^.*@/s, "***@")}: ${advice}`);
  if (value.includes("@")) {
    throw wrong(`write no login and no digest, as in ${EXAMPLE}. Your builder has the login.`);
  }
  if (value.includes("://")) throw wrong(`write it without a scheme, as in ${EXAMPLE}`);
  const [host = "", ...path] = value.replace(/\/$/, "").split("/");
  if (!HOST.test(host) || !path.every((folder) => FOLDER.test(folder))) {
    throw wrong(`write a host and a path in lower case, without a tag, as in ${EXAMPLE}`);
  }
  // Builders would take such a name for an account on Docker Hub, which may be a stranger's.
  if (host !== "localhost" && !/[.:]/.test(host)) {
    throw wrong(`begin with the host. For Docker Hub, write REGISTRY=docker.io/${value}`);
  }
  return [host, ...path].join("/");
}

function valuesOf(value: string | undefined): string | undefined {
  if (value === undefined) return undefined;
  // zsh and sh leave the tilde after `NAME=` as it is.
  const file = resolve(value.replace(/^~(?=\/)/, homedir));
  try {
    accessSync(file, constants.R_OK);
    if (statSync(file).isFile()) return file;
  } catch {
    // The same advice fits each reason.
  }
  throw new UsageError(`VALUES=${value}: ${file} is no file that you can read. Name one that is.`);
}

function platformsOf(value: string | undefined): string[] | undefined {
  const platforms = value?.split(",").map((platform) => platform.trim());
  if (platforms === undefined) return undefined;
  if (platforms.every((one) => PLATFORMS.includes(one))) return [...new Set(platforms)];
  throw new UsageError(`PLATFORMS=${value}: write one or more of ${PLATFORMS.join(",")}`);
}

/** @throws UsageError */
export function settingsOf(env: NodeJS.ProcessEnv): Settings {
  const given = (name: string): string | undefined =>
    env[`LOCKEDCRON_INSTALL_${name}`] || undefined;
  const registry = registryOf(given("REGISTRY"));
  const namespace = given("NAMESPACE") ?? "lockedcron-system";
  if (!NAMESPACE.test(namespace)) {
    throw new UsageError(
      `NAMESPACE=${namespace}: write up to 63 lower-case letters, digits and dashes, such as lockedcron-system`,
    );
  }
  const builder = BUILDERS.find((name) => name === given("BUILDER"));
  if (builder !== given("BUILDER")) {
    throw new UsageError(`BUILDER=${given("BUILDER")}: write one of ${BUILDERS.join(", ")}`);
  }
  const timeout = given("TIMEOUT") ?? "600";
  if (!/^[1-9]\d{0,5}$/.test(timeout)) {
    throw new UsageError(`TIMEOUT=${timeout}: write a number of seconds, such as 600`);
  }
  return {
    registry,
    context: given("CONTEXT"),
    namespace,
    values: valuesOf(given("VALUES")),
    platforms: platformsOf(given("PLATFORMS")),
    builder,
    timeoutSeconds: Number(timeout),
  };
}

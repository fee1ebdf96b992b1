/** Finds and reads the kubeconfig, as kubectl does. */
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve, sep } from "node:path";

import { KubeConfig, type Cluster, type User } from "@kubernetes/client-node";
import { isScalar, LineCounter, parseDocument, visit } from "yaml";

import { textOf } from "../../base/decode.ts";
import { isRecord } from "../../base/is-record.ts";
import { readSettings } from "./files.ts";

/** With the fields that client-node leaves out. */
export type WholeUser = User & {
  tokenFile?: string | undefined;
  impersonateUid?: string | undefined;
  impersonateGroups?: string[] | undefined;
  impersonateExtra?: Record<string, string[]> | undefined;
};

export type WholeCluster = Cluster & {
  /** What the kubeconfig has to tell an exec plugin of this cluster. */
  execConfig?: unknown;
};

/**
 * Reads the file, else those of $KUBECONFIG, else ~/.kube/config, else the service account of the pod.
 * @throws Error when a file cannot be read or does not have the context
 */
export function loadKubeConfig(
  from: { file?: string | undefined; context?: string | undefined } = {},
): KubeConfig {
  const config = loadFrom(from.file === undefined ? filesOfEnvironment() : [from.file]);
  // The default of client-node when it finds nothing. No current API server listens there without TLS.
  if (config.getCurrentCluster()?.server === "http://localhost:8080") {
    throw new Error(
      "no cluster is configured; set KUBECONFIG or --kubeconfig, or run in a pod with a service account",
    );
  }
  if (from.context !== undefined) {
    const names = config.getContexts().map(({ name }) => name);
    if (!names.includes(from.context)) {
      throw new Error(
        `--context "${from.context}" is not in the kubeconfig; use one of ${names.join(", ")}`,
      );
    }
    config.setCurrentContext(from.context);
  }
  return config;
}

/** Those of $KUBECONFIG, of which some may be missing; else ~/.kube/config, if it is there. */
function filesOfEnvironment(): string[] {
  const files = (process.env["KUBECONFIG"] ?? "").split(delimiter).filter((file) => file !== "");
  if (files.length === 0) return [join(homedir(), ".kube", "config")].filter(existsSync);
  const existing = files.filter((file) => existsSync(file));
  return existing.length > 0 ? existing : files.slice(0, 1);
}

function loadFrom([first, ...others]: readonly string[]): KubeConfig {
  if (first !== undefined) {
    const config = readFile(first);
    for (const file of others) addMissing(config, readFile(file));
    return config;
  }
  const config = new KubeConfig();
  config.loadFromDefault();
  return config;
}

/** What several files have, the first one decides. */
function addMissing(config: KubeConfig, more: KubeConfig): void {
  const missing = <T extends { name: string }>(known: readonly T[], found: readonly T[]): T[] =>
    found.filter(({ name }) => !known.some((one) => one.name === name));
  for (const one of missing(config.getClusters(), more.getClusters())) config.addCluster(one);
  for (const one of missing(config.getUsers(), more.getUsers())) config.addUser(one);
  for (const one of missing(config.getContexts(), more.getContexts())) config.addContext(one);
  if (!config.getCurrentContext()) config.setCurrentContext(more.getCurrentContext());
}

interface Contents {
  users?: { name?: string; user?: Record<string, unknown> }[];
  clusters?: {
    name?: string;
    cluster?: { extensions?: { name?: string; extension?: unknown }[] };
  }[];
}

const EXEC_EXTENSION = "client.authentication.k8s.io/exec";

/** An incomplete entry is left out. That is an error only for the context that is used. */
function readFile(file: string): KubeConfig {
  const contents = contentsOf(file);
  const folder = dirname(resolve(file));
  const config = new KubeConfig();
  config.loadFromString(JSON.stringify(contents), { onInvalidEntry: "filter" });
  config.makePathsAbsolute(folder);
  for (const user of config.getUsers()) {
    const written = contents.users?.find((one) => one?.name === user.name)?.user;
    Object.assign(user, restOf(written ?? {}, folder));
  }
  for (const cluster of config.getClusters()) {
    const { extensions } =
      contents.clusters?.find((one) => one?.name === cluster.name)?.cluster ?? {};
    const execConfig = extensions?.find(({ name }) => name === EXEC_EXTENSION)?.extension;
    if (execConfig !== undefined) Object.assign(cluster, { execConfig });
  }
  return config;
}

function restOf(user: Record<string, unknown>, folder: string): Record<string, unknown> {
  const { tokenFile, exec } = user as { tokenFile?: string; exec?: { command?: string } };
  return {
    tokenFile: tokenFile ? resolve(folder, tokenFile) : undefined,
    impersonateUid: user["as-uid"],
    impersonateGroups: user["as-groups"],
    impersonateExtra: user["as-user-extra"],
    // A bare name is looked up in $PATH.
    ...(exec?.command?.includes(sep) === true && {
      exec: { ...exec, command: resolve(folder, exec.command) },
    }),
  };
}

/** kubectl reads YAML 1.1, where `yes` and `on` are true. */
const SWITCHES = new Set<unknown>(["insecure-skip-tls-verify", "provideClusterInfo"]);

function contentsOf(file: string): Contents {
  const lineCounter = new LineCounter();
  const how = { lineCounter, uniqueKeys: false, merge: true, prettyErrors: false };
  const document = parseDocument(textOf(readSettings(file)), how);
  const [mistake] = document.errors;
  if (mistake !== undefined) {
    // SECURITY: its message may quote a token.
    const what = mistake.code.toLowerCase().replaceAll("_", " ");
    throw new Error(
      `${file}:${lineCounter.linePos(mistake.pos[0]).line}: not valid YAML (${what})`,
    );
  }
  visit(document, {
    Pair(_, { key, value }) {
      if (!isScalar(key) || !SWITCHES.has(key.value) || !isScalar(value)) return;
      if (value.type === "PLAIN") value.value = /^(y|yes|on|true)$/i.test(String(value.value));
    },
  });
  const contents: unknown = document.toJS() ?? {};
  if (!isRecord(contents)) throw new Error(`${file} is not a kubeconfig: it has no fields`);
  return contents;
}

import { readFileSync } from "node:fs";
import { hostname as systemHostname } from "node:os";
import { OPERATOR_NAMESPACE } from "./api/names.ts";
import { readArguments, readVariables, type Given } from "./config/arguments.ts";
import type { ConfigProblem } from "./config/command-line.ts";
import { checkFiles, passwordOf, type ReadFile } from "./config/files.ts";
import type { Option, Parsed } from "./config/option-kinds.ts";
import { FIELDS, OPTIONS, type Field, type Values } from "./config/options.ts";
import type { RedisNode, TlsFiles } from "./config/redis.ts";
import { readLists, type RedisLists } from "./config/redis-lists.ts";
import { present, type Present } from "./base/present.ts";
import { createRedactor } from "./telemetry/index.ts";

export type { ConfigProblem, ReadFile, RedisNode, TlsFiles };

/** The checked settings of the operator. src/config/options.ts describes them. */
export type Config = Omit<Present<Values>, RedisField | "namespace" | "replica"> &
  RedisLists & {
    namespace: string;
    replica: string;
    /** The pod of this replica. Only set when the replica's name is the uid of the pod. */
    podName?: string;
  };

export type LoadedConfig =
  | { kind: "config"; config: Config; warnings: string[] }
  | { kind: "help" }
  | { kind: "version" }
  | { kind: "invalid"; problems: ConfigProblem[]; text: string };

const readText: ReadFile = (path) => readFileSync(path, "utf8");

export interface ConfigInput {
  /** Without the program: `process.argv.slice(2)`. */
  argv: readonly string[];
  env: Readonly<Record<string, string | undefined>>;
  readFile?: ReadFile;
  hostname?: () => string;
}

const NAMESPACE_FILE = "/var/run/secrets/kubernetes.io/serviceaccount/namespace";

/**
 * Reads flags, variables and files. Never throws. It returns all problems together, each with the setting, its value (unless
 * secret) and what to do.
 */
export function loadConfig(input: ConfigInput): LoadedConfig {
  const { argv, env, hostname = systemHostname, readFile = readText } = input;
  const flags = readArguments(argv);
  if (flags.help) return { kind: "help" };
  if (flags.version) return { kind: "version" };

  const variables = readVariables(env);
  const given = { ...variables.given, ...flags.given };
  const problems = [...flags.problems, ...variables.problems];
  const values = parseAll(given, problems);
  const checked = { values, given, readFile, problems };
  checkFiles(checked);
  const replica = values.replica ?? defaultReplica(env, hostname(), problems);
  const lists = readLists(checked);

  if (problems.length > 0) {
    const safe = problems.map(redacted);
    return { kind: "invalid", problems: safe, text: describe(safe) };
  }
  const config: Config = {
    ...present(withoutRedis(values)),
    ...lists,
    namespace: values.namespace ?? defaultNamespace(readFile),
    replica,
    // When the pod of this name has another uid, the other replicas count this one as dead. So set it only when both match.
    ...(env.POD_NAME && env.POD_UID === replica && { podName: env.POD_NAME }),
  };
  return {
    kind: "config",
    config,
    warnings: variables.warnings,
  };
}

/** Other parts of a path, such as `/jobs/`, are also in ordinary texts. */
const LIKE_A_KEY = /[^/]{8}/;

/** All current secrets of a configuration, for `createRedactor`. */
export function configSecrets(config: Config, readFile: ReadFile = readText): string[] {
  const nodes = [...config.redis, ...(config.redisPrevious ?? [])];
  const sentinels = nodes.filter((node) => "sentinels" in node);
  const passwords = [
    ...nodes.map((node) => node.password),
    ...sentinels.map((node) => node.sentinelPassword),
  ];
  const files = new Set([
    ...nodes.map((node) => node.passwordFile),
    ...sentinels.map((node) => node.sentinelPasswordFile),
  ]);
  for (const file of files) {
    try {
      if (file !== undefined) passwords.push(passwordOf(readFile(file)));
    } catch {
      // Deleted after the check. The lock reports that when it connects, and there is nothing to hide.
    }
  }
  // Requests have other values in place of the placeholders.
  const urls = [config.heartbeatUrl, config.cloudEventsUrl].flatMap((url) =>
    url?.split(/\{\w+\}/).filter((part, i) => i === 0 || LIKE_A_KEY.test(part)),
  );
  return [...passwords, ...urls].filter((secret) => secret !== undefined);
}

/** Settings that are part of the lists of nodes. */
type RedisField = Extract<Field, `redis${string}`>;

function withoutRedis(values: Values): Omit<Values, RedisField> {
  const others = Object.entries(values).filter(([field]) => !field.startsWith("redis"));
  return Object.fromEntries(others) as Omit<Values, RedisField>;
}

function parseAll(given: Partial<Record<Field, Given>>, problems: ConfigProblem[]) {
  const values: Partial<Record<Field, unknown>> = {};
  for (const field of FIELDS) {
    const option: Option<unknown> = OPTIONS[field];
    const entry = given[field];
    values[field] = option.fallback;
    if (entry === undefined) continue;
    const parsed: Parsed<unknown> = option.parse(entry.text);
    if ("value" in parsed) {
      values[field] = parsed.value;
    } else {
      const shown = option.secret === true ? {} : { value: entry.text };
      problems.push({ field: entry.source, ...shown, message: parsed.problem });
    }
  }
  return values as Values;
}

function defaultReplica(
  env: ConfigInput["env"],
  hostname: string,
  problems: ConfigProblem[],
): string {
  const inPod = ["POD_UID", "POD_NAME"].find((variable) => env[variable]);
  const name = (inPod && env[inPod]) || hostname.toLowerCase();
  const parsed = OPTIONS.replica.parse(name);
  if ("problem" in parsed) {
    problems.push({
      field: inPod ?? "the host name",
      value: name,
      message: `cannot be the name of this replica; set --replica, which ${parsed.problem}`,
    });
  }
  return name;
}

function defaultNamespace(readFile: ReadFile): string {
  try {
    return readFile(NAMESPACE_FILE).trim() || OPERATOR_NAMESPACE;
  } catch {
    // Not in a pod, or without a service account.
    return OPERATOR_NAMESPACE;
  }
}

/** An address with its password may be the value of the wrong setting. */
function redacted({ field, value, message }: ConfigProblem): ConfigProblem {
  const { text } = createRedactor();
  return present({ field, value: value && text(value), message: text(message) });
}

function describe(problems: readonly ConfigProblem[]): string {
  const lines = problems.map(({ field, value, message }) => {
    const shown = value === undefined ? "" : ` ${JSON.stringify(value)}`;
    return `  ${field}${shown}: ${message}`;
  });
  const count =
    problems.length === 1 ? "1 setting is wrong" : `${problems.length} settings are wrong`;
  return [`${count}:`, ...lines, "--help lists all settings.", ""].join("\n");
}

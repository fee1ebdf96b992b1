import { isIPv6 } from "node:net";
import { present } from "../base/present.ts";
import { isHostName, mayShow, splitList, type Option, type Parsed } from "./option-kinds.ts";

/** Credentials for Redis. */
export interface Login {
  username?: string;
  password?: string;
  /** In place of a password. Read again for each connection, so the password can change. */
  passwordFile?: string;
}

/** PEM files, read for each connection. A certificate needs its key. */
export interface TlsFiles {
  caFile?: string;
  certFile?: string;
  keyFile?: string;
  /** The name in the server's certificate, when it differs from the host of the address. */
  serverName?: string;
}

/** One independent Redis master at an address. */
export interface AddressNode extends Login {
  /** Position, host and port, such as `0/redis-0:6379`. Logs and metrics show it, so it has no credentials. */
  name: string;
  /** `redis[s]://host:port[/db]` without credentials. */
  url: string;
  tls?: TlsFiles;
}

/** One independent Redis master that Sentinel manages. */
export interface SentinelNode extends Login {
  /** The same for all replicas. Default: the name of the master. */
  name: string;
  masterName: string;
  /** `redis[s]://host:port` without credentials. */
  sentinels: readonly string[];
  sentinelUsername?: string;
  sentinelPassword?: string;
  sentinelPasswordFile?: string;
  db?: number;
  /** When this is set, connections to the master use TLS. */
  tls?: TlsFiles;
  sentinelTls?: TlsFiles;
  natMap?: Readonly<Record<string, string>>;
}

export type RedisNode = AddressNode | SentinelNode;

const EXAMPLE = "redis://redis-0:6379,redis://redis-1:6379,redis://redis-2:6379";
const ENCODE =
  "write special characters of the password percent-encoded, or use --redis-password-file";

function parseNode(entry: string, position: number, quotable: boolean): Parsed<AddressNode> {
  const parsed = parseAddress(entry, "6379");
  if ("problem" in parsed) {
    const named = quotable ? JSON.stringify(entry) : `address ${position + 1}`;
    return { problem: `${named} ${parsed.problem}` };
  }
  const { host, ...rest } = parsed.value;
  return { value: { name: `${position}/${host}`, ...rest } };
}

export interface Address {
  /** Host and port. */
  host: string;
  /** Without credentials. */
  url: string;
  username?: string;
  password?: string;
}

/** `problem` does not show the address, because it may have a password. */
export function parseAddress(entry: string, defaultPort: string): Parsed<Address> {
  const wrong = (why: string): Parsed<Address> => ({ problem: why });

  if (!/^rediss?:\/\//i.test(entry)) {
    return wrong("must start with redis:// or rediss:// (TLS), such as redis://redis-0:6379");
  }
  const url = URL.parse(entry);
  if (url === null) return wrong(`is not a valid URL; ${ENCODE}`);
  if (url.search !== "" || url.hash !== "") return wrong(`has a ? or #; ${ENCODE}`);
  if (!/^(\/\d{0,3})?$/.test(url.pathname)) {
    return wrong("has a path that is not a database number; write it like redis://redis-0:6379/0");
  }
  const bare = url.hostname.replaceAll(/^\[|\]$/g, "");
  if (!isIPv6(bare) && !isHostName(bare)) {
    return wrong(`has no valid host name; ${ENCODE}`);
  }
  if (url.port === "0")
    return wrong("has port 0; write the port of the Redis server, such as 6379");

  let username: string;
  let password: string;
  try {
    username = decodeURIComponent(url.username);
    password = decodeURIComponent(url.password);
  } catch {
    return wrong(`has a % without a valid code; ${ENCODE}`);
  }
  const host = `${url.hostname.toLowerCase()}:${url.port || defaultPort}`;
  const database = url.pathname === "/" ? "" : url.pathname;
  return {
    value: {
      host,
      url: `${url.protocol}//${host}${database}`,
      ...(username !== "" && { username }),
      ...(password !== "" && { password }),
    },
  };
}

/** Two nodes with a common place are the same server. */
function placesOf(node: RedisNode): string[] {
  if ("url" in node) return [node.name.slice(node.name.indexOf("/") + 1)];
  return node.sentinels.map((url) => `the master ${node.masterName} of ${url}`);
}

/** A majority needs one node or at least three, and each must be another server. */
export function countProblems(nodes: readonly RedisNode[]): string[] {
  const problems: string[] = [];
  const hosts = nodes.flatMap((node) => [...new Set(placesOf(node))]);
  for (const host of new Set(hosts.filter((candidate, i) => hosts.indexOf(candidate) !== i))) {
    problems.push(`${host} is in the list more than once; each node must be another Redis server`);
  }
  if (nodes.length === 2) {
    problems.push("two nodes stop working when one fails; use 3 or 5 nodes, or 1");
  }
  return problems;
}

function parseNodes(given: string): Parsed<readonly RedisNode[]> {
  // A password with a comma would be part of two entries. So messages show all entries or none.
  const entries = splitList(given);
  const quotable = entries.every(mayShow);
  const parsed = entries.map((entry, position) => parseNode(entry, position, quotable));
  const problems = parsed.flatMap((node) => ("problem" in node ? [node.problem] : []));
  const nodes = parsed.flatMap((node) => ("value" in node ? [node.value] : []));
  if (problems.length === 0) problems.push(...countProblems(nodes));
  if (parsed.length === 0) problems.push(`has no address; write it like ${EXAMPLE}`);
  return problems.length === 0 ? { value: nodes } : { problem: problems.join("; ") };
}

export const redisOption: Option<readonly RedisNode[]> = {
  placeholder: "URL,...",
  help:
    "Addresses of independent Redis masters: 3 or 5, or 1. " +
    "Format: redis://[user[:password]@]host[:port][/db], or rediss:// for TLS.",
  defaultText: "none; required without --redis-config or --lock-backend kubernetes",
  repeatable: true,
  secret: true,
  parse: parseNodes,
};

export const redisPreviousOption: Option<readonly RedisNode[]> = {
  ...redisOption,
  help:
    "The old value of --redis, needed while you change the list of nodes. The new nodes are used when all locks " +
    "on the old ones have expired. Remove this setting when all replicas have the new list.",
  defaultText: "none",
};

export const REDIS_REQUIRED = `is missing; write it like ${EXAMPLE}, or use --redis-config or --lock-backend kubernetes`;

/** The settings for all nodes. */
export type Shared = Login & { tls: TlsFiles };

/** Adds the settings for all nodes. The settings of the node itself win. */
export function withShared<T extends RedisNode>(node: T, shared: Shared): T {
  const { tls, ...login } = shared;
  // A node has a password or a password file. So its own one, of either kind, replaces both shared ones.
  const hasPassword = node.password !== undefined || node.passwordFile !== undefined;
  const own = { ...(hasPassword ? present({ username: login.username }) : login), ...node };
  if ("url" in node) {
    return node.url.startsWith("rediss:") ? { ...own, tls: { ...tls, ...node.tls } } : own;
  }
  const secure = node.sentinels.every((url) => url.startsWith("rediss:"));
  return {
    ...own,
    ...(node.tls !== undefined && { tls: { ...tls, ...node.tls } }),
    ...(secure && { sentinelTls: { ...tls, ...node.sentinelTls } }),
  };
}

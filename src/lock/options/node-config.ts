import type { RedisOptions } from "ioredis";
import { present } from "../../base/present.ts";
import { LockConfigError } from "../errors.ts";
import type {
  Login,
  NodeInput,
  NodeOptions,
  QuorumLockOptions,
  RedisClient,
  SentinelNodeOptions,
} from "./options.ts";
import { parseUrl, type UrlParts } from "./urls.ts";

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** A master that Redis Sentinel manages. It is one node, wherever it runs at the moment. */
export interface SentinelTarget {
  /** Each leads to any sentinel of the group. */
  readonly sentinels: readonly Endpoint[];
  readonly masterName: string;
  readonly access: Login;
  /** Addresses that Sentinel reports → addresses that can be reached, as "host:port". */
  readonly natMap?: Readonly<Record<string, string>>;
}

/** One node of the list, checked. `host` and `port` have no meaning when `sentinel` is there. */
export interface NodeConfig extends Endpoint {
  readonly name: string;
  readonly db: number;
  readonly access: Login;
  readonly sentinel?: SentinelTarget;
}

/** Checks and parses a list of nodes. @throws LockConfigError for the first entry that is wrong */
export function parseNodes(inputs: QuorumLockOptions["nodes"], list = "nodes"): NodeConfig[] {
  if (!Array.isArray(inputs)) {
    throw new LockConfigError(list, "is not a list of Redis URLs");
  }
  checkNodeCount(inputs.length);
  const configs = inputs.map((input, i) => parseNode(input, `${list}[${i}]`));
  const seen = new Map<string, number>();
  for (const [i, config] of configs.entries()) {
    for (const id of [`name ${config.name}`, ...placesOf(config)]) {
      const first = seen.get(id);
      if (first !== undefined && first !== i) {
        throw new LockConfigError(
          `${list}[${i}]`,
          `"${config.name}" is the same Redis as ${list}[${first}], and each Redis has one vote; list it once`,
        );
      }
      seen.set(id, i);
    }
  }
  return configs;
}

/** Two nodes with a common place are the same process, whatever their database numbers are. */
function placesOf({ host, port, sentinel }: NodeConfig): string[] {
  if (sentinel === undefined) return [`${host.toLowerCase()}:${port}`];
  const { sentinels, masterName } = sentinel;
  return sentinels.map((one) => `${one.host.toLowerCase()}:${one.port} ${masterName}`);
}

function checkNodeCount(count: number): void {
  if (count === 0) {
    throw new LockConfigError(
      "nodes",
      "is empty; give the URLs of three or five independent Redis masters",
    );
  }
  if (count === 2) {
    throw new LockConfigError(
      "nodes",
      "has 2 entries; a majority of two is both, so the lock stops when one fails; use 1, 3 or 5",
    );
  }
}

function parseNode(input: QuorumLockOptions["nodes"][number], field: string): NodeConfig {
  if (typeof input === "string") return parseStandalone({ url: input }, field);
  if (typeof input !== "object" || input === null) {
    const text = `is ${String(input)}, not a Redis URL; is an environment variable missing?`;
    throw new LockConfigError(field, text);
  }
  if (isIoredis(input)) return parseNode(ofClient(input, field), field);
  if ("sentinels" in input) return parseSentinel(input, field);
  if ("url" in input && input.url !== undefined) return parseStandalone(input, field);
  if ("options" in input || "connect" in input) {
    const text =
      "is not a client of ioredis, and the lock cannot read the address of other clients, such as those of the package redis; give the URL of its server, as in redis://host:port";
    throw new LockConfigError(field, text);
  }
  throw new LockConfigError(`${field}.url`, "is missing; write redis://host:port");
}

/**
 * A client is known by a method that other packages lack, because the program may have its own copy of ioredis. A plain object
 * can stand for a client if its options name the server.
 */
function isIoredis(input: object): input is RedisClient {
  if (!("options" in input)) return false;
  if ("defineCommand" in input) return true;
  const { host, sentinels, path } = (input.options ?? {}) as RedisOptions;
  const isPlain = Object.getPrototypeOf(input) === Object.prototype;
  return (
    isPlain &&
    ((input as RedisClient).isCluster === true || (host ?? sentinels ?? path) !== undefined)
  );
}

/** The same node, as this library describes it. @throws LockConfigError for a client that is not of one master */
function ofClient(client: RedisClient, field: string): NodeInput {
  const { host, port, path, db, sentinels, natMap, ...more } = client.options as RedisOptions;
  // With a Connector, ioredis ignores its host, which is localhost by default.
  if ((path ?? more.Connector ?? null) !== null || client.isCluster === true) {
    throw new LockConfigError(
      field,
      "is not a client of a master with host and port; give the URL of the master, as in redis://host:port",
    );
  }
  const urlOf = (secure: unknown, name = "localhost", at = 6379) =>
    `redis${secure ? "s" : ""}://${name.includes(":") ? `[${name}]` : name}:${at}`;
  // A client has already replaced the name of a profile, such as "RedisCloudFixed", with its options.
  const tls = more.tls as Exclude<RedisOptions["tls"], string>;
  const login = given({ username: more.username, password: more.password, tls });
  if (!sentinels) return { url: `${urlOf(more.tls, host, port)}/${db ?? 0}`, ...login };
  const { name, sentinelUsername, sentinelPassword, sentinelTLS } = more;
  const places = Object.entries((natMap ?? {}) as Record<string, { host: string; port: number }>);
  return {
    sentinels: sentinels.map((one) => urlOf(sentinelTLS, one.host, one.port ?? 26_379)),
    masterName: name ?? "",
    db: db ?? 0,
    natMap: Object.fromEntries(places.map(([from, to]) => [from, `${to.host}:${to.port}`])),
    ...login,
    ...given({ sentinelUsername, sentinelPassword, sentinelTls: sentinelTLS }),
  };
}

/** ioredis has null where nothing was given. */
function given<T extends object>(fields: T) {
  const entries = Object.entries(fields).filter(([, value]) => value !== null);
  return present(Object.fromEntries(entries)) as { [K in keyof T]?: NonNullable<T[K]> };
}

function parseStandalone(node: NodeOptions, field: string): NodeConfig {
  const url = parseUrl(node.url, field, 6379);
  const { host, port, db } = url;
  return {
    name: node.name ?? `${host}:${port}${db === 0 ? "" : `/${db}`}`,
    host,
    port,
    db,
    access: accessOf(url, node, field),
  };
}

function parseSentinel(node: SentinelNodeOptions, field: string): NodeConfig {
  const { masterName, natMap } = node;
  if (typeof masterName !== "string" || masterName === "") {
    throw new LockConfigError(
      `${field}.masterName`,
      "is empty or missing; give the name of the master in `sentinel monitor`",
    );
  }
  if (!Array.isArray(node.sentinels)) {
    throw new LockConfigError(
      `${field}.sentinels`,
      "is not a list of URLs; give at least one sentinel",
    );
  }
  const urls = node.sentinels.map((url, i) => parseUrl(url, `${field}.sentinels[${i}]`, 26379));
  const [first] = urls;
  if (first === undefined) {
    throw new LockConfigError(`${field}.sentinels`, "is empty; give at least one sentinel");
  }
  const mixed = urls.findIndex((url) => url.tls !== first.tls);
  if (mixed > 0) {
    throw new LockConfigError(
      `${field}.sentinels[${mixed}]`,
      "mixes redis:// and rediss://; use the scheme of the first sentinel for all",
    );
  }
  const noUrl = { username: "", password: "", tls: node.tls !== undefined };
  return {
    name: node.name ?? masterName,
    host: masterName,
    port: 0,
    db: node.db ?? 0,
    access: accessOf(noUrl, node, field),
    sentinel: {
      sentinels: urls,
      masterName,
      access: sentinelAccess(first, node, field),
      ...(natMap !== undefined && { natMap }),
    },
  };
}

function sentinelAccess(first: UrlParts, node: SentinelNodeOptions, field: string): Login {
  const login = present({
    username: node.sentinelUsername,
    password: node.sentinelPassword,
    passwordFile: node.sentinelPasswordFile,
    tls: node.sentinelTls,
  });
  return accessOf(first, login, field, `${field}.sentinelPasswordFile`);
}

function accessOf(
  url: Pick<UrlParts, "tls" | "username" | "password">,
  login: Login,
  field: string,
  fileField = `${field}.passwordFile`,
): Login {
  if (login.tls !== undefined && !url.tls) {
    throw new LockConfigError(`${field}.tls`, "needs a rediss:// URL");
  }
  const username = login.username ?? url.username;
  const password = login.password ?? url.password;
  if (login.passwordFile !== undefined && password !== "") {
    throw new LockConfigError(fileField, "cannot be combined with a password");
  }
  return {
    ...(username !== "" && { username }),
    ...(password !== "" && { password }),
    ...(login.passwordFile !== undefined && { passwordFile: login.passwordFile }),
    ...(url.tls && { tls: login.tls ?? {} }),
  };
}

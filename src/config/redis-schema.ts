/** The schema of the file of --redis-config. Each message says what to write, and none has a value in it. */
import * as v from "valibot";
import { isRecord } from "../base/is-record.ts";
import { present } from "../base/present.ts";
import { closest } from "./closest.ts";
import type { Parsed } from "./option-kinds.ts";
import { countProblems, parseAddress } from "./redis.ts";
import type { Address, AddressNode, RedisNode, SentinelNode, TlsFiles } from "./redis.ts";

export interface RedisFile {
  nodes: readonly RedisNode[];
  previousNodes?: readonly RedisNode[] | undefined;
}

/** From a path as the file has it to the full path of a readable file. */
export type FindFile = (path: string) => Parsed<string>;

/** A new field of T does not compile until it has its schema. */
type Entries<T> = Record<keyof T, v.GenericSchema>;

const NO_NODES = "must be a list with one entry for each Redis node";
const NO_NODE =
  "must be an address, or an object with url, or an object with sentinels and masterName";
const NO_SENTINELS = "must be a list with the address of at least one sentinel";
const NO_TLS =
  "must be an object, such as {caFile: ca.crt}, or {} for the CA certificates of Node.js";
const NO_MAP = 'must map one "host:port" to another, such as {"10.0.0.1:6379": "redis-a:6379"}';
const IN_URL = "is in the url, too; keep one of them";

const MISSING: Readonly<Record<string, string>> = {
  nodes: NO_NODES,
  sentinels: NO_SENTINELS,
  masterName: "is missing; write the name of the master in the configuration of Sentinel",
};

/** Unlike `v.strictObject`, it refuses a list, and reports each unknown field. */
function object<E extends v.ObjectEntries>(entries: E, notAnObject: string) {
  const known = Object.keys(entries);
  const missing = ({ path }: v.ObjectIssue): string =>
    MISSING[String(path?.[0].key)] ?? "is missing";
  return v.lazy((input) => {
    if (!isRecord(input)) return v.custom<never>(() => false, notAnObject);
    const unknown = Object.keys(input)
      .filter((name) => !known.includes(name))
      .map((name) => [name, v.never(`does not exist; ${hintFor(name, known)}`)] as const);
    return v.object<E, typeof missing>({ ...entries, ...Object.fromEntries(unknown) }, missing);
  });
}

function hintFor(name: string, known: readonly string[]): string {
  const near = closest(name, known);
  return near === undefined ? `use one of ${known.join(", ")}` : `did you mean ${near}?`;
}

/** A rule for two fields, reported at the first one. It is also checked while other fields are wrong. */
function rule<T extends Record<string, unknown>>(
  fields: readonly [keyof T & string, keyof T & string],
  isBroken: (value: T) => boolean,
  message: string,
): v.GenericValidation<T> {
  const paths = fields.map((field) => [field]);
  const check = v.partialCheck(paths as never, (value) => !isBroken(value as T), message);
  return v.forward(check as never, paths[0] as never) as v.GenericValidation<T>;
}

const either = <T extends Record<string, unknown>>(a: keyof T & string, b: keyof T & string) =>
  rule<T>(
    [a, b],
    (value) => value[a] !== undefined && value[b] !== undefined,
    `cannot be used with ${b}; remove one of them`,
  );

const needs = <T extends Record<string, unknown>>(a: keyof T & string, b: keyof T & string) =>
  rule<T>(
    [a, b],
    (value) => value[a] !== undefined && value[b] === undefined,
    `works only together with ${b}; set both`,
  );

const parsedBy = <T>(parse: (text: string) => Parsed<T>) =>
  v.rawTransform<string, T>(({ dataset, addIssue, NEVER }) => {
    const parsed = parse(dataset.value);
    if ("value" in parsed) return parsed.value;
    addIssue({ message: parsed.problem });
    return NEVER;
  });

const matching = (pattern: RegExp, message: string) =>
  v.pipe(v.string(message), v.regex(pattern, message));

const word = matching(/^\S+$/, "must be text without spaces; write numbers in quotes");
const secret = matching(/./s, "must be text that is not empty; write numbers in quotes");
const addressText = v.string("must be an address, such as redis://redis-0:6379");

const whole = (max: number) =>
  v.custom<number>(
    (n) => typeof n === "number" && Number.isInteger(n) && n >= 0 && n <= max,
    `must be a whole number from 0 to ${max}`,
  );

const isHostAndPort = (text: unknown): boolean =>
  typeof text === "string" && /^[^\s/@]+:\d{1,5}$/.test(text);

/** It shows only the key of a wrong entry: with a wrong indentation, `password: …` is such an entry. */
const natMap = v.pipe(
  v.custom<Record<string, string>>(isRecord, NO_MAP),
  v.rawCheck(({ dataset, addIssue }) => {
    for (const [from, to] of dataset.typed ? Object.entries(dataset.value) : []) {
      if (!isHostAndPort(from) || !isHostAndPort(to)) addIssue({ message: NO_MAP, input: from });
    }
  }),
);

const isTls = (url: string): boolean => url.startsWith("rediss:");

function parseSentinel(text: string): Parsed<string> {
  const parsed = parseAddress(text, "26379");
  if ("problem" in parsed) return parsed;
  const { url, username, password } = parsed.value;
  if (username !== undefined || password !== undefined) {
    return { problem: "has credentials; use sentinelUsername and sentinelPasswordFile" };
  }
  const problem =
    "has a path, but sentinels have no databases; use db for the database of the master";
  return /:\d+\//.test(url) ? { problem } : { value: url };
}

const sentinels = v.pipe(
  v.array(v.pipe(addressText, parsedBy(parseSentinel)), NO_SENTINELS),
  v.check((urls) => urls.length > 0, NO_SENTINELS),
  v.check(
    (urls) => urls.every(isTls) || !urls.some(isTls),
    "must all start with redis://, or all with rediss://",
  ),
);

/** The fields of each kind of object in a node. */
export function nodeEntries(findFile: FindFile) {
  const file = v.optional(v.pipe(word, parsedBy(findFile)));
  const tlsFiles = {
    caFile: file,
    certFile: file,
    keyFile: file,
    serverName: v.optional(word),
  } satisfies Entries<TlsFiles>;
  const tls = v.optional(
    v.pipe(
      object(tlsFiles, NO_TLS),
      needs("certFile", "keyFile"),
      needs("keyFile", "certFile"),
      v.transform((files): TlsFiles => present(files)),
    ),
  );
  const login = { username: v.optional(word), password: v.optional(secret), passwordFile: file };
  const address = {
    url: v.pipe(
      addressText,
      parsedBy((text): Parsed<Address> => parseAddress(text, "6379")),
    ),
    ...login,
    tls,
  } satisfies Entries<Omit<AddressNode, "name">>;
  const sentinel = {
    sentinels,
    masterName: word,
    name: v.optional(word),
    ...login,
    tls,
    db: v.optional(whole(999)),
    sentinelUsername: login.username,
    sentinelPassword: login.password,
    sentinelPasswordFile: login.passwordFile,
    sentinelTls: tls,
    natMap: v.optional(natMap),
  } satisfies Entries<SentinelNode>;
  return { address, sentinel, tlsFiles };
}

/** The name of an address is still without its position. */
function nodeSchema(findFile: FindFile): v.GenericSchema<unknown, RedisNode> {
  const entries = nodeEntries(findFile);
  const address = v.pipe(
    object(entries.address, NO_NODE),
    either("passwordFile", "password"),
    rule(["username", "url"], (n) => Boolean(n.username && n.url.username), IN_URL),
    rule(["password", "url"], (n) => Boolean(n.password && n.url.password), IN_URL),
    rule(["passwordFile", "url"], (n) => Boolean(n.passwordFile && n.url.password), IN_URL),
    rule(
      ["tls", "url"],
      ({ tls, url }) => tls !== undefined && !isTls(url.url),
      "works only when the url starts with rediss://",
    ),
    v.transform(({ url: { host, ...inUrl }, ...rest }): AddressNode => {
      return { name: host, ...inUrl, ...present(rest) };
    }),
  );
  const sentinel = v.pipe(
    object(entries.sentinel, NO_NODE),
    either("passwordFile", "password"),
    either("sentinelPasswordFile", "sentinelPassword"),
    rule(
      ["sentinelTls", "sentinels"],
      (node) => node.sentinelTls !== undefined && !node.sentinels.every(isTls),
      "works only when the sentinels start with rediss://",
    ),
    v.transform((node): SentinelNode => present({ ...node, name: node.name ?? node.masterName })),
  );
  return v.pipe(
    v.unknown(),
    v.transform((node) => (typeof node === "string" ? { url: node } : node)),
    v.lazy((node) => {
      const has = (field: string): boolean => isRecord(node) && field in node;
      if (has("url")) return address;
      return has("sentinels") || has("masterName") ? sentinel : v.never(NO_NODE);
    }),
  );
}

const withPosition = (node: RedisNode, position: number): RedisNode =>
  "url" in node ? { ...node, name: `${position}/${node.name}` } : node;

const distinctNodes = v.rawCheck<RedisNode[]>(({ dataset, addIssue }) => {
  const nodes = dataset.typed ? dataset.value : [];
  for (const message of countProblems(nodes)) addIssue({ message });
  for (const [i, { name }] of nodes.entries()) {
    if (nodes.findIndex((node) => node.name === name) === i) continue;
    const at = (key: unknown) =>
      ({ type: "unknown", origin: "value", input: nodes, key, value: name }) as const;
    const message = "is the name of another node, too; give each node its own name";
    addIssue({ message, input: name, path: [at(i), at("name")] });
  }
});

export function redisFileSchema(findFile: FindFile): v.GenericSchema<unknown, RedisFile> {
  const list = v.pipe(
    v.array(nodeSchema(findFile), NO_NODES),
    v.check((nodes) => nodes.length > 0, NO_NODES),
    v.transform((nodes) => nodes.map(withPosition)),
    distinctNodes,
  );
  const entries = { nodes: list, previousNodes: v.optional(list) } satisfies Entries<RedisFile>;
  return object(entries, NO_NODES);
}
